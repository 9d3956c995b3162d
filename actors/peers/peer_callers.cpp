// SPDX-License-Identifier: Apache-2.0
#include "actors/peers/peer_callers.hpp"

#include "actors/base/escaped_text.hpp"

#include "raft/base/check.hpp"

#include <absl/strings/substitute.h>

#include <algorithm>
#include <ranges>
#include <utility>

namespace atomix::actors {
namespace {

bool are_of_two_clusters(const peer_hello& a, const peer_hello& b) {
  return a.is_certain && b.is_certain && !a.cluster.empty() && !b.cluster.empty()
         && a.cluster != b.cluster;
}

bool may_be_copies(const peer_hello& a, const peer_hello& b) {
  return a.id == b.id && !a.address.empty() && !b.address.empty() && a.address != b.address;
}

absl::Status copy_error(const std::string& name, const std::string& kept, const std::string& copy) {
  return absl::UnavailableError(
      absl::Substitute(
          "$0 is still connected from $1. If the server at $2 has a copy of its data directory, "
          "stop that server",
          escaped(name),
          escaped(kept),
          escaped(copy)));
}

}  // namespace

caller_conflict peer_callers::resolve(const peer_hello& hello, const roster& roster) {
  // A newcomer that is called by members of two clusters joins neither.
  for (const auto& [connection, other] : accepted_) {
    if (!roster.mine.is_new || !are_of_two_clusters(hello, other.caller.hello)) continue;
    const absl::Status why = absl::FailedPreconditionError(
        absl::Substitute(
            "$0 and $1 belong to two clusters, and $2 cannot join both: correct its list of "
            "members",
            escaped(hello.name),
            escaped(other.caller.hello.name),
            roster.mine.name));
    return {.why = why, .evict = connection, .refuse = refusal_kind::plain};
  }
  // Two processes with copies of one data directory would vote twice. The one at the recorded
  // address stays, otherwise the first. If the first has only moved, its connection ends once it is
  // used. If it keeps answering, the second is certainly a copy. A caller that has dialled again
  // answers only on its newest connection.
  constexpr unsigned answers_needed = 3;
  for (auto& [connection, first] : accepted_ | std::views::reverse) {
    if (!may_be_copies(hello, first.caller.hello)) continue;
    const std::string& address = first.caller.hello.address;
    const bool is_recorded = std::ranges::any_of(roster.members, [&](const known_member& m) {
      return m.id == hello.id && m.address == hello.address;
    });
    if (is_recorded)
      return {.why = copy_error(hello.name, hello.address, address), .evict = connection};
    const absl::Status why = copy_error(hello.name, address, hello.address);
    first.is_asked = first.answers < answers_needed;
    if (first.is_asked) return {.why = why, .ask = connection, .refuse = refusal_kind::plain};
    first.answers = 0;
    return {.why = why, .refuse = refusal_kind::copy};
  }
  return {};
}

void peer_callers::accept(net::connection_id connection, peer_caller caller) {
  entry& e = accepted_[connection];
  e.caller = std::move(caller);
  if (std::exchange(e.is_asked, false)) ++e.answers;
}

node_id peer_callers::remove(net::connection_id connection) {
  const auto node = accepted_.extract(connection);
  ATOMIX_CHECK(!node.empty(), "only an accepted caller is removed");
  return node.mapped().caller.hello.id;
}

const peer_caller* peer_callers::find(net::connection_id connection) const {
  const auto i = accepted_.find(connection);
  return i == accepted_.end() ? nullptr : &i->second.caller;
}

bool peer_callers::is_connected(node_id peer) const {
  return std::ranges::any_of(
      accepted_, [&](const auto& each) { return each.second.caller.hello.id == peer; });
}

std::vector<net::connection_id> peer_callers::connections() const {
  std::vector<net::connection_id> all;
  all.reserve(accepted_.size());
  for (const auto& [connection, e] : accepted_)
    all.push_back(connection);
  return all;
}

}  // namespace atomix::actors
