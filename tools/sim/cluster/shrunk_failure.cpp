// SPDX-License-Identifier: Apache-2.0
#include "tools/sim/cluster/shrunk_failure.hpp"

#include "command_line/stopwatch.hpp"
#include "sim/run/interruption.hpp"
#include "sim/service/run/catalog_files.hpp"
#include "sim/testing/accidents/progress_watch.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <system_error>

#include "tools/sim/cluster/run_text.hpp"

namespace atomix::tools {
namespace {

bool write_file(const std::string& path, const std::string& content) {
  std::error_code ignored;  // opening the file reports the error
  std::filesystem::create_directories(std::filesystem::path{path}.parent_path(), ignored);
  std::ofstream file{path};
  file << content;
  file.close();
  if (file.good()) return true;
  std::cerr << "atomix sim: cannot write " << path << ": " << std::strerror(errno)
            << ". Choose another place with --out.\n";
  return false;
}

}  // namespace

sim::shrunk make_small(
    const sim::run_report& failed, const sim::run_options& options, const sim_flags& flags) {
  sim::run_options quietly = options;
  quietly.record = false;
  const stopwatch watch;
  std::chrono::milliseconds time{0};
  read_duration("--shrink-time", flags.shrink_time, time).IgnoreError();  // it was checked before
  const double seconds_max = std::chrono::duration<double>{time}.count();
  sim::shrink_limits limits;
  limits.tries_max = flags.shrink_tries;
  std::cout.flush();
  bool is_cut_short = false;
  limits.out_of_time = [&] {
    is_cut_short = is_cut_short || watch.seconds() > seconds_max || sim::is_interrupted();
    return is_cut_short;
  };
  const bool terminal = isatty(STDERR_FILENO) != 0;
  limits.progress = [&](const sim::scenario& smaller, std::size_t tries) {
    const std::string line =
        absl::StrFormat("shrinking: %s after %d tries", show_size(smaller), tries);
    testing::progress_watch::note(line);
    if (terminal) std::cerr << absl::StrFormat("\r%s, %.0f s   ", line, watch.seconds());
  };
  testing::progress_watch::note("shrinking: " + show_size(failed.scenario));
  sim::shrunk small = sim::shrink(failed.scenario, failed.violations.front(), quietly, limits);
  if (terminal) std::cerr << "\n";
  const std::string name = absl::StrCat("seed_", failed.scenario.seed);
  const std::string stem = absl::StrCat(flags.out, "/", name);
  const sim::repro what{small.smallest, flags.bug, small.found.property, small.found.sentence};
  std::cout << absl::StrFormat(
      "  shrunk       from %s\n               to   %s, %d tries, %.1f s\n"
      "  shows        %s %s: %s: %s\n",
      show_size(failed.scenario),
      show_size(small.smallest),
      small.tries,
      watch.seconds(),
      sim::show_time(small.found.moment()),
      small.found.where,
      small.found.property,
      show_sentence(small.found.sentence));
  if (!write_file(stem + ".json", sim::to_json(what))) return small;
  if (!write_file(stem + "_test.cpp", sim::to_test(what, name))) return small;
  std::cout << "  replay with  atomix sim --replay " << stem << ".json\n"
            << "  as a test    " << stem << "_test.cpp\n";
  if (is_cut_short) {
    std::cout << "  unfinished   shrinking ends after --shrink-time, or at a signal; continue with "
                 "atomix sim --replay "
              << stem << ".json --shrink\n";
  }
  return small;
}

}  // namespace atomix::tools
