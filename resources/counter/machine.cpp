// SPDX-License-Identifier: Apache-2.0
#include "resources/counter/machine.hpp"

#include <absl/status/status.h>
#include <absl/strings/substitute.h>

namespace atomix::resources::counter {

void machine::apply(commit_context& c, const proto::Set& op) {
  move_to(c, op.value());
}

void machine::apply(commit_context& c, const proto::CompareAndSet& op) {
  proto::Swapped reply;
  reply.set_swapped(value_ == op.expect());
  c.reply(reply);
  if (reply.swapped()) write(c, op.update());
}

void machine::apply(commit_context& c, const proto::Add& op) {
  std::int64_t sum = 0;  // wraps around on an overflow, which is the result in version 0
  if (__builtin_add_overflow(value_, op.delta(), &sum) && c.version() >= 1) {
    return c.fail(
        absl::OutOfRangeError(
            absl::Substitute(
                "The counter is $0, and adding $1 does not fit into 64 bits. It is unchanged.",
                value_,
                op.delta())));
  }
  move_to(c, sum);
}

void machine::query(query_context& c, const proto::Get&) const {
  proto::Current reply;
  reply.set_value(value_);
  c.reply(reply);
}

void machine::on_deleted(commit_context& c) {
  if (value_ != 0) write(c, 0);
}

void machine::move_to(commit_context& c, std::int64_t value) {
  proto::Moved reply;
  reply.set_before(value_);
  reply.set_after(value);
  c.reply(reply);
  write(c, value);
}

void machine::write(commit_context& c, std::int64_t value) {
  if (!listeners_.empty()) {
    proto::Changed event;
    event.set_old_value(value_);
    event.set_new_value(value);
    listeners_.publish(c, event);
  }
  value_ = value;
}

}  // namespace atomix::resources::counter
