// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/bench/crowd.hpp"

#include "command_line/open_files.hpp"
#include "command_line/strict_arguments.hpp"

#include "resources/lock/lock.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "tools/cli/call.hpp"

namespace atomix::tools {
namespace {

struct crowd_arguments : call_arguments {
  std::size_t clients = 1000;
  std::size_t threads = 4;
  std::chrono::milliseconds time{15'000};
};

struct lock_holder {
  client session;
  lock_hold held;
};

std::string lock_name(std::size_t number) {
  return absl::StrCat("bench-crowd/", number);
}

absl::Status gather_crowd(const crowd_arguments& a, std::vector<lock_holder>& crowd) {
  crowd.reserve(a.clients);
  for (std::size_t i = 0; i < a.clients; ++i) {
    absl::StatusOr<client> opened =
        i < a.threads ? open_client(a) : crowd[i - a.threads].session.another();
    if (!opened.ok()) return opened.status();
    absl::StatusOr<lock_hold> held = opened->get<lock>(lock_name(i)).hold(a.timeout);
    if (!held.ok()) return held.status();
    crowd.push_back({*std::move(opened), *std::move(held)});
  }
  return absl::OkStatus();
}

/// Watches the crowd for `time`. Returns the longest time during which some holder of a lock had no
/// connection to a leader.
std::chrono::milliseconds watch_crowd(
    const std::vector<lock_holder>& crowd, std::chrono::milliseconds time) {
  using clock = std::chrono::steady_clock;
  const auto is_away = [](const lock_holder& one) {
    return one.held.is_held() && one.session.state() != session_state::connected;
  };
  clock::time_point all_there = clock::now();
  clock::duration longest{0};
  for (const auto end = all_there + time; clock::now() < end;) {
    std::this_thread::sleep_for(std::chrono::milliseconds{20});
    if (std::ranges::none_of(crowd, is_away)) all_there = clock::now();
    longest = std::max(longest, clock::now() - all_there);
  }
  return std::chrono::duration_cast<std::chrono::milliseconds>(longest);
}

void remove_locks(const crowd_arguments& a, std::vector<lock_holder>& crowd) {
  std::vector<future<void>> removals;
  removals.reserve(crowd.size());
  for (lock_holder& one : crowd) {
    one.held.release();  // a lost hold would stop the deletion
    removals.push_back(one.session.get<lock>(lock_name(removals.size())).destroy());
  }
  for (const future<void>& each : removals)
    if (!each.get_for(a.timeout)) return;
}

int run_crowd(const crowd_arguments& a) {
  allow_all_open_files();
  std::vector<lock_holder> crowd;
  if (const absl::Status all = gather_crowd(a, crowd); !all.ok()) return fail(a, all);
  std::fprintf(stderr, "%zu clients hold a lock each. Stop the leader now.\n", crowd.size());
  const std::chrono::milliseconds away = watch_crowd(crowd, a.time);
  const auto kept = static_cast<std::uint64_t>(
      std::ranges::count_if(crowd, [](const lock_holder& one) { return one.held.is_held(); }));
  print_record(
      a.output,
      {{"clients", std::uint64_t{crowd.size()}},
       {"kept", kept},
       {"longest_outage_ms", static_cast<std::uint64_t>(away.count())}});
  std::fflush(stdout);
  if (kept != crowd.size())
    say("Some locks were lost. Their clients' outages are counted until then.");
  remove_locks(a, crowd);
  return kept == crowd.size() ? exit_ok : exit_failed;
}

}  // namespace

void add_crowd_bench(CLI::App& noun, int& exit_code) {
  const auto a = std::make_shared<crowd_arguments>();
  CLI::App& command = *noun.add_subcommand(
      "crowd", "Hold one lock for each of many clients, and count those that are kept");
  add_connect(command, *a);
  add_cluster_name(command, *a);
  add_output(command, a->output);
  command.add_option("--clients", a->clients, "Sessions, each with a connection, 1 to 100000")
      ->capture_default_str()
      ->check(in_range(1, 100'000));
  command.add_option("--threads", a->threads, "Threads that the sessions share, 1 to 64")
      ->capture_default_str()
      ->check(in_range(1, 64));
  add_duration(command, "--session-timeout", a->session_timeout, "Of each session");
  add_duration(command, "--time", a->time, "How long to hold the locks")
      ->check(must_be::positive_duration());
  command.callback(
      [a, &exit_code] { exit_code = with_tls_files(*a, [a] { return run_crowd(*a); }); });
}

}  // namespace atomix::tools
