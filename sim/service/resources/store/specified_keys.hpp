// SPDX-License-Identifier: Apache-2.0
/// \file The keys of a store as plainly as possible: a full copy for each revision.
#pragma once

#include "resources/store/store.pb.h"

#include <absl/status/status.h>

#include <map>
#include <set>
#include <string>
#include <vector>

namespace atomix::sim {

namespace store_proto = resources::store::proto;

struct specified_revision {
  std::map<std::string, store_proto::Entry> entries;
  /// The changes of this revision, each with its `prev_kv`.
  std::vector<store_proto::Event> events;
};

template <class Request>
[[nodiscard]] bool is_in_range_of(const Request& request, const std::string& key) {
  if (request.range_end().empty()) return key == request.key();
  return key >= request.key()
         && (request.range_end() == std::string(1, '\0') || key < request.range_end());
}

template <class Request>
[[nodiscard]] std::vector<store_proto::Entry> entries_in(
    const specified_revision& state, const Request& request) {
  std::vector<store_proto::Entry> found;
  for (const auto& [key, entry] : state.entries)
    if (is_in_range_of(request, key)) found.push_back(entry);
  return found;
}

/// Returns the answer to `read` in that state, without a header.
[[nodiscard]] store_proto::RangeResult read_in(
    const specified_revision& state, const store_proto::Range& read);

struct specified_keys {
  static constexpr std::uint64_t overhead_bytes = 192;

  std::map<std::int64_t, specified_revision> revisions{{1, {}}};  ///< includes compacted revisions
  std::int64_t compacted = 0;
  std::int64_t first = 0;  ///< the revision that follows 1, if a deleted store has used revisions
  std::int64_t imported = 0;  ///< no changes are known up to this revision

  [[nodiscard]] static std::uint64_t bytes_of(const store_proto::Entry& e) {
    return e.key().size() + e.value().size() + overhead_bytes;
  }
  [[nodiscard]] std::int64_t revision() const { return revisions.rbegin()->first; }
  [[nodiscard]] const specified_revision& at(std::int64_t wanted = 0) const {
    return std::prev(wanted <= 0 ? revisions.end() : revisions.upper_bound(wanted))->second;
  }
  [[nodiscard]] std::uint64_t history_bytes() const;
  [[nodiscard]] std::int64_t oldest_change() const {
    return imported != 0 && imported >= compacted ? imported + 1 : compacted;
  }
  [[nodiscard]] bool can_read(std::int64_t wanted) const {
    return wanted <= 0
           || (wanted >= compacted && wanted <= revision() && (wanted == 1 || wanted >= first));
  }
};

/// Runs one transaction on a copy of the newest revision.
class specified_txn {
 public:
  /// `room` maps each lease to the number of keys that may still be attached to it.
  specified_txn(
      const specified_keys& keys, std::map<std::int64_t, std::int64_t> room, std::uint64_t keys_max)
      : keys_(keys), room_(std::move(room)), keys_left_(static_cast<std::int64_t>(keys_max)) {}

  [[nodiscard]] static bool is_well_formed(const store_proto::Txn& txn);
  /// Whether no list of `txn` is longer than `room` minus the longest list of each enclosing
  /// transaction.
  [[nodiscard]] static bool fits_in(const store_proto::Txn& txn, std::int64_t room);
  [[nodiscard]] static bool has_writes(const store_proto::Txn& txn);
  /// Forbids the caller to attach keys to this lease.
  void forbid(std::int64_t lease) { foreign_leases_.insert(lease); }
  store_proto::TxnResult run(const store_proto::Txn& txn);
  void remove(const store_proto::Entry& entry);

  /// Returns the first error. After an error the transaction has no effect.
  [[nodiscard]] absl::StatusCode error() const { return error_; }
  [[nodiscard]] const specified_revision& after() const { return after_; }

 private:
  store_proto::RangeResult run(const store_proto::Range& read);
  store_proto::PutResult run(const store_proto::Put& put);
  store_proto::RemoveResult run(const store_proto::Remove& removal);
  [[nodiscard]] bool holds(const store_proto::Compare& c);
  void require(bool holds, absl::StatusCode otherwise);
  void count(const std::vector<store_proto::Entry>& visited);
  [[nodiscard]] std::int64_t revision() const {
    return keys_.revision() + (after_.events.empty() ? 0 : 1);
  }

  const specified_keys& keys_;
  std::map<std::int64_t, std::int64_t> room_;
  std::set<std::int64_t> foreign_leases_;
  std::int64_t keys_left_;
  specified_revision after_{keys_.at().entries, {}};
  absl::StatusCode error_ = absl::StatusCode::kOk;
};

}  // namespace atomix::sim
