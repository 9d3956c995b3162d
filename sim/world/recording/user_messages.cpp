// SPDX-License-Identifier: Apache-2.0
#include "sim/world/recording/user_messages.hpp"

#include "raft/base/utf8.hpp"
#include "raft/base/visible_text.hpp"

#include <absl/strings/escaping.h>
#include <absl/strings/str_cat.h>

#include <algorithm>
#include <cstddef>

namespace atomix::sim {
namespace {

constexpr std::size_t message_text_max = 200;  // bytes
constexpr std::size_t message_hex_max = 24;

/// Returns the beginning of `text`, cut between two characters.
std::string_view head_of_message(std::string_view text) {
  std::size_t size = 0;
  while (size < std::min(text.size(), message_text_max))
    size += std::max<std::size_t>(utf8_sequence(text, size), 1);
  return text.substr(0, size);
}

bool reads_as_text(std::string_view bytes) {
  while (!bytes.empty()) {
    const std::string_view character = bytes.substr(0, utf8_sequence(bytes, 0));
    const bool is_space = character == "\n" || character == "\r" || character == "\t";
    if (character.empty() || (is_control_character(character) && !is_space)) return false;
    bytes.remove_prefix(character.size());
  }
  return true;
}

std::string words_of_user(std::string_view message, const message_describer& describe) {
  try {
    return describe ? describe(message) : "";
  } catch (...) {
    return "";  // faults alter datagrams, so the function may get what it cannot parse
  }
}

}  // namespace

std::string user_message_words(std::string_view message, const message_describer& describe) {
  if (const std::string words = words_of_user(message, describe); !words.empty()) {
    const std::string_view head = head_of_message(words);
    return visible(head) + (head.size() < words.size() ? "..." : "");
  }
  if (message.empty()) return "(empty)";
  const bool is_text = reads_as_text(head_of_message(message));
  const std::string head{is_text ? head_of_message(message) : message.substr(0, message_hex_max)};
  std::string shown = is_text ? visible(head) : "0x" + absl::BytesToHexString(head);
  if (head.size() == message.size()) return shown;
  return absl::StrCat(shown, "... (", message.size(), " bytes)");
}

}  // namespace atomix::sim
