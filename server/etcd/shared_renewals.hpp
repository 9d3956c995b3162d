// SPDX-License-Identifier: Apache-2.0
/// \file The renewals of one principal share log entries. One command is under way at a time, and
/// the next one takes all that were asked for meanwhile. The renewals of idle clients wait a
/// moment for others.
#pragma once

#include "server/etcd/backend.hpp"

#include <deque>
#include <vector>

namespace atomix::server::etcd {

class shared_renewals : public std::enable_shared_from_this<shared_renewals> {
 public:
  /// The most ids of a command, and so of a request.
  static constexpr int ids_max = 100'000;

  struct request {
    std::weak_ptr<call> from;  ///< the request is not sent once this call has ended
    kv::Renew ids;
    /// Gets the answer that a command of its own would get.
    resources::store::receiver<kv::Leases> done;
  };

  explicit shared_renewals(remote store) : store_(std::move(store)) {}

  /// `idle_ms` is the time for which the client has not renewed. A busy one does not wait: if it
  /// renews many leases in turn, the waits would add up, and it would lose its shortest lease.
  void add(request asked, std::uint64_t idle_ms);

 private:
  void send_next();
  void hand_out(const std::vector<request>& sent, const absl::StatusOr<kv::Leases>& known) const;

  const remote store_;
  std::deque<request> waiting_;
  bool is_under_way_ = false;
  bool is_due_ = false;  // the waiting requests go with the next command
  bool has_timer_ = false;
};

}  // namespace atomix::server::etcd
