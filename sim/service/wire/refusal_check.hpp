// SPDX-License-Identifier: Apache-2.0
/// \file Judges the refusals with which servers close connections.
#pragma once

#include "sim/world/engine/world.hpp"

#include "net/frame.hpp"

#include <optional>
#include <set>
#include <string>

namespace atomix::sim {

class refusal_check {
 public:
  /// Allows `process` to refuse others, and to be refused.
  void expect_refusals(process_id process) { strangers_.insert(process); }
  /// Records that a member's log has a configuration with these features.
  void note_features(const std::set<std::string>& on) { features_.insert(on.begin(), on.end()); }
  /// Records the cluster that a server has named in its hello.
  void note_cluster(process_id server, const std::string& uuid);
  /// Whether only strangers have named this cluster.
  [[nodiscard]] bool is_second(const std::string& uuid) const;

  /// Returns the refusal's reason if that is untrue, or does not justify a refusal.
  /// `hello` is the last one that the refusing process has got on this connection.
  [[nodiscard]] std::optional<std::string> wrong_reason(
      process_id refusing,
      process_id refused,
      const std::optional<net::frame>& hello,
      const net::frame& refusal) const;

 private:
  [[nodiscard]] bool lacks_named_feature(const net::frame& hello, const std::string& reason) const;

  std::set<process_id> strangers_;
  std::set<std::string> features_;
  // The UUIDs of clusters, as members' hellos have named them.
  std::set<std::string> uuids_of_members_;
  std::set<std::string> uuids_of_strangers_;
};

/// Whether `hello` is that of a client which accepts any cluster.
[[nodiscard]] bool accepts_any_cluster(const net::frame& hello);

}  // namespace atomix::sim
