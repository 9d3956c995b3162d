// SPDX-License-Identifier: Apache-2.0
/// \file Several watchers on one stream of etcd's port. Each must get exactly the changes of its
/// range, through every revision that it is told of.
#pragma once

#include "sim/service/etcd/simulated_port.hpp"
#include "sim/service/resources/store/store_draws.hpp"
#include "sim/service/resources/store/watch_check.hpp"

#include <deque>
#include <map>

namespace atomix::simulated_etcd {

/// In each function, `told` is a revision that a client was told before.
class port_watchers {
 public:
  explicit port_watchers(simulated_port& port) : port_(port) {}

  void add(prng& rng, sim::store_draws& draw, std::int64_t told);
  void cancel_one(prng& rng);
  void request_progress(std::int64_t told);
  /// Stops reading responses for some time, or ends the stream.
  void disturb(prng& rng);
  /// Cancels the watchers that have all events through `told`, and asks for progress unless the
  /// others get notices. Once none is left, closes the stream and returns true.
  [[nodiscard]] bool wind_up(std::int64_t told);
  /// Checks that no watcher is left. Call it when the caller has had no rule for five seconds.
  void expect_none() const;

  [[nodiscard]] std::size_t size() const { return watchers_.size() + asked_.size(); }

 private:
  using creation = api::WatchRequest::Create;
  /// What must hold for the revision of an answer, unless the member has read its own state.
  struct freshness {
    std::int64_t least = 0;
    std::uint64_t local_reads = 0;
  };
  struct watcher {
    creation request;
    std::shared_ptr<sim::watch_check> check;
    std::vector<sim::watch_check::change> fragments = {};
  };

  void send(const api::WatchRequest& request);
  void cancel(std::int64_t id);
  void forget_stream();
  void check_freshness(const freshness& wanted, std::int64_t revision) const;
  void on_response(const api::WatchResponse& response);
  [[nodiscard]] std::string refusal_of(const creation& request) const;
  void on_created(const api::WatchResponse& response);
  void on_cancelled(const watcher& of, const api::WatchResponse& response);
  void on_events(watcher& of, const api::WatchResponse& response) const;
  void on_progress(const watcher& of, std::int64_t revision) const;

  simulated_port& port_;
  simulated_port::call stream_;
  std::deque<std::pair<creation, freshness>> asked_;  // creations that are not answered yet
  std::deque<freshness> progress_requests_;           // one notice may answer several
  std::multiset<std::int64_t> cancelled_;             // by this client
  std::map<std::int64_t, watcher> watchers_;
  std::int64_t next_id_ = 0;  // the next id that the port chooses
};

}  // namespace atomix::simulated_etcd
