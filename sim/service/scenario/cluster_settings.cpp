// SPDX-License-Identifier: Apache-2.0
// What scenario files and shrinkers need to know of the settings of our cluster.
#include "sim/run/scenario/format_1.hpp"
#include "sim/run/scenario/scenario_fields.hpp"
#include "sim/service/cluster/cluster_options.hpp"
#include "sim/service/scenario/knobs.hpp"

#include <absl/strings/str_cat.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <bit>
#include <utility>

namespace atomix::sim {

std::unique_ptr<system_settings> cluster_options::clone() const {
  return std::make_unique<cluster_options>(*this);
}

void cluster_options::each_number(const number_visitor& visit) {
  each_knob(*this, [&visit]<class Number>(const number_field& field, Number& knob) {
    std::uint64_t wide = knob;
    visit(field, wide);
    knob = static_cast<Number>(wide);
  });
  visit({"core", 0, no_limit}, core);
}

void cluster_options::expect_sound(const scenario_fields& file) const {
  if (timing.election_ticks < 2 * timing.heartbeat_ticks) {
    file.refuse(
        "election_ticks",
        timing.election_ticks,
        absl::StrCat("at least twice heartbeat_ticks, which is ", timing.heartbeat_ticks));
  }
  if (space_bytes != 0 && space_bytes < (64U << 10U))
    file.refuse("space_bytes", space_bytes, "0, or at least 65536");
  const std::uint64_t all = (std::uint64_t{1} << replicas) - 1;
  if (2 * static_cast<std::size_t>(std::popcount(core & all)) <= replicas) {
    file.refuse(
        "core",
        core,
        absl::StrCat("a number in whose lowest ", replicas, " bits more than half are set"));
  }
}

void cluster_options::convert_format_1(
    nlohmann::json& file, const std::vector<std::string>& programs) const {
  // These turned off repair, checks, or comparisons of states.
  if (file.contains("scrub_ms") && file["scrub_ms"] == 0) file.erase("scrub_ms");
  file.erase("member_checks");
  file.erase("quiet_rounds");
  replace_number_by_name(file, "finish", {"soon", "after-faults", "never"});
  std::vector<std::string> drills(12, "none");  // drills that no longer exist
  drills.insert(drills.end(), {"kinds", "reads"});
  replace_number_by_name(file, "scripted_drill", drills);
  if (!std::ranges::contains(programs, "solo"))
    rename_in(file, "calls", "program", "solo", "various");
}

std::vector<any_settings> cluster_options::more_usual() const {
  const auto present = knob_values(*this);
  std::vector<any_settings> all;
  cluster_options usual = *this;
  for (std::size_t knob = 0; knob < present.size(); ++knob) {
    cluster_options one = *this;
    make_usual(one, knob);
    make_usual(usual, knob);
    if (knob_values(one) != present && are_sound(one)) all.emplace_back(one);
  }
  if (knob_values(usual) != present) all.emplace(all.begin(), usual);
  return all;
}

// A small segment of the log fills after fewer calls.
bool cluster_options::lower_limits() {
  return std::exchange(segment_bytes, segment_bytes_min) > segment_bytes_min;
}

bool cluster_options::heal_all() {
  return std::exchange(core, ~std::uint64_t{0}) != ~std::uint64_t{0};
}

// The core has all replicas, or all but one. All are needed if clients were told of only some, or
// if something begins only once all members have met.
void cluster_options::draw_healed(prng& rng) {
  const bool has_all = rng.chance(1, 2);
  const std::uint64_t left_out = rng.below(replicas);
  heal_all();
  if (has_all || replicas < 3 || (untold | blank | older_programs) != 0) return;
  const std::uint64_t down_for_good = rng.next() << 32U;
  core = (((std::uint64_t{1} << replicas) - 1) & ~(std::uint64_t{1} << left_out)) | down_for_good;
}

}  // namespace atomix::sim
