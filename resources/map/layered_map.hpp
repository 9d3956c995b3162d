// SPDX-License-Identifier: Apache-2.0
/// \file A map of strings that can change while other threads read an earlier state of it.
/// Internal: installed only because other headers need it.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace atomix::resources {

/// While there are readers, changes go into a layer above the entries. Not thread-safe.
class layered_map {
 public:
  /// Sets the key, or removes it if `value` is empty.
  void set(const std::string& key, const std::optional<std::string>& value);
  /// Empties the map. The result owns the memory of its entries.
  [[nodiscard]] std::shared_ptr<const void> take_all();

  /// Returns a view of the current state, without copying the entries. Another thread may read it
  /// until `end_reading`.
  [[nodiscard]] layered_map begin_reading();
  void end_reading();

  [[nodiscard]] std::optional<std::string> get(const std::string& key) const;
  /// Returns all entries in key order.
  [[nodiscard]] std::vector<std::pair<std::string, std::string>> all() const;

 private:
  using entry_map = std::map<std::string, std::string>;

  std::shared_ptr<entry_map> entries_ = std::make_shared<entry_map>();
  std::map<std::string, std::optional<std::string>> layer_;  // empty without readers
  std::size_t readers_ = 0;
};

}  // namespace atomix::resources
