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
  /// Checks that `write` would neither replace a value nor bring a removed key back.
  /// Errors: failed_precondition – the store is in use.
  [[nodiscard]] absl::Status check_is_unused(const store<>& to, const call_arguments& a) const;
  /// Writes the keys in several transactions, and shows the progress. Returns the exit code.
  [[nodiscard]] int write(const store<>& to, const call_arguments& a) const;

 private:
  std::map<std::string, std::string> entries_;
  std::uint64_t leased_ = 0;
};

}  // namespace atomix::tools::store_command
