// SPDX-License-Identifier: Apache-2.0
#include "actors/peers/hello_check.hpp"

#include "actors/base/escaped_text.hpp"

#include "net/wire.pb.h"

#include <absl/strings/str_cat.h>

#include <algorithm>

namespace atomix::actors {
namespace {

absl::Status refusal_of_greeting(
    const std::string& me, const peer_hello& g, const std::string& why) {
  return absl::FailedPreconditionError(absl::StrCat("node ", escaped(g.name), why, me));
}

/// Whose entries it holds, as a member or not.
const std::string& cluster_of(const peer_hello& g) {
  return g.is_new ? g.is_new->log_of : g.cluster;
}

// A log of format 1, or an empty one, and a program that knows no other.
absl::Status check_older(const roster& known, const peer_hello& g, node_id to) {
  const peer_hello& mine = known.mine;
  const std::string& me = mine.name;
  if (mine.is_new || !mine.cluster.empty()) {
    return refusal_of_greeting(
        me, g, " runs an older program, which cannot tell members apart: upgrade it. This is ");
  }
  if (to != mine.id) {
    return refusal_of_greeting(
        me, g, " expects another member: the lists of members differ. This is ");
  }
  const auto& members = known.members;
  const bool is_listed = std::any_of(
      members.begin(), members.end(), [&](const known_member& m) { return m.id == g.id; });
  if (is_listed) return absl::OkStatus();
  return refusal_of_greeting(
      me, g, " is not in the list of members: start both with the same list. This is ");
}

}  // namespace

absl::Status check_greeting(
    const roster& known,
    const std::string& cluster_name,
    const wire::PeerHello& hello,
    const peer_hello& g) {
  const std::string& me = known.mine.name;
  if (hello.cluster() != cluster_name) {
    return absl::FailedPreconditionError(absl::StrCat(
        "node ",
        escaped(g.name),
        " belongs to cluster '",
        escaped(hello.cluster()),
        "', ",
        me,
        " to '",
        cluster_name,
        "': check the addresses in its list of members"));
  }
  if (g.uuid.empty()) return check_older(known, g, node_id{hello.to()});
  if (!hello.to_name().empty() && hello.to_name() != me) {
    return refusal_of_greeting(
        me,
        g,
        absl::StrCat(
            " looks for ", escaped(hello.to_name()), " here: correct that address. This is "));
  }
  const std::string& cluster = cluster_of(known.mine);
  const auto& members = known.members;
  const bool is_listed = std::any_of(
      members.begin(), members.end(), [&](const known_member& m) { return m.id == g.id; });
  // Its log is of format 1, and does not name the members.
  if (!g.is_new && g.cluster.empty() && !known.settled.is_none() && !is_listed)
    return refusal_of_greeting(me, g, " is no member any more of the cluster of ");
  const bool is_same = cluster_of(g).empty() || cluster.empty() || cluster_of(g) == cluster;
  // A member may hold a first configuration that was never committed. A stranger cannot.
  if (is_same || (!g.is_certain && is_listed) || !known.mine.is_certain) return absl::OkStatus();
  return refusal_of_greeting(
      me,
      g,
      absl::StrCat(
          " belongs to another cluster, with other data (",
          escaped(cluster_of(g)),
          ", here ",
          cluster,
          "): check the addresses, and the data directory of "));
}

bool shows_second_cluster(
    const roster& known,
    const std::string& cluster_name,
    const wire::PeerHello& hello,
    const peer_hello& g,
    bool just_now) {
  const peer_hello& mine = known.mine;
  // The log of a restored or recovered cluster does not begin with 1.
  if (mine.configured != index_t{1} || mine.is_new) return false;
  const bool has_grown = g.configured > index_t{1};
  if (known.members.size() > 1 && !(just_now && has_grown)) return false;
  const bool means_predecessor =
      hello.to_name() == mine.name && hello.to() != 0 && node_id{hello.to()} != mine.id;
  return means_predecessor && hello.cluster() == cluster_name && g.is_certain && !g.cluster.empty()
         && g.cluster != mine.cluster;
}

bool was_removed(const roster& known, const peer_hello& g) {
  const bool is_older = g.configured < known.settled;
  const auto& members = known.members;
  return is_older && !g.cluster.empty() && g.cluster == known.mine.cluster
         && std::none_of(
             members.begin(), members.end(), [&](const auto& m) { return m.id == g.id; });
}

}  // namespace atomix::actors
