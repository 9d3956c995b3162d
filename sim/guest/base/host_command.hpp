// SPDX-License-Identifier: Apache-2.0
/// \file Runs a program of the real host, such as Docker's client.
#pragma once

#include <sys/wait.h>

#include <array>
#include <cstdio>
#include <optional>
#include <string>

namespace atomix::guest {

/// Runs a line for `sh`. Returns its standard output, or nothing unless it has exited with 0.
[[nodiscard]] inline std::optional<std::string> output_of_host_command(const std::string& line) {
  // NOLINTNEXTLINE(bugprone-command-processor,cert-env33-c): callers quote each word
  FILE* const pipe = ::popen((line + " </dev/null").c_str(), "re");
  if (pipe == nullptr) return std::nullopt;
  std::string output;
  std::array<char, 4096> piece{};
  while (std::feof(pipe) == 0 && std::ferror(pipe) == 0)
    output.append(piece.data(), std::fread(piece.data(), 1, piece.size(), pipe));
  return ::pclose(pipe) == 0 ? std::optional{output} : std::nullopt;
}

}  // namespace atomix::guest
