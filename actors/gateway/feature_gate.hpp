// SPDX-License-Identifier: Apache-2.0
/// \file Holds back requests that need a feature which is not on. If all members have the feature,
/// the request waits until the leader has turned it on. Otherwise it is refused.
#pragma once

#include "actors/rules/features.hpp"

#include "resources/host/machine_registry.hpp"

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::actors {

class feature_gate {
 public:
  /// The features that a request must wait for, or why it is refused. If both are empty, it passes.
  struct verdict {
    std::set<std::string> wanted;
    std::string refusal;
  };
  using retry = std::function<void()>;

  void update(pending_features now);
  /// Whether all commands and queries pass.
  [[nodiscard]] bool is_open() const { return is_open_; }
  [[nodiscard]] verdict check(const std::set<std::string>& needed) const;
  /// An empty operation is a deletion.
  [[nodiscard]] verdict check(
      const resources::machine_registry& machines,
      const std::string& type,
      resources::operation_kind kind,
      std::string_view operation);

  /// Returns a fresh machine of the type, used to classify operations. Null: there is no such type.
  [[nodiscard]] const resources::machine_host* sample(
      const resources::machine_registry& machines, std::string_view type);

  /// Holds `again` until the features or the leader have changed.
  void hold(retry again) { held_.push_back(std::move(again)); }
  void release();

 private:
  pending_features pending_;
  bool is_open_ = true;
  std::map<std::string, std::shared_ptr<resources::machine_host>, std::less<>>
      samples_;  // one of each type
  std::vector<retry> held_;
};

}  // namespace atomix::actors
