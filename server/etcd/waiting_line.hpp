// SPDX-License-Identifier: Apache-2.0
/// \file The queue for a lock or a leadership, as etcd's libraries keep it: each contender has the
/// key NAME/LEASE, and the oldest key wins. So those libraries and these services can contend for
/// the same name.
#pragma once

#include "server/etcd/backend.hpp"

namespace atomix::server::etcd {

/// Returns a range request that finds the winner's key.
[[nodiscard]] kv::Range first_in_line(const std::string& name);
/// Returns a condition that holds while `key` has this creation revision.
[[nodiscard]] kv::Compare is_created_at(const std::string& key, std::int64_t revision);

/// Calls `then` with the revision of the next change of `keys` after `revision`, or with 0 if that
/// is not known any more. It does nothing once the call has ended.
void await_change(
    backend& cluster,
    call& c,
    const resources::key_range& keys,
    std::int64_t revision,
    const std::function<void(std::int64_t)>& then);

/// One call's place in the queue. It leaves the queue if it is destroyed before its turn. The call
/// fails if its key is removed: by an unlock, or because its lease has ended.
class place_in_line : public std::enable_shared_from_this<place_in_line> {
 public:
  using on_turn = std::function<void(const api::LeaderKey&, std::int64_t revision)>;

  /// The call owns the place.
  place_in_line(backend& cluster, call& c, on_turn then)
      : backend_(cluster), call_(c), principal_(c.principal()), then_(std::move(then)) {}
  place_in_line(const place_in_line&) = delete;
  place_in_line& operator=(const place_in_line&) = delete;
  ~place_in_line();

  /// Joins the queue. A request without a lease is granted one of 60 seconds.
  void enter(const api::CampaignRequest& request);

 private:
  using reader = std::function<void(const kv::TxnResult&)>;

  void put_key();
  void on_entered(const absl::StatusOr<kv::TxnResult>& reply);
  /// Runs the steps of `query` for `use`, or ends the call if its key is gone.
  void read_if_in_line(kv::Txn query, const reader& use);
  void look_ahead();
  void watch_own_key(std::int64_t revision);
  void win(std::int64_t revision);

  backend& backend_;
  call& call_;
  const std::string principal_;
  const on_turn then_;
  api::LeaderKey own_;
  std::string value_;
  // The transaction that leaves the queue; set while the call waits.
  std::optional<kv::Txn> leaving_;
};

}  // namespace atomix::server::etcd
