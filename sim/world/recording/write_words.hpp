// SPDX-License-Identifier: Apache-2.0
/// \file The frames of one write to a connection, in words for a report.
#pragma once

#include "sim/world/recording/user_messages.hpp"

#include "net/frame.hpp"

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

namespace atomix::sim {

/// Joins the first few texts with commas, and counts the rest.
class part_list {
 public:
  void add(const std::string& text);
  [[nodiscard]] std::string text() const;

 private:
  std::string text_;
  std::size_t count_ = 0;
};

/// Describes a frame on a channel of a user's program.
[[nodiscard]] std::string channel_words(const net::frame& f, const message_describer& describe);
/// Lists the frames in `bytes`. Bytes that are no frame are counted.
[[nodiscard]] std::string write_words(
    std::string_view bytes, const std::function<std::string(const net::frame&)>& words_of_frame);

}  // namespace atomix::sim
