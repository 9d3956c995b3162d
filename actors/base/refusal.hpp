// SPDX-License-Identifier: Apache-2.0
/// \file Errors on the wire.
#pragma once

#include <absl/status/status.h>

#include <cstdint>
#include <string>

namespace atomix::actors {

/// `from_member` shows that a cluster exists. With the later kinds, the refused member stops
/// permanently.
enum class refusal_kind : std::uint8_t { plain, from_member, removed, copy, second_restore };

/// Encodes why a connection is refused, as a frame.
[[nodiscard]] std::string refusal_frame(
    const absl::Status& why, refusal_kind kind = refusal_kind::plain);

/// Builds a status from a code and a text on the wire. Requires: `code` is not 0.
[[nodiscard]] absl::Status status_from_wire(std::uint32_t code, const std::string& text);

}  // namespace atomix::actors
