// SPDX-License-Identifier: Apache-2.0
/// \file Following the changes of a range in a store.
#pragma once

#include "resources/handle/invoker.hpp"
#include "resources/handle/listening.hpp"
#include "resources/store/store_entry.hpp"

#include <functional>
#include <memory>

namespace atomix {

/// How a watch begins, and what it delivers.
struct watch_options {
  store_revision from = 0;  ///< the first revision to deliver; 0: the next one, once it is `ready`
  bool with_previous = false;  ///< events have the entry before the change
  /// Gets a revision up to which all events were delivered: after events, and once a second while
  /// only other keys change. May be null.
  std::function<void(store_revision)> on_progress = nullptr;
};

/// Delivers every change of its range once and in order, across new leaders, outages and expired
/// sessions. It asks for more only when its listener has returned. It ends on destruction; a
/// listener call that is already running may still finish.
class store_watch {
 public:
  /// Watches nothing.
  store_watch() = default;

  /// The revision of the store when the watch began. Errors: as `ended`.
  [[nodiscard]] future<store_revision> ready() const { return ready_; }
  /// Ready, always with an error, when no more events come.
  /// Errors: out_of_range – changes were compacted before they were delivered; not_found – the
  /// store was deleted; permission_denied; failed_precondition – the client is closed; cancelled.
  [[nodiscard]] future<void> ended() const { return ended_; }
  /// Ends the watch.
  void cancel() { running_.cancel(); }

 private:
  friend class store_base;

  std::shared_ptr<invoker> session_;
  future<store_revision> ready_ = ready_future<store_revision>(absl::CancelledError());
  future<void> ended_ = ready_future<void>(absl::CancelledError());
  listening running_;
};

}  // namespace atomix
