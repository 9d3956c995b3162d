// SPDX-License-Identifier: Apache-2.0
/// \file Ranges, puts, deletions, transactions and compactions.
#pragma once

#include "server/etcd/backend.hpp"

#include "resources/store/known_counts.hpp"

#include <deque>

namespace atomix::server::etcd {

/// Here and in the other services, a request lives as long as its call.
class kv_service {
 public:
  explicit kv_service(backend& cluster) : backend_(cluster) {}

  void range(call& c, const kv::Range& request);
  void put(call& c, const kv::Put& request);
  void remove(call& c, const kv::Remove& request);
  void txn(call& c, kv::Txn& request);
  void compact(call& c, const kv::Compact& request);
  void defragment(call& c, const api::Empty& request);

 private:
  /// Only a few reads of more than one slice run at a time, because they take much memory.
  struct long_reads {
    std::size_t running = 0;
    std::deque<std::function<void()>> waiting;

    void release();
  };
  class range_call;

  template <class Result, class Request>
  void write(call& c, const Request& request);

  backend& backend_;
  const std::shared_ptr<long_reads> long_reads_ = std::make_shared<long_reads>();
  const std::shared_ptr<resources::store::known_counts> counts_ =
      std::make_shared<resources::store::known_counts>();
};

}  // namespace atomix::server::etcd
