// SPDX-License-Identifier: Apache-2.0
#include "sim/world/nodes/node_places.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>

#include <algorithm>
#include <array>
#include <utility>

namespace atomix::sim {
namespace {

std::string words_of_length(sim_duration length) {
  return absl::StrFormat("%d.%d ms", length / millisecond, length % millisecond * 10 / millisecond);
}

bool crashes(const placed_fault& f) {
  return f.effect == placed_effect::kill || f.effect == placed_effect::power_cut;
}

std::string words_of_effect(const placed_fault& f) {
  constexpr std::array verbs{"was held", "was killed", "lost power", "was paused", "was isolated"};
  return absl::StrCat(
      verbs.at(static_cast<std::size_t>(f.effect)),
      crashes(f) ? "" : " for " + words_of_length(f.length) + ",",
      f.delay == 0 ? " " : " " + words_of_length(f.delay) + " ",
      f.at.words());
}

}  // namespace

node_places::node_places(place_setup setup, std::size_t position, const user_node& node)
    : setup_(std::move(setup)), position_(position), node_(node) {
  extend_faults(setup_.faults);
}

void node_places::extend_faults(std::span<const placed_fault> all) {
  setup_.faults = all;
  for (const placed_fault& f : all)
    if (f.node == position_) awaited_kinds_.insert(f.at.kind);
}

bool node_places::watches(place_kind kind) const {
  if (setup_.clock.now() >= setup_.end) return false;
  const bool learns =
      is_place_of_thread(kind) ? surveys() : setup_.learning != place_learning::nothing;
  return (learns && node_.has_faults) || awaited_kinds_.contains(kind);
}

// --- Faults

void node_places::arm_due_faults() {
  const std::span<const placed_fault> all = setup_.faults;
  for (; next_fault_ < all.size() && all[next_fault_].start <= setup_.clock.now(); ++next_fault_) {
    const placed_fault& f = all[next_fault_];
    if (f.node != position_) continue;
    armed_[f.at].push_back({next_fault_, f.skip});
    if (f.at.kind == place_kind::instruction) armed_instructions_.push_back(&f.at);
  }
}

std::span<const program_place* const> node_places::armed_instructions() {
  arm_due_faults();
  return armed_instructions_;
}

// Each fault counts its own skips, so one that never fires changes nothing for the others.
const placed_fault* node_places::take_fault_at(const program_place& at) {
  arm_due_faults();
  const auto found = armed_.find(at);
  if (found == armed_.end()) return nullptr;
  std::deque<waiting_fault>& waiting = found->second;
  const auto due = std::ranges::find(waiting, 0U, &waiting_fault::skips_left);
  for (waiting_fault& each : waiting)
    each.skips_left -= std::min<std::uint64_t>(each.skips_left, 1);
  if (due == waiting.end()) return nullptr;
  const std::size_t position = due->position;
  waiting.erase(due);
  // Only a new start sets a breakpoint again, so other holds at this instruction end here.
  if (waiting.empty() || at.kind == place_kind::instruction) armed_.erase(found);
  setup_.notes.fired.push_back({position, setup_.clock.now()});
  setup_.strike(setup_.faults[position]);
  return &setup_.faults[position];
}

// --- Places

void node_places::note(const program_place& at, std::uint8_t traits, bool follows_crash) {
  constexpr std::size_t lines_max = 2'000;
  if (setup_.learning == place_learning::nothing) return;
  std::map<program_place, place_sighting>& seen = setup_.notes.seen[node_.role];
  if (at.kind == place_kind::line && !seen.contains(at) && ++new_lines_ > lines_max) return;
  const auto [found, is_new] = seen.try_emplace(at, place_sighting{0, traits});
  if (is_new && follows_crash) found->second.cause = last_crash_;
  if (!follows_crash) found->second.cause.reset();
  ++found->second.hits;
}

// A program may print its `ready` before it recovers.
bool node_places::is_recovering() const {
  return life_ != 0 && (!is_ready_ || setup_.clock.now() < started_at_ + 100 * millisecond);
}

void node_places::reach(const program_place& at, bool follows_crash) {
  if (has_crashed_) return;
  note(at, 0, follows_crash);
  const placed_fault* const fired = take_fault_at(at);
  if (fired != nullptr || at.kind == place_kind::file_call) last_place_ = at;
  if (fired == nullptr) return;
  for (const std::size_t victim : hosts_in(fired->hit_nodes())) {
    const std::string where = victim == position_ ? "" : " (on " + node_.name + ")";
    tell(setup_.nodes[victim], words_of_effect(*fired) + where);
  }
}

void node_places::tell(const user_node& about, const std::string& event) {
  if (setup_.explains)
    setup_.notes.events.push_back({setup_.clock.now(), about.name + " " + event});
}

std::optional<sim_duration> node_places::on_thread_at(
    const program_place& at, std::uint8_t traits, const std::function<std::string()>& describe) {
  if (has_crashed_ || !watches(at.kind)) return std::nullopt;
  if (surveys()) note(at, traits, false);
  const placed_fault* const fired = take_fault_at(at);
  if (fired == nullptr) return std::nullopt;
  if (setup_.explains) {
    const std::string thread = describe();
    const std::size_t stack = std::min(thread.find('\n'), thread.size());
    setup_.notes.events.push_back(
        {setup_.clock.now(),
         absl::StrCat(
             "on ",
             node_.name,
             ", ",
             thread.substr(0, stack),
             " ",
             words_of_effect(*fired),
             thread.substr(stack)),
         true});
  }
  return fired->length;
}

void node_places::on_start(bool is_ready) {
  ++life_;
  started_at_ = setup_.clock.now();
  is_ready_ = is_ready;
  has_crashed_ = false;
  last_file_call_.clear();
}

void node_places::on_crash(bool has_power) {
  const bool is_told = std::ranges::any_of(setup_.notes.fired, [this](const fired_fault& each) {
    const placed_fault& f = setup_.faults[each.position];
    return each.at >= started_at_ && crashes(f) && (f.hit_nodes() & bit_of(position_)) != 0;
  });
  if (!has_crashed_ && !is_told)
    tell(node_, has_power ? "went down, without a power cut" : "lost power");
  has_crashed_ = true;
  last_crash_.reset();
  if (last_place_)
    last_crash_ = {*last_place_, has_power ? placed_effect::kill : placed_effect::power_cut};
}

void node_places::on_file_call(const file_call& call) {
  constexpr std::size_t written_max = 4;
  if (call.does == file_call::effect::none) return;
  if (call.does == file_call::effect::data && watches(place_kind::unsynced_output)) {
    std::erase_if(written_, [&call](const written_file& each) { return each.path == call.path; });
    written_.push_back({call.path, life_});
    if (written_.size() > written_max) written_.pop_front();
  }
  if (!watches(place_kind::file_call)) return;
  const std::string own = without_numbers(absl::StrCat(call.verb, " ", call.path));
  const std::string before = std::exchange(last_file_call_, own);
  reach(
      {place_kind::file_call, before.empty() ? own : absl::StrCat(own, ", after ", before)},
      is_recovering());
}

void node_places::on_output(const disk& media, bool is_syncing) {
  if (!is_ready_ || !watches(place_kind::unsynced_output)) return;
  std::erase_if(
      written_, [&media](const written_file& each) { return !media.is_dirty(each.path); });
  for (const written_file& each : written_) {
    const bool is_inherited = each.life != life_;
    const std::string text = absl::StrCat(
        is_syncing ? "output during a sync, while " : "output while ",
        without_numbers(each.path),
        is_inherited ? " has unsynced writes of an earlier start" : " has unsynced writes");
    reach({place_kind::unsynced_output, text}, is_inherited);
  }
}

void node_places::on_line(const std::string& line, bool is_ready) {
  is_ready_ = is_ready;
  if (!watches(place_kind::line)) return;
  const program_place at{place_kind::line, without_numbers(line)};
  if (setup_.features != nullptr && !has_crashed_) setup_.features->on_line(node_, at.text);
  reach(at, is_recovering());
}

void node_places::on_passed_assertion(const std::string& claim) const {
  if (setup_.features != nullptr) setup_.features->on_passed_assertion(node_, claim);
}

void node_places::on_edges(std::span<const std::uint32_t> edges) const {
  if (setup_.features == nullptr) return;
  for (const std::uint32_t each : edges)
    setup_.features->on_edge(node_, each);
}

}  // namespace atomix::sim
