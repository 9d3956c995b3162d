// SPDX-License-Identifier: Apache-2.0
/// \file Parses the messages that a machine has written: its replies, its events and its state.
#pragma once

#include <google/protobuf/message_lite.h>

#include <string_view>

namespace atomix::resources {

/// Replaces `message` by what `bytes` encode. Returns false if they are malformed.
///
/// Protobuf writes some messages that it refuses to parse: with a `string` that is not UTF-8,
/// without a required field, or nested more than 100 deep. This function accepts them. It recurses
/// as deep as they nest, so servers must not use it for the bytes of a client.
[[nodiscard]] bool parse_as_written(google::protobuf::MessageLite& message, std::string_view bytes);

}  // namespace atomix::resources
