// SPDX-License-Identifier: Apache-2.0
/// \file What the requests to a store mean, whatever its state: ranges, validity and errors.
#pragma once

#include "resources/machine/key_range.hpp"
#include "resources/store/store.pb.h"

#include <absl/status/status.h>

#include <cstdint>
#include <string>

namespace atomix::resources::store {

/// Why a store refuses a request. The texts are replicated state.
enum class refusal : std::uint8_t {
  no_key,
  missing_key,
  needless_value,
  needless_lease,
  too_many_steps,
  duplicate_key,
  unknown_order,
  unknown_lease,
  foreign_lease,
  lease_exists,
  lease_too_long,
  over_quota,
  too_many_keys,
  compacted,
  future_revision,
  deleted,
  used_store,
  unfinished_import,
  other_import,
  older_source,
  malformed_import,
  other_source,
};
/// Returns the error for a refusal. `detail` is appended to its text.
[[nodiscard]] absl::Status error_for(refusal why, const std::string& detail = {});
[[nodiscard]] bool is_error_for(refusal why, const absl::Status& error);
[[nodiscard]] absl::Status compacted_at(std::int64_t oldest);

inline constexpr std::uint64_t lease_ms_max = 9'000'000'000'000;  ///< 285 years, as in etcd
/// A restored log begins above this index, because it uses the time of day in microseconds. Until a
/// restore, revisions stay below it.
inline constexpr std::int64_t restored_index_min = 1'000'000'000'000'000;
/// As a `range_end` it means that the range has no end.
inline constexpr std::string_view lowest_key{"\0", 1};

template <class Request>
[[nodiscard]] key_range range_of(const Request& request) {
  const std::string& end = request.range_end();
  if (end.empty()) return request.key();
  return key_range::between(request.key(), end == lowest_key ? std::nullopt : std::optional{end});
}

template <class Request>
[[nodiscard]] Request request_for(const key_range& range) {
  Request request;
  request.set_key(range.begin());
  if (range.is_one_key()) return request;
  const std::string lowest{lowest_key};
  if (range.is_empty()) {
    request.set_key(range.begin() + "-");
    request.set_range_end(request.key());
    return request;
  }
  if (range.begin().empty()) request.set_key(lowest);
  request.set_range_end(range.end().value_or(lowest));
  return request;
}

[[nodiscard]] absl::Status validate(const proto::Range& request);
[[nodiscard]] absl::Status validate(const proto::Put& request);
[[nodiscard]] absl::Status validate(const proto::Remove& request);
[[nodiscard]] absl::Status validate(const proto::Import& request);
/// Checks both branches, at every depth.
/// For `steps_max`, see `proto::Txn`.
[[nodiscard]] absl::Status validate(const proto::Txn& request, std::uint32_t steps_max = 0);
/// Limits for the conditions of a transaction, and for the steps of a branch.
inline constexpr std::uint32_t usual_steps_max = 128;
inline constexpr std::uint32_t highest_steps_max = 4'096;

/// Whether a watch from `from` would wait for revisions of another restore, which never come. A
/// backup from before version 1 gives far higher ones than a later backup does.
[[nodiscard]] constexpr bool is_of_other_restore(std::int64_t from, std::int64_t revision) {
  constexpr std::int64_t far = 1'000'000'000;
  return revision >= far && from > revision && from - revision > far;
}

/// Whether operators are told that a store with these figures is full.
[[nodiscard]] bool is_full(
    std::uint64_t data_bytes, std::uint64_t keys, std::uint64_t quota_bytes) noexcept;

/// Calls `visit` with each step of both branches, at every depth.
template <class Visit>
void for_each_step(const proto::Txn& txn, const Visit& visit) {
  for (const auto* branch : {&txn.success(), &txn.failure()}) {
    for (const proto::Step& step : *branch) {
      visit(step);
      if (step.has_request_txn()) for_each_step(step.request_txn(), visit);
    }
  }
}
[[nodiscard]] bool may_write(const proto::Txn& txn);
[[nodiscard]] used_keys keys_used_by(const proto::Txn& txn);

}  // namespace atomix::resources::store
