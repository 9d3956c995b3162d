// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/formats/text_stream.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <utility>

namespace atomix::checker {

text_stream::text_stream(std::string_view whole) {
  decode(whole, true);
}

text_stream::text_stream(source read, std::size_t size, std::size_t piece_bytes)
    : read_(std::move(read)), size_(size), piece_bytes_(piece_bytes) {
  fill(piece_bytes_);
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
  constexpr std::size_t cached_bytes = 1U << 16U;  // decoded while they are in the cache
  const std::size_t wanted = window_.size() + bytes;
  buffer_.erase(0, buffer_.size() - window_.size());
  buffer_.reserve(wanted);
  std::string piece(std::min(bytes, cached_bytes), '\0');
  while (buffer_.size() < wanted && !has_ended()) {
    const std::size_t count = read_(piece.data(), std::min(piece.size(), wanted - buffer_.size()));
    decode({piece.data(), count}, count == 0);
  }
  window_ = buffer_;
}

void text_stream::decode(std::string_view bytes, bool is_last) {
  status_ = decoder_.append(bytes, is_last, buffer_);
  window_ = buffer_;
  if (is_last || !status_.ok()) read_ = nullptr;
  // Lines are not counted on the way. Once some are dropped, the number of the byte must do.
  if (!status_.ok() && dropped_ == 0)
    status_ = {status_.code(), absl::StrCat(place_after(buffer_), ": ", status_.message())};
}

}  // namespace atomix::checker
