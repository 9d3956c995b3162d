// SPDX-License-Identifier: Apache-2.0
/// \file What a store returns: entries, ranges of them, and events.
#pragma once

#include "resources/handle/collection.hpp"
#include "resources/machine/key_range.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace atomix {

using resources::key_range;

/// Counts the changes of a store: each transaction that changes a key makes the next revision.
using store_revision = std::int64_t;
/// Names a lease within its store. 0 is none.
using lease_id = std::int64_t;

/// A key with its value.
template <class V = std::string>
struct store_entry {
  std::string key;              ///< any bytes, at least one
  V value;                      ///< decoded by `codec<V>`
  store_revision created = 0;   ///< the revision that created the key
  store_revision modified = 0;  ///< the revision of the last put
  std::int64_t version = 0;     ///< the number of puts since `created`, that one included
  lease_id lease = 0;           ///< the key is removed when this lease ends

  /// Compares all fields.
  bool operator==(const store_entry&) const = default;
};

/// The entries of a range at one revision.
template <class V = std::string>
struct store_range {
  std::vector<store_entry<V>> entries;  ///< in the order of their keys
  store_revision revision = 0;          ///< the revision of the read; watch from the next one
  bool more = false;                    ///< the limit has cut off further entries
};

/// The change of one key.
template <class V = std::string>
struct store_event {
  std::string key;                           ///< the key that changed
  store_revision revision = 0;               ///< of the change
  bool is_removal = false;                   ///< removed by a call, or by the end of its lease
  std::optional<store_entry<V>> entry = {};  ///< the entry after the change
  /// The entry before the change, if it was asked for and the key existed.
  std::optional<store_entry<V>> previous = {};
  absl::Status status = {};  ///< not ok: a value could not be decoded, and its entry is absent
};

namespace detail {

template <class V>
absl::StatusOr<store_entry<V>> typed_entry(const store_entry<>& raw) {
  absl::StatusOr<V> value = resources::decode_one<V>(raw.value);
  if (!value.ok()) {
    return absl::Status{
        value.status().code(), "key '" + raw.key + "': " + std::string{value.status().message()}};
  }
  return store_entry<V>{
      raw.key, *std::move(value), raw.created, raw.modified, raw.version, raw.lease};
}

template <class V>
absl::StatusOr<store_range<V>> typed_range(const store_range<>& raw) {
  auto entries = resources::decode_all<store_entry<V>>(raw.entries, typed_entry<V>);
  if (!entries.ok()) return entries.status();
  return store_range<V>{*std::move(entries), raw.revision, raw.more};
}

template <class V>
absl::StatusOr<std::optional<store_entry<V>>> first_entry(const store_range<>& raw) {
  if (raw.entries.empty()) return std::optional<store_entry<V>>{};
  auto entry = typed_entry<V>(raw.entries.front());
  if (!entry.ok()) return entry.status();
  return std::optional{*std::move(entry)};
}

template <class V>
std::vector<store_event<V>> typed_events(const std::vector<store_event<>>& raw) {
  std::vector<store_event<V>> all;
  const auto decode = [&all](const std::optional<store_entry<>>& from, auto& to) {
    if (!from) return;
    auto entry = typed_entry<V>(*from);
    all.back().status.Update(entry.status());
    if (entry.ok()) to = *std::move(entry);
  };
  for (const store_event<>& each : raw) {
    all.push_back({each.key, each.revision, each.is_removal});
    decode(each.entry, all.back().entry);
    decode(each.previous, all.back().previous);
  }
  return all;
}

}  // namespace detail
}  // namespace atomix
