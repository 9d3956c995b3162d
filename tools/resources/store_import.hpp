// SPDX-License-Identifier: Apache-2.0
/// \file Keys on their way into a store. All are read and checked before the first one is written.
#pragma once

#include "resources/store/store.hpp"

#include <map>
#include <string>

#include "tools/cli/call.hpp"

namespace atomix::tools::store_command {

class imported_keys {
 public:
  /// Adds a key, or replaces its value. Keys with a lease are skipped, because no client would
  /// renew the lease.
  /// Errors: invalid_argument – a store cannot hold this entry.
  [[nodiscard]] absl::Status add(std::string key, std::string value, lease_id lease);
  /// Writes the keys in several transactions, and shows the progress. Returns the exit code.
  [[nodiscard]] int write(const store<>& to, const call_arguments& a) const;

 private:
  std::map<std::string, std::string> entries_;
  std::uint64_t leased_ = 0;
};

struct etcd_source {
  std::string url;
  std::string ca;  ///< this and the next two are paths, and may be empty
  std::string certificate;
  std::string key;
};

/// Returns what is wrong with the URL or the files of `source`; empty if nothing is.
[[nodiscard]] std::string complaint_about(const etcd_source& source);
/// Returns the revision at which the keys were read.
[[nodiscard]] absl::StatusOr<store_revision> read_from_etcd(
    const etcd_source& source, imported_keys& into);

}  // namespace atomix::tools::store_command
