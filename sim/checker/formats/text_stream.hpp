// SPDX-License-Identifier: Apache-2.0
/// \file A text that is read piece by piece, so that a long file need not fit into the memory.
#pragma once

#include "raft/base/text.hpp"

#include <absl/status/status.h>

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

namespace atomix::checker {

/// Shows a part of the text as UTF-8, without a byte order mark. Invalid bytes end the text.
class text_stream {
 public:
  /// Fills a buffer of the given size, and returns the number of bytes. 0: the text has ended.
  using source = std::function<std::size_t(char*, std::size_t)>;
  static constexpr std::size_t usual_piece_bytes = 1U << 20U;

  explicit text_stream(std::string_view whole);
  /// `size` is that of the whole text; 0: unknown.
  text_stream(source read, std::size_t size, std::size_t piece_bytes = usual_piece_bytes);
  text_stream(const text_stream&) = delete;
  text_stream& operator=(const text_stream&) = delete;

  /// The part that is in memory. `advance` and `rest` invalidate it.
  [[nodiscard]] std::string_view window() const { return window_; }
  /// Whether the window reaches the end of the text.
  [[nodiscard]] bool has_ended() const { return read_ == nullptr; }
  /// Drops the first `used` bytes of the window, and at least doubles what remains.
  void advance(std::size_t used);
  /// Extends the window to the end of the text, and returns it.
  std::string_view rest();
  /// The size of the whole text, as far as it is known.
  [[nodiscard]] std::size_t size() const;
  /// Says where invalid bytes have ended the text early. It may change until `has_ended`.
  [[nodiscard]] const absl::Status& status() const { return status_; }

 private:
  void fill(std::size_t bytes);
  void decode(std::string_view bytes, bool is_last);

  source read_;
  std::size_t size_ = 0;
  std::size_t piece_bytes_ = usual_piece_bytes;
  std::size_t dropped_ = 0;
  text_decoder decoder_;
  absl::Status status_;
  std::string buffer_;
  std::string_view window_;  // the end of `buffer_`
};

}  // namespace atomix::checker
