// SPDX-License-Identifier: Apache-2.0
/// \file A part of a Compose project, in the long form that `docker compose config` writes.
#pragma once

#include "raft/base/visible_text.hpp"

#include <absl/strings/str_replace.h>
#include <nlohmann/json.hpp>

#include <cstdint>
#include <map>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

namespace atomix::guest {

/// Its text names the place.
struct wrong_project : std::runtime_error {
  using runtime_error::runtime_error;
};

/// Knows its place, for errors. What is absent is like null, and has no entries. All functions
/// throw `wrong_project` if the value has another type.
class compose_value {
 public:
  /// `place` is a text such as "service db". The value outlives this.
  compose_value(const nlohmann::json& value, std::string place, std::string key = {})
      : value_(&value), place_(std::move(place)), key_(std::move(key)) {}

  [[nodiscard]] const nlohmann::json& raw() const { return *value_; }
  [[nodiscard]] bool is_given() const { return !value_->is_null(); }
  [[nodiscard]] std::string place() const {
    return visible(
        place_ + (place_.empty() || key_.empty() ? "" : ", ")
        + (key_.empty() ? "" : "key " + key_));
  }
  [[noreturn]] void refuse(const std::string& what) const {
    throw wrong_project{place() + ": " + what};
  }

  [[nodiscard]] compose_value operator[](const std::string& key) const {
    static const nlohmann::json absent;
    expect(value_->is_object(), "a mapping");
    const auto found = value_->find(key);
    return {
        found == value_->end() ? absent : *found, place_, key_.empty() ? key : key_ + "." + key};
  }
  [[nodiscard]] std::map<std::string, compose_value> entries() const {
    expect(value_->is_object(), "a mapping");
    std::map<std::string, compose_value> all;
    for (const auto& [key, unused] : value_->items())
      all.emplace(key, (*this)[key]);
    return all;
  }
  [[nodiscard]] std::vector<compose_value> items() const {
    expect(value_->is_array(), "a list");
    std::vector<compose_value> all;
    for (const nlohmann::json& each : *value_)
      all.emplace_back(each, place_, key_);
    return all;
  }
  /// Compose writes each $ twice.
  [[nodiscard]] std::string text() const {
    expect(value_->is_string(), "a text");
    const std::string written = is_given() ? value_->get<std::string>() : "";
    if (written.contains('\0')) refuse("it has a null character");
    return absl::StrReplaceAll(written, {{"$$", "$"}});
  }
  [[nodiscard]] std::vector<std::string> texts() const {
    std::vector<std::string> all;
    for (const compose_value& each : items())
      all.push_back(each.text());
    return all;
  }
  [[nodiscard]] bool is_true() const {
    expect(value_->is_boolean(), "true or false");
    return *value_ == true;
  }
  [[nodiscard]] std::int64_t number_or(std::int64_t otherwise) const {
    expect(value_->is_number_integer(), "a whole number");
    return is_given() ? value_->get<std::int64_t>() : otherwise;
  }

 private:
  void expect(bool fits, const std::string& what) const {
    if (!fits && is_given()) refuse("it must be " + what + ", as docker compose config writes it");
  }

  const nlohmann::json* value_;
  std::string place_;
  std::string key_;
};

}  // namespace atomix::guest
