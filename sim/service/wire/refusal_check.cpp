// SPDX-License-Identifier: Apache-2.0
#include "sim/service/wire/refusal_check.hpp"

#include "actors/base/parse.hpp"

#include "net/wire.pb.h"

#include <absl/status/status.h>
#include <absl/strings/match.h>

#include <algorithm>

namespace atomix::sim {

bool accepts_any_cluster(const net::frame& hello) {
  if (hello.type != net::frame_type::client_hello) return false;
  const auto said = actors::parse<wire::ClientHello>(hello);
  return said && said->cluster_uuid().empty();
}

void refusal_check::note_cluster(process_id server, const std::string& uuid) {
  (strangers_.contains(server) ? uuids_of_strangers_ : uuids_of_members_).insert(uuid);
}

bool refusal_check::lacks_named_feature(const net::frame& hello, const std::string& reason) const {
  const auto said = actors::parse<wire::PeerHello>(hello);
  return said && std::ranges::any_of(features_, [&](const std::string& feature) {
           return absl::StrContains(reason, "runs a program without '" + feature + "'")
                  && !std::ranges::contains(said->features(), feature);
         });
}

bool refusal_check::is_second(const std::string& uuid) const {
  return uuids_of_strangers_.contains(uuid) && !uuids_of_members_.contains(uuid);
}

std::optional<std::string> refusal_check::wrong_reason(
    process_id refusing,
    process_id refused,
    const std::optional<net::frame>& hello,
    const net::frame& refusal) const {
  if (strangers_.contains(refusing) || strangers_.contains(refused)) return std::nullopt;
  const auto said = actors::parse<wire::Refusal>(refusal);
  if (!said) return "the reason cannot be parsed";
  const auto code = static_cast<absl::StatusCode>(said->code());
  // A process that was stopped, or whose server's clock leapt ahead, may say hello too late.
  if (code == absl::StatusCode::kDeadlineExceeded) return std::nullopt;
  // The caller is asked to try again: the server is catching up, or a member has moved and its old
  // connection has not ended yet. The checks of liveness find a refusal that never ends.
  if (code == absl::StatusCode::kUnavailable) return std::nullopt;
  if (!hello) return said->message();
  bool is_right = false;
  if (hello->type == net::frame_type::peer_hello) {
    is_right = said->removed() || lacks_named_feature(*hello, said->message());
  } else {
    const auto client = actors::parse<wire::ClientHello>(*hello);
    is_right = said->message().ends_with("does not know this session") && client
               && is_second(client->cluster_uuid());
  }
  return is_right ? std::nullopt : std::optional{said->message()};
}

}  // namespace atomix::sim
