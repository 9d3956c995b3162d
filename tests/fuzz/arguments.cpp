// SPDX-License-Identifier: Apache-2.0
// A command line, one argument a line, for a program with options of every kind that ours has.
#include "tools/cli/arguments.hpp"

#include "actors/config/quantities.hpp"
#include "command_line/strict_arguments.hpp"

#include <absl/strings/str_split.h>

#include <chrono>
#include <string>
#include <vector>

#include "tests/fuzz/target.hpp"

namespace {

using namespace atomix;
using namespace atomix::tools;

struct given : call_arguments {
  std::int64_t number = 0;
  std::uint64_t count = 0;
  std::uint64_t small = 1;
  std::chrono::milliseconds wait{250};
  std::uint64_t size = 1024;
  atomix::consistency level = atomix::consistency::atomic;
};

void add_options(CLI::App& app, given& into) {
  CLI::App& verb = *app.add_subcommand("map")->add_subcommand("put");
  verb.add_option("NUMBER", into.number);
  verb.add_option("--count", into.count);
  verb.add_option("--small", into.small)->check(in_range(1, 9));
  add_connect(verb, into);
  add_duration(verb, "--wait", into.wait, "");
  add_size(verb, "--size", into.size, "");
  add_consistency(verb, into.level);
  read_numbers_strictly(app);
}

}  // namespace

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  std::string text{atomix::fuzz::text_of(data, size)};
  text.resize(std::min(text.size(), text.find('\0')));
  std::vector<std::string> lines = absl::StrSplit(text, '\n');
  std::vector<const char*> argv{"atomix"};
  for (const std::string& line : lines)
    argv.push_back(line.c_str());
  const int argc = static_cast<int>(argv.size());

  given into;
  CLI::App app;
  add_options(app, into);
  if (find_unknown_command(app, argc, argv.data())) return 0;
  try {
    app.parse(argc, argv.data());
  } catch (const CLI::Error&) {
    return 0;
  }
  ATOMIX_CHECK(into.small >= 1 && into.small <= 9, "a number outside of its range is refused");
  return 0;
}
