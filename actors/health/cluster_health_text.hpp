// SPDX-License-Identifier: Apache-2.0
/// \file The texts of health findings. Used in this directory only.
#pragma once

#include "actors/health/cluster_health.hpp"

namespace atomix::actors::health_rules {

struct server {
  std::string endpoint;
  const member_status* status;
};

/// Returns a finding with the text "NAME at ENDPOINT PREDICATE".
[[nodiscard]] health_finding about(
    const server& s, health_issue issue, const std::string& predicate);
/// Returns the member's `trouble` as a sentence to append; empty if it has none.
[[nodiscard]] std::string own_words(const member_status& s);

[[nodiscard]] health_finding silence_of(
    const member_status::peer& entry,
    const member_answers& given,
    const std::string& leader_address);
[[nodiscard]] health_finding lack_of_leader(const std::vector<server>& servers);
[[nodiscard]] health_finding lack_of_link(const server& s, const server& unheard);
[[nodiscard]] health_finding small_disk(const server& s);
[[nodiscard]] health_finding stuck_log(const server& s, std::uint64_t reached, std::uint64_t goal);
[[nodiscard]] health_finding stuck_commit(const server& s);
[[nodiscard]] health_finding stuck_state(const server& s);

}  // namespace atomix::actors::health_rules
