// SPDX-License-Identifier: Apache-2.0
/// \file Frames: how bytes of a connection are cut into messages. Grammar in
/// docs/internals/wire_format.md:
///
///   frame   := length:u32le type:u8 version:u8 check:u16le crc:u32le payload
///   length  := size of payload in bytes, at most `frame_bytes_max`
///   check   := low half of the CRC-32C over the six bytes before it
///   crc     := CRC-32C over the first eight bytes and the payload
#pragma once

#include "raft/base/shared_bytes.hpp"

#include <absl/status/status.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace google::protobuf {
class MessageLite;  // NOLINT(readability-identifier-naming)
}  // namespace google::protobuf

namespace atomix::net {

/// The numbers are on the wire: only append. A frame holds one Protobuf message of net/wire.proto.
enum class frame_type : std::uint8_t {
  peer_hello = 1,        ///< PeerHello: first frame of a node that dialled another
  raft_message = 2,      ///< RaftMessage
  snapshot_request = 3,  ///< SnapshotRequest, from one node to another
  snapshot_part = 4,     ///< SnapshotPart
  state_hashes = 5,      ///< StateHashes
  room = 6,              ///< Room
  members = 7,           ///< Members
  read_index = 8,        ///< ReadIndex
  quiet_hashes = 9,      ///< QuietHashes
  clock = 10,            ///< Clock
  client_hello = 16,     ///< ClientHello: first frame of a client
  server_hello = 17,     ///< ServerHello: answer to a hello of either kind
  requests = 18,         ///< RequestBatch, client to server
  responses = 19,        ///< ResponseBatch, server to client
  refusal = 20,          ///< Refusal: why the sender closes the connection
  part = 21,             ///< Part, between a client and a server that both take parts
  receipt = 22,          ///< Receipt, for a part
  relay_request = 23,    ///< RelayRequest: before the hello of a client
  relayed_client = 24,   ///< RelayedClient: first frame of a member that relays, and its answer
  direct_request = 32,   ///< DirectRequest, from one client to another
  direct_reply = 33,     ///< DirectReply
  user_message = 34,     ///< any bytes, between users' programs
};

inline constexpr std::uint8_t wire_version = 1;
inline constexpr std::size_t frame_header_bytes = 12;
inline constexpr std::size_t frame_bytes_max = 64U << 20U;

struct frame {
  frame_type type = frame_type::refusal;
  shared_bytes payload;
};

/// Appends one frame to `out`. Requires: payload.size() <= frame_bytes_max.
void append_frame(std::string& out, frame_type type, std::string_view payload);

/// For callers that encode straight into the buffer: leaves room for a header, and returns the
/// header's offset.
[[nodiscard]] std::size_t begin_frame(std::string& out);
/// Fills in the header; everything after it in `out`, and then `tail`, is the payload.
/// Requires: `start` comes from `begin_frame` on `out`; the payload is at most `frame_bytes_max`.
void end_frame(std::string& out, std::size_t start, frame_type type, std::string_view tail = {});

/// Whether the bytes begin a TLS record of a handshake or an alert, versions 3.1 to 3.4. Read as a
/// frame of ours it would be longer than 64 KiB, which the first frame of a connection, a hello,
/// never is.
[[nodiscard]] bool looks_like_tls(std::string_view bytes);
inline constexpr std::size_t tls_mark_bytes = 3;  ///< the bytes that `looks_like_tls` needs

/// Appends any message of net/wire.proto as one frame. Requires: at most `frame_bytes_max` bytes.
void append_message_frame(
    std::string& out, frame_type type, const google::protobuf::MessageLite& message);

/// Cuts a connection's bytes into frames. After an error the connection is of no more use.
class frame_parser {
 public:
  /// An accepted connection may get lower limits: its first frame is a hello, and answers are
  /// larger than requests.
  explicit frame_parser(
      std::size_t first_bytes_max = frame_bytes_max, std::size_t bytes_max = frame_bytes_max)
      : first_bytes_max_(first_bytes_max), bytes_max_(bytes_max) {}

  /// Takes the next bytes of the connection and appends every frame that is complete to `out`;
  /// payloads share one buffer per call.
  /// Errors: data_loss – bad CRC or length; unimplemented – another version, naming both, or a type
  ///         of frame that this version does not know; invalid_argument – not our protocol at all
  ///         (an HTTP request, say). Each says so. What came before the fault is in `out`.
  /// Cost:   a byte is copied once, twice if its frame did not fit into one read.
  [[nodiscard]] absl::Status push(std::string_view bytes, std::vector<frame>& out);
  /// Size of the part of a frame that has arrived and waits for the rest.
  [[nodiscard]] std::size_t unfinished_bytes() const { return rest_.size(); }

 private:
  [[nodiscard]] absl::Status measure(std::string_view bytes, std::size_t& complete) const;

  std::size_t first_bytes_max_;
  std::size_t bytes_max_;
  std::string rest_;   // an incomplete frame, carried over
  bool first_ = true;  // no frame is complete yet, so the other side may speak another protocol
};

}  // namespace atomix::net
