// SPDX-License-Identifier: Apache-2.0
#include "resources/semaphore/semaphore.hpp"

#include "resources/handle/reply.hpp"
#include "resources/handle/waiting_calls.hpp"
#include "resources/semaphore/machine.hpp"

namespace atomix {
namespace {

namespace semaphore_proto = resources::semaphore::proto;
using semaphore_machine = resources::semaphore::machine;

semaphore_proto::Acquire request_for_permits(std::uint64_t permits) {
  semaphore_proto::Acquire op;
  op.set_permits(permits);
  return op;
}

}  // namespace

semaphore::semaphore(const std::shared_ptr<invoker>& session, const std::string& name)
    : handle(session, name, type_name),
      calls_(resources::waiting_calls::of(session, {name, type()})) {}

future<void> semaphore::set_permits(std::uint64_t permits) const {
  semaphore_proto::SetPermits op;
  op.set_permits(permits);
  return command<semaphore_machine>(op, resources::no_reply);
}

future<fenced_grant> semaphore::acquire(std::uint64_t permits) const {
  return calls_->ask<fenced_grant, semaphore_machine>(request_for_permits(permits), std::nullopt);
}

future<std::optional<fenced_grant>> semaphore::try_acquire(
    std::chrono::milliseconds patience, std::uint64_t permits) const {
  return calls_->ask<std::optional<fenced_grant>, semaphore_machine>(
      request_for_permits(permits), patience);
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
