// SPDX-License-Identifier: Apache-2.0
/// \file The files to which programs write messages in the format of the Antithesis SDKs.
#pragma once

#include "sim/guest/files/volume.hpp"
#include "sim/guest/kernel/node_state.hpp"

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::guest {

/// Has the file sdk.jsonl, for programs without an SDK. Guests may add other files.
inline constexpr const char* directory_of_assertions = "/dev/antithesis";

/// Each file looks like a terminal, so that programs do not buffer what they write. It stores
/// nothing, so neither a truncation nor a fault of the disk loses a message.
class assertion_files final : public volume {
 public:
  /// Messages go to the node's `on_line`. `scratch` holds the other files of the directory.
  [[nodiscard]] static std::shared_ptr<assertion_files> mount(
      node_state& node, const std::shared_ptr<volume>& scratch);

  explicit assertion_files(node_state& node) : node_(node) {}

  /// A message ends with its last brace, or with its line. Those of two threads do not mix.
  void write(std::string_view bytes);
  /// Returns a message that has begun and not ended; empty if there is none.
  [[nodiscard]] std::string unfinished() const { return begun_.empty() ? "" : begun_[0].text; }

  std::optional<file_status> status(const std::string& path) override;
  std::string link_target(const std::string& /*path*/) override { throw call_error{EINVAL}; }
  std::vector<std::string> list(const std::string& /*directory*/) override { return {}; }
  std::shared_ptr<open_file> open(const std::string& path, int flags) override;
  void change(const std::string& /*path*/, const status_change& /*what*/) override {}

 private:
  struct message {
    /// Returns whether `c` ends it.
    [[nodiscard]] bool add(char c);

    pid_t writer = 0;
    std::string text = {};
    int open_braces = 0;
    bool is_in_quotes = false;
    bool is_escaped = false;
  };

  [[nodiscard]] message take_message_for(std::string_view bytes);

  node_state& node_;
  std::vector<message> begun_;  // the last is the latest
};

}  // namespace atomix::guest
