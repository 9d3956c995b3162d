// SPDX-License-Identifier: Apache-2.0
#include "actors/log_replay.hpp"

#include "actors/applier.hpp"
#include "actors/runtime.hpp"

#include <future>
#include <utility>

namespace atomix::actors {
namespace {

caf::behavior state_receiver(const std::shared_ptr<std::promise<saved_state>>& result) {
  return {[result](const state_encoded& in) {
    result->set_value(std::move(*in.state));
  }};
}

}  // namespace

saved_state replay_log(
    const resources::machine_registry& machines,
    std::shared_ptr<loaded_state> snapshot,
    std::vector<raft::entry> entries) {
  const auto result = std::make_shared<std::promise<saved_state>>();
  auto state = result->get_future();
  runtime host{disk_use::posix, nullptr};  // for its helper threads: no file is used
  host.call([&](caf::actor_system& system, const world& outside) {
    // The applier's other colleagues stay null: messages to them are dropped.
    colleagues all;
    all.snapshots = caf::actor_cast<snapshots_actor>(system.spawn(state_receiver, result));
    all.applier =
        system.spawn(applier, outside, applier_parts{{}, machines, {}, std::move(snapshot)});
    caf::anon_send(all.applier, all);
    caf::anon_send(all.applier, encode_state{entries.back().id.index});
    caf::anon_send(all.applier, committed_entries{std::move(entries)});
  });
  return state.get();
}

}  // namespace atomix::actors
