// SPDX-License-Identifier: Apache-2.0
// The applier's state on its way out of a snapshot.
#include "actors/applier/applier.hpp"
#include "actors/base/free_memory.hpp"

#include "resources/machine/state_hash.hpp"

#include <absl/strings/str_cat.h>

#include <utility>

namespace atomix::actors {

void take_over(applier_self self, decoded_snapshot& from) {
  auto& s = self->state;
  s.sessions = std::move(from.sessions);
  s.directory = std::move(from.directory);
  s.reached = from.start;
  s.applied = from.start.id.index;
  s.now = from.start.time;
  use_configuration(s, from.start.members);
  const bool is_observed = s.world.observer != nullptr;
  for (const auto& [number, host] : from.machines) {
    const std::uint64_t hash = is_observed ? host->state_hash() : 0;
    const auto deadline = host->next_deadline();
    note_state(s, open_slot(self, number, host), deadline, resources::share_of_hash(number, hash));
  }
  if (is_observed) s.world.observer->applied(s.self_id, state_now(s));
  publish_access(self);
  self->send(s.actors.node, applied_upto{s.applied, next_deadline(s), {}});
}

void install(applier_self self) {
  auto& s = self->state;
  s.is_paused = true;
  if (s.capture) s.state_wanted = index_t{};  // begins again with the new state
  s.capture.reset();
  const auto old = std::make_shared<decoded_snapshot>();
  old->directory = std::exchange(s.directory, {});
  for (const auto& [number, slot] : std::exchange(s.slots, {}))
    old->machines.emplace(number, slot.host);
  s.deadlines.clear();
  s.hash_of_resources = 0;
  const auto done = std::make_shared<load_done>();
  s.world.disk->run(
      disk_lane::snapshots,
      [old, done, from = std::exchange(s.to_install, {}), registry = s.registry] {
        constexpr std::uint64_t large_bytes = 8U << 20U;
        *old = {};
        if (from->bytes() > large_bytes) return_free_memory();
        done->state = load_state(*from, registry);
      },
      [done, log = s.world.log, me = applier_actor{self}] {
        if (done->state.ok()) {
          const index_t last = (*done->state)->start.id.index;
          log(severity::info, absl::StrCat("installed snapshot ", last.value(), "."));
        }
        caf::anon_send(me, std::move(*done));
      });
}

}  // namespace atomix::actors
