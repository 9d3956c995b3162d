// SPDX-License-Identifier: Apache-2.0
// The applier's state on its way into a snapshot: in slices between runs, and each resource before
// a run changes it. What is large and has no `large_map` is encoded by the disk worker, in a pause.
#include "actors/applier/applier.hpp"

#include "raft/base/planted.hpp"
#include "raft/base/probe.hpp"

#include <algorithm>
#include <functional>
#include <tuple>
#include <utility>

namespace atomix::actors {
namespace {

// The most that is encoded in one piece on the thread of the actors.
std::size_t inline_bytes_max(const applier_state& s) {
  return 32 * s.slice_bytes;
}

// By way of the disk worker: in between, the event loop serves its sockets.
void request_slice(applier_self self) {
  self->state.world.disk->run(
      disk_lane::snapshots, [] {}, [me = applier_actor{self}] { caf::anon_send(me, slice_due{}); });
}

void encode_in_pause(applier_self self, std::string label, std::function<std::string()> encode) {
  sometimes(probe::snapshot_pauses_applier);
  self->state.is_paused = true;
  const auto done = std::make_shared<part_encoded>();
  done->label = std::move(label);
  self->state.world.disk->run(
      disk_lane::snapshots,
      [done, encode = std::move(encode)] { done->state = encode(); },
      [done, me = applier_actor{self}] { caf::anon_send(me, std::move(*done)); });
}

void end_capture(applier_self self, encoded_snapshot result) {
  auto& s = self->state;
  s.capture.reset();
  self->send(
      s.actors.snapshots, state_encoded{std::make_shared<encoded_snapshot>(std::move(result))});
}

// Returns the bytes that it encoded. May pause the applier, or end the capture.
std::size_t capture_machine(applier_self self, resource_slot& slot) {
  auto& s = self->state;
  if (std::exchange(slot.last_capture, s.captures) == s.captures) return 0;
  if (s.run) sometimes(probe::saved_before_change);
  const machine_label label{slot.number, slot.host->state_shape()};
  if (label.shape.empty()) {
    s.unsavable = slot.number;
    encoded_snapshot refused;
    refused.silent_type = slot.host->type_name();
    end_capture(self, std::move(refused));
    return 0;
  }
  auto state = resources::sliced_state::of(
      [&](resources::state_walk& walk) { return slot.host->walk_saved(walk); },
      inline_bytes_max(s));
  if (!state) {
    encode_in_pause(self, resources::saved(label), [host = slot.host] { return *host->save(); });
    return 0;
  }
  const std::size_t bytes = state->first_bytes();
  s.capture->parts.add(resources::saved(label), *std::move(state));
  return bytes;
}

}  // namespace

void begin_capture(applier_self self) {
  auto& s = self->state;
  s.state_wanted.reset();
  ++s.captures;
  const auto last = s.slots.empty() ? 0 : s.slots.rbegin()->first;
  s.capture = capture_in_progress{state_capture{s.reached}, 0, last, s.bytes_applied, true};
  if (const auto known = s.slots.find(s.unsavable); known != s.slots.end()) {
    capture_machine(self, known->second);  // refuses again, before any work is wasted
    return;
  }
  auto tables = s.shared;
  if (planted(bug::sessions_not_in_snapshot)) {
    tables = std::make_shared<applier_state::tables>();
    tables->directory = s.directory;
  }
  auto state = resources::sliced_state::of(
      [&](resources::state_walk& walk) {
        resources::walk_state(*tables, walk);
        return true;
      },
      inline_bytes_max(s));
  if (state) return s.capture->parts.add(shape_of_tables(), *std::move(state));
  encode_in_pause(self, shape_of_tables(), [tables] { return resources::saved(*tables); });
}

void capture_slice(applier_self self) {
  constexpr std::size_t machine_cost = 512;  // in bytes that take as long to copy
  auto& s = self->state;
  // A busy log must not outgrow the snapshot.
  const std::size_t grown = s.bytes_applied - std::exchange(s.capture->sliced_at, s.bytes_applied);
  const std::size_t budget = std::min(s.slice_bytes + 2 * grown, 4 * inline_bytes_max(s));
  std::size_t spent = 0;
  const auto end = s.slots.upper_bound(s.capture->last);
  for (auto i = s.slots.upper_bound(s.capture->visited); i != end && spent < budget; ++i) {
    s.capture->visited = i->first;
    spent += capture_machine(self, i->second) + machine_cost;
    if (!s.capture) return;
    if (s.is_paused) spent = budget;
  }
  if (spent < budget && s.capture->parts.encode_some(budget - spent))
    return end_capture(self, s.capture->parts.take());
  s.capture->is_slice_due = false;
  request_slice(self);
}

void capture_before_run(applier_self self) {
  auto& s = self->state;
  std::size_t spent = 0;
  for (const std::uint64_t number : s.run->busy) {
    if (!s.capture || s.is_paused) return;
    // An empty part: the event loop serves its sockets before this goes on.
    if (spent > inline_bytes_max(s)) return encode_in_pause(self, {}, [] { return std::string{}; });
    spent += capture_machine(self, s.slots.at(number));
  }
}

}  // namespace atomix::actors
