// SPDX-License-Identifier: Apache-2.0
/// \file Where a session finds the leader: what it knows of the cluster, which server it tries
/// next, and when (thesis 6.1, 6.2).
#pragma once

#include "net/address.hpp"
#include "net/wire.pb.h"

#include "raft/base/ids.hpp"
#include "raft/base/prng.hpp"

#include <map>
#include <set>
#include <vector>

namespace atomix::actors {

class leader_search {
 public:
  enum class news : std::uint8_t { outdated, unchanged, changed };

  /// Requires: at least one server; `random` outlives the search.
  leader_search(std::vector<net::address> servers, prng& random);

  /// Returns the given servers, and then the other members.
  [[nodiscard]] std::vector<net::address> all_servers() const;
  /// Returns the leader if it is known, else each server in turn. Suspected servers are skipped
  /// unless all are suspected.
  [[nodiscard]] net::address next_server(std::uint64_t now);
  /// Returns null if the leader is unknown or suspected.
  [[nodiscard]] const net::address* leader_address(std::uint64_t now) const;
  /// Returns null if the member is unknown.
  [[nodiscard]] const net::address* address_of(node_id member) const {
    const auto found = members_.find(member);
    return found == members_.end() ? nullptr : &found->second;
  }
  /// Whether some server has not been tried since the last success.
  [[nodiscard]] bool is_first_round() const { return failures_ < server_count(); }
  /// The UUID of the cluster; empty if it is unknown.
  [[nodiscard]] const std::string& cluster() const { return cluster_; }
  [[nodiscard]] bool has_session() const { return has_session_; }

  /// Whether the server that has sent `hello` may be used. Only an address that the user has given
  /// may lead to another cluster: a learnt one may belong to a stranger, as behind a tunnel.
  [[nodiscard]] bool may_use(const wire::ServerHello& hello, const net::address& dialled) const;
  /// `hello` comes from the member `sender`, which was dialled at `address`. None: a relay was.
  void learn_members(const wire::ServerHello& hello, node_id sender, const net::address& address);
  [[nodiscard]] news learn_leader(const wire::Leadership& reported);

  /// Avoids a silent server until it answers or leads a later term, for a second at most.
  void suspect(const net::address& server, std::uint64_t now);
  void on_answer(const net::address& server) {
    suspects_.erase(server);
    rejected_by_.erase(server);
  }
  /// Returns the pause before the next dial, which grows with the failures in a row.
  [[nodiscard]] std::uint64_t on_failure(const net::address& server);
  /// Records that `server` will never open a session for this client. Returns true if all the given
  /// servers have refused.
  [[nodiscard]] bool on_refusal(const net::address& server);
  enum class rejected : std::uint8_t { client, server };
  /// Records that TLS with `server` has failed. Returns true if the leader rejects this client, or
  /// most of the given servers fail. A leader with a bad certificate is replaced by the others.
  [[nodiscard]] bool on_rejection(const net::address& server, rejected whose);
  void on_session_confirmed();
  void on_session_expired();

 private:
  struct suspicion {
    std::uint64_t until_ms = 0;
    term_t term;
  };

  [[nodiscard]] std::size_t server_count() const;

  const std::vector<net::address> servers_;  // given by the user
  prng& random_;
  std::size_t next_;
  std::size_t failures_ = 0;
  bool has_session_ = false;
  term_t term_;  // the latest term that had a leader
  node_id leader_;
  std::string cluster_;
  std::map<node_id, net::address> members_;
  std::map<net::address, suspicion> suspects_;
  std::set<net::address> refused_by_;
  std::set<net::address> rejected_by_;
};

}  // namespace atomix::actors
