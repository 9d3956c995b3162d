// SPDX-License-Identifier: Apache-2.0
/// \file Reads what a `state_writer` of resources/state/state.hpp wrote.
/// Internal: installed only because other headers need it.
#pragma once

#include "resources/state/state_version.hpp"

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

namespace atomix::resources {

/// Reads numbers and strings. Malformed input reads as 0 or "", and makes `ok()` false.
class state_reader : public state_version {
 public:
  /// Returns the next piece of the input, valid until the next call. Empty at the end.
  using source = std::function<std::string_view()>;

  explicit state_reader(std::string_view written) : rest_(written) {}
  /// For input that is too large to keep in memory beside the state.
  explicit state_reader(source pieces) : pieces_(std::move(pieces)) {}

  [[nodiscard]] std::uint64_t number() {
    std::uint64_t value = 0;
    for (unsigned shift = 0; shift < 64 && has_more(); shift += 7) {
      const auto next = static_cast<unsigned char>(rest_.front());
      rest_.remove_prefix(1);
      value |= std::uint64_t{next & 0x7fU} << shift;
      if (next < 0x80) return value;
    }
    fail();
    return 0;
  }
  /// Reads a string. The view is valid until the next call.
  [[nodiscard]] std::string_view bytes() {
    const std::uint64_t size = number();
    if (size <= rest_.size()) return take(size);
    if (join(size).size() == size) return joined_;
    fail();
    return {};
  }
  /// All input that is left. Valid until the next call.
  [[nodiscard]] std::string_view remainder() { return join(~std::uint64_t{0}); }
  void fail() {
    ok_ = false;
    rest_ = {};
  }
  [[nodiscard]] bool ok() const { return ok_; }
  /// Whether all input was read and none of it was malformed.
  [[nodiscard]] bool ended_well() { return ok_ && !has_more(); }

 private:
  bool has_more() {
    if (rest_.empty() && ok_ && pieces_) rest_ = pieces_();
    return !rest_.empty();
  }
  std::string_view take(std::uint64_t size_max) {
    const std::string_view taken = rest_.substr(0, size_max);
    rest_.remove_prefix(taken.size());
    return taken;
  }
  std::string_view join(std::uint64_t size_max) {
    joined_.clear();
    while (joined_.size() < size_max && has_more())
      joined_ += take(size_max - joined_.size());
    return joined_;
  }

  source pieces_;
  std::string_view rest_;
  std::string joined_;  // a string that spans pieces
  bool ok_ = true;
};

}  // namespace atomix::resources
