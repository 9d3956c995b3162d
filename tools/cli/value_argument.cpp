// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/value_argument.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>

namespace atomix::tools {
namespace {

std::string read_argument_file(
    int file, const std::string& flag, const std::string& name, std::size_t bytes_max) {
  std::string bytes;
  std::array<char, 65'536> part{};
  while (bytes.size() <= bytes_max) {
    const auto size = file < 0 ? -1 : ::read(file, part.data(), part.size());
    if (size == 0) return bytes;
    if (size > 0) {
      bytes.append(part.data(), static_cast<std::size_t>(size));
    } else if (errno != EINTR) {
      throw CLI::ValidationError(flag, name + " cannot be read: " + std::strerror(errno) + ".");
    }
  }
  throw CLI::ValidationError(
      flag, name + " exceeds the limit of " + std::to_string(bytes_max) + " bytes.");
}

std::string read_file(const std::string& path, std::size_t bytes_max) {
  const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  std::string bytes = read_argument_file(file, "--file", "'" + path + "'", bytes_max);
  ::close(file);
  return bytes;
}

}  // namespace

void add_value(
    CLI::App& verb, std::string& into, const std::string& description, std::size_t bytes_max) {
  const CLI::Option* const argument =
      verb.add_option("VALUE", into, description + "; or --stdin or --file instead");
  const CLI::Option* const input = verb.add_flag("--stdin")->description(
      "Take all bytes of standard input as VALUE, line ends too");
  const CLI::Option* const file =
      verb.add_option("--file", "Take all bytes of this file as VALUE")->type_name("PATH");
  // This runs after all options are parsed, and before the command.
  verb.parse_complete_callback([=, &into] {
    const auto given = argument->count() + input->count() + file->count();
    if (given == 0) throw CLI::RequiredError("VALUE, --stdin or --file");
    if (given > 1)
      throw CLI::ValidationError("VALUE", "Give one of VALUE, --stdin and --file, not several.");
    if (input->count() > 0)
      into = read_argument_file(STDIN_FILENO, "--stdin", "Standard input", bytes_max);
    if (file->count() > 0) into = read_file(file->as<std::string>(), bytes_max);
  });
}

}  // namespace atomix::tools
