// SPDX-License-Identifier: Apache-2.0
/// \file The last lines that a guest has printed, for messages. A line that repeats is kept once.
#pragma once

#include "raft/base/visible_text.hpp"

#include <absl/strings/str_join.h>

#include <algorithm>
#include <cstddef>
#include <deque>
#include <string>
#include <string_view>

namespace atomix::guest {

class output_tail {
 public:
  void add(std::string_view line) {
    constexpr std::size_t lines_max = 20;
    constexpr std::size_t bytes_max = 300;
    std::string shown = visible(line.substr(0, bytes_max));
    if (shown.empty() || (!lines_.empty() && lines_.back() == shown)) return;
    if (lines_.size() == lines_max) lines_.pop_front();
    lines_.push_back(std::move(shown));
  }
  [[nodiscard]] std::string last_line() const { return lines_.empty() ? "" : lines_.back(); }
  [[nodiscard]] bool is_empty() const { return lines_.empty(); }
  /// These begin with a line break.
  [[nodiscard]] std::string text_of(const std::string& node, std::size_t lines) const {
    const auto first = lines_.end() - static_cast<std::ptrdiff_t>(std::min(lines, lines_.size()));
    return "\n    The last output of " + node + ":\n      "
           + absl::StrJoin(first, lines_.end(), "\n      ");
  }
  [[nodiscard]] std::string text() const {
    return lines_.empty() ? "\n    It has printed nothing."
                          : "\n    Its last output:\n      " + absl::StrJoin(lines_, "\n      ");
  }

 private:
  std::deque<std::string> lines_;
};

}  // namespace atomix::guest
