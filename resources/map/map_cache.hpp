// SPDX-License-Identifier: Apache-2.0
/// \file `atomix::map_cache<K, V>`: what `map::cache` returns.
#pragma once

#include "resources/handle/collection.hpp"
#include "resources/handle/subscription.hpp"
#include "resources/map/map_copy.hpp"

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace atomix {

/// The entries of a map in the memory of this process. It is filled at first, follows each change,
/// and is filled anew after an outage or a deletion. Reading it costs no request, and shows the
/// state after the last event. That may be stale, even for this client's own writes, or ahead of
/// the event that a listener is given. Without a session it gives errors. Thread-safe. Move-only.
template <class K, class V>
class map_cache {
 public:
  /// For the library. Programs call `map::cache`.
  map_cache(std::shared_ptr<resources::map_copy> copy, subscription changes)
      : copy_(std::move(copy)), changes_(std::move(changes)) {}

  /// Ready once the cache has all entries. Callbacks may wait for it.
  /// Errors: the resource is of another type; the session has ended or the cluster is out of reach:
  ///         the next session fills the cache, so ask again.
  [[nodiscard]] future<void> ready() const { return copy_->filled(); }
  /// The key's value in the local copy; absent if it has none.
  /// Errors: unavailable – it does not have all entries yet, or its session has expired;
  ///         failed_precondition – the client is closed; those of the codec.
  [[nodiscard]] absl::StatusOr<std::optional<V>> get(const K& key) const {
    const absl::StatusOr<std::optional<std::string>> stored = copy_->get(codec<K>::encode(key));
    if (!stored.ok()) return stored.status();
    return resources::decode_optional<V>(*stored);
  }
  /// Returns all entries in key order. Errors: as `get`.
  [[nodiscard]] absl::StatusOr<std::vector<std::pair<K, V>>> entries() const {
    const auto stored = copy_->entries();
    if (!stored.ok()) return stored.status();
    return resources::decode_all<std::pair<K, V>>(*stored, resources::decode_pair<K, V>);
  }

 private:
  std::shared_ptr<resources::map_copy> copy_;
  subscription changes_;
};

}  // namespace atomix
