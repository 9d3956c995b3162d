// SPDX-License-Identifier: Apache-2.0
/// \file The state behind `cluster_view`.
#pragma once

#include "actors/base/cluster_view.hpp"

#include <deque>
#include <map>
#include <mutex>

namespace atomix::actors {

/// Thread-safe. Listeners run outside the lock.
class cluster_tracker {
 public:
  using member_map = std::map<std::string, cluster_member>;

  explicit cluster_tracker(const std::shared_ptr<callback_queue>& callbacks)
      : callbacks_(callbacks), ready_(callbacks) {}

  void update(member_map members, const cluster_leader& leader);
  void lose_leader();
  void close(const absl::Status& why);

 private:
  friend class atomix::cluster_view;
  template <class News>
  using listeners = std::vector<std::weak_ptr<std::function<void(const News&)>>>;

  // These two require the lock.
  template <class News>
  void queue(const listeners<News>& to, const News& news);
  template <class News>
  [[nodiscard]] listening add(
      listeners<News>& to,
      std::function<void(const News&)> listener,
      const std::vector<News>& first);
  void flush(std::unique_lock<std::mutex>& lock);

  const std::shared_ptr<callback_queue> callbacks_;
  const promise<void> ready_;
  const promise<void> closed_;
  std::mutex mutex_;  // guards all below
  member_map members_;
  cluster_leader leader_;
  listeners<member_change> of_members_;
  listeners<cluster_leader> of_leader_;
  std::deque<std::function<void()>> queued_;
  bool is_flushing_ = false;
};

}  // namespace atomix::actors
