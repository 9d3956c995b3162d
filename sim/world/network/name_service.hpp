// SPDX-License-Identifier: Apache-2.0
/// \file The simulated DNS. A host's name leads to that host, unless a fault says otherwise.
#pragma once

#include <map>
#include <set>
#include <string>

namespace atomix::sim {

class name_service {
 public:
  /// Makes `name` resolve to the host called `other`, as a stale DNS record does.
  void mislead(const std::string& name, const std::string& other) { stale_[name] = other; }
  void update(const std::string& name) { stale_.erase(name); }
  void update_all() { stale_.clear(); }
  /// Makes look-ups of these names fail.
  void set_outage(std::set<std::string> names) { unanswered_ = std::move(names); }

  [[nodiscard]] bool answers(const std::string& name) const { return !unanswered_.contains(name); }
  /// The name of the host that is reached by dialling `name`.
  [[nodiscard]] std::string host_of(const std::string& name) const {
    const auto found = stale_.find(name);
    return found == stale_.end() ? name : found->second;
  }

 private:
  std::map<std::string, std::string> stale_;
  std::set<std::string> unanswered_;
};

}  // namespace atomix::sim
