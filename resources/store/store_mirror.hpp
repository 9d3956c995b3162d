// SPDX-License-Identifier: Apache-2.0
/// \file A local copy of a range of a store.
#pragma once

#include "resources/handle/invoker.hpp"
#include "resources/store/store_entry.hpp"

#include <memory>

namespace atomix {

/// The part of `store_mirror` that does not depend on the type of the values.
class store_mirror_base {
 public:
  /// Ready when the range is loaded, or has caught up after an expiry. It waits through outages.
  /// Errors: permission_denied; failed_precondition – the client is closed.
  [[nodiscard]] future<void> ready() const { return reached(1); }
  /// Ready when the copy has all changes up to `revision`, such as that of a put. If the revision
  /// changed no key of the range, this takes up to a second. Errors: as `ready`.
  [[nodiscard]] future<void> reached(store_revision revision) const;

 protected:
  /// Begins to load `keys` from the store called `name`.
  store_mirror_base(
      std::shared_ptr<invoker> session, const std::string& name, const key_range& keys);
  /// Returns the entries with their values still encoded.
  [[nodiscard]] absl::StatusOr<store_range<>> read(const std::optional<key_range>& keys) const;

 private:
  class copy;
  std::shared_ptr<invoker> session_;
  std::shared_ptr<copy> copy_;
};

template <class V>
class store;

/// Follows a range, and answers reads from memory. It always shows one revision, never half a
/// transaction. During an outage it keeps its last state until the session expires. Then reads fail
/// until it has caught up. After a compaction that it has missed, or a deletion of the store, it
/// loads the range again. Thread-safe; copies share the data.
template <class V = std::string>
class store_mirror : public store_mirror_base {
 public:
  /// Returns the key's entry in the local copy, or nothing.
  /// Errors: unavailable – the mirror is not `ready` now; out_of_range – the key is outside its
  ///         range; the errors of `ready`, also later; those of the codec.
  [[nodiscard]] absl::StatusOr<std::optional<store_entry<V>>> get(const std::string& key) const {
    const auto found = read(key);
    if (!found.ok()) return found.status();
    return detail::first_entry<V>(*found);
  }
  /// Returns the entries of `keys` in the local copy, or of the whole mirrored range.
  /// Errors: as `get`.
  [[nodiscard]] absl::StatusOr<store_range<V>> range(
      const std::optional<key_range>& keys = {}) const {
    const auto found = read(keys);
    if (!found.ok()) return found.status();
    return detail::typed_range<V>(*found);
  }

 private:
  friend class store<V>;
  store_mirror(
      const std::shared_ptr<invoker>& session, const std::string& name, const key_range& keys)
      : store_mirror_base(session, name, keys) {}
};

}  // namespace atomix
