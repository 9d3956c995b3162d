// SPDX-License-Identifier: Apache-2.0
#include "resources/queue/machine.hpp"

#include "resources/machine/list_part.hpp"

#include "instrumentation/limit.hpp"
#include "instrumentation/planted.hpp"
#include "raft/base/check.hpp"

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
  add(c, c.index(), op.value());
}

// The configured limit does not apply, because the element was in the queue before.
void machine::apply(commit_context& c, const proto::GiveBack& op) {
  if (elements_.size() >= count_limit(backlog_items_max)
      || bytes_ + op.value().size() > bytes_limit(backlog_bytes_max))
    return c.fail(backlog_is_full("The queue has", backlog_items_max));
  const index_t place{op.place()};
  const bool is_free = !place.is_none() && place < c.index() && !elements_.contains(place);
  add(c, is_free ? place : c.index(), op.value());
}

void machine::add(commit_context& c, index_t place, const std::string& value) {
  bytes_ += value.size();
  elements_.insert(elements_.end(), {place, value});
  proto::Added event;
  event.set_value(value);
  listeners_.publish(c, event);
  serve(c);
}

void machine::serve(commit_context& c) {
  while (!waiting_.empty() && elements_.size() > ready_.size()) {
    const auto [request, session] = *waiting_.begin();
    if (accepting_.contains(request)) {
      make_ready(c, request);
      continue;
    }
    end_request(c, request);
    proto::Given given;
    given.set_request(request.value());
    given.set_value(take_out(c, elements_.begin()));
    c.publish(session, encode_op<events>(given));
  }
}

void machine::make_ready(commit_context& c, index_t request) {
  proto::Ready event;
  event.set_request(request.value());
  c.publish(waiting_.at(request), encode_op<events>(event));
  ready_.insert(waiting_.extract(request));
}

void machine::end_request(commit_context& c, index_t request) {
  c.cancel(request.value());
  waiting_.erase(request);
  ready_.erase(request);
  accepting_.erase(request);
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
  const bool accepts = op.accepts() && c.version() >= 1;
  const bool may_wait = op.wait_forever() || op.wait_ms() != 0;
  if (!accepts && !elements_.empty()) reply.set_value(take_out(c, elements_.begin()));
  if (reply.has_value() || (elements_.empty() && !may_wait)) return c.reply(reply);
  if (waiting_.size() + ready_.size() >= count_limit(requests_max)) {
    return c.fail(
        absl::ResourceExhaustedError(
            "Too many requests wait for an element of this queue already."));
  }
  reply.set_request(c.index().value());
  reply.set_accepts(accepts);
  reply.set_is_ready(elements_.size() > ready_.size() || !may_wait);
  (reply.is_ready() ? ready_ : waiting_).emplace(c.index(), c.session());
  if (accepts) accepting_.emplace(c.index(), !may_wait);
  if (may_wait && !op.wait_forever()) c.schedule(c.index().value(), later(c.now(), op.wait_ms()));
  c.reply(reply);
}

void machine::apply(commit_context& c, const proto::Accept& op) {
  proto::Accepted reply;
  reply.set_request(op.request());
  const index_t request{op.request()};
  const auto found = ready_.find(request);
  if (found == ready_.end() || found->second != c.session()) {
    reply.set_waits(true);  // the request waits for the event of a deletion
    return c.reply(reply);
  }
  reply.set_waits(elements_.empty() && !accepting_.at(request));
  if (reply.waits()) {
    waiting_.insert(ready_.extract(found));
    return c.reply(reply);
  }
  end_request(c, request);
  if (!elements_.empty()) {
    reply.set_place(elements_.begin()->first.value());
    reply.set_value(take_out(c, elements_.begin()));
  }
  c.reply(reply);
}

void machine::apply(commit_context& c, const proto::Withdraw& op) {
  const index_t request{op.request()};
  if (!accepting_.contains(request)) return;
  const requests& among = ready_.contains(request) ? ready_ : waiting_;
  if (among.at(request) != c.session()) return;
  end_request(c, request);
  serve(c);
}

void machine::apply(commit_context& c, const proto::Remove& op) {
  note_visits(elements_.size());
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
  note_visits(elements_.size());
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
  const auto bytes_of = [](const auto& element) {
    return element.second.size();
  };
  auto at = elements_.upper_bound(index_t{op.after()});
  const auto end =
      end_of_part(at, elements_.end(), op.limit(), bytes_limit(answer_bytes_max), bytes_of);
  if (!end.ok()) return c.fail(end.status());
  for (; at != *end; ++at) {
    auto& element = *reply.add_elements();
    element.set_place(at->first.value());
    element.set_value(at->second);
  }
  c.reply(reply);
}

void machine::on_session_closed(commit_context& c, session_id session) {
  listeners_.drop(session);
  on_revoked(c, session);
}

void machine::on_revoked(commit_context& c, session_id session) {
  for (const requests* all : {&waiting_, &ready_}) {
    for (auto i = all->begin(); i != all->end();) {
      const auto [request, of] = *i++;
      if (of == session) end_request(c, request);
    }
  }
}

void machine::on_deleted(commit_context& c) {
  waiting_.merge(ready_);
  for (const auto& [request, session] : waiting_) {
    proto::Deleted event;
    event.set_request(request.value());
    c.publish(session, encode_op<events>(event));
  }
  apply(c, proto::Clear{});
}

void machine::on_timer(commit_context& c, timer_key key) {
  const index_t request{key};
  // An element was there in time, so the request may still accept it.
  if (ready_.contains(request)) {
    accepting_.at(request) = true;
    return;
  }
  ATOMIX_CHECK(waiting_.contains(request), "a timer of a queue belongs to a request that waits");
  // The elements are kept for requests that do not accept them, perhaps of clients that are dead.
  if (!elements_.empty() && accepting_.contains(request)) {
    accepting_.at(request) = true;
    return make_ready(c, request);
  }
  proto::TimedOut event;
  event.set_request(key);
  c.publish(waiting_.at(request), encode_op<events>(event));
  end_request(c, request);
}

void machine::on_loaded() {
  bytes_ = 0;
  if (planted(bug::queue_bytes_not_restored)) return;
  for (const auto& [place, value] : elements_)
    bytes_ += value.size();
}

}  // namespace atomix::resources::queue
