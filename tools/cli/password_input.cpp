// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/password_input.hpp"

#include "raft/base/text.hpp"
#include "raft/base/utf8.hpp"

#include <absl/strings/str_cat.h>
#include <termios.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <iostream>

namespace atomix::tools {
namespace {

constexpr std::size_t password_bytes_max = 1'024;

// Returns the first line, without its end. It does not wait for more, because a pipe may stay open.
absl::StatusOr<std::string> read_line() {
  text_decoder decoder;
  std::string text;
  std::size_t end = std::string::npos;
  while (end == std::string::npos && text.size() <= password_bytes_max && std::cin) {
    char next = 0;
    const bool is_last = !std::cin.get(next);
    if (const auto s = decoder.append({&next, is_last ? 0U : 1U}, is_last, text); !s.ok()) {
      return absl::InvalidArgumentError(
          absl::StrCat("The password is not in UTF-8: in standard input, ", s.message(), "."));
    }
    end = text.find_first_of("\r\n");
  }
  return text.substr(0, end);
}

// Ctrl-C ends the line instead of the process, which would leave the terminal without its echo.
std::string ask_unseen(const char* prompt) {
  termios usual{};
  ::tcgetattr(STDIN_FILENO, &usual);
  termios silent = usual;
  silent.c_lflag &= ~static_cast<tcflag_t>(ECHO | ISIG);
  silent.c_cc[VEOL] = usual.c_cc[VINTR];
  ::tcsetattr(STDIN_FILENO, TCSAFLUSH, &silent);
  std::cerr << prompt << std::flush;
  std::array<char, 4 * password_bytes_max> line{};
  const ssize_t size = ::read(STDIN_FILENO, line.data(), line.size());
  ::tcsetattr(STDIN_FILENO, TCSANOW, &usual);
  std::cerr << "\n";
  std::string typed{line.data(), static_cast<std::size_t>(std::max<ssize_t>(size, 0))};
  if (typed.ends_with(static_cast<char>(usual.c_cc[VINTR]))) std::raise(SIGINT);
  if (typed.ends_with('\n')) typed.pop_back();
  return typed;
}

}  // namespace

absl::StatusOr<std::string> read_password(bool asks_twice) {
  const bool is_typed = ::isatty(STDIN_FILENO) != 0;
  const absl::StatusOr<std::string> line = is_typed ? ask_unseen("Password: ") : read_line();
  if (!line.ok()) return line.status();
  std::string password = *line;
  if (password.empty() || password.size() > password_bytes_max)
    return absl::InvalidArgumentError("Give a password of 1 to 1024 bytes on standard input.");
  if (!is_utf8(password) || password.contains('\0'))
    return absl::InvalidArgumentError("The password is not in UTF-8, so no client could send it.");
  if (is_typed && asks_twice && ask_unseen("Again: ") != password)
    return absl::InvalidArgumentError("The two passwords differ.");
  return password;
}

}  // namespace atomix::tools
