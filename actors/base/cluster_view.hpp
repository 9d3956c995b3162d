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

/// The condition of a member, as the leader sees it.
enum class member_state : std::uint8_t {
  available,    ///< the leader reaches it
  catching_up,  ///< it is an active member, but has no vote yet
  unavailable,  ///< the leader has no connection to it, or no answer for two election timeouts
};

/// "available", "catching up" or "unavailable".
[[nodiscard]] std::string_view to_string(member_state state);

/// One member, as the leader last described it.
struct cluster_member {
  std::string name;                               ///< as in `replica_options::name`
  std::string address;                            ///< "host:port" where others reach it
  member_kind kind = member_kind::active;         ///< whether it votes and holds data
  member_state status = member_state::available;  ///< as the leader sees it

  friend bool operator==(const cluster_member&, const cluster_member&) = default;
};

/// The leader that this client is connected to.
struct cluster_leader {
  std::string name;        ///< empty while this client reaches none
  std::uint64_t term = 0;  ///< the term of the last leader that this client reached

  friend bool operator==(const cluster_leader&, const cluster_leader&) = default;
};

/// The event of `cluster_view::on_member_change`.
struct member_change {
  /// What can happen to a member.
  enum class kind : std::uint8_t {
    joined,   ///< it was added, or is reported for the first time
    left,     ///< it was removed from the cluster
    changed,  ///< its kind, status or address has changed
  };
  kind what = kind::joined;  ///< what happened to `member`
  cluster_member member;     ///< as it is now, or was when it left
};

/// The members and the leader, as the leader last reported them to a session. No call blocks.
/// Changes that cancel out while the session has no leader are not seen. Cheap to copy.
/// Thread-safe.
class cluster_view {
 public:
  /// For the library. Programs call `client::cluster` or `replica::cluster`.
  explicit cluster_view(std::shared_ptr<actors::cluster_tracker> of) : of_(std::move(of)) {}

  /// Ready once the session has reached a leader; there are no members before that.
  /// Errors: failed_precondition – the session is closed.
  [[nodiscard]] future<void> ready() const;
  /// All members, sorted by name.
  [[nodiscard]] std::vector<cluster_member> members() const;
  /// The current leader. Its name is empty while this client reaches none.
  [[nodiscard]] cluster_leader leader() const;

  // Listeners run in order with the other callbacks, until the returned object is destroyed.
  /// Reports changes until the result is destroyed. Starts with `joined` for each current member.
  [[nodiscard]] listening on_member_change(
      std::function<void(const member_change&)> listener) const;
  /// Reports changes until the result is destroyed. Starts with the current leader.
  [[nodiscard]] listening on_leader_change(
      std::function<void(const cluster_leader&)> listener) const;

 private:
  std::shared_ptr<actors::cluster_tracker> of_;
};

}  // namespace atomix
