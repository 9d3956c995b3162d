// SPDX-License-Identifier: Apache-2.0
/// \file A copy-on-write view of a `large_map`, for snapshots. Only entries that change before they
/// are written are copied. A value that is a large container itself is frozen in turn.
/// Internal: installed only because other headers need it.
#pragma once

#include "resources/state/state.hpp"

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace atomix::resources::detail {

template <class Map>
class frozen_map final : public frozen_entries {
 public:
  using key_type = typename Map::key_type;

  /// Requires: `entries` is not empty.
  frozen_map(const Map& entries, type_version version)
      : entries_(&entries),
        next_(entries.begin()->first),
        last_(entries.rbegin()->first),
        version_(version) {}

  void before_change(const typename Map::value_type& entry) {
    if (!is_unwritten(entry.first)) return;
    const auto [old, is_first] = originals_.try_emplace(entry.first);
    if (is_first) old->second = keep(entry);
  }
  void after_insert(const key_type& key) {
    if (is_unwritten(key)) originals_.try_emplace(key);
  }
  void moved_to(const Map& entries) { entries_ = &entries; }
  /// Takes over the entries of a map that is being cleared. That map reports no more changes.
  void adopt(Map& entries) {
    adopted_.swap(entries);
    entries_ = &adopted_;
  }

  [[nodiscard]] bool write_some(state_writer& to, std::size_t budget) override {
    to.use_version(version_);
    if (inner_ != nullptr) {
      if (inner_->write_some(to, budget)) inner_.reset();
      return !next_ && inner_ == nullptr;
    }
    if (!next_) return true;
    // The cost of reaching an entry, in bytes that take as long to copy.
    constexpr std::size_t entry_cost = 64;
    auto live = entries_->lower_bound(*next_);
    const auto end = entries_->upper_bound(last_);
    for (std::size_t spent = 0; live != end || !originals_.empty();) {
      const auto old = originals_.begin();
      const bool has_changed = !originals_.empty() && (live == end || !(live->first < old->first));
      if (spent > budget || inner_ != nullptr) {
        next_ = has_changed ? old->first : live->first;
        return false;
      }
      const std::size_t before = to.size();
      if (has_changed) {
        if (live != end && !(old->first < live->first)) ++live;
        to.append(old->second.bytes);
        inner_ = std::move(old->second.rest);
        originals_.erase(old);
      } else {
        inner_ = write_entry(*live++, to);
      }
      spent += to.size() - before + entry_cost;
    }
    next_.reset();
    return inner_ == nullptr;
  }

 private:
  struct original {
    std::string bytes;  // the saved entry; empty: the key was added after the freeze
    std::shared_ptr<frozen_entries> rest;  // the part of the entry that follows `bytes`
  };

  // Writes one entry. If its value is a large container, returns that part frozen, to be written
  // later.
  std::shared_ptr<frozen_entries> write_entry(
      const typename Map::value_type& entry, state_writer& to) const {
    if constexpr (freezes<typename Map::mapped_type>) {
      constexpr std::size_t written_at_once_max = 16;
      if (entry.second.size() > written_at_once_max) {
        walk_state(entry.first, to);
        to.number(entry.second.size());
        return entry.second.freeze(version_);
      }
    }
    walk_state(entry, to);
    return nullptr;
  }
  [[nodiscard]] original keep(const typename Map::value_type& entry) const {
    state_writer writer{version_};
    auto rest = write_entry(entry, writer);
    std::string bytes = writer.take();
    bytes.shrink_to_fit();
    return {std::move(bytes), std::move(rest)};
  }
  [[nodiscard]] bool is_unwritten(const key_type& key) const {
    return next_ && !(key < *next_) && !(last_ < key);
  }

  const Map* entries_;
  Map adopted_;
  std::optional<key_type> next_;  // the next key to write; none: all are written
  key_type last_;
  type_version version_;
  std::map<key_type, original, std::less<>> originals_;
  std::shared_ptr<frozen_entries> inner_;  // the rest of the entry before `next_`
};

}  // namespace atomix::resources::detail
