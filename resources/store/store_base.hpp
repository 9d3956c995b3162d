// SPDX-License-Identifier: Apache-2.0
/// \file The part of `atomix::store<V>` that does not depend on the type of the values.
#pragma once

#include "resources/handle/handle.hpp"
#include "resources/store/store_lease.hpp"
#include "resources/store/store_txn.hpp"
#include "resources/store/store_watch.hpp"

namespace atomix {

/// How a store is read.
struct read_options {
  store_revision revision = 0;  ///< 0: the present one
  std::uint64_t limit = 0;      ///< the most entries to return; 0: all
  freshness level = {};         ///< absent: the handle's default level
};

/// The bounds of a store. Sizes count keys, values, and 192 bytes for each entry or lease.
struct store_limits {
  /// Older revisions are compacted beyond this size; default 64 MiB.
  std::uint64_t history_bytes = 0;
  std::uint64_t quota_bytes = 0;  ///< limit on current entries and leases; default 2 GiB
};

/// How large a store is.
struct store_usage {
  store_revision revision = 0;      ///< the current revision
  store_revision compacted = 0;     ///< earlier revisions are compacted
  std::uint64_t keys = 0;           ///< the number of existing keys
  std::uint64_t leases = 0;         ///< the number of live leases
  std::uint64_t data_bytes = 0;     ///< what counts for the quota
  std::uint64_t history_bytes = 0;  ///< what a compaction would free
  store_limits limits = {};         ///< the limits in force
};

/// The calls of `store` that do not depend on its type. Programs use `store<V>`.
class store_base : public handle {
 public:
  /// Identifies the type in the log.
  static constexpr std::string_view type_name = "atomix.store";

  using handle::remove;  // for its error message
  /// Removes a key or a range in one revision. Returns how many keys there were.
  /// Errors: resource_exhausted – there are more than 100,000.
  [[nodiscard]] future<std::uint64_t> remove(const key_range& keys) const;
  /// How many keys the range has. Errors: as `store::range`.
  [[nodiscard]] future<std::uint64_t> count(
      const key_range& keys, const read_options& options = {}) const;
  /// Reads the keys in `range` like `store::range`, but leaves all values empty.
  [[nodiscard]] future<store_range<>> keys(
      const key_range& range, const read_options& options = {}) const {
    return read(range, options, true);
  }

  /// A lease that renews itself, also in later sessions. It ends `ttl` after its last renewal.
  [[nodiscard]] future<store_lease> keep_lease(std::chrono::milliseconds ttl) const;
  /// A lease that ends with the present session.
  [[nodiscard]] future<store_lease> session_lease() const;
  /// A lease that ends after `ttl` in log time, unless a client renews it. The longest duration
  /// means for ever; `lease` then reports it as both `ttl` and `remaining`.
  [[nodiscard]] future<lease_id> grant(std::chrono::milliseconds ttl) const;
  /// Restarts the time to live of a lease. Returns false if the lease has ended.
  [[nodiscard]] future<bool> renew(lease_id id) const;
  /// Ends a lease now. Returns false if it had already ended.
  [[nodiscard]] future<bool> revoke(lease_id id) const;
  /// Describes a lease. Returns nothing if it has ended.
  [[nodiscard]] future<std::optional<lease_info>> lease(lease_id id) const;
  /// The id and time to live of every lease.
  [[nodiscard]] future<std::vector<lease_info>> leases(freshness level = {}) const;

  /// Drops the revisions before this one.
  /// Errors: out_of_range – the revision lies in the future, or is not above the last compaction.
  [[nodiscard]] future<store_usage> compact(store_revision revision) const;
  /// Raises the revision to this one and compacts there, unless the store has reached it. For keys
  /// that come from another system, whose clients remember its revisions.
  /// Errors: out_of_range – it is above 10^15, and not the next one.
  [[nodiscard]] future<store_usage> skip_to(store_revision revision) const;
  /// Sets the limits that are not 0.
  [[nodiscard]] future<store_usage> configure(const store_limits& limits) const;
  /// The present revision, sizes and limits.
  [[nodiscard]] future<store_usage> usage(freshness level = {}) const;

 private:
  template <class V>
  friend class store;
  using bytes = std::optional<std::string>;
  using raw_listener = std::function<void(const std::vector<store_event<>>&)>;
  using raw_update = std::function<absl::StatusOr<bytes>(const bytes&)>;

  store_base(const std::shared_ptr<invoker>& session, const std::string& name);

  [[nodiscard]] static absl::Status negative_revision();
  [[nodiscard]] future<store_range<>> read(
      const key_range& keys, const read_options& options, bool keys_only) const;
  [[nodiscard]] future<store_revision> put_bytes(
      const std::string& key, std::string value, lease_id lease) const;
  [[nodiscard]] future<txn_result<>> run(const detail::txn_request& request) const;
  [[nodiscard]] future<bytes> update_bytes(const std::string& key, raw_update change) const;
  [[nodiscard]] store_watch watch_bytes(
      const key_range& keys, raw_listener listener, const watch_options& options) const;
  [[nodiscard]] future<std::vector<store_event<>>> history_bytes(
      const key_range& keys, store_revision from) const;
  [[nodiscard]] future<store_lease> keep(std::chrono::milliseconds ttl) const;
};

}  // namespace atomix
