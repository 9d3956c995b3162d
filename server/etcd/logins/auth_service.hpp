// SPDX-License-Identifier: Apache-2.0
/// \file Gives tokens for passwords. One password is hashed at a time, on another thread.
#pragma once

#include "server/etcd/logins/login_table.hpp"

#include <deque>

namespace atomix::server::etcd {

class auth_service {
 public:
  auth_service(backend& cluster, const login_table& logins) : backend_(cluster), logins_(logins) {}

  void tick(std::uint64_t now_ms);
  void authenticate(call& c, const api::AuthenticateRequest& request);
  void status(call& c, const api::Empty& request);

 private:
  /// A check of one password for one name. Calls with equal credentials share it.
  struct attempt {
    stored_password stored;  // its principal is empty if the name has no password
    std::string password;
    std::string digest;
    std::vector<std::weak_ptr<call>> calls;
    std::optional<std::string> private_key = {};  // the result, from the other thread
  };
  struct right_password {
    std::string digest;
    std::string private_key;
  };

  [[nodiscard]] stored_password stored_for(const std::string& name) const;
  [[nodiscard]] std::string digest_of(const stored_password& stored, const std::string& password);
  void start_next();
  void end(const attempt& done);
  void note_failure(const std::string& principal);
  void send_token(call& c, const std::string& principal, const std::string& private_key);

  backend& backend_;
  const login_table& logins_;
  std::string secret_;  // a secret of this process, for digests
  // A cache by principal, because clients log in for each stream.
  std::map<std::string, right_password> right_;
  std::deque<std::shared_ptr<attempt>> attempts_;
  std::uint64_t now_ms_ = 0;
  std::uint64_t next_start_ms_ = 0;
  std::uint64_t next_warning_ms_ = 0;
  std::uint64_t failures_ = 0;
  std::optional<std::uint64_t> started_ms_;  // while the first attempt is being hashed
  const std::shared_ptr<bool> life_ = std::make_shared<bool>();
};

}  // namespace atomix::server::etcd
