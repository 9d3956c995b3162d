// SPDX-License-Identifier: Apache-2.0
#include "resources/semaphore/semaphore.hpp"

#include "resources/handle/reply.hpp"
#include "resources/handle/waiting/blocking_hold.hpp"
#include "resources/handle/waiting/waiting_calls.hpp"
#include "resources/semaphore/machine.hpp"

namespace atomix {
namespace {

namespace semaphore_proto = resources::semaphore::proto;
using semaphore_machine = resources::semaphore::machine;

}  // namespace

semaphore::semaphore(const std::shared_ptr<invoker>& session, const std::string& name)
    : handle(session, name, type_name),
      calls_(resources::waiting_calls::of(session, {name, type()})) {}

future<void> semaphore::set_permits(std::uint64_t permits) const {
  semaphore_proto::SetPermits op;
  op.set_permits(permits);
  return command<semaphore_machine>(op, resources::no_reply);
}

template <class Grant>
future<Grant> semaphore::ask(
    std::uint64_t permits, std::optional<std::chrono::milliseconds> timeout) const {
  if (total_) {
    semaphore_proto::AcquireOfTotal op;
    op.set_permits(permits);
    op.set_total(*total_);
    return calls_->ask<Grant, semaphore_machine>(op, timeout);
  }
  semaphore_proto::Acquire op;
  op.set_permits(permits);
  op.set_temporary(is_temporary());
  return calls_->ask<Grant, semaphore_machine>(op, timeout);
}

future<fenced_grant> semaphore::acquire(std::uint64_t permits) const {
  return ask<fenced_grant>(permits, std::nullopt);
}

future<std::optional<fenced_grant>> semaphore::try_acquire(
    std::chrono::milliseconds timeout, std::uint64_t permits) const {
  return ask<std::optional<fenced_grant>>(permits, timeout);
}

semaphore semaphore::temporary(std::uint64_t total) const {
  semaphore copy = temporary();
  copy.total_ = total;
  return copy;
}

future<bool> semaphore::prune() const {
  return command<semaphore_machine>(
      semaphore_proto::Prune{}, resources::yes_or_no<resources::waiting::proto::Answer>);
}

absl::StatusOr<grant_guard> semaphore::hold(
    std::chrono::milliseconds timeout, std::uint64_t permits) const {
  return resources::wait_and_guard(
      try_acquire(timeout, permits), "semaphore '" + name() + "'", timeout);
}

future<semaphore_state> semaphore::state(freshness level) const {
  const auto read = [](const semaphore_proto::State& s) {
    return semaphore_state{s.permits(), s.held(), s.waiting()};
  };
  return query<semaphore_machine>(
      semaphore_proto::GetState{}, level, resources::reading<semaphore_proto::State>(read));
}

future<bool> semaphore::check(index_t token) const {
  resources::waiting::proto::Check op;
  op.set_token(token.value());
  return query<semaphore_machine>(
      op, consistency::atomic, resources::yes_or_no<resources::waiting::proto::Answer>);
}

}  // namespace atomix
