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
  /// The last value of a key counts. Keys with a lease are left out: nobody would renew it.
  /// Errors: invalid_argument – a store cannot hold this entry.
  [[nodiscard]] absl::Status add(std::string key, std::string value, lease_id lease);
  /// Writes them in several transactions, and shows the progress. Returns the exit code.
  [[nodiscard]] int write(const store<>& to, const call_arguments& a) const;

 private:
  std::map<std::string, std::string> entries_;
  std::uint64_t leased_ = 0;
};

struct etcd_source {
  std::string url;
  std::string ca;  ///< these three are files, and may be empty
  std::string certificate;
  std::string key;
};

/// What is wrong with its URL or its files; empty if nothing is.
[[nodiscard]] std::string complaint_about(const etcd_source& source);
/// Returns the revision at which the keys were read.
[[nodiscard]] absl::StatusOr<store_revision> read_from_etcd(
    const etcd_source& source, imported_keys& into);

}  // namespace atomix::tools::store_command
