// SPDX-License-Identifier: Apache-2.0
#include "net/frame.hpp"

#include "raft/base/check.hpp"
#include "raft/base/crc32c.hpp"

#include <absl/strings/substitute.h>
#include <google/protobuf/message_lite.h>

#include <algorithm>
#include <array>
#include <utility>

namespace atomix::net {
namespace {

constexpr std::size_t type_offset = 4;
constexpr std::size_t version_offset = 5;
constexpr std::size_t check_offset = 6;
constexpr std::size_t crc_offset = 8;  // also: how much of the header the checksum covers

std::uint8_t byte_at(std::string_view bytes, std::size_t offset) {
  return static_cast<std::uint8_t>(bytes[offset]);
}

std::uint32_t load_u32(std::string_view bytes, std::size_t offset) {
  std::uint32_t value = 0;
  for (std::size_t i = 0; i < 4; ++i) {
    value |= std::uint32_t{byte_at(bytes, offset + i)} << (8U * i);
  }
  return value;
}

void store_u32(char* to, std::uint32_t value) {
  for (unsigned i = 0; i < 4; ++i)
    to[i] = static_cast<char>((value >> (8U * i)) & 0xffU);
}

/// The header has its own check. Otherwise one flipped bit in the length could make the reader wait
/// forever for the rest of a frame.
std::uint16_t check_of(std::string_view header) {
  return static_cast<std::uint16_t>(crc32c(header.substr(0, check_offset)));
}

std::uint16_t load_u16(std::string_view bytes, std::size_t offset) {
  return static_cast<std::uint16_t>(byte_at(bytes, offset) | byte_at(bytes, offset + 1) << 8);
}

/// Whether `type` is one of `frame_type`. Types that a newer version adds are refused.
bool is_known(std::uint8_t type) {
  switch (static_cast<frame_type>(type)) {
    case frame_type::peer_hello:
    case frame_type::raft_message:
    case frame_type::snapshot_request:
    case frame_type::snapshot_part:
    case frame_type::state_hashes:
    case frame_type::room:
    case frame_type::members:
    case frame_type::read_index:
    case frame_type::quiet_hashes:
    case frame_type::clock:
    case frame_type::relay_request:
    case frame_type::relayed_client:
    case frame_type::client_hello:
    case frame_type::server_hello:
    case frame_type::requests:
    case frame_type::responses:
    case frame_type::refusal:
    case frame_type::part:
    case frame_type::receipt:
    case frame_type::direct_request:
    case frame_type::direct_reply:
    case frame_type::user_message:
      return true;
  }
  return false;
}

/// Guesses the other side's protocol from its first bytes. Empty if it is not recognized.
std::string_view foreign_protocol(std::string_view bytes) {
  constexpr std::array<std::string_view, 11> http{
      "GET ", "HEAD", "POST", "PUT ", "DELE", "OPTI", "PATC", "CONN", "TRAC", "PRI ", "HTTP"};
  const std::string_view start = bytes.substr(0, 4);
  if (std::find(http.begin(), http.end(), start) != http.end()) return "HTTP";
  if (start == "SSH-") return "SSH";
  return "";
}

absl::Status foreign_error(std::string_view protocol) {
  return absl::InvalidArgumentError(
      absl::Substitute(
          "The other side speaks $0, not the Atomix protocol: check the port, and whether both "
          "sides agree on TLS.",
          std::string{protocol}));
}

/// Checks the checksum first, so that a damaged version field is not taken for another release. The
/// checksum's position is the same in all versions.
absl::Status check_whole_header(std::string_view bytes) {
  if (load_u16(bytes, check_offset) != check_of(bytes)) {
    return absl::DataLossError(
        "The header of a frame is wrong: it was damaged on its way, or the other side is no Atomix "
        "process; connect again.");
  }
  const unsigned version = byte_at(bytes, version_offset);
  if (version == wire_version) return absl::OkStatus();
  return absl::UnimplementedError(
      absl::Substitute(
          "The other side sends frames of version $0, this program knows version $1: run the same "
          "release on both sides.",
          version,
          unsigned{wire_version}));
}

/// Checks as much of a header as has arrived, so that a foreign protocol is refused at its first
/// bytes.
absl::Status check_header(std::string_view bytes, bool first, std::size_t bytes_max) {
  if (first && looks_like_tls(bytes)) return foreign_error("TLS");
  if (bytes.size() < 4) return absl::OkStatus();
  const std::uint32_t length = load_u32(bytes, 0);
  if (length > bytes_max) {
    // Four letters read as a length are always beyond the limit.
    const std::string_view protocol = foreign_protocol(bytes);
    if (first && !protocol.empty()) return foreign_error(protocol);
    return absl::DataLossError(
        absl::Substitute(
            "A frame claims $0 bytes, more than the limit of $1: the bytes were damaged on their "
            "way, or the other side is no Atomix process.",
            length,
            bytes_max));
  }
  return bytes.size() < crc_offset ? absl::OkStatus() : check_whole_header(bytes);
}

}  // namespace

bool looks_like_tls(std::string_view bytes) {
  if (bytes.size() < tls_mark_bytes || byte_at(bytes, 1) != 0x03) return false;
  const auto kind = byte_at(bytes, 0);
  const auto minor = byte_at(bytes, 2);
  return (kind == 0x15 || kind == 0x16) && minor >= 1 && minor <= 4;
}

void append_frame(std::string& out, frame_type type, std::string_view payload) {
  const std::size_t start = begin_frame(out);
  out.append(payload);
  end_frame(out, start, type);
}

std::size_t begin_frame(std::string& out) {
  const std::size_t start = out.size();
  out.append(frame_header_bytes, '\0');
  return start;
}

void end_frame(std::string& out, std::size_t start, frame_type type, std::string_view tail) {
  ATOMIX_CHECK(
      start + frame_header_bytes <= out.size(), "A frame ends behind the place where it began.");
  const std::size_t size = out.size() - start - frame_header_bytes + tail.size();
  ATOMIX_CHECK(size <= frame_bytes_max, "A frame's payload is at most 64 MiB.");
  char* const header = out.data() + start;
  store_u32(header, static_cast<std::uint32_t>(size));
  header[type_offset] = static_cast<char>(type);
  header[version_offset] = static_cast<char>(wire_version);
  const std::uint16_t check = check_of({header, check_offset});
  header[check_offset] = static_cast<char>(check & 0xffU);
  header[check_offset + 1] = static_cast<char>(check >> 8U);
  std::uint32_t crc = crc32c({header, crc_offset});
  crc = crc32c({header + frame_header_bytes, size - tail.size()}, crc);
  store_u32(header + crc_offset, tail.empty() ? crc : crc32c(tail, crc));
}

// Sets `complete` to the number of bytes that hold complete frames, up to the first invalid header.
absl::Status frame_parser::measure(std::string_view bytes, std::size_t& complete) const {
  complete = 0;
  while (complete < bytes.size()) {
    const std::string_view ahead = bytes.substr(complete);
    const bool first = first_ && complete == 0;
    absl::Status header = check_header(ahead, first, first ? first_bytes_max_ : bytes_max_);
    if (!header.ok()) return header;
    if (ahead.size() < frame_header_bytes) return absl::OkStatus();
    const std::size_t size = frame_header_bytes + load_u32(ahead, 0);
    if (ahead.size() < size) return absl::OkStatus();
    complete += size;
  }
  return absl::OkStatus();
}

absl::Status frame_parser::push(std::string_view bytes, std::vector<frame>& out) {
  const bool carried = !rest_.empty();
  if (carried) rest_.append(bytes);

  std::size_t complete = 0;
  absl::Status status = measure(carried ? std::string_view{rest_} : bytes, complete);
  if (complete == 0) {
    if (!carried && status.ok()) rest_.assign(bytes);
    return status;
  }
  const shared_bytes buffer{
      carried ? std::exchange(rest_, {}) : std::string{bytes.substr(0, complete)}};
  const std::string_view whole = carried ? buffer.view() : bytes;
  if (complete < whole.size()) rest_.assign(whole.substr(complete));

  for (std::size_t at = 0; at < complete;) {
    const std::string_view ahead = buffer.view().substr(at);
    const std::size_t size = load_u32(ahead, 0);
    const std::uint32_t crc =
        crc32c(ahead.substr(frame_header_bytes, size), crc32c(ahead.substr(0, crc_offset)));
    if (crc != load_u32(ahead, crc_offset)) {
      return absl::DataLossError(
          absl::Substitute(
              "The checksum of a frame of $0 bytes is wrong: it was damaged on its way; connect "
              "again.",
              size));
    }
    const std::uint8_t type = byte_at(ahead, type_offset);
    if (!is_known(type)) {
      return absl::UnimplementedError(
          absl::Substitute(
              "The other side sends frames of type $0, which this program does not know: run the "
              "same release on both sides.",
              unsigned{type}));
    }
    out.push_back({static_cast<frame_type>(type), buffer.slice(at + frame_header_bytes, size)});
    at += frame_header_bytes + size;
    first_ = false;
  }
  return status;
}

void append_message_frame(
    std::string& out, frame_type type, const google::protobuf::MessageLite& message) {
  const std::size_t start = begin_frame(out);
  static_cast<void>(message.AppendToString(&out));
  end_frame(out, start, type);
}

}  // namespace atomix::net
