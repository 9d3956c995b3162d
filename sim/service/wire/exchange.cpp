// SPDX-License-Identifier: Apache-2.0
#include "sim/service/wire/exchange.hpp"

#include "actors/base/parse.hpp"

#include "net/wire.pb.h"

#include <array>

namespace atomix::sim {
namespace {

std::optional<exchange> raft_exchange_of(const net::frame& f) {
  // The first byte is the tag of the only field. Parsing every message would slow runs down.
  const std::string_view bytes = f.payload.view();
  const int field = bytes.empty() ? 0 : static_cast<unsigned char>(bytes.front()) / 8;
  switch (static_cast<wire::RaftMessage::BodyCase>(field % 16)) {
    case wire::RaftMessage::kVoteRequest: {
      const auto message = actors::parse<wire::RaftMessage>(f);
      return message && message->vote_request().pre_vote() ? exchange::pre_vote : exchange::vote;
    }
    case wire::RaftMessage::kAppendRequest:
      return exchange::append;
    case wire::RaftMessage::kHeartbeat:
      return exchange::heartbeat;
    case wire::RaftMessage::kTimeoutNow:
      return exchange::timeout_now;
    case wire::RaftMessage::kLogBegins:
      return exchange::log_begins;
    case wire::RaftMessage::kVoteReply:
    case wire::RaftMessage::kAppendReply:
    case wire::RaftMessage::kHeartbeatReply:
    case wire::RaftMessage::BODY_NOT_SET:
      break;
  }
  return std::nullopt;
}

}  // namespace

std::string_view to_string(exchange kind) {
  constexpr std::array<std::string_view, exchanges> names{
      "append",
      "heartbeat",
      "read-index",
      "state-hashes",
      "room",
      "hello",
      "pre-vote",
      "vote",
      "timeout-now",
      "log-begins",
      "newest-snapshot",
      "snapshot-part"};
  return names.at(static_cast<std::size_t>(kind));
}

// No default: the compiler names a new type of frame or message that is missing here.
std::optional<exchange> exchange_begun_by(const net::frame& f) {
  using enum net::frame_type;
  switch (f.type) {
    case peer_hello:
      return exchange::hello;
    case raft_message:
      return raft_exchange_of(f);
    case snapshot_request: {
      const auto request = actors::parse<wire::SnapshotRequest>(f);
      return request && request->index() != 0 ? exchange::snapshot_part : exchange::newest_snapshot;
    }
    case state_hashes:
    case quiet_hashes:
      return exchange::state_hashes;
    case room:
      return exchange::room;
    case read_index: {
      const auto message = actors::parse<wire::ReadIndex>(f);
      return message && !message->has_granted() ? std::optional{exchange::read_index}
                                                : std::nullopt;
    }
    case members:
    case clock:
    case relay_request:
    case relayed_client:
    case client_hello:
    case snapshot_part:
    case server_hello:
    case requests:
    case responses:
    case refusal:
    case part:
    case receipt:
    case direct_request:
    case direct_reply:
    case user_message:
      break;
  }
  return std::nullopt;
}

}  // namespace atomix::sim
