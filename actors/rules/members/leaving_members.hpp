// SPDX-License-Identifier: Apache-2.0
/// \file The members whose removal was requested, by name. Pure.
#pragma once

#include "raft/base/check.hpp"
#include "raft/base/ids.hpp"

#include <map>
#include <string>

namespace atomix::actors {

class leaving_members {
 public:
  /// Requests a member's removal. It happens once enough of the others have answered since the
  /// first request.
  void add(const std::string& name, log_time now) { asked_.try_emplace(name, now); }
  void keep(const std::string& name) { asked_.erase(name); }

  [[nodiscard]] bool contains(const std::string& name) const { return asked_.contains(name); }
  /// Requires: `contains(name)`.
  [[nodiscard]] log_time asked_at(const std::string& name) const {
    ATOMIX_CHECK(contains(name), "the removal was requested");
    return asked_.at(name);
  }
  [[nodiscard]] const std::map<std::string, log_time>& all() const { return asked_; }

 private:
  std::map<std::string, log_time> asked_;
};

}  // namespace atomix::actors
