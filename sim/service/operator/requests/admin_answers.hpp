// SPDX-License-Identifier: Apache-2.0
/// \file Whether the answer to a request of the operator is true, judged by the states that the
/// asked server went through between request and answer.
#pragma once

#include <absl/status/status.h>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace atomix::sim {

enum class admin_verb : std::uint8_t { transfer, remove, finish };

struct admin_request {
  admin_verb verb = admin_verb::transfer;
  std::string name;  ///< of a member; a transfer may name none, the end of an upgrade names none
  /// Describes the request, as in "the removal of n2".
  [[nodiscard]] std::string words() const;
};

struct admin_answer {
  absl::Status status;
  std::string leader = {};  ///< after a transfer
};

/// The state, in one configuration, of the member that a request names.
enum class member_standing : std::uint8_t {
  unknown,  ///< a log of format 1 has no names
  absent,
  member,
  leaving,  ///< only the old half of a joint configuration has it
};

/// The state, in one configuration, of the newer version's features.
enum class upgrade_standing : std::uint8_t {
  open,   ///< a member may lack one of them
  ready,  ///< all members have the features that are not on yet
  finished,
};

struct server_state {
  bool leads = false;
  std::optional<std::string> leader = {};     ///< empty: its name is not known there
  std::optional<std::string> successor = {};  ///< the member to which it hands over
  member_standing named = member_standing::unknown;
  upgrade_standing upgrade = upgrade_standing::open;
  bool is_named_spare = false;  ///< the named member is passive or a reserve
  friend bool operator==(const server_state&, const server_state&) = default;
};

/// Why the answer to a transfer or removal is false; empty if it is true. `committed`: the standing
/// of the named member in the committed configuration, when the answer has arrived.
[[nodiscard]] std::string fault_of_answer(
    const admin_request& request,
    const admin_answer& answer,
    const std::vector<server_state>& states,
    member_standing committed);
/// Like `fault_of_answer`, for a request to finish an upgrade. `is_finished` says that all features
/// of the server's program are on in the committed configuration.
[[nodiscard]] std::string fault_of_finish(
    const absl::Status& answer, const std::vector<server_state>& states, bool is_finished);

}  // namespace atomix::sim
