// SPDX-License-Identifier: Apache-2.0
/// \file Reads the log of one guest: whether it is ready, which tags it has, and its last lines.
#pragma once

#include "actors/program/context.hpp"
#include "sim/guest/roles/output_tail.hpp"
#include "sim/guest/settings/role_settings.hpp"
#include "sim/world/nodes/guest_stage.hpp"

#include <cstddef>
#include <map>
#include <set>
#include <string>

namespace atomix::guest {

class guest_log {
 public:
  guest_log(context& node, const role_settings& role, const sim::guest_link& link)
      : node_(node), role_(role), link_(link) {}

  void on_start() {
    has_printed_ready_ = role_.options.ready.empty();
    is_healthy_ = role_.options.health.command.empty();
  }
  void on_healthy() { is_healthy_ = true; }
  void on_line(const std::string& line);
  /// For a line of a command that runs beside the guest. It sets no tag, and makes nothing ready.
  void on_line_of(const std::string& command, const std::string& line);
  /// The command has ended. Returns its last lines.
  output_tail on_end_of(const std::string& command);
  /// The guest has ended, and loses its tags.
  void on_end();

  [[nodiscard]] bool has_printed_ready() const { return has_printed_ready_; }
  [[nodiscard]] bool is_healthy() const { return is_healthy_; }
  [[nodiscard]] bool is_ready() const { return has_printed_ready_ && is_healthy_; }
  /// The lines of all lives of the node.
  [[nodiscard]] output_tail& tail() { return tails_[link_.node]; }
  /// Returns the last few lines of the other nodes that take no calls. It begins with a line break.
  [[nodiscard]] std::string text_of_servers() const;
  /// The same for the commands beside the guest that have not ended.
  [[nodiscard]] std::string text_of_commands() const;

 private:
  using tails_of_nodes = std::map<std::size_t, output_tail>;

  context& node_;
  const role_settings& role_;
  const sim::guest_link& link_;
  tails_of_nodes& tails_ = link_.stage.shared<tails_of_nodes>();
  std::map<std::string, output_tail> tails_of_commands_;
  std::set<std::string> tags_;
  bool has_printed_ready_ = false;
  bool is_healthy_ = false;
};

}  // namespace atomix::guest
