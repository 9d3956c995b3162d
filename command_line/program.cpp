// SPDX-License-Identifier: Apache-2.0
#include "command_line/program.hpp"

#include "command_line/output.hpp"
#include "command_line/strict_arguments.hpp"

#include "raft/base/visible_text.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <csignal>

namespace atomix {
namespace {

// If a standard file is closed, the next file that is opened gets its number and receives the
// output. This opens /dev/null read-only in its place, so that printing fails.
void occupy_standard_files() {
  int file = ::open("/dev/null", O_RDONLY | O_CLOEXEC);
  while (file >= 0 && file <= STDERR_FILENO)
    file = ::open("/dev/null", O_RDONLY | O_CLOEXEC);
  if (file >= 0) ::close(file);
}

}  // namespace

void prepare_process() {
  std::signal(SIGPIPE, SIG_IGN);
  occupy_standard_files();
}

void set_layout(CLI::App& app) {
  app.get_formatter()->column_width(36);
  app.failure_message([](const CLI::App* /*app*/, const CLI::Error& error) {
    return visible(error.what()) + "\nRun with --help for more information.\n";
  });
}

int parse_and_run(CLI::App& app, int argc, const char* const* argv, const int& exit_code) {
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    if (app.exit(error) == 0) return check_output(exit_ok);
    if (const auto hint = explain_dashes(app, argc, argv)) say(*hint);
    return check_output(exit_usage);
  }
  return check_output(exit_code);
}

}  // namespace atomix
