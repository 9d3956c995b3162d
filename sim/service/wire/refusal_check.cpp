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

void refusal_check::note_server_hello(process_id sender, const net::frame& hello) {
  const auto said = actors::parse<wire::ServerHello>(hello);
  if (!said || said->cluster_uuid().empty()) return;
  auto& uuids = strangers_.contains(sender) ? uuids_of_strangers_ : uuids_of_members_;
  uuids.insert(said->cluster_uuid());
}

bool refusal_check::lacks_named_feature(const net::frame& hello, const std::string& reason) const {
  const auto said = actors::parse<wire::PeerHello>(hello);
  return said && std::ranges::any_of(features_, [&](const std::string& feature) {
           return absl::StrContains(reason, "runs a program without '" + feature + "'")
                  && !std::ranges::contains(said->features(), feature);
         });
}

bool refusal_check::names_second_cluster(const net::frame& hello) const {
  const auto said = actors::parse<wire::ClientHello>(hello);
  return said && uuids_of_strangers_.contains(said->cluster_uuid())
         && !uuids_of_members_.contains(said->cluster_uuid());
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
    is_right =
        said->message().ends_with("does not know this session") && names_second_cluster(*hello);
  }
  return is_right ? std::nullopt : std::optional{said->message()};
}

}  // namespace atomix::sim
