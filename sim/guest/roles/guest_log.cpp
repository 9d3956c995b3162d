// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/roles/guest_log.hpp"

#include <absl/strings/str_replace.h>

#include <utility>

namespace atomix::guest {

namespace {

std::string without_tabs(const std::string& line) {
  return absl::StrReplaceAll(line, {{"\t", "  "}});
}

}  // namespace

void guest_log::on_line_of(const std::string& command, const std::string& line) {
  const std::string shown = without_tabs(line);
  tails_of_commands_[command].add(shown);
  node_.log(command + ": " + shown);
}

output_tail guest_log::on_end_of(const std::string& command) {
  const auto ended = tails_of_commands_.extract(command);
  return ended.empty() ? output_tail{} : ended.mapped();
}

void guest_log::on_line(const std::string& line) {
  const std::string shown = without_tabs(line);
  tail().add(shown);
  node_.log(shown);
  has_printed_ready_ = has_printed_ready_ || role_.ready.is_in(line);
  for (const role_settings::tag& tag : role_.tags) {
    const bool is_set = tag.on.is_in(line) || (tags_.contains(tag.name) && !tag.off.is_in(line));
    if (is_set ? tags_.insert(tag.name).second : tags_.erase(tag.name) != 0)
      node_.tag(tag.name, is_set);
  }
}

void guest_log::on_end() {
  tails_of_commands_.clear();
  for (const std::string& tag : std::exchange(tags_, {}))
    node_.tag(tag, false);
}

std::string guest_log::text_of_commands() const {
  constexpr std::size_t lines_of_each = 8;
  std::string text;
  for (const auto& [name, tail] : tails_of_commands_)
    if (!tail.last_line().empty()) text += tail.text_of("its command " + name, lines_of_each);
  return text;
}

std::string guest_log::text_of_servers() const {
  constexpr std::size_t lines_of_each = 4;
  std::string text;
  for (const auto& [position, tail] : tails_) {
    const sim::user_node& other = link_.stage.nodes()[position];
    if (position != link_.node && other.calls_a_second == 0)
      text += tail.text_of(other.name, lines_of_each);
  }
  return text;
}

}  // namespace atomix::guest
