// SPDX-License-Identifier: Apache-2.0
#include "actors/peers/hello_check.hpp"

#include "actors/base/escaped_text.hpp"
#include "actors/base/oldest_peer.hpp"
#include "actors/rules/format_1.hpp"

#include "net/wire.pb.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>

namespace atomix::actors {
namespace {

absl::Status hello_error(const std::string& me, const peer_hello& hello, const std::string& why) {
  return absl::FailedPreconditionError(absl::StrCat("node ", escaped(hello.name), why, me));
}

// Returns the cluster whose entries the node holds, whether or not it is a member.
const std::string& cluster_of(const peer_hello& hello) {
  return hello.is_new ? hello.is_new->log_of : hello.cluster;
}

// A log from `atomix init` does not begin with 1. A restored or recovered one has no founding.
bool has_first_members(const peer_hello& hello) {
  return hello.configured == index_t{1} || !hello.founding.view().empty();
}

bool is_on_roster(const roster& roster, node_id id) {
  return std::ranges::contains(roster.members, id, &known_member::id);
}

}  // namespace

absl::Status check_hello(
    const roster& roster,
    const std::string& cluster_name,
    const wire::PeerHello& raw,
    const peer_hello& hello) {
  const std::string& me = roster.mine.name;
  if (raw.cluster() != cluster_name) {
    return absl::FailedPreconditionError(
        absl::Substitute(
            "node $0 belongs to cluster '$1', $2 to '$3': check the addresses in its list of "
            "members",
            escaped(hello.name),
            escaped(raw.cluster()),
            me,
            cluster_name));
  }
  if (auto ok = check_member_version("node " + escaped(hello.name), hello.program); !ok.ok())
    return ok;
  if (hello.uuid.empty()) return absl::InvalidArgumentError("malformed hello: it has no UUID");
  if (!raw.to_name().empty() && raw.to_name() != me) {
    return hello_error(
        me,
        hello,
        absl::StrCat(
            " looks for ", escaped(raw.to_name()), " here: correct that address. This is "));
  }
  const std::string& cluster = cluster_of(roster.mine);
  if (!hello.is_new && format_1::is_in_use(hello) && !roster.settled.is_none()
      && !is_on_roster(roster, hello.id))
    return hello_error(me, hello, " is no member any more of the cluster of ");
  const bool is_same = cluster_of(hello).empty() || cluster.empty() || cluster_of(hello) == cluster;
  // A member may hold a first configuration that was never committed. Other nodes cannot.
  if (is_same || (!hello.is_certain && is_on_roster(roster, hello.id)) || !roster.mine.is_certain)
    return absl::OkStatus();
  return hello_error(
      me,
      hello,
      absl::Substitute(
          " belongs to another cluster, with other data ($0, here $1): check the addresses, and "
          "the data directory of ",
          escaped(cluster_of(hello)),
          cluster));
}

absl::Status check_alias(
    const roster& roster, const std::string& alias, const wire::PeerHello& raw) {
  if (alias.empty() || raw.cluster_alias().empty() || raw.cluster_alias() == alias)
    return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::Substitute(
          "node $0 has the cluster alias '$1', $2 has '$3': check the addresses, the DNS and "
          "--cluster-alias",
          escaped(raw.name()),
          escaped(raw.cluster_alias()),
          roster.mine.name,
          alias));
}

absl::Status check_restore(
    const roster& roster, const std::string& cluster_name, const wire::PeerHello& raw) {
  const bool has_same_source = raw.cluster() == cluster_name && !raw.restored_from().empty()
                               && raw.restored_from() == roster.restored_from;
  if (!has_same_source || raw.cluster_uuid() == cluster_of(roster.mine)) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::Substitute(
          "$0 and $1 come from two restores or recoveries of one cluster, and would be separate "
          "clusters. Choose ONE of all the restored directories, and start its member. Move the "
          "others away, and start their members with --join and its address",
          escaped(raw.name()),
          roster.mine.name));
}

bool shows_second_cluster(
    const roster& roster,
    const std::string& cluster_name,
    const wire::PeerHello& raw,
    const peer_hello& hello,
    bool just_now) {
  const peer_hello& mine = roster.mine;
  if (!has_first_members(mine) || mine.is_new) return false;
  const bool has_grown = !hello.configured.is_none() && !has_first_members(hello);
  if (roster.members.size() > 1 && !(just_now && has_grown)) return false;
  const bool means_predecessor =
      raw.to_name() == mine.name && raw.to() != 0 && node_id{raw.to()} != mine.id;
  return means_predecessor && raw.cluster() == cluster_name && hello.is_certain
         && !hello.cluster.empty() && hello.cluster != mine.cluster;
}

// A deposed leader may have appended a configuration at a higher index. It was never committed.
bool has_older_members(const roster& roster, const peer_hello& hello) {
  const bool is_overwritten =
      !hello.configured_term.is_none() && hello.configured_term < roster.settled_term;
  return hello.configured < roster.settled || is_overwritten;
}

// A server that repairs itself may get an earlier id again. A member that catches up reads the
// first removal of that id before its return, so nobody judges while the server has two ids.
bool was_removed(const roster& roster, const peer_hello& hello) {
  const auto ids = std::ranges::count_if(roster.members, [&hello](const known_member& each) {
    return each.name == hello.name && each.address == hello.address;
  });
  return ids < 2 && has_older_members(roster, hello) && !hello.cluster.empty()
         && hello.cluster == roster.mine.cluster && !is_on_roster(roster, hello.id);
}

}  // namespace atomix::actors
