// SPDX-License-Identifier: Apache-2.0
#include "actors/applier/snapshot_capture.hpp"

#include "instrumentation/constant.hpp"
#include "instrumentation/planted.hpp"
#include "instrumentation/probe.hpp"
#include "raft/base/check.hpp"

#include <algorithm>

namespace atomix::actors {
namespace {

constexpr std::size_t portion_bytes_usual = 1U << 20U;

}  // namespace

void snapshot_capture::request(index_t at_least) {
  if (!active_) wanted_ = at_least;
}

void snapshot_capture::restart() {
  if (std::exchange(active_, {})) wanted_ = index_t{};
}

void snapshot_capture::allow_slice() {
  if (active_) active_->is_slice_due = true;
}

void snapshot_capture::on_portion_taken(bool wants_rest, const log_applier& state) {
  ATOMIX_CHECK(awaits_taker_, "each portion is taken once");
  awaits_taker_ = false;
  if (!wants_rest) active_.reset();
  // The time at the disk must not make the next slice longer.
  if (active_) active_->sliced_at = state.bytes_applied();
}

void snapshot_capture::add(part_encoded part) {
  // The taker of a portion may have given the snapshot up while this part was encoded.
  if (part.label.empty() || !active_) return;
  add_state(std::move(part.label), resources::sliced_state{std::move(part.state)});
}

capture_step snapshot_capture::between_runs(const log_applier& state) {
  capture_step step;
  if (awaits_taker_) return step;
  if (!refusal_ && wanted_ && *wanted_ <= state.applied() && state.snapshots_are_on())
    begin(state, step);
  if (active_ && active_->is_slice_due && !step.encode) slice(state, step);
  if (refusal_) step.result = std::exchange(refusal_, nullptr);
  return step;
}

capture_step snapshot_capture::before_run(const log_applier& state) {
  // An empty job, which pauses the applier so that the event loop can serve its sockets.
  const auto empty_part = [] {
    return part_encoded{};
  };
  capture_step step;
  std::size_t spent = 0;
  for (const auto& [number, work] : state.table().busy()) {
    if (!active_ || step.encode) break;
    const bool is_ahead = active_->visited < number && number <= active_->last;
    if (spent > inline_bytes_max()) {
      step.encode = empty_part;
    } else if (is_ahead && active_->saved_early.insert(number).second) {
      sometimes(probe::saved_before_change);
      spent += save(number, state.table().slots().at(number), step);
    }
  }
  return step;
}

void snapshot_capture::begin(const log_applier& state, capture_step& step) {
  ATOMIX_CHECK(!active_, "one snapshot is captured at a time");
  const auto& slots = state.table().slots();
  wanted_.reset();
  active_ = std::make_unique<progress>();
  active_->portion.start = state.reached();
  active_->portion.bytes_applied = state.bytes_applied();
  active_->last = slots.empty() ? 0 : slots.rbegin()->first;
  active_->states_missing = 1 + slots.size();
  active_->sliced_at = state.bytes_applied();
  if (slots.contains(unsavable_)) {
    save(unsavable_, slots.at(unsavable_), step);  // fails again, before any work is wasted
    return;
  }
  auto tables = state.share_tables();
  if (planted(bug::sessions_not_in_snapshot))
    tables = std::make_shared<replica_tables>(replica_tables{{}, state.directory()});
  auto sliced = resources::sliced_state::of(
      [&](resources::state_walk& walk) {
        resources::walk_state(*tables, walk);
        return true;
      },
      inline_bytes_max());
  std::string label = label_of_tables(state.used_revision());
  if (sliced) return add_state(std::move(label), *std::move(sliced));
  step.encode = [tables, label = std::move(label)] {
    return part_encoded{label, resources::saved(*tables)};
  };
}

void snapshot_capture::slice(const log_applier& state, capture_step& step) {
  // The cost of one machine, in bytes that take as long to copy.
  constexpr std::size_t machine_cost = 512;
  // The slice grows with the log, so that the snapshot finishes even under load.
  const std::size_t grown = state.bytes_applied() - active_->sliced_at;
  active_->sliced_at = state.bytes_applied();
  const std::size_t budget = std::min(slice_bytes_ + 2 * grown, 4 * inline_bytes_max());
  const auto& slots = state.table().slots();
  const auto end = slots.upper_bound(active_->last);
  auto next = slots.upper_bound(active_->visited);
  for (std::size_t spent = 0; !step.encode;) {
    if (active_->queued.empty() && next == end) return hand_over(true, step);
    if (active_->portion_bytes >= drawn(constant::snapshot_portion_bytes, portion_bytes_usual))
      return hand_over(false, step);
    if (spent >= budget) break;
    if (!active_->queued.empty()) {
      spent += encode_queued(budget - spent);
      continue;
    }
    const auto& [number, slot] = *next++;
    active_->visited = number;
    spent += machine_cost;
    if (active_->saved_early.erase(number) == 0) spent += save(number, slot, step);
    if (!active_) return;
  }
  active_->is_slice_due = false;
  step.wants_slice = true;
}

void snapshot_capture::hand_over(bool is_last, capture_step& step) {
  encoded_snapshot& portion = active_->portion;
  portion.is_last = is_last;
  auto parts = std::exchange(portion.parts, {});
  step.result = std::make_shared<encoded_snapshot>(portion);
  step.result->parts = std::move(parts);
  if (is_last) {
    ATOMIX_CHECK(active_->states_missing == 0, "a snapshot has every resource");
    return active_.reset();
  }
  sometimes(probe::snapshot_in_portions);
  portion.is_first = false;
  active_->portion_bytes = 0;
  awaits_taker_ = true;
}

// Saves one machine, and returns the bytes that it encoded. Ends the capture if the machine cannot
// be saved.
std::size_t snapshot_capture::save(
    resource_number number, const resource_table::slot& slot, capture_step& step) {
  const machine_label label{number, slot.host->state_shape(), slot.host->stayed_at()};
  if (label.shape.empty()) {
    unsavable_ = number;
    active_.reset();
    refusal_ = std::make_shared<encoded_snapshot>();
    refusal_->unsavable_type = slot.host->type_name();
    return 0;
  }
  auto sliced = resources::sliced_state::of(
      [&](resources::state_walk& walk) { return slot.host->walk_saved(walk); }, inline_bytes_max());
  if (!sliced) {
    step.encode = [host = slot.host, label = encode_label(label)] {
      return part_encoded{label, *host->save()};
    };
    return 0;
  }
  const std::size_t bytes = sliced->first_bytes();
  add_state(encode_label(label), *std::move(sliced));
  return bytes;
}

void snapshot_capture::add_state(std::string label, resources::sliced_state state) {
  ATOMIX_CHECK(active_ && active_->states_missing > 0, "a snapshot has each resource once");
  --active_->states_missing;
  active_->queued.emplace_back(std::move(label));
  active_->queued.push_back(std::move(state));
}

// Moves the first queued part to the portion, or about `budget` bytes of its frozen maps. Returns
// how much of the budget that took.
std::size_t snapshot_capture::encode_queued(std::size_t budget) {
  constexpr std::size_t map_cost = 256;  // the cost of one map, in bytes that take as long to copy
  resources::sliced_state& state = active_->queued.front();
  const std::size_t spent = state.is_complete() ? 0 : state.encode_some(budget) + map_cost;
  encoded_snapshot& portion = active_->portion;
  if (!portion.ends_within_part || portion.parts.empty()) portion.parts.emplace_back();
  for (std::string& piece : state.take()) {
    active_->portion_bytes += piece.size();
    portion.parts.back().push_back(std::move(piece));
  }
  portion.ends_within_part = !state.is_complete();
  if (state.is_complete()) active_->queued.pop_front();
  return spent;
}

}  // namespace atomix::actors
