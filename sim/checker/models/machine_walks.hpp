// SPDX-License-Identifier: Apache-2.0
/// \file Walks of a machine's state, to tell states apart and to display them.
/// Internal: installed only because other headers need it.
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

/// Collects the log indices that a machine holds, sorted.
class held_places final : public resources::state_walk {
 public:
  void number(std::uint64_t value) override {
    if (!stand_ins::is_place(value)) return;
    const auto at = std::lower_bound(places_.begin(), places_.end(), value);
    if (at == places_.end() || *at != value) places_.insert(at, value);
  }
  void bytes(std::string_view) override {}
  [[nodiscard]] bool takes_fields() const override { return true; }
  [[nodiscard]] const std::vector<std::uint64_t>& places() const { return places_; }

 private:
  std::vector<std::uint64_t> places_;
};

/// Writes a machine's state as bytes that are equal for equal states, and as readable text. Only
/// the relative order of log indices counts.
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
  [[nodiscard]] bool takes_fields() const override { return true; }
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
