// SPDX-License-Identifier: Apache-2.0
/// \file Checks that a watch gives exactly the history of its range: from the entries at its start,
/// its events must lead to the entries at each revision that it reports.
#pragma once

#include "resources/store/store_entry.hpp"

#include <absl/strings/str_cat.h>

#include <map>

namespace atomix::sim {

/// Its functions return what is wrong, or an empty text.
class watch_check {
 public:
  explicit watch_check(const store_range<>& start) : through_(start.revision) {
    for (const store_entry<>& each : start.entries)
      entries_[each.key] = each;
  }

  /// Requires: the events have their previous entries.
  [[nodiscard]] std::string on_events(const std::vector<store_event<>>& events) {
    const store_revision revision = events.at(0).revision;
    if (revision <= through_)
      return absl::StrCat("delivered revision ", revision, " after it had completed ", through_);
    through_ = revision;
    for (const store_event<>& e : events) {
      const auto before = entries_.extract(e.key);
      if (e.revision != revision || e.is_removal == e.entry.has_value())
        return "delivered a malformed event";
      if (e.previous != (before ? std::optional{before.mapped()} : std::nullopt))
        return absl::StrCat("missed a change of '", e.key, "' before revision ", revision);
      if (e.entry) entries_[e.key] = *e.entry;
    }
    return {};
  }
  [[nodiscard]] std::string on_progress(store_revision revision) {
    return std::exchange(through_, revision) > revision ? "reported progress that goes back" : "";
  }

  [[nodiscard]] store_range<> state() const {
    store_range<> now{{}, through_};
    for (const auto& [key, entry] : entries_)
      now.entries.push_back(entry);
    return now;
  }

 private:
  std::map<std::string, store_entry<>> entries_;
  store_revision through_;
};

}  // namespace atomix::sim
