// SPDX-License-Identifier: Apache-2.0
#include "resources/set/machine.hpp"

#include "resources/machine/list_part.hpp"

#include "instrumentation/limit.hpp"

namespace atomix::resources::set {
namespace {

constexpr auto answer = yes_or_no_reply<proto::Answer>;

}  // namespace

void machine::apply(commit_context& c, const proto::Add& op) {
  const std::size_t before = elements_.size();
  timer_key& timer = elements_[op.element()];
  const bool added = elements_.size() > before;
  c.reply(answer(added));
  if (timer != 0) expiring_.stop(c, timer);
  timer = op.ttl_ms() == 0 ? 0 : expiring_.start(c, op.element(), op.ttl_ms());
  if (!added) return;
  proto::Added event;
  event.set_element(op.element());
  listeners_.publish(c, event);
}

void machine::apply(commit_context& c, const proto::Remove& op) {
  const auto at = elements_.find(op.element());
  c.reply(answer(at != elements_.end()));
  if (at == elements_.end()) return;
  if (at->second != 0) expiring_.stop(c, at->second);
  elements_.erase(at);
  proto::Removed event;
  event.set_element(op.element());
  listeners_.publish(c, event);
}

void machine::apply(commit_context& c, const proto::Clear&) {
  if (elements_.empty()) return;
  proto::Cleared event;
  event.set_elements(elements_.size());
  expiring_.stop_all(c);
  elements_.clear();
  listeners_.publish(c, event);
}

void machine::query(query_context& c, const proto::Contains& op) const {
  c.reply(answer(elements_.contains(op.element())));
}

void machine::query(query_context& c, const proto::GetSize&) const {
  proto::Size reply;
  reply.set_elements(elements_.size());
  c.reply(reply);
}

void machine::query(query_context& c, const proto::Scan& op) const {
  proto::Scanned reply;
  const auto bytes_of = [](const auto& element) {
    return element.first.size();
  };
  auto at = op.has_after() ? elements_.upper_bound(op.after()) : elements_.begin();
  const auto end =
      end_of_part(at, elements_.end(), op.limit(), bytes_limit(answer_bytes_max), bytes_of);
  if (!end.ok()) return c.fail(end.status());
  for (; at != *end; ++at)
    reply.add_elements(at->first);
  c.reply(reply);
}

void machine::on_deleted(commit_context& c) {
  apply(c, proto::Clear{});
}

void machine::on_timer(commit_context& c, timer_key key) {
  proto::Removed event;
  event.set_element(expiring_.take(key));
  event.set_expired(true);
  elements_.erase(event.element());
  listeners_.publish(c, event);
}

}  // namespace atomix::resources::set
