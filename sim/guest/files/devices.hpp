// SPDX-License-Identifier: Apache-2.0
/// \file The devices of guests, and files whose text is made up.
#pragma once

#include "sim/guest/files/open_file.hpp"
#include "sim/guest/files/terminal_modes.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace atomix::guest {

/// Returns a device whose reads get `content(size)`, and which drops what is written to it.
[[nodiscard]] std::shared_ptr<open_file> make_device(
    const std::string& path, int flags, std::function<std::string(word)> content);

[[nodiscard]] std::shared_ptr<open_file> make_text_file(const std::string& path, std::string text);
/// Its text is made again whenever it is read from its start.
[[nodiscard]] std::shared_ptr<open_file> make_live_file(
    const std::string& path, const std::function<std::string()>& make);

/// Looks like a terminal, so that programs do not buffer what they write. It passes on whole lines.
class line_output final : public open_file {
 public:
  line_output(std::string path, std::function<void(const std::string&)> on_line)
      : open_file(O_RDWR, std::move(path)), on_line_(std::move(on_line)) {}

  [[nodiscard]] file_status status() const override { return {S_IFCHR | 0666}; }
  [[nodiscard]] bool is_terminal() const override { return true; }
  [[nodiscard]] int events() const override { return POLLOUT; }
  [[nodiscard]] std::optional<std::uint64_t> edges() const override { return 0; }
  std::optional<std::string> read(word /*size*/) override { return ""; }
  std::optional<word> write(std::string_view bytes) override;
  void truncate(word /*size*/) override {}

  /// What was written after the last line break.
  [[nodiscard]] const std::string& unfinished_line() const { return line_; }
  void finish_line();
  /// Guests can read and change them, but they have no effect.
  [[nodiscard]] terminal_modes& modes() { return modes_; }

 private:
  std::function<void(const std::string&)> on_line_;
  std::string line_;
  terminal_modes modes_{.input = 0, .output = 0, .local = 0};
};

}  // namespace atomix::guest
