// SPDX-License-Identifier: Apache-2.0
/// \file The quality of the link from each host to each other one: delay, loss, repetition,
/// partitions, power.
#pragma once

#include "sim/world/engine/world.hpp"

#include "net/address.hpp"

#include "raft/base/prng.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace atomix::sim {

/// A host of the simulated network: a replica's or a client's.
using host_id = std::size_t;

[[nodiscard]] bool is_wildcard(const net::address& at);
[[nodiscard]] bool is_loopback(const net::address& at);

/// One direction between two hosts. Units: parts per million of frames.
struct link_quality {
  sim_duration base = 200 * microsecond;  ///< least one-way delay
  sim_duration tail = 100 * microsecond;  ///< mean of the exponential rest
  std::uint32_t lost_ppm = 0;
  std::uint32_t repeated_ppm = 0;
  std::uint32_t reordered_ppm = 0;  ///< take a delay of their own instead of queueing
  std::uint32_t corrupt_ppm = 0;    ///< a bit flips; the frame's checksum notices
  /// The bandwidth of each connection other than channels, until the time `thin_until`. 0:
  /// unlimited.
  std::uint64_t bytes_per_second = 0;
  sim_time thin_until = 0;
  [[nodiscard]] bool harms_frames() const {
    return (lost_ppm | repeated_ppm | reordered_ppm | corrupt_ppm) != 0;
  }
};

/// What became of what was sent in one direction, in writes or frames.
struct link_counts {
  std::uint64_t carried = 0;
  std::uint64_t swallowed = 0;
  std::uint64_t harmed = 0;  ///< lost, repeated, overtaken, altered
  std::uint64_t lost = 0;
};

/// Every ordered pair of hosts. Faults may overlap: a pair is open when no fault blocks it any
/// more.
class links {
 public:
  explicit links(const world& w) : rng_(w.rng_for("links")) {}

  [[nodiscard]] host_id add_host(const std::string& name);
  [[nodiscard]] std::size_t hosts() const { return up_.size(); }
  /// The host called `name`, or `hosts()`.
  [[nodiscard]] host_id find(const std::string& name) const;
  [[nodiscard]] const std::string& name_of(host_id host) const { return names_[host]; }
  /// Hosts share the ports of 127.0.0.1, as processes on one host do. This call gives `host`
  /// its own, and can listen only at its own addresses.
  void set_apart(host_id host) { apart_[host] = true; }
  [[nodiscard]] bool is_apart(host_id host) const { return apart_[host]; }
  /// Errors: invalid_argument – the host is apart, and `local` names another one.
  [[nodiscard]] absl::Status check_local(host_id host, const net::address& local) const;

  void set_normal(const link_quality& quality) { normal_ = quality; }
  [[nodiscard]] const link_quality& normal() const { return normal_; }
  void set_quality(host_id from, host_id to, const link_quality& quality);
  void reset_quality(host_id from, host_id to);
  [[nodiscard]] const link_quality& quality(host_id from, host_id to) const;

  /// Whether a fault has set the quality.
  [[nodiscard]] bool is_worsened(host_id from, host_id to) const {
    return directions_[from][to].special;
  }

  void block(host_id from, host_id to) { ++direction(from, to).blocks; }
  void unblock(host_id from, host_id to) { --direction(from, to).blocks; }
  void set_power(host_id host, bool on) { up_[host] = on ? 1 : 0; }

  /// Whether bytes get through at this moment.
  [[nodiscard]] bool passes(host_id from, host_id to) const;

  [[nodiscard]] link_counts& counts(host_id from, host_id to) { return direction(from, to).counts; }

  /// Returns a fresh generator for the next event in this direction. So a fault changes what that
  /// event draws, but not what later ones draw.
  [[nodiscard]] prng noise(host_id from, host_id to);
  /// Draws the delay of a message that is sent now in this direction.
  [[nodiscard]] sim_duration delay(host_id from, host_id to, prng& noise) const;
  [[nodiscard]] sim_duration delay(host_id from, host_id to) {
    prng own = noise(from, to);
    return delay(from, to, own);
  }
  /// While it is calm, all delays are equal, and each read gets whole writes.
  void set_calm(bool calm) { calm_ = calm; }
  [[nodiscard]] bool calm() const { return calm_; }

 private:
  struct direction_state {
    std::uint64_t key = 0;    // seeds its generators
    std::uint64_t count = 0;  // the number of generators handed out
    int blocks = 0;
    bool special = false;
    link_quality quality;
    link_counts counts;
  };
  [[nodiscard]] direction_state& direction(host_id from, host_id to) {
    return directions_[from][to];
  }

  prng rng_;
  link_quality normal_;
  bool calm_ = false;
  std::map<std::string, host_id> by_name_;
  std::vector<std::string> names_;
  std::vector<bool> apart_;
  std::vector<std::uint8_t> up_;  // bytes and not bits, for speed: every message reads two
  std::vector<std::vector<direction_state>> directions_;  // [from][to]
};

}  // namespace atomix::sim
