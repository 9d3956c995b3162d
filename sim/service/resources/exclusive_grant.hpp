// SPDX-License-Identifier: Apache-2.0
/// \file What one client holds of a lock or a leadership, and which loss its handle must report.
#pragma once

#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/resources/call_generator.hpp"

namespace atomix::sim {

class exclusive_grant {
 public:
  explicit exclusive_grant(const generator_parts& of) : of_(of) {}

  void granted(index_t token) {
    held_ = token;
    of_.beliefs.check_token(of_.client, token.value());
  }
  /// Records that the grant was released, left or forgotten.
  void give_up() { held_.reset(); }
  [[nodiscard]] const std::optional<index_t>& token() const { return held_; }
  void session_changed(session_state state) {
    if (state == session_state::expired) lost_ = std::exchange(held_, std::nullopt);
  }
  /// Records that the handle has reported a loss. A client that closes its session has given up its
  /// grant, so an expiry just then does not count.
  void told_lost(index_t token) {
    if (!of_.by.is_leaving()) told_lost_ = token;
  }
  /// Checks, once the session is over and all listeners have run, that a loss was reported exactly
  /// if there was one. With `either`, the outcome of the last call is unknown, so both are right.
  void check_told(bool either = false) {
    const char* const wrong = told_lost_
                                  ? "told that it lost a resource that it did not hold"
                                  : "not told that its session expired while it held the resource";
    if (told_lost_ || lost_) count_case(conditional::lost_leadership, told_lost_ != lost_);
    if (told_lost_ != lost_ && !either) of_.by.report(of_.resource, wrong);
    told_lost_ = lost_ = std::nullopt;
  }
  /// Whether the session is certainly alive, so that what the cluster says of it must be current.
  [[nodiscard]] bool is_sure() const {
    return of_.by.is_connected() && of_.beliefs.is_reliable(of_.client);
  }

 private:
  const generator_parts& of_;
  std::optional<index_t> held_;
  std::optional<index_t> lost_;       // the token that was lost with the session
  std::optional<index_t> told_lost_;  // the token whose loss the handle has reported
};

}  // namespace atomix::sim
