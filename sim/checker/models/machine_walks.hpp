// SPDX-License-Identifier: Apache-2.0
/// \file What the state of a machine consists of, for telling states apart and for people.
#pragma once

#include "sim/checker/history/cat.hpp"
#include "sim/checker/models/stand_ins.hpp"

#include "resources/machine/machine.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::checker {

/// The places in the log that a machine holds, sorted.
class held_places final : public resources::state_walk {
 public:
  void number(std::uint64_t value) override {
    if (!stand_ins::is_place(value)) return;
    const auto at = std::lower_bound(places_.begin(), places_.end(), value);
    if (at == places_.end() || *at != value) places_.insert(at, value);
  }
  void bytes(std::string_view) override {}
  [[nodiscard]] const std::vector<std::uint64_t>& places() const { return places_; }

 private:
  std::vector<std::uint64_t> places_;
};

/// What a machine's walk shows, as bytes that are equal if the states are, and as text. Places
/// count by their order alone.
class written_walk final : public resources::state_walk {
 public:
  written_walk(const std::vector<std::uint64_t>& places, const stand_ins& known)
      : places_(places), known_(known) {}

  void number(std::uint64_t value) override {
    if (!stand_ins::is_place(value)) {
      append(exact_, "n", value);
      return write(stand_ins::is_session(value) ? known_.name(value) : std::to_string(value));
    }
    append(exact_, "p", std::lower_bound(places_.begin(), places_.end(), value) - places_.begin());
    write(known_.name(value));
  }
  void bytes(std::string_view value) override {
    append(exact_, "b", value.size(), ":", value);
    write(cat("\"", value, "\""));
  }
  [[nodiscard]] const std::string& exact() const { return exact_; }
  [[nodiscard]] const std::string& text() const { return text_; }

 private:
  void write(const std::string& piece) { append(text_, text_.empty() ? "" : " ", piece); }

  const std::vector<std::uint64_t>& places_;
  const stand_ins& known_;
  std::string exact_;
  std::string text_;
};

}  // namespace atomix::checker
