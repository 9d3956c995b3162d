// SPDX-License-Identifier: Apache-2.0
#include "sim/world/nodes/placed_faults.hpp"

#include "sim/world/nodes/fault_history.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <functional>

namespace atomix::sim {
namespace {

fault_kind kind_of(placed_effect effect) {
  if (effect == placed_effect::kill) return fault_kind::killed;
  if (effect == placed_effect::power_cut) return fault_kind::power_loss;
  return effect == placed_effect::pause ? fault_kind::paused : fault_kind::isolated;
}

}  // namespace

placed_faults::~placed_faults() {
  for (node_disk* each : watched_) {
    each->watch_calls(nullptr);
    each->watch_losses(nullptr);
  }
}

node_disk& placed_faults::watched_disk_of(std::size_t node) {
  node_disk& disk = processes_.on(bit_of(actions_.hosts().first_node() + node)).front()->storage();
  watched_.push_back(&disk);
  return disk;
}

void placed_faults::explain_losses() {
  const auto& nodes = processes_.guests().nodes();
  for (std::size_t node = 0; node < nodes.size(); ++node) {
    if (!nodes[node].is_guest) continue;
    watched_disk_of(node).watch_losses(
        std::bind_front(&placed_faults::tell_losses, this, nodes[node].name));
  }
}

void placed_faults::begin(
    std::span<const placed_fault> plan, sim_time end, place_learning learning, bool explains) {
  if (plan.empty() && learning == place_learning::nothing && !explains) return;
  guest_stage& stage = processes_.guests();
  stage.notes().ready = {world_.now(), stage.notes().cost};
  // A run that is extended from a later moment would have too little time left.
  if (learning != place_learning::nothing)
    features_.emplace(world_, stage.notes(), end - (end - world_.now()) / 4);
  const place_setup setup{
      world_,
      plan,
      stage.nodes(),
      end,
      learning,
      explains,
      stage.notes(),
      features_ ? &*features_ : nullptr,
      std::bind_front(&placed_faults::strike, this)};
  for (std::size_t node = 0; node < stage.nodes().size(); ++node) {
    if (!stage.nodes()[node].is_guest) continue;
    watched_disk_of(node).watch_calls(
        std::bind_front(&node_places::on_file_call, &stage.follow(node, setup)));
  }
}

void placed_faults::extend(std::span<const placed_fault> plan) {
  guest_stage& stage = processes_.guests();
  for (std::size_t node = 0; node < stage.nodes().size(); ++node)
    if (node_places* const places = stage.places_of(node)) places->extend_faults(plan);
}

void placed_faults::strike(const placed_fault& placed) {
  const host_id host = actions_.hosts().first_node() + placed.node;
  auto& history = processes_.guests().shared<fault_history>();
  if (placed.effect == placed_effect::hold) {
    history.note_hold(world_.now(), placed.length);
    return actions_.describe(
        "hold", placed.length, {{host}, "has a thread held " + placed.at.words()});
  }
  fault f{.kind = kind_of(placed.effect), .start = world_.now() + placed.delay};
  f.duration = placed.length;
  f.aim = fault_aim::hosts;
  f.group = placed.hit_nodes() << actions_.hosts().first_node();
  history.note_fault(f);
  const bool crashes = f.kind == fault_kind::killed || f.kind == fault_kind::power_loss;
  if (crashes && placed.at.kind == place_kind::file_call && placed.delay == 0
      && placed.victims == 0)
    return faults_.crash_in_present_call(f);
  actions_.schedule(placed.delay, [this, f] { faults_.begin(f); });
}

void placed_faults::tell_losses(const std::string& node, const std::vector<std::string>& losses) {
  constexpr std::size_t shown_max = 6;
  if (losses.empty()) return;
  std::string text = absl::StrCat("a power cut of ", node, " lost writes:");
  for (std::size_t i = 0; i < std::min(losses.size(), shown_max); ++i)
    absl::StrAppend(&text, "\n      ", visible(losses[i]));
  if (losses.size() > shown_max)
    absl::StrAppend(&text, "\n      and ", losses.size() - shown_max, " more");
  processes_.guests().notes().events.push_back({world_.now(), std::move(text)});
}

}  // namespace atomix::sim
