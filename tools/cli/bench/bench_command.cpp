// SPDX-License-Identifier: Apache-2.0
// `atomix bench write|read|mixed|type|store|work|snapshot|embedded|crowd|failover`
#include "actors/config/quantities.hpp"
#include "actors/launch/local_cluster.hpp"
#include "command_line/open_files.hpp"
#include "command_line/strict_arguments.hpp"

#include <algorithm>
#include <csignal>
#include <filesystem>

#include "tools/cli/administered.hpp"
#include "tools/cli/arguments.hpp"
#include "tools/cli/bench/coordination.hpp"
#include "tools/cli/bench/crowd.hpp"
#include "tools/cli/bench/embedded.hpp"
#include "tools/cli/bench/failover.hpp"
#include "tools/cli/bench/load.hpp"
#include "tools/cli/bench/many_clients.hpp"
#include "tools/cli/bench/process_usage.hpp"
#include "tools/cli/bench/store_load.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/server_launcher.hpp"

namespace atomix::tools::bench_command {
namespace {

using std::chrono::milliseconds;

struct arguments : call_arguments {
  load_options load;
  std::optional<store_load_options> store;
  std::string work;  // the kind of work; empty for other commands
  std::uint64_t clients_max = 1000;
  std::uint64_t value_bytes = 256;
  launch::local_cluster_options local;
  std::vector<std::string> server_flags;
  std::size_t threads = 0;  // 0: one for each session
  std::size_t trials = 30;
  std::string signal = "both";
};

auto start_local_cluster(arguments& a) {
  const std::vector<std::string> command{std::filesystem::read_symlink("/proc/self/exe"), "server"};
  a.local.launcher = std::make_shared<server_launcher>(command, a.server_flags);
  return launch::local_cluster::start(a.local);
}

double micros(std::uint64_t nanoseconds) {
  return static_cast<double>(nanoseconds) / 1000;
}

record report_of(const std::string& op, const arguments& a, const load_result& r) {
  const auto ops = r.latencies.count();
  const auto count = static_cast<double>(ops);
  record line{
      {"system", std::string("atomix")},
      {"op", op},
      {"outstanding", std::uint64_t{a.load.outstanding}},
      {"ops", ops},
      {"errors", r.errors},
      {"seconds", r.seconds},
      {"rate", count / r.seconds},
      {"p50_us", micros(r.latencies.quantile(0.5))},
      {"p90_us", micros(r.latencies.quantile(0.9))},
      {"p99_us", micros(r.latencies.quantile(0.99))},
      {"p999_us", micros(r.latencies.quantile(0.999))},
      {"max_us", micros(r.latencies.largest())},
      {"server_cpu_us_per_op", {}}};
  if (!a.load.pids.empty() && ops > 0) line.back().value = r.server_cpu_seconds * 1e6 / count;
  line.push_back({"server_memory_bytes", {}});
  if (!a.load.pids.empty()) line.back().value = r.server_memory_bytes;
  return line;
}

record snapshot_report_of(const arguments& a, const load_result& r) {
  return {
      {"state", std::string(a.load.counters ? "counters" : "map")},
      {"keys", a.load.keys},
      {"errors", r.errors},
      {"ops", r.latencies.count()},
      {"p99_us", micros(r.latencies.quantile(0.99))},
      {"max_us", micros(r.latencies.largest())},
      {"snapshot_ops", r.in_snapshot.count()},
      {"snapshot_p99_us", micros(r.in_snapshot.quantile(0.99))},
      {"snapshot_max_us", micros(r.in_snapshot.largest())}};
}

void print_one(output_format format, const record& line) {
  if (format == output_format::json) return print_record(format, line);
  print_table(format, keys_of(line), {line});
}

std::uint64_t newest_term(const arguments& a) {
  std::uint64_t term = 0;
  for (const auto& [address, status] : members_of(a, milliseconds{5'000}))
    if (status.ok()) term = std::max(term, status->term);
  return term;
}

int run_store(const std::vector<client>& writers, const arguments& a) {
  const absl::StatusOr<client> other = open_client(a);
  if (!other.ok()) return fail(other.status());
  std::uint64_t term = newest_term(a);
  const auto report = [&](const char* name, const load_result& result) {
    record line = report_of(name, a, result);
    const std::uint64_t before = std::exchange(term, newest_term(a));
    line.push_back({"elections", term - before});
    print_one(a.output, line);
  };
  const absl::Status done = measure_store(writers, *other, a.load, *a.store, report);
  return done.ok() ? exit_ok : fail(done);
}

int run_work(std::vector<client>& clients, const arguments& a) {
  const absl::StatusOr<load_result> result = measure_work(a.work, clients, a.load);
  close_all(clients);
  if (!result.ok()) return fail(result.status());
  record line = report_of(a.work, a, *result);
  line.push_back({"server_cores", {}});
  if (!a.load.pids.empty()) line.back().value = result->server_cpu_seconds / result->seconds;
  print_one(a.output, line);
  return exit_ok;
}

int run_with_servers(const std::string& op, arguments& a) {
  allow_all_open_files();
  std::vector<client> clients;
  clients.reserve(a.load.clients);
  const std::size_t threads = a.threads == 0 ? a.load.clients : a.threads;
  while (clients.size() < std::min(threads, a.load.clients)) {
    absl::StatusOr<client> opened = open_client(a);
    if (!opened.ok()) return fail(opened.status());
    clients.push_back(*std::move(opened));
  }
  if (const absl::Status all = open_more(clients, a.load.clients); !all.ok()) return fail(all);
  if (a.store) return run_store(clients, a);
  if (!a.work.empty()) return run_work(clients, a);
  const absl::StatusOr<load_result> result = run_load(clients, a.load);
  if (!result.ok()) return fail(result.status());
  if (a.load.in_snapshot) {
    print_one(a.output, snapshot_report_of(a, *result));
    if (result->in_snapshot.count() > 0) return exit_ok;
    return fail("No snapshot was taken during the run: give a longer --time.");
  }
  print_one(a.output, report_of(op, a, *result));
  if (result->latencies.count() > 0) return exit_ok;
  if (result->errors > 0) return fail("All operations failed: see atomix status.");
  return fail("No operation ended during the run: give a longer --time.");
}

int run_op(const std::string& op, arguments& a) {
  if (a.value_bytes >= value_bytes_max) return refuse_usage("--size: a value must be below 4MiB.");
  a.load.value_bytes = a.value_bytes;
  if (a.work == "lock" && a.load.outstanding > a.load.clients)
    return refuse_usage("Each contender needs a session: raise --clients, or lower --outstanding.");
  if (const auto missing = first_missing(a.load.pids))
    return refuse_usage(absl::StrCat("--pids: no process here has the id ", *missing, "."));
  if (a.local.members == 0) return with_tls_files(a, [&] { return run_with_servers(op, a); });
  if (a.tls.is_on()) {
    return refuse_usage(
        "Local servers have no TLS: leave out the --tls options and ATOMIX_TLS_* variables.");
  }
  const auto cluster = start_local_cluster(a);
  if (!cluster.ok()) return fail(cluster.status());
  const auto leader = (*cluster)->wait_until_in_sync(milliseconds{20'000});
  if (!leader.ok()) return fail(leader.status());
  a.servers = (*cluster)->servers();
  a.cluster.clear();
  a.load.pids = (*cluster)->pids();
  return run_with_servers(op, a);
}

record report_of(const std::string& signal, std::vector<std::chrono::microseconds> durations) {
  std::sort(durations.begin(), durations.end());
  const auto at = [&](std::size_t percent) {
    const std::size_t place = std::min(durations.size() - 1, durations.size() * percent / 100);
    return static_cast<double>(durations[place].count()) / 1000;
  };
  return {
      {"system", std::string("atomix")},
      {"op", std::string("failover")},
      {"signal", signal},
      {"trials", std::uint64_t{durations.size()}},
      {"min_ms", at(0)},
      {"median_ms", at(50)},
      {"p90_ms", at(90)},
      {"max_ms", at(100)}};
}

int run_failover(arguments& a) {
  if (a.local.members == 0) a.local.members = 3;
  if (a.local.members < 3)
    return refuse_usage("--local: a cluster needs at least 3 members to survive its leader.");
  const auto cluster = start_local_cluster(a);
  if (!cluster.ok()) return fail(cluster.status());
  const std::vector<std::pair<std::string, int>> kinds{
      {"KILL", SIGKILL}, {"STOP", SIGSTOP}, {"TERM", SIGTERM}};
  for (const auto& [name, signal] : kinds) {
    const bool is_asked_for = a.signal == "both" ? signal != SIGTERM : a.signal == name;
    if (!is_asked_for) continue;
    const auto durations = measure_failover(**cluster, signal, a.trials);
    if (!durations.ok()) return fail(durations.status());
    print_one(a.output, report_of(name, *durations));
  }
  return exit_ok;
}

int run_embedded(arguments& a) {
  if (a.local.members == 0) a.local.members = 3;
  a.load.outstanding = 1;
  const auto cluster = start_local_cluster(a);
  if (!cluster.ok()) return fail(cluster.status());
  const auto leader = (*cluster)->wait_until_in_sync(milliseconds{20'000});
  if (!leader.ok()) return fail(leader.status());
  for (const bool own_reads : {false, true}) {
    const auto result = measure_embedded_reads((*cluster)->servers(), own_reads, a.load.time);
    if (!result.ok()) return fail(result.status());
    print_one(a.output, report_of(own_reads ? "own_read" : "leader_read", a, *result));
  }
  return exit_ok;
}

void add_local(CLI::App& command, arguments& a) {
  command
      .add_option(
          "--local",
          a.local.members,
          "Start this many servers here, at most 9, and stop them after")
      ->type_name("MEMBERS")
      ->check(in_range(0, 9));
  command
      .add_option("--dir,--data", a.local.directory, "Local servers use a new subdirectory of it")
      ->type_name("DIR");
  command.add_option("--server-flag", a.server_flags, "One more argument for local servers")
      ->type_name("FLAG")
      ->expected(1)
      ->multi_option_policy(CLI::MultiOptionPolicy::TakeAll);
  add_output(command, a.output);
  add_no_header(command, a.output);
}

CLI::App& add_load(
    CLI::App& noun,
    int& exit_code,
    const char* op,
    const char* what,
    const std::shared_ptr<arguments>& a) {
  a->local.members = 0;
  CLI::App* command = noun.add_subcommand(op, what);
  add_connect(*command, *a);
  add_cluster_name(*command, *a);
  add_local(*command, *a);
  command
      ->add_option("--clients", a->load.clients, "Sessions, 1 to " + std::to_string(a->clients_max))
      ->capture_default_str()
      ->check(in_range(1, a->clients_max));
  command
      ->add_option(
          "--threads", a->threads, "Threads that the sessions share, at most 64; 0: one for each")
      ->capture_default_str()
      ->check(in_range(0, 64));
  command
      ->add_option(
          "--outstanding", a->load.outstanding, "Operations in flight, in all, 1 to 100000")
      ->capture_default_str()
      ->check(in_range(1, 100'000));
  command->add_flag_callback(
      "--no-callback-threads",
      [a] { a->callback_threads = false; },
      "Run callbacks on the sessions' threads, which is not the default of clients");
  add_size(*command, "--size", a->value_bytes, "Size of a value");
  command->add_option("--keys", a->load.keys, "Different keys, 1 to 100000000")
      ->capture_default_str()
      ->check(in_range(1, 100'000'000));
  add_duration(*command, "--time", a->load.time, "How long to measure")
      ->check(must_be::positive_duration());
  add_duration(*command, "--warmup", a->load.warmup, "How long to run before that");
  command->add_option("--pids", a->load.pids, "The servers' processes, to measure their CPU time")
      ->delimiter(',');
  command->callback([a, &exit_code, op = std::string(op)] { exit_code = run_op(op, *a); });
  return *command;
}

void add_load_of(CLI::App& noun, int& exit_code, const char* op, const char* what, load_kind kind) {
  const auto a = std::make_shared<arguments>();
  a->load.kind = kind;
  add_load(noun, exit_code, op, what, a);
}

void add_snapshot(CLI::App& noun, int& exit_code) {
  const auto a = std::make_shared<arguments>();
  a->load.keys = 1'000'000;
  a->value_bytes = 100;
  a->load.time = std::chrono::minutes{1};
  a->load.in_snapshot = [&asked = *a] {
    const auto all = members_of(asked, milliseconds{1'000});
    return std::any_of(all.begin(), all.end(), [](const auto& member) {
      return member.second.ok() && member.second->snapshot_in_progress;
    });
  };
  add_load(
      noun,
      exit_code,
      "snapshot",
      "Write to a large state; latency between snapshots and during them",
      a)
      .add_flag("--counters", a->load.counters, "Each key is a counter, not an entry of a map");
}

void add_type(CLI::App& noun, int& exit_code) {
  const auto a = std::make_shared<arguments>();
  CLI::App& command =
      add_load(noun, exit_code, "type", "Write to resources of one type, as its users often do", a);
  const auto type = std::make_shared<std::string>();
  std::vector<std::string> names;
  for (const type_to_measure& each : types_to_measure())
    names.emplace_back(each.name);
  command.add_option("TYPE", *type, "Its name")->required()->check(one_of(names));
  command.callback([a, type, &exit_code] {
    for (const type_to_measure& each : types_to_measure())
      if (each.name == *type) a->load.write = each.write;
    exit_code = run_op(*type, *a);
  });
}

void add_store(CLI::App& noun, int& exit_code) {
  const auto a = std::make_shared<arguments>();
  store_load_options& options = a->store.emplace();
  CLI::App& command = add_load(
      noun,
      exit_code,
      "store",
      "Write to a map, then to a store: alone, beside watchers, and beside long lists",
      a);
  command.add_option("--watchers", options.watchers, "Of other keys, at most 30000")
      ->capture_default_str()
      ->check(in_range(0, 30'000));
  command.add_option("--listed", options.listed_keys, "Keys in each list, at most 5000000")
      ->capture_default_str()
      ->check(in_range(0, 5'000'000));
}

void add_work(CLI::App& noun, int& exit_code) {
  const auto a = std::make_shared<arguments>();
  a->clients_max = 100'000;
  a->load.clients = a->load.outstanding = 30;
  a->load.keys = 30'000;
  a->threads = 1;
  a->value_bytes = 100;
  add_load(noun, exit_code, "work", "Do what coordination is for, or keep idle clients", a)
      .add_option(
          "KIND",
          a->work,
          "lock, renew, txn, list, pages, watch or idle. Lists have --keys keys;\na watched key "
          "has --outstanding watchers")
      ->required()
      ->check(one_of(kinds_of_work()));
}

void add_embedded(CLI::App& noun, int& exit_code) {
  const auto a = std::make_shared<arguments>();
  CLI::App& command = *noun.add_subcommand(
      "embedded",
      "Sequential reads of a replica in this process: through the leader, then by itself");
  add_local(command, *a);
  add_duration(command, "--time", a->load.time, "How long to measure each")
      ->check(must_be::positive_duration());
  command.callback([a, &exit_code] { exit_code = run_embedded(*a); });
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  CLI::App& noun = add_noun(
      app, "bench", "Measure throughput, latency and fail-over, of running or of local servers");
  add_load_of(noun, exit_code, "write", "Write entries of a map", load_kind::write);
  add_load_of(noun, exit_code, "read", "Read entries of a map, linearizably", load_kind::read);
  add_load_of(noun, exit_code, "mixed", "Half writes, half reads", load_kind::mixed);
  add_type(noun, exit_code);
  add_store(noun, exit_code);
  add_work(noun, exit_code);
  add_snapshot(noun, exit_code);
  add_embedded(noun, exit_code);
  add_crowd_bench(noun, exit_code);
  const auto a = std::make_shared<arguments>();
  CLI::App* failover = noun.add_subcommand(
      "failover", "Kill or stop the leader of a local cluster; time until writes succeed again");
  add_local(*failover, *a);
  failover->add_option("--trials", a->trials, "How often, for each kind of signal, 1 to 10000")
      ->capture_default_str()
      ->check(in_range(1, 10'000));
  failover->add_option("--signal", a->signal, "TERM, KILL, STOP, or both of the latter")
      ->type_name("SIGNAL")
      ->capture_default_str()
      ->check(one_of({"TERM", "KILL", "STOP", "both"}));
  failover->callback([a, &exit_code] { exit_code = run_failover(*a); });
}

}  // namespace atomix::tools::bench_command
