// SPDX-License-Identifier: Apache-2.0
/// \file Lets all handles of one session and resource share the state of their waiting calls. With
/// a state for each handle, each event would be given to all of them.
/// Internal: installed only because other headers need it.
#pragma once

#include "raft/base/forks.hpp"

#include <absl/functional/function_ref.h>

#include <cstddef>
#include <map>
#include <memory>
#include <mutex>
#include <string>

namespace atomix::resources {

/// A registry of weak pointers to such shared state, by key. Thread-safe.
class shared_observers {
 public:
  using observer = std::shared_ptr<void>;

  /// Returns the live observer under `key`, or adds the one that `make` creates.
  [[nodiscard]] observer find_or_add(const std::string& key, absl::FunctionRef<observer()> make);

 private:
  const fork_mark made_;
  std::mutex mutex_;  // guards all below
  std::map<std::string, std::weak_ptr<void>> by_key_;
  std::size_t living_at_last_sweep_ = 0;
};

}  // namespace atomix::resources
