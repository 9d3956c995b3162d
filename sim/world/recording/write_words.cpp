// SPDX-License-Identifier: Apache-2.0
#include "sim/world/recording/write_words.hpp"

#include <absl/strings/str_cat.h>

#include <vector>

namespace atomix::sim {
namespace {

constexpr std::size_t listed_parts_max = 8;

}  // namespace

void part_list::add(const std::string& text) {
  if (++count_ <= listed_parts_max) absl::StrAppend(&text_, text_.empty() ? "" : ", ", text);
}

std::string part_list::text() const {
  if (count_ <= listed_parts_max) return text_;
  return absl::StrCat(text_, " and ", count_ - listed_parts_max, " more");
}

// A channel begins with an empty frame, which is no message of the user's.
std::string channel_words(const net::frame& f, const message_describer& describe) {
  return user_message_words(f.payload.view(), f.payload.empty() ? nullptr : describe);
}

std::string write_words(
    std::string_view bytes, const std::function<std::string(const net::frame&)>& words_of_frame) {
  net::frame_parser parser;
  std::vector<net::frame> frames;
  const absl::Status parsed = parser.push(bytes, frames);
  part_list all;
  for (const net::frame& f : frames)
    all.add(words_of_frame(f));
  if (!parsed.ok() || frames.empty()) all.add(absl::StrCat(bytes.size(), " bytes"));
  return all.text();
}

}  // namespace atomix::sim
