// SPDX-License-Identifier: Apache-2.0
#include "resources/barrier/barrier.hpp"

#include "resources/barrier/machine.hpp"
#include "resources/handle/reply.hpp"
#include "resources/handle/waiting_calls.hpp"

namespace atomix {
namespace {

namespace barrier_proto = resources::barrier::proto;
using barrier_machine = resources::barrier::machine;

barrier_proto::Meet meeting_of(std::uint64_t parties) {
  barrier_proto::Meet op;
  op.set_parties(parties);
  return op;
}

}  // namespace

barrier::barrier(const std::shared_ptr<invoker>& session, const std::string& name)
    : handle(session, name, type_name),
      calls_(resources::waiting_calls::of(session, {name, type()})) {}

future<void> barrier::set_count(std::uint64_t count) const {
  barrier_proto::SetCount op;
  op.set_count(count);
  return command<barrier_machine>(op, resources::no_reply);
}

future<std::uint64_t> barrier::count_down() const {
  return command<barrier_machine>(
      barrier_proto::CountDown{}, resources::reading(&barrier_proto::Count::count));
}

future<void> barrier::wait() const {
  return calls_->ask<void, barrier_machine>(barrier_proto::Wait{}, std::nullopt);
}

future<bool> barrier::try_wait(std::chrono::milliseconds patience) const {
  return calls_->ask<bool, barrier_machine>(barrier_proto::Wait{}, patience);
}

future<index_t> barrier::meet(std::uint64_t parties) const {
  return calls_->ask<index_t, barrier_machine>(meeting_of(parties), std::nullopt);
}

future<std::optional<index_t>> barrier::try_meet(
    std::uint64_t parties, std::chrono::milliseconds patience) const {
  return calls_->ask<std::optional<index_t>, barrier_machine>(meeting_of(parties), patience);
}

future<barrier_state> barrier::state(freshness level) const {
  const auto read = [](const barrier_proto::State& s) {
    return barrier_state{s.count(), s.waiting(), s.parties(), s.arrived()};
  };
  return query<barrier_machine>(
      barrier_proto::GetState{}, level, resources::reading<barrier_proto::State>(read));
}

}  // namespace atomix
