// SPDX-License-Identifier: Apache-2.0
#include "sim/world/plans/placed_fault.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <vector>

namespace atomix::sim {

std::string program_place::words() const {
  switch (kind) {
    case place_kind::instruction:
      return absl::StrFormat(
          "at byte %#x of %s", offset, visible(text.substr(text.rfind('/') + 1)));
    case place_kind::system_call:
      return "after the system call " + visible(text);
    case place_kind::file_call:
      return "in the call: " + visible(text);
    case place_kind::unsynced_output:
      return "right after " + visible(text);
    case place_kind::line:
      break;
  }
  return "after the line: " + visible(text);
}

std::string without_numbers(std::string_view text) {
  constexpr std::size_t longest = 200;
  std::string blanked;
  while (!text.empty() && blanked.size() < longest) {
    const std::size_t digits =
        std::min(text.find_first_not_of("0123456789abcdefABCDEF"), text.size());
    const std::string_view piece = text.substr(0, std::max<std::size_t>(digits, 1));
    blanked += std::ranges::any_of(piece, absl::ascii_isdigit) ? "#" : piece;
    text.remove_prefix(piece.size());
  }
  return visible(blanked);
}

std::string placed_text(std::span<const placed_fault> faults, std::span<const user_node> nodes) {
  std::string text;
  for (const placed_fault& f : faults) {
    std::vector<std::string> victims;
    for (const std::size_t node : hosts_in(f.hit_nodes()))
      victims.push_back(nodes[node].name);
    absl::StrAppendFormat(
        &text,
        "%s for %s  %-15s %s, %s%s%s%s\n",
        show_time(f.start),
        show_time(f.length),
        std::string{placed_effect_names.at(static_cast<std::size_t>(f.effect))},
        absl::StrJoin(victims, " "),
        f.victims == 0 ? "" : "with " + nodes[f.node].name + " ",
        f.delay == 0 ? "" : show_time(f.delay) + " ",
        f.at.words(),
        f.skip == 0 ? "" : absl::StrCat(" (number ", f.skip + 1, ")"));
  }
  return text;
}

}  // namespace atomix::sim
