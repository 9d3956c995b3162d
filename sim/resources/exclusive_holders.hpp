// SPDX-License-Identifier: Apache-2.0
/// \file Resources that one client at a time may hold: which clients were told that they hold it,
/// and which losses a handle must report. Plain bookkeeping in the order of virtual time.
#pragma once

#include "sim/engine/violations.hpp"
#include "sim/resources/call_generator.hpp"

#include "resources/handle/invoker.hpp"

#include "raft/base/ids.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

namespace atomix::sim {

/// Checks one lock or leadership. A holder whose session is not connected does not rely on it; one
/// whose session is alive and connected must be the only holder.
class exclusive_holders {
 public:
  /// Whether a client that is connected must have a session that lives. If not, it may believe that
  /// it holds what others were given already: then only the tokens are a promise.
  using trust = std::function<bool(const std::string& client)>;
  exclusive_holders(findings& f, std::string name, trust reliable)
      : findings_(f), name_(std::move(name)), reliable_(std::move(reliable)) {}

  /// Records that `client` was granted the resource with `token`. That may happen before it knows
  /// that its session is connected again.
  void granted(const std::string& client, std::uint64_t token, bool is_connected);
  /// Records that the client has begun to release the resource, or knows that it is lost.
  void given_up(const std::string& client) { holders_.erase(client); }
  /// Records a change in the state of the session of a possible holder.
  void connected(const std::string& client, bool is_connected);
  [[nodiscard]] bool is_reliable(const std::string& client) const { return reliable_(client); }

 private:
  struct holder {
    std::uint64_t token = 0;
    bool connected = true;
  };
  void check_alone(const std::string& client);

  findings& findings_;
  std::string name_;
  std::map<std::string, holder> holders_;
  std::uint64_t last_token_ = 0;
  trust reliable_;
};

/// What one client holds through one handle, according to that handle.
class exclusive_grant {
 public:
  explicit exclusive_grant(const generator_parts& of) : of_(of) {}

  void granted(index_t token);
  /// Records that the grant was released, left or forgotten.
  void give_up();
  [[nodiscard]] const std::optional<index_t>& token() const { return held_; }
  void session_changed(session_state state);
  /// Records that the handle has reported a loss.
  void told_lost(index_t token);
  /// Checks, once the session is over and all listeners have run, that a loss was reported exactly
  /// if there was one. With `either`, a release was in flight, so both are right.
  void check_told(bool either = false);
  /// Whether the session is certainly alive, so that what the cluster says of it must be current.
  [[nodiscard]] bool is_sure() const;

 private:
  const generator_parts& of_;
  std::optional<index_t> held_;
  std::optional<index_t> lost_;       // the token that was lost with the session
  std::optional<index_t> told_lost_;  // the token whose loss the handle has reported
};

}  // namespace atomix::sim
