// SPDX-License-Identifier: Apache-2.0
#include "resources/shared_lock/shared_lock.hpp"

#include "resources/handle/reply.hpp"
#include "resources/handle/waiting/blocking_hold.hpp"
#include "resources/handle/waiting/waiting_calls.hpp"
#include "resources/shared_lock/machine.hpp"

namespace atomix {
namespace {

namespace shared_lock_proto = resources::shared_lock::proto;
using shared_lock_machine = resources::shared_lock::machine;

shared_lock_proto::Acquire as_writer(bool is_temporary) {
  shared_lock_proto::Acquire op;
  op.set_temporary(is_temporary);
  return op;
}

shared_lock_proto::Acquire as_reader(bool is_temporary) {
  shared_lock_proto::Acquire op = as_writer(is_temporary);
  op.set_shared(true);
  return op;
}

}  // namespace

shared_lock::shared_lock(const std::shared_ptr<invoker>& session, const std::string& name)
    : handle(session, name, type_name),
      calls_(resources::waiting_calls::of(session, {name, type()})) {}

future<fenced_grant> shared_lock::acquire() const {
  return calls_->ask<fenced_grant, shared_lock_machine>(as_writer(is_temporary()), std::nullopt);
}

future<fenced_grant> shared_lock::acquire_shared() const {
  return calls_->ask<fenced_grant, shared_lock_machine>(as_reader(is_temporary()), std::nullopt);
}

future<std::optional<fenced_grant>> shared_lock::try_acquire(
    std::chrono::milliseconds timeout) const {
  return calls_->ask<std::optional<fenced_grant>, shared_lock_machine>(
      as_writer(is_temporary()), timeout);
}

future<std::optional<fenced_grant>> shared_lock::try_acquire_shared(
    std::chrono::milliseconds timeout) const {
  return calls_->ask<std::optional<fenced_grant>, shared_lock_machine>(
      as_reader(is_temporary()), timeout);
}

absl::StatusOr<grant_guard> shared_lock::hold(std::chrono::milliseconds timeout) const {
  return resources::wait_and_guard(try_acquire(timeout), "lock '" + name() + "'", timeout);
}

absl::StatusOr<grant_guard> shared_lock::hold_shared(std::chrono::milliseconds timeout) const {
  return resources::wait_and_guard(try_acquire_shared(timeout), "lock '" + name() + "'", timeout);
}

future<bool> shared_lock::prune() const {
  return command<shared_lock_machine>(
      shared_lock_proto::Prune{}, resources::yes_or_no<resources::waiting::proto::Answer>);
}

future<shared_lock_state> shared_lock::state(freshness level) const {
  const auto read = [](const shared_lock_proto::State& s) {
    return shared_lock_state{s.readers(), s.has_writer(), s.waiting()};
  };
  return query<shared_lock_machine>(
      shared_lock_proto::GetState{}, level, resources::reading<shared_lock_proto::State>(read));
}

future<bool> shared_lock::check(index_t token) const {
  resources::waiting::proto::Check op;
  op.set_token(token.value());
  return query<shared_lock_machine>(
      op, consistency::atomic, resources::yes_or_no<resources::waiting::proto::Answer>);
}

}  // namespace atomix
