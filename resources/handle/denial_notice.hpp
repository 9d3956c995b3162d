// SPDX-License-Identifier: Apache-2.0
/// \file When a session loses access to a resource that it has used, it gets one event under
/// another name, in log order: a byte of flags, and the reason as text.
#pragma once

#include "resources/handle/listening.hpp"

#include <absl/status/status.h>

#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace atomix::resources {

inline constexpr std::string_view denial_mark{"\0denied\0", 8};

struct denial_notice {
  std::string reason;
  bool may_read = false;  ///< the session has lost only the right to write
  /// Sent in place of an event that may not be withheld, and ends the session.
  bool ends_session = false;

  [[nodiscard]] absl::Status error() const { return absl::PermissionDeniedError(reason); }
  [[nodiscard]] std::string encode() const {
    return static_cast<char>((may_read ? 1 : 0) + (ends_session ? 2 : 0)) + reason;
  }
  [[nodiscard]] static denial_notice decode(std::string_view event) {
    if (event.empty()) return {};
    const auto flags = static_cast<unsigned char>(event.front());
    return {std::string{event.substr(1)}, (flags & 1U) != 0, (flags & 2U) != 0};
  }
};

[[nodiscard]] inline std::string denial_notices_of(std::string_view resource) {
  return std::string{denial_mark}.append(resource);
}

/// `listener` runs on the session's thread, in the order in which listeners were added.
[[nodiscard]] inline listening listen_for_denials(
    const std::shared_ptr<invoker>& session,
    std::string_view resource,
    std::function<void(index_t, const denial_notice&)> listener) {
  const auto decode = [listener = std::move(listener)](index_t at, std::string_view event) {
    listener(at, denial_notice::decode(event));
  };
  return {session, session->listen(denial_notices_of(resource), decode)};
}

}  // namespace atomix::resources
