// SPDX-License-Identifier: Apache-2.0
/// \file Resources that one client at a time may hold: who was told that it does, and what a handle
/// must tell of a loss. Plain bookkeeping in the order of virtual time.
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

/// One lock, or one leadership. A holder whose session is not connected does not trust in it; one
/// whose session lives and is connected is alone.
class exclusive_holders {
 public:
  /// Whether a client that is connected must have a session that lives. If not, it may believe that
  /// it holds what others were given already: then only the tokens are a promise.
  using trust = std::function<bool(const std::string& client)>;
  exclusive_holders(findings& f, std::string name, trust reliable)
      : findings_(f), name_(std::move(name)), reliable_(std::move(reliable)) {}

  /// `client` was told that it holds it now, by `token`. (The news may come before it knows that
  /// its session is connected again.)
  void granted(const std::string& client, std::uint64_t token, bool is_connected);
  /// It gives it up (from the call on), or knows that it is lost.
  void given_up(const std::string& client) { holders_.erase(client); }
  /// The state of the client's session changed while it may hold.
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

/// What one client holds by one handle, as that told it.
class exclusive_grant {
 public:
  explicit exclusive_grant(const generator_parts& of) : of_(of) {}

  void granted(index_t token);
  /// Released, left or forgotten.
  void give_up();
  [[nodiscard]] const std::optional<index_t>& token() const { return held_; }
  void session_changed(session_state state);
  /// By the handle.
  void told_lost(index_t token);
  /// The session is over, and all listeners were told: a loss was told if, and only if, there was
  /// one. `either`: it was giving it up, both are right.
  void check_told(bool either = false);
  /// What the cluster says of this session must be about a living one.
  [[nodiscard]] bool is_sure() const;

 private:
  const generator_parts& of_;
  std::optional<index_t> held_;
  std::optional<index_t> lost_;       // with the session
  std::optional<index_t> told_lost_;  // by the handle
};

}  // namespace atomix::sim
