// SPDX-License-Identifier: Apache-2.0
#include "resources/queue/machine.hpp"

#include "raft/base/check.hpp"
#include "raft/base/limit.hpp"
#include "raft/base/planted.hpp"

#include <algorithm>
#include <utility>

namespace atomix::resources::queue {
namespace {

constexpr auto answer = yes_or_no_reply<proto::Answer>;

}  // namespace

void machine::apply(commit_context& c, const proto::Offer& op) {
  const std::uint64_t most = elements_max_ == 0 ? backlog_items_max : elements_max_;
  if (elements_.size() >= count_limit(most)
      || bytes_ + op.value().size() > bytes_limit(backlog_bytes_max))
    return c.fail(backlog_is_full("The queue has", most));
  bytes_ += op.value().size();
  const auto added = elements_.insert(elements_.end(), {c.index(), op.value()});
  proto::Added event;
  event.set_value(op.value());
  listeners_.publish(c, event);
  if (waiting_.empty()) return;
  const auto [request, session] = *waiting_.begin();
  waiting_.erase(waiting_.begin());
  c.cancel(request.value());
  proto::Given given;
  given.set_request(request.value());
  given.set_value(take_out(c, added));
  c.publish(session, encode_op<events>(given));
}

std::string machine::take_out(commit_context& c, elements::iterator at) {
  bytes_ -= at->second.size();
  std::string value = std::move(elements_.change(at));
  elements_.erase(at);
  proto::Removed event;
  event.set_value(value);
  listeners_.publish(c, event);
  return value;
}

void machine::apply(commit_context& c, const proto::Poll&) {
  proto::Found reply;
  if (!elements_.empty()) reply.set_value(take_out(c, elements_.begin()));
  c.reply(reply);
}

void machine::apply(commit_context& c, const proto::Take& op) {
  proto::Taken reply;
  if (!elements_.empty()) {
    reply.set_value(take_out(c, elements_.begin()));
  } else if (op.wait_forever() || op.wait_ms() != 0) {
    if (waiting_.size() >= count_limit(requests_max)) {
      return c.fail(absl::ResourceExhaustedError(
          "Too many requests wait for an element of this queue already."));
    }
    waiting_.emplace_hint(waiting_.end(), c.index(), c.session());
    if (!op.wait_forever()) c.schedule(c.index().value(), later(c.now(), op.wait_ms()));
    reply.set_request(c.index().value());
  }
  c.reply(reply);
}

void machine::apply(commit_context& c, const proto::Remove& op) {
  const auto at = std::find_if(elements_.begin(), elements_.end(), [&op](const auto& each) {
    return each.second == op.value();
  });
  c.reply(answer(at != elements_.end()));
  if (at != elements_.end()) take_out(c, at);
}

void machine::apply(commit_context& c, const proto::Clear&) {
  if (elements_.empty()) return;
  proto::Cleared event;
  event.set_elements(elements_.size());
  elements_.clear();
  bytes_ = 0;
  listeners_.publish(c, event);
}

void machine::apply(commit_context& c, const proto::Configure& op) {
  if (elements_max_ == 0) {
    elements_max_ =
        op.elements_max() == 0 ? backlog_items_max : std::min(op.elements_max(), backlog_items_max);
  }
  proto::Configuration reply;
  reply.set_elements_max(elements_max_);
  c.reply(reply);
}

void machine::query(query_context& c, const proto::GetFirst&) const {
  proto::Found reply;
  if (!elements_.empty()) reply.set_value(elements_.begin()->second);
  c.reply(reply);
}

void machine::query(query_context& c, const proto::Contains& op) const {
  c.reply(answer(std::any_of(elements_.begin(), elements_.end(), [&op](const auto& each) {
    return each.second == op.value();
  })));
}

void machine::query(query_context& c, const proto::GetSize&) const {
  proto::Size reply;
  reply.set_elements(elements_.size());
  c.reply(reply);
}

void machine::query(query_context& c, const proto::Scan& op) const {
  proto::Scanned reply;
  std::size_t bytes = 0;
  std::uint64_t count = 0;
  for (auto at = elements_.upper_bound(index_t{op.after()}); at != elements_.end(); ++at) {
    if (op.limit() != 0 && count++ == op.limit()) break;
    bytes += at->second.size();
    if (bytes > bytes_limit(answer_bytes_max)) return c.fail(answer_too_large());
    auto& element = *reply.add_elements();
    element.set_place(at->first.value());
    element.set_value(at->second);
  }
  c.reply(reply);
}

void machine::on_session_closed(commit_context& c, session_id session) {
  listeners_.drop(session);
  for (auto i = waiting_.begin(); i != waiting_.end();) {
    if (i->second != session) {
      ++i;
      continue;
    }
    c.cancel(i->first.value());
    i = waiting_.erase(i);
  }
}

void machine::on_deleted(commit_context& c) {
  for (const auto& [request, session] : waiting_) {
    proto::Deleted event;
    event.set_request(request.value());
    c.publish(session, encode_op<events>(event));
  }
  apply(c, proto::Clear{});
}

void machine::on_timer(commit_context& c, timer_key key) {
  const auto request = waiting_.find(index_t{key});
  ATOMIX_CHECK(request != waiting_.end(), "a timer of a queue belongs to a request that waits");
  proto::TimedOut event;
  event.set_request(key);
  c.publish(request->second, encode_op<events>(event));
  waiting_.erase(request);
}

void machine::on_loaded() {
  bytes_ = 0;
  if (planted(bug::queue_bytes_not_restored)) return;
  for (const auto& [place, value] : elements_)
    bytes_ += value.size();
}

}  // namespace atomix::resources::queue
