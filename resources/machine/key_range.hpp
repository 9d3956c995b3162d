// SPDX-License-Identifier: Apache-2.0
/// \file Ranges of keys, for queries that wait and for rules by key.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace atomix::resources {

/// The keys from `begin` up to, but not including, `end`, in the order of their bytes.
class key_range {
 public:
  // NOLINTBEGIN(google-explicit-constructor): a key stands wherever a range can.
  /// The range that contains only this key.
  key_range(std::string key) : begin_(std::move(key)), end_(begin_ + '\0') {}
  /// The range that contains only this key.
  key_range(const char* key) : key_range(std::string{key}) {}
  // NOLINTEND(google-explicit-constructor)

  /// Every key.
  [[nodiscard]] static key_range all() { return between({}, std::nullopt); }
  /// The keys in [`begin`, `end`). Without an `end`, all keys from `begin` on.
  [[nodiscard]] static key_range between(std::string begin, std::optional<std::string> end) {
    return {std::move(begin), std::move(end)};
  }
  /// The keys that begin with `text`.
  [[nodiscard]] static key_range prefix(const std::string& text) {
    std::string end = text.substr(0, text.find_last_not_of('\xff') + 1);
    if (end.empty()) return between(text, std::nullopt);
    end.back() = static_cast<char>(static_cast<unsigned char>(end.back()) + 1);
    return between(text, std::move(end));
  }

  /// The lowest key of the range.
  [[nodiscard]] const std::string& begin() const { return begin_; }
  /// The lowest key above the range, if there is one.
  [[nodiscard]] const std::optional<std::string>& end() const { return end_; }
  /// True if the range contains no key.
  [[nodiscard]] bool is_empty() const { return end_ && *end_ <= begin_; }
  /// True if `begin` is its only key.
  [[nodiscard]] bool is_one_key() const {
    return end_ && end_->size() == begin_.size() + 1 && end_->back() == '\0'
           && end_->starts_with(begin_);
  }
  /// True if `key` lies in the range.
  [[nodiscard]] bool contains(std::string_view key) const {
    return key >= begin_ && (!end_ || key < *end_);
  }
  /// True if this range includes all of `other`.
  [[nodiscard]] bool covers(const key_range& other) const {
    return other.begin_ >= begin_ && (!end_ || (other.end_ && *other.end_ <= *end_));
  }

 private:
  key_range(std::string begin, std::optional<std::string> end)
      : begin_(std::move(begin)), end_(std::move(end)) {}

  std::string begin_;
  std::optional<std::string> end_;
};

/// The keys that an operation may use, whichever branch it takes. A machine returns them from
/// `static used_keys keys_of(const Operation&)`. Then rules for the names `RESOURCE:KEY` admit the
/// operation too.
struct used_keys {
  std::vector<key_range> read = {};     ///< ranges that need read access
  std::vector<key_range> written = {};  ///< ranges that need write access
};

}  // namespace atomix::resources
