// SPDX-License-Identifier: Apache-2.0
#include "sim/real/torture_run.hpp"

#include "actors/client.hpp"
#include "sim/engine/numbered_names.hpp"
#include "sim/history/log_order_check.hpp"
#include "sim/real/forking_launcher.hpp"
#include "sim/real/judgement.hpp"
#include "sim/real/local_cluster.hpp"
#include "sim/real/member_logs.hpp"
#include "sim/real/real_clients.hpp"
#include "sim/real/real_faults.hpp"
#include "sim/real/torture_record.hpp"
#include "sim/report/store.hpp"
#include "sim/scenario/scenario.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <thread>
#include <utility>

namespace atomix::sim::real {
namespace {

using std::chrono::milliseconds;
using torture_clock = real_clients::clock;

constexpr milliseconds start_patience{30'000};
constexpr milliseconds calm_patience{30'000};
/// How late the end of something may be noticed.
constexpr milliseconds glance{20};

bool has_processes(const torture_options& options) {
  return options.about != nullptr && options.about->has_processes;
}

class one_run {
 public:
  explicit one_run(const torture_options& options) : options_(options), record_(options.members) {}

  torture_report carry_out() {
    if (!prepare()) return std::move(report_);
    const auto calls = planned_calls();
    clients_ = std::make_unique<real_clients>(
        network_->fronts(), options_, calls, cluster_->directory(), zero_ = torture_clock::now());
    if (options_.trace) clients_->read_trace(options_.trace);
    clients_->start();
    suffer();
    calm();
    finish();
    return std::move(report_);
  }

 private:
  bool prepare() {
    auto network = fault_network::start(numbered_names("n", options_.members), options_.seed);
    if (!network.ok()) return doubt(network.status());
    network_ = *std::move(network);
    local_cluster_options local;
    local.members = options_.members;
    local.directory = options_.directory;
    local.launcher = options_.launcher;
    if (has_processes(options_)) local.clients = options_.clients;
    for (const net::address& front : network_->fronts())
      local.fronts.push_back(front.to_string());
    auto cluster = local_cluster::start(local);
    if (!cluster.ok()) return doubt(cluster.status());
    cluster_ = *std::move(cluster);
    auto listening = net::parse_addresses(cluster_->servers());
    if (!listening.ok()) return doubt(listening.status());
    network_->lead_to(*std::move(listening));
    const auto leader = cluster_->wait_until_in_sync(start_patience);
    if (!leader.ok()) cluster_->keep_files();
    return leader.ok() || doubt(leader.status());
  }

  bool doubt(const absl::Status& why) {
    report_.doubts.push_back(std::string{why.message()});
    return false;
  }

  [[nodiscard]] std::vector<sim::planned_call> planned_calls() const {
    sim::scenario_limits limits;
    limits.seed = options_.seed;
    limits.time = duration();
    limits.nodes = options_.members;
    limits.clients = options_.clients;
    limits.plan = options_.plan;
    if (options_.about != nullptr) limits.programs = options_.about->programs.size();
    return sim::draw_scenario(limits).calls;
  }
  // All clients are one host of this network.
  [[nodiscard]] sim::fault_plan planned_faults() const {
    const world seeded{options_.seed};
    if (options_.plan) return options_.plan->faults(seeded.chance_for("faults"));
    plan_limits limits{duration(), options_.members, 1, options_.faults};
    fault_plan drawn = draw_fault_plan(seeded.chance_for("faults"), limits);
    limits.clients = options_.clients;
    add_process_faults(seeded.chance_for("process faults"), limits, drawn);
    return drawn;
  }
  [[nodiscard]] sim::sim_duration duration() const {
    return static_cast<sim::sim_duration>(options_.time.count()) * sim::millisecond;
  }
  [[nodiscard]] sim::sim_time now() const {
    return static_cast<sim::sim_time>(
        std::chrono::duration_cast<std::chrono::nanoseconds>(torture_clock::now() - zero_).count());
  }

  void suffer() {
    faults_ = std::make_unique<real_faults>(*cluster_, *network_, options_.members);
    faults_->tell = [this](auto at, const sim::fault& f, const auto& hosts) {
      record_.fault(at, f, hosts);
      if (options_.trace) {
        options_.trace(absl::StrFormat(
            "%s fault %s for %s target=%d group=%d detail=%d",
            sim::show_time(at),
            std::string{sim::to_string(f.kind)},
            sim::show_time(f.duration),
            f.target,
            f.group,
            f.detail));
      }
    };
    faults_->tell_member = [this](auto at, std::size_t member, const char* state) {
      record_.member(at, member, state);
    };
    faults_->play(planned_faults());
    while (now() < duration() && !is_over()) {
      const auto next = faults_->run(now());
      const sim::sim_time wake = std::min(next.value_or(duration()), duration());
      const auto wait = std::chrono::nanoseconds{wake > now() ? wake - now() : 0};
      std::this_thread::sleep_for(std::min<std::chrono::nanoseconds>(wait, glance));
    }
  }

  bool is_over() {
    for (std::string& trouble : faults_->troubles())
      violated("processes", std::move(trouble));
    if (options_.interrupted && options_.interrupted()) {
      doubt(absl::CancelledError("It was interrupted."));
      return true;
    }
    return !report_.violations.empty() || clients_->found_something();
  }

  void violated(std::string property, std::string sentence) {
    report_.violations.push_back({std::move(property), std::move(sentence), now(), "cluster"});
  }

  void calm() {
    faults_->heal();
    calm_from_ = now();
    if (is_over()) return;
    clients_->stop();
    if (!come_to_rest("the pending calls")) return;
    clients_->check_outcome();
    if (!come_to_rest("the last reads") || options_.about == nullptr) return;
    clients_->expect_last_stop();
    for (std::size_t place = 0; place < cluster_->pids().size(); ++place)
      cluster_->signal(place, stop_programs_signal);
    come_to_rest("the processes");
  }

  bool come_to_rest(const char* what) {
    const auto deadline = torture_clock::now() + calm_patience;
    while (!clients_->at_rest()) {
      if (is_over()) return false;
      if (torture_clock::now() > deadline) {
        violated(
            "liveness",
            absl::StrCat(
                what,
                " have not ended ",
                calm_patience.count() / 1000,
                " s after the last fault; waiting: ",
                clients_->not_at_rest()));
        return false;
      }
      faults_->run(now());
      std::this_thread::sleep_for(glance);
    }
    return true;
  }

  void finish() {
    clients_->end();
    const auto committed = settle();
    report_.duration = now();
    report_.network = network_->counts();
    report_.fired = faults_->fired();
    report_.counts = clients_->counts();
    report_.longest_stall = clients_->longest_stall();
    cluster_->stop();
    if (!faults_->missed().empty()) report_.doubts.push_back(missed_steps_text(faults_->missed()));
    system_under_test& system = clients_->system();
    judgement judge{clients_->book(), clients_->clocks_trusted(), report_};
    if (!system.processes().empty()) judge.expect_other_callers();
    judge.measure_silence(calm_from_);
    if (committed) judge.check_log(read_logs(), *committed, now(), {system.machines()});
    system.judge(clients_->book());
    const auto seen = clients_->found();
    report_.violations.insert(report_.violations.begin(), seen.begin(), seen.end());
    sim::run_record record;
    clients_->write_down(record);
    record_.fill(record, now());
    judge.check_calls(record, system.words());
    judge.weigh();
    const bool good = report_.answer() == checker::verdict::valid;
    if (!good) {
      cluster_->keep_files();
      report_.kept_in = cluster_->directory();
    }
    const std::string& place = options_.report.empty() ? report_.kept_in : options_.report;
    if (!place.empty()) write_page(std::move(record), place);
  }

  void write_page(sim::run_record record, const std::string& place) {
    record.seed = options_.seed;
    record.title = absl::StrFormat(
        "%d real servers, %d clients, %d s",
        options_.members,
        options_.clients,
        options_.time.count() / 1'000);
    record.command = options_.command;
    if (calm_from_ >= duration()) record.calm_from = calm_from_;
    record.valid = report_.answer() == checker::verdict::valid;
    record.duration = now();
    record.plan = planned_faults().to_string();
    record.statistics["history"] = report_.checked.to_string();
    for (const sim::violation& v : report_.violations)
      record.findings.push_back({v.property, v.sentence, v.where, v.at});
    for (const std::string& d : report_.doubts)
      record.findings.push_back({"doubt", d, "this process", record.duration});
    const sim::report_place at{place, options_.name, {}};
    if (const absl::Status written = sim::write_report(record, at); !written.ok()) {
      doubt(written);
    } else {
      report_.page = at.path_of(record) + "/timeline.html";
    }
  }

  // What is certainly committed when all have the same.
  std::optional<std::uint64_t> settle() {
    // After a finding, users' processes go on writing.
    if (options_.about != nullptr && !clients_->found().empty()) return std::nullopt;
    if (!report_.violations.empty() || !report_.doubts.empty()) return std::nullopt;
    const auto leader = cluster_->wait_until_in_sync(calm_patience);
    if (!leader.ok()) {
      violated("liveness", std::string{leader.status().message()});
      return std::nullopt;
    }
    const auto status = client::status_of(cluster_->address_of(*leader), milliseconds{5'000});
    if (status.ok()) return status->commit;
    doubt(status.status());
    return std::nullopt;
  }

  absl::StatusOr<std::vector<std::vector<raft::entry>>> read_logs() {
    std::vector<std::vector<raft::entry>> logs;
    for (std::size_t i = 0; i < options_.members; ++i) {
      auto read = read_log(cluster_->data_of(i), absl::StrCat("n", i + 1));
      if (!read.ok()) return read.status();
      logs.push_back(*std::move(read));
    }
    return logs;
  }

  const torture_options& options_;
  torture_report report_;
  torture_record record_;
  torture_clock::time_point zero_;
  sim_time calm_from_ = 0;
  std::unique_ptr<fault_network> network_;
  std::unique_ptr<local_cluster> cluster_;
  std::unique_ptr<real_faults> faults_;
  std::unique_ptr<real_clients> clients_;
};

}  // namespace

absl::Status torture_options::choose_faults(const std::string& names) {
  faults = real_fault_kinds();
  if (!has_processes(*this)) std::erase_if(faults, aims_at_client);
  if (names == "all") return absl::OkStatus();
  const auto kinds = parse_fault_kinds(names);
  if (!kinds.ok()) return kinds.status();
  for (const fault_kind kind : *kinds) {
    if (faults.contains(kind)) continue;
    return absl::InvalidArgumentError(
        "only the simulator can inject " + std::string{to_string(kind)});
  }
  faults = *kinds;
  return absl::OkStatus();
}

void torture_options::follow(std::shared_ptr<const fitted_plan> fitted) {
  plan = std::move(fitted);
  members = plan->world().servers;
  clients = plan->world().clients;
  time = milliseconds{plan->world().time / millisecond};
}

torture_report torture(const torture_options& options) {
  return one_run{options}.carry_out();
}

}  // namespace atomix::sim::real
