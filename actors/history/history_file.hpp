// SPDX-License-Identifier: Apache-2.0
/// \file Appends a program's calls to a file that `atomix check` reads: see `run_options::history`.
#pragma once

#include "actors/history/observed.hpp"

#include <absl/status/statusor.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::actors {

/// Each line is one write at the end of the file, so the lines of all processes of a host have
/// their true order. Used on one thread. It outlives the outcomes of its calls.
class history_file {
 public:
  /// Is called for the first write that fails. No line is written after that one.
  using error_listener = std::function<void(const absl::Status&)>;

  /// `caller` must differ from that of all other writers, also of earlier ones.
  /// Errors: invalid_argument – the file cannot be opened.
  [[nodiscard]] static absl::StatusOr<std::unique_ptr<history_file>> open(
      const std::string& path, const std::string& caller, error_listener on_error);
  history_file(const history_file&) = delete;
  history_file& operator=(const history_file&) = delete;
  ~history_file();

  [[nodiscard]] observed begin_call(
      std::string_view object, const std::string& f, const checker::value& argument);

 private:
  history_file(int descriptor, std::string path, std::string caller, error_listener on_error);
  [[nodiscard]] std::uint64_t take_slot();
  void append(const std::string& call, std::string_view type, const checker::value& content);

  int descriptor_;
  std::string path_;
  std::string caller_;
  error_listener on_error_;
  bool has_failed_ = false;
  // A process in a history has one call at a time, so each open call takes a slot. A call without
  // an outcome keeps its slot forever.
  std::vector<std::uint64_t> idle_slots_;
  std::uint64_t slots_ = 0;
};

}  // namespace atomix::actors
