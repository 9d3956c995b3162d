// SPDX-License-Identifier: Apache-2.0
/// \file One cursor over all keys, which the watchers of a member share once they are up to date.
#pragma once

#include "server/etcd/backend.hpp"
#include "server/etcd/watches/shared_event.hpp"

#include "resources/machine/range_index.hpp"
#include "resources/store/change_cursor.hpp"

#include <set>

namespace atomix::server::etcd {

using event_refs = std::vector<shared_event*>;

/// The watchers of one client stream.
class feed_reader {
 public:
  feed_reader() = default;
  feed_reader(const feed_reader&) = delete;
  feed_reader& operator=(const feed_reader&) = delete;
  virtual ~feed_reader() = default;

  /// Delivers whole revisions, with previous entries. The watcher may leave the feed during this
  /// call.
  virtual void on_events(std::int64_t watcher, const event_refs& events, std::int64_t revision) = 0;
  /// Called when the feed cannot continue. The watcher must leave it, and has received all events
  /// `through` that revision.
  virtual void on_gap(std::int64_t watcher, std::int64_t through) = 0;
  /// Called when the store has come into being, before its first events. The watcher may leave the
  /// feed during this call.
  virtual void on_new_store(std::int64_t watcher) = 0;
  /// Called once after `await_progress`.
  virtual void on_progress() = 0;
  /// Called at the interval of progress notices.
  virtual void on_period() = 0;
  /// Called often enough that a revoked rule ends its watchers within five seconds.
  virtual void check_rights() = 0;
};

/// The feed queries the cluster only while it has watchers.
class watch_feed {
 public:
  using ticket = std::uint64_t;  ///< 0: none

  explicit watch_feed(backend& cluster) : backend_(cluster) {}

  void add(feed_reader& reader);
  /// Requires: the watchers of `reader` have left.
  void remove(feed_reader& reader);
  void await_progress(feed_reader& reader) { awaiting_.insert(numbers_.at(&reader)); }
  void tick(std::uint64_t now_ms);

  /// Adds a watcher that has all its events through the revision of `seen`, an answer of the store.
  /// Returns its ticket, or 0 if the feed is already past that revision.
  [[nodiscard]] ticket join(
      feed_reader& reader,
      std::int64_t watcher,
      const resources::key_range& keys,
      const kv::Changed& seen);
  void leave(ticket joined);
  [[nodiscard]] std::size_t watchers() const { return followers_.size(); }
  /// Returns the revision up to which all events were delivered.
  [[nodiscard]] std::int64_t through() const { return through_; }
  /// Returns the identity of the store that the events came from: see `kv::Changes`.
  [[nodiscard]] std::uint64_t store() const { return store_; }

 private:
  struct follower {
    feed_reader* reader;
    std::int64_t watcher;
    resources::key_range keys;
  };

  void ask();
  void on_answer(absl::StatusOr<kv::Changed>& answer);
  void hand_out(std::vector<kv::Event> events, std::int64_t revision);

  backend& backend_;
  std::shared_ptr<resources::store::change_cursor> cursor_;  // null: no query is under way
  std::int64_t through_ = 0;
  std::uint64_t store_ = 0;
  std::uint64_t last_number_ = 0;  // the last number given to a ticket or a reader
  std::map<ticket, follower> followers_;
  resources::range_index ranges_;
  std::map<std::uint64_t, feed_reader*> readers_;
  std::map<const feed_reader*, std::uint64_t> numbers_;  // only for lookups
  std::set<std::uint64_t> awaiting_;
  std::uint64_t next_period_ms_ = 0;
  std::uint64_t next_check_ms_ = 0;
};

}  // namespace atomix::server::etcd
