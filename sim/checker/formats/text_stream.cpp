// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/formats/text_stream.hpp"

#include "sim/checker/history/utf8.hpp"

#include <algorithm>
#include <utility>

namespace atomix::checker {

text_stream::text_stream(std::string_view whole) : window_(as_utf8(whole, buffer_)) {}

text_stream::text_stream(source read, std::size_t size, std::size_t piece_bytes)
    : read_(std::move(read)), size_(size), piece_bytes_(piece_bytes) {
  constexpr std::size_t mark_bytes = 4;
  fill(std::max(piece_bytes_, mark_bytes));
  std::string converted;
  const bool is_utf16 =
      as_utf8(window_.substr(0, mark_bytes), converted).data() == converted.data();
  window_ = as_utf8(is_utf16 ? rest() : window_, converted);
  if (!is_utf16) return;
  buffer_ = std::move(converted);
  window_ = buffer_;
  size_ = 0;
}

void text_stream::advance(std::size_t used) {
  if (has_ended()) return;
  window_.remove_prefix(used);
  dropped_ += used;
  fill(std::max(piece_bytes_, window_.size()));
}

std::string_view text_stream::rest() {
  while (!has_ended())
    fill(std::max(piece_bytes_, size() - dropped_ - window_.size() + 1));
  return window_;
}

std::size_t text_stream::size() const {
  return std::max(size_, dropped_ + window_.size());
}

void text_stream::fill(std::size_t bytes) {
  std::size_t filled = window_.size();
  buffer_.erase(0, buffer_.size() - filled);
  buffer_.resize(filled + bytes);
  while (filled < buffer_.size() && !has_ended()) {
    const std::size_t count = read_(&buffer_[filled], buffer_.size() - filled);
    if (count == 0) read_ = nullptr;
    filled += count;
  }
  buffer_.resize(filled);
  window_ = buffer_;
}

}  // namespace atomix::checker
