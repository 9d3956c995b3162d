// SPDX-License-Identifier: Apache-2.0
#include "sim/real/torture_run.hpp"

#include "actors/client.hpp"
#include "actors/launch/local_cluster.hpp"
#include "sim/real/forking_launcher.hpp"
#include "sim/real/judgement.hpp"
#include "sim/real/member_logs.hpp"
#include "sim/real/real_clients.hpp"
#include "sim/real/real_faults.hpp"
#include "sim/real/torture_record.hpp"
#include "sim/report/store.hpp"
#include "sim/service/history/log_order_check.hpp"
#include "sim/service/scenario/drawn_scenario.hpp"
#include "sim/world/plans/plan_text.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <cstdio>
#include <limits>
#include <memory>
#include <optional>
#include <thread>
#include <utility>

namespace atomix::sim::real {
namespace {

using std::chrono::milliseconds;
using torture_clock = real_clients::clock;

constexpr milliseconds start_timeout{30'000};
constexpr milliseconds calm_timeout{30'000};
/// The polling interval: how late the end of something may be noticed.
constexpr milliseconds glance{20};
/// Users' nodes go on without faults for this long, so that their last calls show what was lost.
constexpr sim_duration last_calls_of_nodes = 3 * second;
constexpr sim_duration progress_period = 10 * second;

class one_run {
 public:
  explicit one_run(const torture_options& options)
      : options_(options), record_(options.members, options.about == nullptr) {}

  torture_report carry_out() {
    if (!prepare()) return std::move(report_);
    const auto calls = planned_calls();
    clients_ = std::make_unique<real_clients>(
        *network_, options_, calls, cluster_->directory(), zero_ = torture_clock::now());
    if (options_.trace) clients_->read_trace(options_.trace);
    clients_->start();
    suffer();
    calm();
    finish();
    return std::move(report_);
  }

 private:
  bool prepare() {
    auto network = fault_network::start(hosts_, options_.about != nullptr, options_.seed);
    if (!network.ok()) return doubt(network.status());
    network_ = *std::move(network);
    launch::local_cluster_options local;
    local.members = options_.members;
    local.directory = options_.directory;
    local.launcher = options_.launcher;
    local.tls = options_.tls;
    if (const auto& host_addresses = network_->host_addresses()) {
      local.door = host_addresses->door().port;
      for (host_id each = hosts_.replicas; each < hosts_.all(); ++each)
        local.others.push_back(hosts_.name_of(each));
    }
    for (const net::address& front : network_->fronts())
      local.fronts.push_back(front.to_string());
    auto cluster = launch::local_cluster::start(local);
    if (!cluster.ok()) return doubt(cluster.status());
    cluster_ = *std::move(cluster);
    if (options_.members == 0) {
      network_->lead_to({});
      return true;
    }
    auto listening = net::parse_addresses(cluster_->servers());
    if (!listening.ok()) return doubt(listening.status());
    if (cluster_->uses_tls()) network_->know_processes(cluster_->pids());
    network_->lead_to(*std::move(listening));
    const auto leader = cluster_->wait_until_in_sync(start_timeout);
    if (!leader.ok()) cluster_->keep_files();
    return leader.ok() || doubt(leader.status());
  }

  bool doubt(const absl::Status& why) {
    report_.doubts.push_back(std::string{why.message()});
    return false;
  }

  [[nodiscard]] std::vector<sim::planned_call> planned_calls() const {
    if (options_.members == 0 || (options_.about && !options_.about->has_calls)) return {};
    sim::scenario_limits limits;
    limits.seed = options_.seed;
    limits.time = duration();
    limits.nodes = options_.members;
    limits.clients = options_.clients;
    limits.plan = options_.plan;
    limits.sure_program = options_.sure_program;
    if (options_.about != nullptr) limits.programs = options_.about->programs.size();
    return sim::draw_scenario(limits).calls;
  }
  [[nodiscard]] sim::sim_duration duration() const { return options_.duration(); }
  [[nodiscard]] sim::sim_time now() const {
    return static_cast<sim::sim_time>(
        std::chrono::duration_cast<std::chrono::nanoseconds>(torture_clock::now() - zero_).count());
  }

  real_faults::hooks fault_hooks() {
    const auto on_fault = [this](sim_time at, const fault& f, const told_fault& told) {
      record_.fault(at, f, told);
      if (!options_.trace) return;
      options_.trace(
          absl::StrFormat(
              "%s fault %s for %s target=%d group=%d detail=%d",
              sim::show_time(at),
              std::string{sim::to_string(f.kind)},
              sim::show_time(f.duration),
              f.target,
              f.group,
              f.detail));
    };
    const auto on_state = [this](sim_time at, host_id which, const char* state) {
      if (which < hosts_.replicas) record_.member(at, which, state);
      if (which >= hosts_.first_node()) clients_->on_node(which, state);
    };
    return {on_fault, on_state, std::bind_front(&real_clients::runs_program, clients_.get())};
  }

  void launch_programs(bool are_faults_over) {
    for (const placed_program& each : place_programs(clients_->system(), hosts_))
      if (each.program.after_faults == are_faults_over) faults_->launch(each.host);
  }

  void suffer() {
    faults_ = std::make_unique<real_faults>(*cluster_, *network_, hosts_, fault_hooks());
    faults_->run_plan(options_.planned_faults());
    launch_programs(false);
    while (now() < duration() && !is_over()) {
      const auto next = faults_->run(now());
      const sim::sim_time wake = std::min(next.value_or(duration()), duration());
      const auto wait = std::chrono::nanoseconds{wake - std::min(wake, now())};
      const auto changes = clients_->tags().take(std::min<std::chrono::nanoseconds>(wait, glance));
      for (const tag_change& change : changes) {
        faults_->run(now());
        faults_->on_tag(change);
      }
    }
  }

  bool is_over() {
    for (auto& [sentence, where] : faults_->troubles())
      report_.violations.push_back({"processes", std::move(sentence), now(), std::move(where)});
    if (!report_.is_interrupted && options_.interrupted && options_.interrupted()) {
      report_.is_interrupted = true;
      doubt(absl::CancelledError("It was interrupted."));
    }
    show_progress();
    return report_.is_interrupted || !report_.violations.empty() || clients_->found_something();
  }

  void show_progress() {
    if (now() < progress_shown_at_ + progress_period) return;
    progress_shown_at_ = now();
    absl::FPrintF(
        stderr,
        "atomix: %d s: %s\n",
        now() / second,
        now() < duration() ? absl::StrCat("faults go on until ", duration() / second, " s")
                           : "the faults have ended, and the last calls are running");
  }

  void violated(std::string property, std::string sentence) {
    report_.violations.push_back({std::move(property), std::move(sentence), now(), "cluster"});
  }

  void calm() {
    faults_->heal();
    calm_from_ = now();
    if (is_over()) return;
    clients_->stop();
    launch_programs(true);
    const sim_time last_calls = hosts_.nodes.empty() ? 0 : calm_from_ + last_calls_of_nodes;
    const bool has_cluster = options_.members != 0;
    if (!come_to_rest(
            has_cluster ? "the pending calls" : "the programs after the faults", last_calls))
      return;
    clients_->check_outcome();
    if (!come_to_rest("the last reads") || options_.about == nullptr) return;
    clients_->expect_last_stop();
    for (std::size_t place = 0; place < cluster_->pids().size(); ++place)
      cluster_->signal(place, stop_programs_signal);
    come_to_rest("the processes");
  }

  bool come_to_rest(const char* what, sim_time not_before = 0) {
    const auto deadline = torture_clock::now() + calm_timeout;
    while (now() < not_before || !faults_->one_down().empty() || !clients_->at_rest()) {
      if (is_over()) return false;
      if (torture_clock::now() > deadline) {
        violated(
            "liveness",
            absl::Substitute(
                "$0 have not ended $1 s after the last fault; waiting: $2",
                what,
                calm_timeout.count() / 1000,
                faults_->one_down().empty() ? clients_->not_at_rest() : faults_->one_down()));
        return false;
      }
      faults_->run(now());
      std::this_thread::sleep_for(glance);
    }
    return !is_over();
  }

  void finish() {
    clients_->end();
    const auto committed = settle();
    report_.duration = now();
    report_.network = network_->counts();
    report_.fired = faults_->fired();
    report_.asks_for_faults =
        (!options_.plan && !options_.faults.empty()) || !options_.planned_faults().faults.empty();
    report_.idle_steps = faults_->idle().sentences();
    report_.counts = clients_->counts();
    report_.longest_stall = clients_->longest_stall();
    cluster_->stop();
    if (std::string missed = faults_->missed_step(); !missed.empty())
      report_.doubts.push_back(std::move(missed));
    client_programs& system = clients_->system();
    judgement judge{clients_->book(), clients_->clocks_trusted(), report_};
    if (!system.processes().empty()) judge.expect_other_callers();
    judge.allow_for(clients_->all_stalls());
    judge.measure_silence(calm_from_);
    if (committed) judge.check_log(read_logs(), *committed, now(), {system.machines()});
    clients_->judge();
    const auto seen = clients_->found();
    report_.violations.insert(report_.violations.begin(), seen.begin(), seen.end());
    sim::run_record record;
    clients_->write_down(record);
    record_.fill(record, now());
    judge.check_calls(record, system.words());
    judge.add_own_calls(record, system);
    judge.weigh();
    if (report_.answer() != checker::verdict::valid) {
      cluster_->keep_files();
      report_.kept_in = cluster_->directory();
    }
    const std::string& place = options_.report.empty() ? report_.kept_in : options_.report;
    if (!place.empty()) write_page(std::move(record), place);
  }

  void write_page(sim::run_record record, const std::string& place) {
    record.seed = options_.seed;
    record.title = absl::StrCat(
        options_.members == 0
            ? ""
            : absl::StrFormat("%d real servers, %d clients, ", options_.members, options_.clients),
        hosts_.nodes.empty() ? "" : absl::StrCat(hosts_.nodes.size(), " real nodes, "),
        options_.time.count() / 1'000,
        " s");
    record.command = options_.command;
    if (calm_from_ >= duration()) record.calm_from = calm_from_;
    record.valid = report_.answer() == checker::verdict::valid;
    record.duration = now();
    record.plan =
        plan_text(options_.planned_faults(), {options_.members, options_.clients, hosts_.nodes});
    record.statistics["history"] = report_.checked.to_string();
    for (const sim::violation& v : report_.violations)
      record.findings.push_back({v.property, v.sentence, v.where, v.moment()});
    for (const std::string& d : report_.doubts)
      record.findings.push_back({"doubt", d, "this process", record.duration});
    const sim::report_place at{place, options_.name, {}};
    if (const absl::Status written = sim::write_report(record, at); !written.ok()) {
      doubt(written);
    } else {
      report_.page = at.path_of(record) + "/timeline.html";
    }
  }

  // Returns a commit index that covers all calls, once all members have reached it.
  std::optional<std::uint64_t> settle() {
    if (options_.members == 0) return std::nullopt;
    // After a violation, users' processes keep writing.
    if (options_.about != nullptr && !clients_->found().empty()) return std::nullopt;
    if (!report_.violations.empty() || !report_.doubts.empty()) return std::nullopt;
    const auto leader = cluster_->wait_until_in_sync(calm_timeout);
    if (!leader.ok()) {
      violated("liveness", std::string{leader.status().message()});
      return std::nullopt;
    }
    const auto committed = lowest_commit();
    if (committed.ok()) return *committed;
    doubt(committed.status());
    return std::nullopt;
  }

  [[nodiscard]] absl::StatusOr<std::uint64_t> lowest_commit() const {
    std::uint64_t lowest = std::numeric_limits<std::uint64_t>::max();
    for (std::size_t i = 0; i < options_.members; ++i) {
      const auto status = cluster_->status_of(i, milliseconds{5'000});
      if (!status.ok()) return status.status();
      if (status->role == "reserve")
        return absl::FailedPreconditionError(status->name + " is a reserve, and has no log");
      lowest = std::min(lowest, status->commit);
    }
    return lowest;
  }

  absl::StatusOr<judgement::logs> read_logs() {
    judgement::logs logs;
    for (std::size_t i = 0; i < options_.members; ++i) {
      auto read = read_log(cluster_->data_of(i), absl::StrCat("n", i + 1));
      if (!read.ok()) return read.status();
      logs.push_back(*std::move(read));
    }
    return logs;
  }

  const torture_options& options_;
  const host_counts hosts_ = options_.hosts();
  torture_report report_;
  torture_record record_;
  torture_clock::time_point zero_;
  sim_time calm_from_ = 0;
  sim_time progress_shown_at_ = 0;
  std::unique_ptr<fault_network> network_;
  std::unique_ptr<launch::local_cluster> cluster_;
  std::unique_ptr<real_faults> faults_;
  std::unique_ptr<real_clients> clients_;
};

}  // namespace

sim::evidence torture_report::evidence() const {
  sim::evidence seen{sim::one_run(!violations.empty(), !doubts.empty())};
  if (!doubts.empty()) seen.doubt = doubts.front();
  seen.is_interrupted = is_interrupted;
  seen.asks_for_faults = asks_for_faults;
  seen.has_effective_fault = !fired.empty();
  return seen;
}

torture_report torture(const torture_options& options) {
  return one_run{options}.carry_out();
}

}  // namespace atomix::sim::real
