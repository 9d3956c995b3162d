// SPDX-License-Identifier: Apache-2.0
/// \file The store that an import writes to. Changes are gathered into parts, and one part is under
/// way while the next one is gathered.
#pragma once

#include "resources/handle/handle.hpp"

#include <deque>
#include <optional>

#include "tools/cli/call.hpp"
#include "tools/cli/import/etcd_source.hpp"

namespace atomix::tools::etcd_import {

class import_target : private handle {
 public:
  /// `a` names the store, and the time that each call may take.
  import_target(const client& c, const call_arguments& a);

  /// Also answers while an import is unfinished.
  [[nodiscard]] absl::StatusOr<kv::Usage> usage() const;

  enum class other_source : std::uint8_t { refuse, replace };
  /// Begins an import. From here to `finish`, the store refuses other calls.
  [[nodiscard]] absl::StatusOr<kv::Usage> begin(const etcd_source& from, other_source rule);
  [[nodiscard]] absl::StatusOr<kv::Leases> leases() const;
  /// Returns the next entries that the store had before the import: those up
  /// to the key `last`. Without `last`, it returns some of the rest, and none at the end.
  /// Requires: `add` was given no key after the previous `last`.
  [[nodiscard]] absl::StatusOr<entry_list> old_entries(const std::optional<std::string>& last);

  /// Version 0 removes the key. Requires: its lease was added.
  [[nodiscard]] absl::Status add(kv::Entry entry);
  /// A time of 0 removes the lease.
  [[nodiscard]] absl::Status add_lease(std::int64_t id, std::uint64_t ttl_ms);
  [[nodiscard]] absl::StatusOr<kv::Usage> finish();

 private:
  [[nodiscard]] absl::Status read_slice();
  /// Sends the gathered part if `bytes` more do not fit into it.
  [[nodiscard]] absl::Status make_room(std::uint64_t bytes);
  [[nodiscard]] absl::Status send_part();
  [[nodiscard]] absl::StatusOr<kv::Usage> send_part_and_wait();

  const std::chrono::milliseconds timeout_;
  kv::Import part_;
  std::uint64_t part_bytes_ = 0;
  std::optional<future<kv::Usage>> under_way_;
  std::deque<kv::Entry> old_;
  std::string next_old_key_ = std::string(1, '\0');  // empty after the last slice
};

}  // namespace atomix::tools::etcd_import
