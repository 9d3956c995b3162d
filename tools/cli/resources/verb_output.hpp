// SPDX-License-Identifier: Apache-2.0
/// \file How the verbs of resources print lists and events.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tools/cli/call.hpp"

namespace atomix::tools {

/// The cells of one line of a table.
using table_row = std::vector<field::datum>;

[[nodiscard]] inline field or_null(const char* key, const std::optional<std::string>& text) {
  return text ? field{key, *text} : field{key, {}};
}

/// Prints one line for each item, or the error. `row_of(item)` has one cell for each of `keys`.
template <class Item, class RowOf>
[[nodiscard]] int show_table(
    const call_arguments& a,
    const absl::StatusOr<std::vector<Item>>& items,
    const std::vector<std::string>& keys,
    const RowOf& row_of) {
  if (!items.ok()) return show(a, items.status());
  std::vector<record> lines;
  for (const Item& item : *items) {
    table_row cells = row_of(item);
    record& line = lines.emplace_back();
    for (std::size_t i = 0; i < keys.size(); ++i)
      line.push_back({keys[i], std::move(cells.at(i))});
  }
  print_table(a.output, keys, lines);
  return exit_ok;
}

[[nodiscard]] inline int show_column(
    const call_arguments& a, const absl::StatusOr<std::vector<std::string>>& all, const char* key) {
  return show_table(a, all, {key}, [](const std::string& text) { return table_row{text}; });
}

[[nodiscard]] inline int show_entries(
    const call_arguments& a,
    const absl::StatusOr<std::vector<std::pair<std::string, std::string>>>& all) {
  return show_table(a, all, {"key", "value"}, [](auto& e) { return table_row{e.first, e.second}; });
}

/// Waits for the value before a write and prints it. If there was none, the exit code is still 0.
[[nodiscard]] inline int finish_exchange(
    const call_arguments& a, const future<std::optional<std::string>>& pending) {
  const auto before = await(pending, a.timeout);
  if (!before.ok() || *before) return show(a, before);
  print_record(a.output, {{"value", {}}});
  return exit_ok;
}

/// Returns the column "change" of an event of a collection.
template <class Event>
[[nodiscard]] field change_of(const Event& e) {
  using kind = decltype(e.kind);
  std::string name = "updated";
  if (e.kind == kind::added) name = "added";
  if (e.kind == kind::cleared) name = "cleared";
  if (e.kind == kind::removed) name = "removed";
  if constexpr (requires { e.expired; }) {
    if (e.expired) name = "expired";
  }
  return {"change", std::move(name)};
}

}  // namespace atomix::tools
