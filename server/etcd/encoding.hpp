// SPDX-License-Identifier: Apache-2.0
/// \file Messages in the body of a request or response: with gRPC's prefix, or as JSON.
#pragma once

#include <absl/status/statusor.h>
#include <google/protobuf/message.h>

#include <cstdint>
#include <string>
#include <string_view>

namespace atomix::server::etcd {

using message = google::protobuf::Message;

enum class encoding : std::uint8_t { grpc, json };

/// Splits a body into messages, however the body is fragmented.
class message_reader {
 public:
  explicit message_reader(encoding of, std::size_t message_bytes_max = 2U << 20U)
      : encoding_(of),
        // Base64 adds a third.
        bytes_max_(of == encoding::grpc ? message_bytes_max : message_bytes_max / 2 * 3) {}

  /// Takes bytes from the front of `input`, up to the end of one message. Returns true if `into`
  /// now holds a message.
  /// Errors: resource_exhausted – it is too large; unimplemented – compressed; invalid_argument.
  [[nodiscard]] absl::StatusOr<bool> read(std::string_view& input, message& into);
  [[nodiscard]] std::size_t bytes_max() const { return bytes_max_; }
  /// Returns the size of the buffered, incomplete message.
  [[nodiscard]] std::size_t held_bytes() const { return partial_.size(); }

 private:
  [[nodiscard]] absl::StatusOr<bool> read_grpc(std::string_view& input, message& into);
  [[nodiscard]] absl::StatusOr<bool> read_json(std::string_view& input, message& into);
  /// Moves input to `partial_`. Returns true once that has `size` bytes.
  bool fill(std::string_view& input, std::size_t size);
  void follow_json(char next);

  encoding encoding_;
  std::size_t bytes_max_;
  std::string partial_;
  std::size_t depth_ = 0;  // nesting depth of JSON objects
  bool is_in_string_ = false;
  bool is_escaped_ = false;
};

/// Returns the gRPC prefix for a message of that size.
[[nodiscard]] std::string grpc_prefix(std::size_t size);
[[nodiscard]] std::string json_of(const message& any);
[[nodiscard]] std::string encode_response(const message& response, encoding as, bool is_in_stream);
[[nodiscard]] std::string json_error(const absl::Status& error, bool is_in_stream);

/// Turns off Protobuf's logging for the whole process. It would print a line for each malformed
/// message.
void silence_protobuf();

}  // namespace atomix::server::etcd
