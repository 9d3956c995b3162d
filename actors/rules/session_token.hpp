// SPDX-License-Identifier: Apache-2.0
/// \file The principal of a session is a part of its token, written by the gateway:
///
///     token = "principal:" principal %x00 token-of-the-client
///
/// This way, logs and snapshots keep their format.
#pragma once

#include <bit>
#include <cstdint>
#include <string>
#include <string_view>

namespace atomix::actors {

struct session_token {
  std::string principal;  ///< empty: opened without TLS
  std::string chosen;     ///< the token as the client chose it

  [[nodiscard]] static session_token parse(std::string_view token) {
    const std::size_t end = token.find('\0');
    if (!token.starts_with(mark) || end == std::string_view::npos) return {{}, std::string(token)};
    return {
        std::string(token.substr(mark.size(), end - mark.size())),
        std::string(token.substr(end + 1))};
  }
  [[nodiscard]] static std::string_view principal_in(std::string_view token) {
    const std::size_t end = token.find('\0');
    if (!token.starts_with(mark) || end == std::string_view::npos) return {};
    return token.substr(mark.size(), end - mark.size());
  }
  /// Folds the random token into a number, from which the token cannot be derived.
  [[nodiscard]] static std::uint64_t salt_in(std::string_view token) {
    std::uint64_t salt = 0;
    for (const char each : token)
      salt = std::rotl(salt, 8) ^ static_cast<unsigned char>(each);
    return salt;
  }
  [[nodiscard]] std::string encode() const { return std::string(mark) + principal + '\0' + chosen; }

  static constexpr std::string_view mark = "principal:";
};

}  // namespace atomix::actors
