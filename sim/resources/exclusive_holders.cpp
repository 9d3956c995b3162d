// SPDX-License-Identifier: Apache-2.0
#include "sim/resources/exclusive_holders.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>

namespace atomix::sim {

void exclusive_holders::granted(const std::string& client, std::uint64_t token, bool is_connected) {
  // A client may hear of a grant late if it was paused, or if a clock jump has ended its session.
  if (token == last_token_ || (token < last_token_ && reliable_(client))) {
    findings_.add(
        "fencing token",
        absl::StrCat(name_, " was granted with token ", token, " after token ", last_token_),
        client);
  }
  last_token_ = std::max(last_token_, token);
  holders_[client] = {token, is_connected};
  if (is_connected) check_alone(client);
}

void exclusive_holders::connected(const std::string& client, bool is_connected) {
  const auto held = holders_.find(client);
  if (held == holders_.end()) return;
  held->second.connected = is_connected;
  if (is_connected) check_alone(client);
}

void exclusive_holders::check_alone(const std::string& client) {
  for (const auto& [other, held] : holders_) {
    if (other == client || !held.connected) continue;
    if (!reliable_(client) || !reliable_(other)) continue;
    findings_.add(
        "mutual exclusion",
        absl::StrCat(
            name_, " is held by ", other, " (token ", held.token, ") as well, both connected"),
        client);
  }
}

void exclusive_grant::granted(index_t token) {
  held_ = token;
  of_.holders.granted(of_.client, token.value(), of_.by.is_connected());
}

void exclusive_grant::give_up() {
  held_.reset();
  of_.holders.given_up(of_.client);
}

void exclusive_grant::session_changed(session_state state) {
  if (state != session_state::expired)
    return of_.holders.connected(of_.client, state == session_state::connected);
  lost_ = held_;
  give_up();
}

// A client that closes its session has given up its grant, so an expiry just then does not count.
void exclusive_grant::told_lost(index_t token) {
  if (!of_.by.is_leaving()) told_lost_ = token;
}

void exclusive_grant::check_told(bool either) {
  if (told_lost_ != lost_ && !either) {
    of_.by.report(
        of_.resource,
        told_lost_ ? "told that it lost a resource that it did not hold"
                   : "not told that its session expired while it held the " + of_.resource);
  }
  told_lost_ = lost_ = std::nullopt;
}

bool exclusive_grant::is_sure() const {
  return of_.by.is_connected() && of_.holders.is_reliable(of_.client);
}

}  // namespace atomix::sim
