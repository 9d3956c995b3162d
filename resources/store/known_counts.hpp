// SPDX-License-Identifier: Apache-2.0
/// \file Each page of a range says how many keys are left. Counting them anew for each page would
/// take quadratic time, so the counts of the last long ranges are kept.
#pragma once

#include <cstdint>
#include <list>
#include <map>
#include <string>

namespace atomix::resources::store {

class known_counts {
 public:
  /// Ranges that differ only in their first key.
  struct ranges {
    std::uint64_t store = 0;
    std::int64_t revision = 0;
    std::string end;

    bool operator==(const ranges&) const = default;
  };
  using by_first_key = std::map<std::string, std::int64_t>;

  /// Returns the first known range that begins at or after `key`, with its count; null if there is
  /// none.
  [[nodiscard]] const by_first_key::value_type* find(const ranges& of, const std::string& key);
  void add(const ranges& of, by_first_key counts);

 private:
  /// Returns the counts for these ranges and marks them as recently used; null if there are none.
  by_first_key* use(const ranges& of);

  std::list<std::pair<ranges, by_first_key>> latest_;
};

}  // namespace atomix::resources::store
