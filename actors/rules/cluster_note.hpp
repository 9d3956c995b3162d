// SPDX-License-Identifier: Apache-2.0
/// \file The note `cluster`: what a member must know to return to its cluster without its log.
#pragma once

#include "actors/rules/member_notes.hpp"
#include "actors/rules/membership_setup.hpp"

#include "raft/core/entry.hpp"

#include <cstddef>
#include <map>
#include <optional>
#include <string>

namespace atomix::actors {

/// With fewer voters, the others cannot admit a member that has no vote.
inline constexpr std::size_t voters_to_rejoin = 3;

struct cluster_note {
  std::string cluster;  ///< its UUID
  std::string cluster_name;
  std::string name;  ///< of this member
  std::size_t voters = 0;
  std::map<std::string, std::string> addresses;  ///< by name
  /// A leader has admitted the member under the note's UUID. Its damaged files may still be there.
  bool is_admitted = false;

  /// If `c` is not committed, the caller must write the note again once one is.
  [[nodiscard]] static cluster_note of(
      const raft::configuration& c, const membership_setup& own, const std::string& cluster_name);
  /// Returns nothing if the values name no cluster.
  [[nodiscard]] static std::optional<cluster_note> parse(const note_values& values);
  [[nodiscard]] note_values values() const;
};

}  // namespace atomix::actors
