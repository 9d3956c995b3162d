// SPDX-License-Identifier: Apache-2.0
#include "resources/bus/machine.hpp"

#include "instrumentation/limit.hpp"
#include "raft/base/utf8.hpp"

#include <absl/status/status.h>

#include <algorithm>
#include <utility>

namespace atomix::resources::bus {

void machine::apply(commit_context& c, const proto::Consume& op) {
  const bool is_text = is_utf8(op.topic()) && is_utf8(op.address());
  if (!is_text || op.topic().size() > topic_bytes_max || op.address().size() > address_bytes_max) {
    return c.fail(
        absl::InvalidArgumentError(
            "A topic must be UTF-8 text of at most " + std::to_string(topic_bytes_max)
            + " bytes, an address of at most " + std::to_string(address_bytes_max) + "."));
  }
  if (op.address().empty()) {
    return c.fail(
        absl::FailedPreconditionError("A consumer needs an address: open the bus first."));
  }
  const bool is_there = std::any_of(consumers_.begin(), consumers_.end(), [&](const auto& each) {
    return each.second.session == c.session() && each.second.listener == op.listener();
  });
  if (is_there) return;
  if (consumers_.size() >= count_limit(consumers_max)) {
    return c.fail(
        absl::ResourceExhaustedError(
            "The bus has " + std::to_string(consumers_max) + " consumers: no more are taken."));
  }
  consumers_.emplace_hint(
      consumers_.end(), c.index(), consumer{c.session(), op.listener(), op.topic(), op.address()});
  listeners_.publish(c, proto::Changed{});
}

void machine::apply(commit_context& c, const proto::StopConsuming& op) {
  const auto stopped = std::erase_if(consumers_, [&](const auto& each) {
    return each.second.session == c.session() && each.second.listener == op.listener();
  });
  if (stopped != 0) listeners_.publish(c, proto::Changed{});
}

void machine::query(query_context& c, const proto::GetConsumers& op) const {
  proto::Consumers reply;
  if (!op.sender().empty()) return c.reply(reply);
  for (const auto& [number, one] : consumers_) {
    auto& shown = *reply.add_consumers();
    shown.set_number(number.value());
    shown.set_topic(one.topic);
    shown.set_address(one.address);
  }
  c.reply(reply);
}

void machine::on_session_closed(commit_context&, session_id session) {
  listeners_.drop(session);
  closed_.insert(session);
}

void machine::settle(commit_context& c) {
  const std::set<session_id> closed = std::exchange(closed_, {});
  const auto ended = std::erase_if(
      consumers_, [&](const auto& each) { return closed.contains(each.second.session); });
  if (ended != 0) listeners_.publish(c, proto::Changed{});
}

void machine::on_deleted(commit_context& c) {
  const auto dismiss = [&c](session_id session, std::uint64_t listener) {
    proto::Dismissed event;
    event.set_listener(listener);
    c.publish(session, encode_op<events>(event));
  };
  if (!consumers_.empty()) listeners_.publish(c, proto::Changed{});
  for (const auto& [number, one] : consumers_)
    dismiss(one.session, one.listener);
  listeners_.each_listener(dismiss);
}

}  // namespace atomix::resources::bus
