// SPDX-License-Identifier: Apache-2.0
/// \file The cryptography of passwords and tokens, by OpenSSL.
///
/// PBKDF2 makes a private Ed25519 key of a password and a salt. The cluster stores only the public
/// key. A token is signed with the private one: any member can check it, and no backup can make it.
#pragma once

#include "resources/access/access.pb.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

struct evp_md_ctx_st;

namespace atomix::server::etcd {

using stored_password = resources::access::proto::Password;

/// All functions here throw `std::runtime_error` if OpenSSL fails.
class sha256 {
 public:
  sha256();
  sha256& add(std::string_view bytes);
  /// Returns the digest. No other call may follow.
  [[nodiscard]] std::string finish();

 private:
  std::shared_ptr<evp_md_ctx_st> context_;
};

[[nodiscard]] std::string random_bytes(std::size_t count);

inline constexpr std::uint32_t usual_iterations = 600'000;

/// Returns what the cluster stores for a password. This is slow by design.
[[nodiscard]] stored_password hash_password(
    const std::string& principal, std::string_view password, std::uint32_t iterations);
/// Returns the private key if the password is right. It is as slow as `hash_password` in either
/// case.
[[nodiscard]] std::optional<std::string> unlock(
    const stored_password& stored, std::string_view password);

struct token_claim {
  std::string principal;
  std::int64_t expires_s = 0;  ///< seconds since 1970
};
[[nodiscard]] std::string make_token(const token_claim& claim, const std::string& private_key);
/// Returns what a token claims, without checking its signature; nothing if it is malformed.
[[nodiscard]] std::optional<token_claim> claim_of(std::string_view token);
[[nodiscard]] bool is_signed_for(const stored_password& stored, std::string_view token);

}  // namespace atomix::server::etcd
