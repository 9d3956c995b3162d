// SPDX-License-Identifier: Apache-2.0
/// \file Passwords and tokens of etcd's port, as a simulated caller without a certificate uses
/// them.
#pragma once

#include "sim/service/etcd/key_calls.hpp"

#include <set>

namespace atomix::simulated_etcd {

class login_calls {
 public:
  login_calls(port_caller& caller, key_calls& keys) : caller_(caller), keys_(keys) {}

  /// Makes the calls of one operation. It reads keys instead where no outcome would be certain.
  void log_in();
  void close_stream() {
    if (login_.stream != nullptr) port_.cancel(login_.stream);
  }

 private:
  struct login {
    std::string password;  // empty: there is none
    std::uint64_t changes = 0;
    std::string token;
    std::uint64_t token_changes = 0;  // when it was given
    std::int64_t token_given_s = 0;
    std::set<std::string> used_tokens;
    simulated_port::call stream;  // with a token of an earlier password, or the present one
    std::uint64_t stream_changes = 0;
  };

  void authenticate();
  void use_token();

  port_caller& caller_;
  simulated_port& port_ = caller_.port();
  prng& rng_ = caller_.rng();
  key_calls& keys_;
  login login_;
};

}  // namespace atomix::simulated_etcd
