// SPDX-License-Identifier: Apache-2.0
/// \file What users' programs in real processes tell the test. They append lines to one file, which
/// gives all events one order, and keeps those of a process that is killed.
#pragma once

#include "sim/workload/process_health.hpp"
#include "sim/workload/system_under_test.hpp"

#include <fstream>
#include <map>
#include <string>

namespace atomix::sim::real {

/// Of one program on one machine. Thread-safe.
class event_writer {
 public:
  event_writer(
      const std::string& directory, const std::string& machine, const std::string& program);
  event_writer(const event_writer&) = delete;
  event_writer& operator=(const event_writer&) = delete;
  ~event_writer();

  void on_start() const { write("start", {}, {}); }
  void on_log(std::string_view line) const { write("log", std::string{line}, {}); }
  void on_result(const absl::Status& result) const;

 private:
  void write(const std::string& kind, const std::string& text, const std::string& claim) const;

  int file_;
  std::string prefix_;
};

class event_reader {
 public:
  event_reader(const std::string& directory, findings& f, system_under_test& system);

  /// Judges what was written since the last call.
  void read();
  void on_healed();
  void on_last_stop();
  /// As `user_processes::unsettled`.
  [[nodiscard]] std::string unsettled() const;

 private:
  struct known_process {
    process_health health;
    process_id lane;
    bool is_running = false;
  };

  void on_event(const std::string& line);

  std::fstream file_;
  std::string partial_;  // a line without its end
  findings& findings_;
  system_under_test& system_;
  std::map<std::string, known_process> processes_;  // by machine and program
  bool is_stopped_ = false;
};

}  // namespace atomix::sim::real
