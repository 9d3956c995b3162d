// SPDX-License-Identifier: Apache-2.0
/// \file What users' programs in real processes tell the test. They append lines to one file, which
/// gives all events one order, and keeps those of a process that is killed.
#pragma once

#include "actors/program/program_observer.hpp"
#include "sim/real/placed_programs.hpp"
#include "sim/real/tag_changes.hpp"
#include "sim/world/nodes/process_health.hpp"

#include <fstream>
#include <map>
#include <set>
#include <string>

namespace atomix::sim::real {

/// Writes the events of one program on one host. Each event is in the file when its function
/// returns.
class event_writer final : public actors::program_observer {
 public:
  event_writer(
      const std::string& directory, const std::string& host_name, const std::string& program);
  ~event_writer() override;

  void on_start() const { write("start", {}); }
  void on_log(std::string_view line) const { write("log", line); }
  void on_result(const absl::Status& result) const;

  [[nodiscard]] observed begin_call(
      std::string_view object, const std::string& f, const checker::value& argument) override;
  void on_tag(const std::string& tag, bool is_set) override {
    write(is_set ? "tag" : "untag", tag);
  }
  void on_sometimes(std::string_view claim, bool holds) override;
  void on_warning(const std::string& sentence) override { write("warning", sentence); }

 private:
  void write(
      const std::string& kind,
      std::string_view text,
      std::string_view name = {},
      std::string_view f = {}) const;

  int file_;
  std::string prefix_;
  std::uint64_t calls_ = 0;
  // The claims of `sometimes` that were written at least once.
  std::set<std::string, std::less<>> claims_;
};

class event_reader {
 public:
  /// The arguments must outlive the reader.
  event_reader(
      const std::string& directory,
      const host_counts& hosts,
      findings& f,
      system_under_test& system);

  /// Judges what was written since the last call.
  void read();
  void on_healed();
  void on_last_stop();
  /// Returns the name of a process that has not started yet, or has not ended after the request to
  /// stop; empty if there is none.
  [[nodiscard]] std::string unsettled() const;
  /// Whether a program of that host has started, and has not returned.
  [[nodiscard]] bool runs_program(host_id host) const;
  [[nodiscard]] tag_changes& tags() { return tags_; }

 private:
  struct event;
  struct known_process {
    placed_program place;
    process_health health;
    process_id lane;
    bool is_running = false;
    bool has_succeeded = false;
    std::set<std::string> tags = {};
    std::map<std::string, observed> open_calls = {};  // by the call's number
  };

  void on_line(const std::string& line);
  void on_event(known_process& p, const event& e);
  void on_life(known_process& p, bool is_running);
  void on_result(known_process& p, const event& e);
  void on_tag(known_process& p, const std::string& tag, bool is_set);
  void on_call(known_process& p, const event& e);
  void note(const known_process& p, const std::string& words) const;
  /// Null unless the program has a host of its own.
  [[nodiscard]] recorder* lane_of(const known_process& p) const;

  std::fstream file_;
  std::string partial_;  // an incomplete line
  findings& findings_;
  system_under_test& system_;
  std::map<std::string, known_process> processes_;  // by host and program
  tag_changes tags_;
  bool is_stopped_ = false;
};

}  // namespace atomix::sim::real
