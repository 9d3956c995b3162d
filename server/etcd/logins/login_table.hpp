// SPDX-License-Identifier: Apache-2.0
/// \file This member's copy of the passwords, and in whose name each call runs.
#pragma once

#include "server/etcd/backend.hpp"
#include "server/etcd/logins/credentials.hpp"

#include <map>

namespace atomix::server::etcd {

class login_table {
 public:
  /// `on_change` is called when the table is first known, and after each change.
  login_table(backend& cluster, std::function<void()> on_change);

  void tick(std::uint64_t now_ms);

  /// False until the leader has answered once.
  [[nodiscard]] bool is_known() const { return is_known_; }
  /// Whether the leader has not confirmed the table for five seconds, so a password may have
  /// changed.
  [[nodiscard]] bool is_outdated() const { return now_ms_ > confirmed_ms_ + 4'800; }
  [[nodiscard]] bool has_passwords() const { return !passwords_.empty(); }
  /// Returns the password of `principal`; null if it has none.
  [[nodiscard]] const stored_password* find(const std::string& principal) const;

  /// Requires: the table is known, or `needs_table` is false.
  [[nodiscard]] absl::StatusOr<identity> identify(const caller& from, const std::string& token);
  [[nodiscard]] static bool needs_table(const caller& from, const std::string& token);
  /// Returns an error if a call with this identity may not begin or continue.
  [[nodiscard]] absl::Status check(const identity& who) const;

 private:
  struct used_token {
    identity who;
    std::uint64_t used_ms = 0;
  };

  void ask();
  void on_answer(const absl::StatusOr<resources::access::proto::Rules>& answer);
  [[nodiscard]] absl::StatusOr<identity> identify(const std::string& token);

  backend& backend_;
  const std::function<void()> on_change_;
  const std::shared_ptr<bool> is_asking_ = std::make_shared<bool>(false);
  std::uint64_t now_ms_ = 0;
  std::uint64_t confirmed_ms_ = 0;
  std::uint64_t next_question_ms_ = 0;
  std::uint64_t next_sweep_ms_ = 0;
  bool is_known_ = false;
  bool has_rules_ = false;
  std::optional<std::uint64_t> last_change_;
  std::map<std::string, stored_password> passwords_;
  std::map<std::string, used_token> tokens_;  // tokens whose signature was checked
};

/// Returns the error for a password or token that others could have read on its way.
[[nodiscard]] absl::Status not_private();

}  // namespace atomix::server::etcd
