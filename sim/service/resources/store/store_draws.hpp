// SPDX-License-Identifier: Apache-2.0
/// \file Random requests to a store, with every field of their messages. A few are malformed.
#pragma once

#include "sim/service/resources/store/specified_keys.hpp"

#include "raft/base/prng.hpp"

#include <cstdint>
#include <string>
#include <utility>

namespace atomix::sim {

/// No write has a key below "a".
class store_draws {
 public:
  struct terms {
    std::int64_t revision = 1;  ///< a revision that the client has seen; drawn ones are near it
    std::string value;          ///< a value that no other request has
    std::int64_t lease = 0;     ///< a lease besides the shared ones
    std::string home = {};      ///< most keys and ranges stay within this prefix: "a/" or "b/"
  };

  /// `rng` must outlive this object.
  store_draws(prng& rng, terms near) : rng_(rng), near_(std::move(near)) {}

  [[nodiscard]] std::string key();
  /// Returns one of a few leases that all clients grant and use.
  [[nodiscard]] std::int64_t shared_lease();
  [[nodiscard]] std::int64_t revision();

  /// Returns a request in which only the range is set.
  template <class Request>
  [[nodiscard]] Request ranged() {
    auto [begin, end] = bounds(true);
    Request request;
    request.set_key(std::move(begin));
    request.set_range_end(std::move(end));
    return request;
  }
  [[nodiscard]] store_proto::Range range();
  [[nodiscard]] store_proto::Put put();
  [[nodiscard]] store_proto::Remove removal();
  [[nodiscard]] store_proto::Txn reading_txn() { return txn(false, 0); }
  [[nodiscard]] store_proto::Txn writing_txn() { return txn(true, 0); }
  [[nodiscard]] store_proto::Scan scan();
  [[nodiscard]] store_proto::Changes changes();
  [[nodiscard]] store_proto::Import import();

 private:
  [[nodiscard]] bool stays_at_home() { return !near_.home.empty() && rng_.chance(7, 8); }
  [[nodiscard]] std::pair<std::string, std::string> bounds(bool may_have_all);
  [[nodiscard]] std::string value();
  [[nodiscard]] std::int64_t lease();
  [[nodiscard]] std::int64_t revision_or_none(std::uint64_t one_in);
  [[nodiscard]] store_proto::Compare condition();
  [[nodiscard]] store_proto::Step step(bool writes, int depth);
  [[nodiscard]] store_proto::Txn txn(bool writes, int depth);

  prng& rng_;
  terms near_;
};

}  // namespace atomix::sim
