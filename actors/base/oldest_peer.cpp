// SPDX-License-Identifier: Apache-2.0
#include "actors/base/oldest_peer.hpp"

#include "actors/base/escaped_text.hpp"

#include "net/wire.pb.h"

#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_split.h>

#include <utility>
#include <vector>

namespace atomix::actors {
namespace {

constexpr std::pair oldest_major_and_minor{0U, 13U};
constexpr const char* oldest_release = "0.13.0";

bool is_supported(const std::string& release) {
  const std::vector<std::string> numbers = absl::StrSplit(release, '.');
  std::pair found{0U, 0U};
  return numbers.size() >= 2 && absl::SimpleAtoi(numbers[0], &found.first)
         && absl::SimpleAtoi(numbers[1], &found.second) && found >= oldest_major_and_minor;
}

absl::Status too_old(std::string_view who, const std::string& detail) {
  return absl::FailedPreconditionError(
      absl::StrCat(
          std::string{who},
          " runs a version before ",
          oldest_release,
          detail,
          ": stop all members, start them with the new program, and run `atomix upgrade finish`"));
}

}  // namespace

absl::Status check_member_version(std::string_view who, const std::string& release) {
  if (is_supported(release)) return absl::OkStatus();
  return too_old(who, release.empty() ? "" : absl::StrCat(" (", escaped(release), ")"));
}

// `relays` is the newest flag. A server that sends it understands every request of this client.
absl::Status check_server_flags(const wire::ServerHello& hello) {
  return hello.relays() ? absl::OkStatus() : too_old("the server", "");
}

// Without this flag, a client would miss events in silence when it loses access to a resource.
absl::Status check_client_flags(const wire::ClientHello& hello) {
  if (hello.hears_denials()) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat(
          "this client has a version before ",
          oldest_release,
          ": build it with the library of the servers' version"));
}

}  // namespace atomix::actors
