// SPDX-License-Identifier: Apache-2.0
/// \file How a child tells its parent the violations of a run, and what it has noted about places.
#pragma once

#include "sim/world/engine/violations.hpp"
#include "sim/world/nodes/place_notes.hpp"

#include <nlohmann/json.hpp>

namespace atomix::sim {

inline void to_json(nlohmann::json& j, const violation& v) {
  j = {v.property, v.sentence, v.where, v.at};
  if (v.happened) j.push_back(*v.happened);
}

inline void from_json(const nlohmann::json& j, violation& v) {
  j.at(0).get_to(v.property);
  j.at(1).get_to(v.sentence);
  j.at(2).get_to(v.where);
  j.at(3).get_to(v.at);
  if (j.size() > 4) v.happened = j.at(4).get<sim_time>();
}

inline void to_json(nlohmann::json& j, const program_place& at) {
  j = nlohmann::json::array({at.kind, at.text, at.offset, at.code});
}

inline void from_json(const nlohmann::json& j, program_place& at) {
  at = {j[0].get<place_kind>(), j[1], j[2], j[3]};
}

inline void to_json(nlohmann::json& j, const place_sighting& seen) {
  j = nlohmann::json::array({seen.hits, seen.traits});
  if (seen.cause) j.push_back(nlohmann::json::array({seen.cause->at, seen.cause->effect}));
}

inline void from_json(const nlohmann::json& j, place_sighting& seen) {
  seen = {j[0], j[1]};
  if (j.size() > 2) seen.cause = {j[2][0].get<program_place>(), j[2][1].get<placed_effect>()};
}

inline void to_json(nlohmann::json& j, const run_point& point) {
  j = nlohmann::json::array({point.at, point.cost});
}

inline void from_json(const nlohmann::json& j, run_point& point) {
  j.at(0).get_to(point.at);
  j.at(1).get_to(point.cost);
}

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(place_event, at, text, is_hold)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(fired_fault, position, at)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(
    place_notes,
    seen,
    fired,
    files_without_places,
    place_of_failure,
    line_of_failure,
    has_spun,
    events,
    features,
    ready,
    cost)

}  // namespace atomix::sim
