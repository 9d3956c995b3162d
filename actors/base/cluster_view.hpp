// SPDX-License-Identifier: Apache-2.0
/// \file The cluster as an object: its members, its leader, and their changes.
#pragma once

#include "resources/handle/future.hpp"
#include "resources/handle/listening.hpp"

#include "raft/base/member_kind.hpp"

#include <string>
#include <vector>

namespace atomix {
namespace actors {
class cluster_tracker;
}  // namespace actors

enum class member_state : std::uint8_t {
  available,
  catching_up,  ///< it is active, and has no vote yet
  unavailable,  ///< the leader has no connection to it, or no answer for two election timeouts
};

[[nodiscard]] std::string_view to_string(member_state state);

struct cluster_member {
  std::string name;
  std::string address;
  member_kind kind = member_kind::active;
  member_state status = member_state::available;

  friend bool operator==(const cluster_member&, const cluster_member&) = default;
};

struct cluster_leader {
  std::string name;        ///< empty while this client reaches none
  std::uint64_t term = 0;  ///< of the last one that it has reached

  friend bool operator==(const cluster_leader&, const cluster_leader&) = default;
};

struct member_change {
  enum class kind : std::uint8_t {
    joined,
    left,
    changed,  ///< its kind, status or address
  };
  kind what = kind::joined;
  cluster_member member;  ///< as it is now, or was when it left
};

/// What the leader has last told a session. No call waits, and changes that undo each other while
/// the session reaches no leader are not seen. Cheap to copy. Thread-safe.
class cluster_view {
 public:
  explicit cluster_view(std::shared_ptr<actors::cluster_tracker> of) : of_(std::move(of)) {}

  /// Once the session has reached a leader; there are no members before that.
  /// Errors: failed_precondition – the session is closed.
  [[nodiscard]] future<void> ready() const;
  /// By name.
  [[nodiscard]] std::vector<cluster_member> members() const;
  [[nodiscard]] cluster_leader leader() const;

  // Listeners run with the other callbacks, in order, for as long as the result lives.
  /// It first gets `joined` for each present member.
  [[nodiscard]] listening on_member_change(
      std::function<void(const member_change&)> listener) const;
  /// It first gets the present leader.
  [[nodiscard]] listening on_leader_change(
      std::function<void(const cluster_leader&)> listener) const;

 private:
  std::shared_ptr<actors::cluster_tracker> of_;
};

}  // namespace atomix
