// SPDX-License-Identifier: Apache-2.0
/// \file Reads the settings of a system from tables.
#pragma once

#include "actors/base/toml_text.hpp"
#include "actors/config/quantities.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

namespace atomix::guest {

struct wrong_setting : std::runtime_error {
  wrong_setting(const toml::node& at, const std::string& what) : runtime_error(what), place(&at) {}
  const toml::node* place;
};

[[noreturn]] inline void refuse_at(const toml::node& place, const std::string& what) {
  throw wrong_setting{place, what};
}

[[nodiscard]] inline std::string no_effect(const char* key, const std::string& why) {
  return absl::StrCat(key, " has no effect, because ", why, ". Change that, or remove the key");
}

/// Reads the keys of a table, and refuses those that nobody has asked for. Throws `wrong_setting`.
class table_reader {
 public:
  table_reader(const toml::node& node, const std::string& name) : table_(node.as_table()) {
    if (table_ == nullptr) refuse_at(node, visible(name) + " must be a table");
  }

  [[nodiscard]] const toml::table& all() const { return *table_; }
  const toml::node* find(const char* key) {
    known_.emplace_back(key);
    return table_->get(key);
  }
  void read(const char* key, std::string& into) { read_exact(key, into, "a text in quotes"); }
  void read(const char* key, bool& into) { read_exact(key, into, "true or false"); }
  void read(const char* key, std::size_t& into) {
    auto number = static_cast<std::int64_t>(into);
    read_exact(key, number, "a whole number");
    if (number <= 0 && table_->contains(key))
      refuse_at(*table_->get(key), absl::StrCat(key, " must be at least 1"));
    into = static_cast<std::size_t>(number);
  }
  void read(const char* key, std::chrono::milliseconds& into) {
    std::string text = absl::StrCat(into.count(), "ms");
    read_exact(key, text, "a duration in quotes, such as \"3s\"");
    const auto parsed = parse_duration(text);
    if (!parsed.ok())
      refuse_at(*table_->get(key), absl::StrCat(key, ": ", parsed.status().message()));
    into = *parsed;
  }
  void read_size(const char* key, std::uint64_t& into) {
    std::string text = absl::StrCat(into);
    read_exact(key, text, "a size in quotes, such as \"2GiB\"");
    const auto parsed = parse_size(text);
    if (!parsed.ok())
      refuse_at(*table_->get(key), absl::StrCat(key, ": ", parsed.status().message()));
    into = *parsed;
  }
  void read(const char* key, std::map<std::string, std::string>& into) {
    const toml::node* const given = find(key);
    if (given == nullptr) return;
    table_reader entries{*given, key};
    for (const auto& [name, text] : entries.all())
      entries.read(std::string{name.str()}.c_str(), into[std::string{name.str()}]);
  }
  void read(const char* key, std::vector<std::string>& into, const char* items) {
    const toml::node* const list = find(key);
    if (list == nullptr) return;
    if (!list->is_array() || !(list->as_array()->empty() || list->is_homogeneous<std::string>()))
      refuse_at(*list, absl::StrCat(key, " must be a list of ", items, " in quotes"));
    for (const toml::node& each : *list->as_array())
      into.push_back(each.ref<std::string>());
  }
  void read(const char* key, std::vector<int>& into) {
    const toml::node* const list = find(key);
    if (list == nullptr) return;
    const toml::array* const items = list->as_array();
    if (items == nullptr || !(items->empty() || items->is_homogeneous<std::int64_t>()))
      refuse_at(*list, absl::StrCat(key, " must be a list of whole numbers, such as [3]"));
    for (const toml::node& each : *items)
      into.push_back(each.value_or(-1));
  }
  template <class Value>
  void read_exact(const char* key, Value& into, const char* expected) {
    const toml::node* const found = find(key);
    if (found == nullptr) return;
    const std::optional<Value> given = found->value_exact<Value>();
    if (!given) refuse_at(*found, absl::StrCat(visible(key), " must be ", expected));
    into = *given;
  }
  void expect_no_others() const {
    for (const auto& [key, value] : *table_) {
      if (!std::ranges::contains(known_, key.str())) {
        refuse_at(
            value,
            absl::Substitute(
                "there is no key '$0' here: use one of $1",
                visible(key.str()),
                absl::StrJoin(known_, ", ")));
      }
    }
  }

 private:
  const toml::table* table_;
  std::vector<std::string> known_;
};

}  // namespace atomix::guest
