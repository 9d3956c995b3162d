// SPDX-License-Identifier: Apache-2.0
#include "sim/run/scenario/placed_fault_file.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <cstddef>
#include <string>

namespace atomix::sim {
namespace {

placed_fault read_placed(scenario_fields& fields, std::span<const user_node> nodes) {
  placed_fault f;
  f.effect = static_cast<placed_effect>(fields.choice("effect", placed_effect_names));
  f.at.kind = static_cast<place_kind>(fields.choice("at", place_kind_names));
  f.at.text = fields.text("place");
  fields.read("offset", f.at.offset);
  fields.read("code", f.at.code);
  fields.read("node", f.node);
  fields.read("start_ns", f.start);
  fields.read("skip", f.skip);
  fields.read("after_ns", f.delay);
  fields.read("length_ns", f.length);
  fields.read("victims", f.victims);
  const auto is_guest = [nodes](std::size_t node) {
    return node < nodes.size() && nodes[node].is_guest;
  };
  if (!is_guest(f.node))
    fields.refuse("node", f.node, "the position of a node that runs a command");
  if (!std::ranges::all_of(hosts_in(f.victims), is_guest))
    fields.refuse("victims", f.victims, "one bit for each of some nodes that run a command");
  const bool holds = f.effect == placed_effect::hold;
  if (holds != is_place_of_thread(f.at.kind)) {
    fields.refuse(
        "at",
        fields.text("at"),
        holds ? "instruction or system-call for a hold" : "file-call, unsynced-output or line");
  }
  if (holds && f.delay != 0) fields.refuse("after_ns", f.delay, "0 for a hold");
  if (holds && f.victims != 0) fields.refuse("victims", f.victims, "0 for a hold");
  fields.expect_no_others();
  return f;
}

}  // namespace

nlohmann::ordered_json json_of_placed(const placed_fault& f) {
  nlohmann::ordered_json j;
  j["effect"] = placed_effect_names.at(static_cast<std::size_t>(f.effect));
  j["node"] = f.node;
  if (f.victims != 0) j["victims"] = f.victims;
  j["start_ns"] = f.start;
  j["skip"] = f.skip;
  j["after_ns"] = f.delay;
  j["length_ns"] = f.length;
  j["at"] = place_kind_names.at(static_cast<std::size_t>(f.at.kind));
  j["place"] = f.at.text;
  if (f.at.kind != place_kind::instruction) return j;
  j["offset"] = f.at.offset;
  j["code"] = f.at.code;
  return j;
}

std::vector<placed_fault> read_placed_faults(
    scenario_fields& file, std::span<const user_node> nodes) {
  std::vector<placed_fault> all;
  if (!file.has("placed_faults")) return all;
  for (const nlohmann::json& each : file.list("placed_faults")) {
    scenario_fields fields{each, absl::StrCat("placed_faults[", all.size(), "].")};
    all.push_back(read_placed(fields, nodes));
  }
  std::ranges::stable_sort(all, {}, &placed_fault::start);
  return all;
}

}  // namespace atomix::sim
