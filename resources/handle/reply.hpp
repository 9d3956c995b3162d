// SPDX-License-Identifier: Apache-2.0
/// \file Decoding of replies, for the sources of handles (not their headers: users need no
/// Protobuf).
#pragma once

#include "resources/handle/invoker.hpp"
#include "resources/machine/op_list.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <type_traits>
#include <utility>

namespace atomix::resources {

/// A completion for a call whose outcome does not matter.
inline void ignore_reply(const absl::StatusOr<outcome>& /*reply*/) {}

/// The status of a call whose reply is empty.
[[nodiscard]] inline absl::Status no_reply(const absl::StatusOr<outcome>& reply) {
  return reply.status();
}

/// The reply as a message of its type.
template <class Reply>
[[nodiscard]] absl::StatusOr<Reply> parse_reply(const absl::StatusOr<outcome>& reply) {
  if (!reply.ok()) return reply.status();
  Reply message;
  if (parse_as_written(message, reply->result)) return message;
  // The command was applied: only its reply is lost.
  return unknown_outcome(
      absl::InternalError("The reply could not be read. The server may be of another version."));
}

/// Returns the field `yes` of a reply.
template <class Reply>
[[nodiscard]] absl::StatusOr<bool> yes_or_no(const absl::StatusOr<outcome>& reply) {
  const auto answer = parse_reply<Reply>(reply);
  if (!answer.ok()) return answer.status();
  return answer->yes();
}

/// Returns a decoder that parses a `Reply` and converts it with `read`.
template <class U, class Reply, class Read>
[[nodiscard]] auto reading(Read read) {
  return [read = std::move(read)](const absl::StatusOr<outcome>& reply) -> absl::StatusOr<U> {
    absl::StatusOr<Reply> message = parse_reply<Reply>(reply);
    if (!message.ok()) return message.status();
    return read(*message);
  };
}
/// As above, with the result type deduced from `read`.
template <class Reply, class Read>
[[nodiscard]] auto reading(Read read) {
  return reading<std::decay_t<std::invoke_result_t<Read, Reply&>>, Reply, Read>(std::move(read));
}
/// Decodes one field of a reply: `reading(&Size::elements)`.
template <class U, class Reply>
[[nodiscard]] auto reading(U (Reply::*field)() const) {
  return reading<Reply>([field](const Reply& reply) { return (reply.*field)(); });
}

}  // namespace atomix::resources
