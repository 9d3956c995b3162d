// SPDX-License-Identifier: Apache-2.0
#include "resources/barrier/barrier.hpp"

#include "resources/barrier/machine.hpp"
#include "resources/handle/reply.hpp"
#include "resources/handle/waiting/waiting_calls.hpp"

namespace atomix {
namespace {

namespace barrier_proto = resources::barrier::proto;
using barrier_machine = resources::barrier::machine;

barrier_proto::Wait wait_at_latch(bool is_temporary) {
  barrier_proto::Wait op;
  op.set_temporary(is_temporary);
  return op;
}

barrier_proto::Meet meeting_of(std::uint64_t parties, bool is_temporary) {
  barrier_proto::Meet op;
  op.set_temporary(is_temporary);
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

future<bool> barrier::try_set_count(std::uint64_t count) const {
  barrier_proto::TrySetCount op;
  op.set_count(count);
  return command<barrier_machine>(op, resources::yes_or_no<resources::waiting::proto::Answer>);
}

future<std::uint64_t> barrier::count_down() const {
  return command<barrier_machine>(
      barrier_proto::CountDown{}, resources::reading(&barrier_proto::Count::count));
}

future<void> barrier::wait() const {
  return calls_->ask<void, barrier_machine>(wait_at_latch(is_temporary()), std::nullopt);
}

future<bool> barrier::try_wait(std::chrono::milliseconds timeout) const {
  return calls_->ask<bool, barrier_machine>(wait_at_latch(is_temporary()), timeout);
}

future<index_t> barrier::meet(std::uint64_t parties) const {
  return calls_->ask<index_t, barrier_machine>(meeting_of(parties, is_temporary()), std::nullopt);
}

future<std::optional<index_t>> barrier::try_meet(
    std::uint64_t parties, std::chrono::milliseconds timeout) const {
  return calls_->ask<std::optional<index_t>, barrier_machine>(
      meeting_of(parties, is_temporary()), timeout);
}

future<bool> barrier::prune() const {
  return command<barrier_machine>(
      barrier_proto::Prune{}, resources::yes_or_no<resources::waiting::proto::Answer>);
}

future<barrier_state> barrier::state(freshness level) const {
  const auto read = [](const barrier_proto::State& s) {
    return barrier_state{s.count(), s.waiting(), s.parties(), s.arrived()};
  };
  return query<barrier_machine>(
      barrier_proto::GetState{}, level, resources::reading<barrier_proto::State>(read));
}

}  // namespace atomix
