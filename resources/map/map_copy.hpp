// SPDX-License-Identifier: Apache-2.0
/// \file A copy of a map in this process: the part of `atomix::map_cache` that does not depend on
/// the types.
/// Internal: installed only because other headers need it.
#pragma once

#include "resources/handle/future.hpp"
#include "resources/handle/listening.hpp"
#include "resources/map/layered_map.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace atomix::resources {

/// Reads the map page by page, while change events are already arriving. A change is newer than any
/// page that comes after it, because clients get an event before a query shows its change. So pages
/// never overwrite it.
/// It is filled and changed on the session's thread, so that callbacks can wait for it. That thread
/// neither waits while all entries are read, nor frees them.
/// Thread-safe.
class map_copy : public std::enable_shared_from_this<map_copy> {
 public:
  using page = std::vector<std::pair<std::string, std::string>>;
  /// Reads up to `count` entries after the key `after` (from the start if absent).
  using page_reader =
      std::function<future<page>(const std::optional<std::string>& after, std::size_t count)>;

  /// Continuations of `filled` run on `callbacks`.
  map_copy(page_reader read, std::shared_ptr<callback_queue> callbacks)
      : read_(std::move(read)), callbacks_(std::move(callbacks)) {}

  /// Watches `session`: each end of a session makes the copy invalid until the next `begin`.
  /// Requires: owned by a shared pointer; called once.
  void watch(const std::shared_ptr<invoker>& session);

  /// Until the cluster has the registration of the copy, only the events for other listeners of the
  /// session arrive, and they may leave changes out.
  enum class registration : std::uint8_t { sent, confirmed };
  /// Reads the map from the start. What was known is forgotten.
  void begin(registration registered);
  void begin() { begin(registration::confirmed); }
  /// Makes reads fail with `why` until the next `begin`.
  void invalidate(const absl::Status& why);
  void change(const std::string& key, const std::optional<std::string>& value);
  void clear();
  /// Completes `filled`: with ok if all pages have arrived, else with the error that stopped the
  /// read.
  void report(const absl::Status& how);

  /// Ready once all pages since the last `begin` have arrived.
  [[nodiscard]] future<void> filled() const;
  /// Errors: unavailable – not all pages are there, or the session has expired;
  ///         failed_precondition – it is closed.
  [[nodiscard]] absl::StatusOr<std::optional<std::string>> get(const std::string& key) const;
  [[nodiscard]] absl::StatusOr<page> entries() const;

 private:
  /// Requires: the mutex is held.
  [[nodiscard]] absl::Status why_not_filled() const;
  void read_on(std::uint64_t reading, const std::optional<std::string>& after, std::size_t count);
  void take(std::uint64_t reading, std::size_t count, const absl::StatusOr<page>& next);

  const page_reader read_;
  const std::shared_ptr<callback_queue> callbacks_;
  const fork_mark made_;
  listening states_;
  mutable std::mutex mutex_;       // guards all below
  mutable layered_map entries_;    // counts its readers
  std::set<std::string> changed_;  // keys changed since `begin`; kept until all pages have arrived
  std::uint64_t reading_ = 0;      // counts calls of `begin` and `invalidate`
  absl::Status ended_;             // not ok: the session has ended since the last `begin`
  bool is_filled_ = false;
  bool awaits_registration_ = false;
  bool has_doubtful_events_ = false;  // they came while it awaited its registration
  std::optional<std::string> last_;   // the last key that was read
  promise<void> filled_{callbacks_};
  bool is_reported_ = false;  // `filled_` has been set
};

}  // namespace atomix::resources
