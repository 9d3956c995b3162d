// SPDX-License-Identifier: Apache-2.0
/// \file Tracks which changes of features still have to be logged for the operator.
#pragma once

#include "actors/base/escaped_text.hpp"
#include "actors/rules/features.hpp"

#include <absl/strings/str_join.h>

#include <set>
#include <string>
#include <utility>
#include <vector>

namespace atomix::actors {

/// Both functions return names for a text in single quotes; empty: there is no news.
class feature_news {
 public:
  /// Returns the features of `on` that were pending at an earlier call.
  [[nodiscard]] std::string take_turned_on(
      const std::set<std::string>& on, const pending_features& pending) {
    std::vector<std::string> added;
    for (const std::string& feature : on)
      if (may_come_on_.erase(feature) != 0) added.push_back(escaped(feature));
    for (const auto& [feature, lacking] : pending)
      may_come_on_.insert(feature);
    return absl::StrJoin(added, "', '");
  }
  /// Returns the names of the pending features, once every member has all of them and they can be
  /// turned on. Only a leader gets the names, and each set only once; otherwise the result is
  /// empty.
  [[nodiscard]] std::string take_ready(const pending_features& pending, bool leads) {
    std::vector<std::string> ready;
    for (const auto& [feature, lacking] : pending)
      if (lacking.empty()) ready.push_back(escaped(feature));
    const bool is_due = leads && ready.size() == pending.size();
    const std::string names = is_due ? absl::StrJoin(ready, "', '") : "";
    return std::exchange(reported_, names) == names ? "" : names;
  }

 private:
  std::set<std::string> may_come_on_;  // features that were pending, and are not certainly on yet
  std::string reported_;
};

}  // namespace atomix::actors
