// SPDX-License-Identifier: Apache-2.0
/// \file Which listeners, workers, caches and consumers of one resource a client wants, and which
/// of them the cluster knows. Both follow from what passes between the handles and the session.
#pragma once

#include "sim/service/resources/machine_messages.hpp"

#include "raft/base/ids.hpp"

#include <absl/status/status.h>

#include <cstdint>
#include <functional>
#include <map>
#include <string>

namespace atomix::sim {

/// Whether a call failed for another reason than a busy client, an outage or an expired session.
[[nodiscard]] bool is_lasting_refusal(const absl::Status& status);

/// A command or event that has a field `listener`. Its name says what it does.
struct registration_step {
  enum class effect : std::uint8_t { none, begins, ends };

  effect does = effect::none;
  std::uint64_t listener = 0;  ///< 0: it has no such field
  std::string key;             ///< for listeners of one key

  [[nodiscard]] static registration_step of(const message_list& list, std::string_view encoded);
};

class registrations {
 public:
  void on_sent(const registration_step& command);
  void on_reply(const registration_step& command, const absl::Status& how, index_t at);
  /// Call this once the handle has seen the reply too.
  void after_reply(const registration_step& command);
  void on_event(const registration_step& event);
  void on_forgotten(std::uint64_t listener);
  void on_session_ended();

  /// The listener of the last registration that was sent.
  [[nodiscard]] std::uint64_t newest() const { return newest_; }
  /// Calls `then` each time that `listener` is registered.
  void when_registered(std::uint64_t listener, std::function<void()> then);
  [[nodiscard]] bool is_registered(std::uint64_t listener) const {
    return of(listener).is_registered;
  }
  [[nodiscard]] bool was_registered_before(std::uint64_t listener, index_t index) const;
  /// How often its registration was refused because the client was busy.
  [[nodiscard]] std::uint64_t delays_of(std::uint64_t listener) const {
    return of(listener).delays;
  }
  /// Whether the cluster has refused its last registration.
  [[nodiscard]] bool is_refused(std::uint64_t listener) const { return of(listener).is_refused; }
  /// Returns ok if the cluster knows exactly the wanted registrations, except those that it
  /// refused.
  [[nodiscard]] absl::Status check() const;

 private:
  struct entry {
    bool is_wanted = true;
    bool is_registered = false;
    index_t registered_at;
    bool is_refused = false;
    std::uint64_t delays = 0;
    std::string key;
    std::function<void()> when_registered;
  };

  [[nodiscard]] const entry& of(std::uint64_t listener) const;

  std::map<std::uint64_t, entry> all_;
  std::uint64_t newest_ = 0;
};

}  // namespace atomix::sim
