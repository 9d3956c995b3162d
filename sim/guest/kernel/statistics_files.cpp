// SPDX-License-Identifier: Apache-2.0
// The files of /proc that describe the host and its processes, as `ps` and runtimes read them.
#include "sim/guest/kernel/invented_file.hpp"
#include "sim/guest/tracing/processor.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::guest {

namespace {

constexpr moment tick = 10 * millisecond;
constexpr word pages_of_process = 1024;

std::string random_uuid(prng& rng) {
  std::string id;
  for (const char c : std::string_view{"xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx\n"})
    id += c == 'x' ? "0123456789abcdef"[rng.below(16)] : c;
  return id;
}

// Computing takes no simulated time, so the processors are always idle.
std::string text_of_processors(const node_state& node) {
  const moment idle = node.clock.now() / tick;
  std::string lines = absl::StrCat("cpu  0 0 0 ", idle * processor_count, " 0 0 0 0 0 0\n");
  for (int each = 0; each < processor_count; ++each)
    absl::StrAppend(&lines, "cpu", each, " 0 0 0 ", idle, " 0 0 0 0 0 0\n");
  absl::StrAppendFormat(
      &lines,
      "intr 0\nctxt 0\nbtime %d\nprocesses %d\nprocs_running 1\nprocs_blocked 0\n",
      (node.clock.time_of_day() - node.clock.now()) / second,
      node.last_id);
  return lines;
}

std::string text_of_uptime(const node_state& node) {
  const auto seconds = [](moment time) {
    return absl::StrFormat("%d.%02d", time / second, time % second / tick);
  };
  return seconds(node.clock.now()) + " " + seconds(node.clock.now() * processor_count) + "\n";
}

std::string text_of_load(const node_state& node) {
  return absl::StrFormat("0.00 0.00 0.00 1/%d %d\n", node.threads.size(), node.last_id);
}

word threads_in(const thread& first) {
  return std::ranges::count(first.node.threads, first.owner, &thread::owner);
}

std::string state_of(const thread& first) {
  const node_state& node = first.node;
  if (first.owner->own.is_stopped) return "T (stopped)";
  const bool runs = node.serving != nullptr && node.serving->owner == first.owner;
  return runs ? "R (running)" : "S (sleeping)";
}

/// What /proc shows of a process besides its `process`.
struct process_summary {
  std::string name;
  std::string state;
  word threads = 1;
  uid_t user = guest_user;
};

// proc(5) numbers the fields from 1.
std::string text_of_stat(const process& of, const process_summary& summary) {
  constexpr std::size_t first_number = 4;
  constexpr std::size_t last_number = 52;
  std::vector<word> numbers(last_number - first_number + 1);
  const auto field = [&numbers](std::size_t position) -> word& {
    return numbers[position - first_number];
  };
  field(4) = of.parent;
  field(5) = of.group;
  field(6) = of.session;
  field(14) = of.own.cpu_time / tick;
  field(20) = summary.threads;
  field(22) = of.own.started_at / tick;
  field(23) = pages_of_process * page_bytes;
  field(24) = pages_of_process;
  return absl::StrCat(
      of.id,
      " (",
      summary.name,
      ") ",
      summary.state.substr(0, 2),
      absl::StrJoin(numbers, " "),
      "\n");
}

std::string text_of_status(const process& of, const process_summary& summary) {
  std::string lines = absl::StrCat(
      "Name:\t", summary.name, "\nPid:\t", of.id, "\nPPid:\t", of.parent, "\nTracerPid:\t0\n");
  absl::StrAppendFormat(
      &lines,
      "State:\t%5$s"
      "\nTgid:\t%1$d\nUid:\t%2$d\t%2$d\t%2$d\t%2$d\nGid:\t%2$d\t%2$d\t%2$d\t%2$d\n"
      "VmSize:\t%3$d kB\nVmHWM:\t%3$d kB\nVmRSS:\t%3$d kB\nThreads:\t%4$d\n",
      of.id,
      summary.user,
      pages_of_process * page_bytes / 1024,
      summary.threads,
      summary.state);
  return lines;
}

void add_status_files(
    const process& of,
    const process_summary& summary,
    const std::string& directory,
    invented_files& all) {
  all[directory + "/stat"] = invented_file::with_text(text_of_stat(of, summary));
  all[directory + "/statm"] =
      invented_file::with_text(absl::StrFormat("%1$d %1$d 0 0 0 0 0\n", pages_of_process));
  all[directory + "/status"] = invented_file::with_text(text_of_status(of, summary));
}

}  // namespace

void add_statistics(node_state& node, invented_files& all) {
  constexpr const char* uuid = "/proc/sys/kernel/random/uuid";
  all[uuid] = invented_file::made_by(uuid, [&node] { return random_uuid(node.setup.rng); });
  const auto add = [&all](const std::string& path, const std::function<std::string()>& make) {
    all[path].open = [path, make](int) {
      return make_live_file(path, make);
    };
  };
  add("/proc/stat", [&node] { return text_of_processors(node); });
  add("/proc/uptime", [&node] { return text_of_uptime(node); });
  add("/proc/loadavg", [&node] { return text_of_load(node); });
  all["/proc/version"] = invented_file::with_text("Linux version 6.1.0 #1 simulated\n");
  all["/proc/sys/kernel/hostname"] = invented_file::with_text(node.setup.host_name + "\n");
  all["/proc/sys/kernel/osrelease"] = invented_file::with_text("6.1.0\n");
  all["/proc/sys/kernel/ostype"] = invented_file::with_text("Linux\n");
  all["/proc/sys/kernel/pid_max"] = invented_file::with_text("4194304\n");
}

void add_statistics_of_process(
    const thread& first, const std::string& directory, invented_files& all) {
  add_status_files(
      *first.owner,
      {first.name, state_of(first), threads_in(first), first.owner->who.user.effective},
      directory,
      all);
}

void add_statistics_of_init(const std::string& directory, invented_files& all) {
  const process init{init_process, 0, init_process, init_process};
  add_status_files(init, {"init", "S (sleeping)", 1, 0}, directory, all);
  all[directory + "/comm"] = all[directory + "/task/1/comm"] = invented_file::with_text("init\n");
  all[directory + "/cmdline"] = invented_file::with_text(std::string{"init"} + '\0');
}

}  // namespace atomix::guest
