// SPDX-License-Identifier: Apache-2.0
/// \file Decides whether a consumer may take the messages of a principal.
#pragma once

#include "resources/handle/alarm_clock.hpp"
#include "resources/handle/future.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace atomix::resources::bus {

/// Messages do not pass the cluster, so the consumer asks it about each sender, and remembers the
/// answer briefly. Used only where the client's callbacks run. Requires: owned by a shared pointer.
class sender_gate : public std::enable_shared_from_this<sender_gate> {
 public:
  /// As long as a partitioned member trusts its rules.
  static constexpr std::uint64_t trust_ms = 5'000;

  /// Fails with permission_denied if the rules forbid the principal to send.
  using question = std::function<future<void>(const std::string& principal)>;
  /// Gets ok, or a refusal of `direct_errors.hpp`.
  using continuation = std::function<void(const absl::Status&)>;

  /// Without a clock, no answer is remembered.
  sender_gate(question ask, std::shared_ptr<alarm_clock> clock)
      : ask_(std::move(ask)), clock_(std::move(clock)) {}

  /// Whether a message may be handled at once. If not, call `await`. Asks again in good time, so
  /// that the messages of a busy sender never wait.
  [[nodiscard]] bool is_open(const std::string& principal);
  /// Calls the continuations of one principal in order, when the cluster has answered. If the gate
  /// is destroyed first, they get `no_such_service`.
  void await(const std::string& principal, continuation next);

 private:
  struct sender {
    std::uint64_t trusted_until_ms = 0;
    bool is_asked = false;
    std::vector<continuation> waiting;  // empty unless `is_asked`
  };
  using sender_pointer = std::shared_ptr<sender>;

  void ask(const std::string& principal, const sender_pointer& who);
  [[nodiscard]] std::uint64_t now_ms() const { return clock_ ? clock_->now_ms() : 0; }

  question ask_;
  std::shared_ptr<alarm_clock> clock_;
  std::map<std::string, sender_pointer> senders_;
};

}  // namespace atomix::resources::bus
