// SPDX-License-Identifier: Apache-2.0
/// \file A network of loopback connections that fails on demand: each member is behind a proxy,
/// whose address all others dial. The caller is identified by its hello, so every direction between
/// two hosts can be cut, slowed down or harmed by itself. A user's run has one more proxy for all
/// connections of its programs, and a relay for their datagrams.
#pragma once

#include "sim/real/run_addresses.hpp"

#include "net/address.hpp"

#include "raft/base/ids.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>
#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

namespace atomix::sim::real {

/// A host number, as in `host_counts`. Clients that do not identify themselves count as the first
/// client.
using host_pair = std::pair<host_id, host_id>;  // from, to

/// What happens to bytes in one direction. The probabilities apply to each piece that is read.
struct link_harm {
  std::chrono::milliseconds delay{0};
  std::uint32_t flipped_per_thousand = 0;  ///< one bit of the piece is flipped
  std::uint32_t broken_per_thousand = 0;   ///< the connection is reset instead
  /// The probability that a datagram is lost. The same probability applies to being late, and to
  /// being repeated.
  std::uint32_t unreliable_per_thousand = 0;
};

/// How often faults have changed what happens to traffic.
struct path_effects {
  std::uint64_t cut = 0;
  std::uint64_t harmed = 0;
};

/// Which end of its connections is closed, while the other is told nothing and hears nothing.
enum class lost_end : std::uint8_t { near_member, far_from_member };

struct network_counts {
  std::uint64_t connections = 0;
  std::uint64_t bytes = 0;
  std::uint64_t resets = 0;
  std::uint64_t flips = 0;
};

/// Runs on a thread of its own; thread-safe. A cut path loses nothing, as with TCP: bytes wait,
/// connections are accepted and lead nowhere, until the cut ends or one side gives up.
class fault_network {
 public:
  /// Takes a free address of 127.0.0.1 for each member, and one for users' programs.
  [[nodiscard]] static absl::StatusOr<std::unique_ptr<fault_network>> start(
      const host_counts& hosts, bool has_programs, std::uint64_t seed);
  fault_network(const fault_network&) = delete;
  fault_network& operator=(const fault_network&) = delete;
  ~fault_network();

  /// Where each member is to be dialled.
  [[nodiscard]] const std::vector<net::address>& fronts() const;
  /// Absent without `has_programs`.
  [[nodiscard]] const std::optional<run_addresses>& host_addresses() const;
  /// Sets where each member really listens. Connections wait until this is known.
  void lead_to(std::vector<net::address> members);
  /// Sets the processes of the members. With TLS, only they show which member has dialled.
  void know_processes(std::vector<pid_t> members);

  /// Blocks are counted: a direction is open when each `block` has had its `unblock`.
  void block(std::vector<host_pair> pairs);
  void unblock(std::vector<host_pair> pairs);
  void harm(std::vector<host_pair> pairs, link_harm how);
  /// Resets all connections between the two of each pair.
  void reset(std::vector<host_pair> pairs);
  /// Closes one end of a member's connections. What the other end sends is swallowed for `silence`,
  /// then answered with a reset. Returns whether there was a connection.
  bool lose_end(host_id member, lost_end which, std::chrono::milliseconds silence);
  /// Nothing is cut or harmed any more; connections that lost an end are reset.
  void heal();
  [[nodiscard]] network_counts counts() const;
  /// Returns the effects on these pairs since the start.
  [[nodiscard]] path_effects effects_on(const std::vector<host_pair>& pairs) const;

 private:
  struct parts;
  explicit fault_network(std::unique_ptr<parts> p);
  std::unique_ptr<parts> parts_;
};

}  // namespace atomix::sim::real
