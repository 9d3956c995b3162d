// SPDX-License-Identifier: Apache-2.0
#include "sim/service/run/cluster_deployment.hpp"

#include "sim/run/calls/check_calls.hpp"
#include "sim/service/cluster/cluster.hpp"
#include "sim/service/epilogues/epilogues.hpp"
#include "sim/service/faults/fault_injector.hpp"
#include "sim/service/history/client_history.hpp"
#include "sim/service/history/log_order_check.hpp"
#include "sim/service/operator/cluster_operator.hpp"
#include "sim/service/run/circumstances.hpp"
#include "sim/service/run/cluster_counts.hpp"
#include "sim/service/run/judge_calls.hpp"
#include "sim/service/run/link_check.hpp"
#include "sim/service/run/record_calls.hpp"
#include "sim/service/wire/wire_words.hpp"
#include "sim/service/workload/placed_programs.hpp"
#include "sim/world/engine/numbered_names.hpp"

#include <absl/strings/str_cat.h>

#include <string>
#include <utility>
#include <vector>

namespace atomix::sim {
namespace {

/// The search budget for all objects; seconds at worst. It is a count, so that no clock decides.
constexpr std::size_t report_configurations_max = 200'000;

/// Users' handles continue in the next session, as they do by default in production.
cluster_options cluster_for(const scenario& what, const cluster_description& about) {
  cluster_options chosen = cluster_of(what);
  if (about.is_users) chosen.clients_reopen = 1;
  chosen.clients_have_timers = about.checks.clients_have_timers;
  return chosen;
}

std::vector<std::string> names_of_callers(const scenario& what, bool embeds_replicas) {
  std::vector<std::string> names = numbered_names("c", what.settings->clients);
  for (std::string& name : numbered_names("n", embeds_replicas ? what.settings->replicas : 0))
    names.push_back(std::move(name));
  for (const user_node& node : what.nodes)
    names.push_back(node.name);
  return names;
}

class cluster_deployment final : public deployment {
 public:
  cluster_deployment(run_parts parts, const cluster_description& about, client_programs& programs)
      : run_(std::move(parts)),
        about_(about),
        programs_(programs),
        book_([this] { return world_.now(); }, names_of_callers(run_.what, about.embeds_replicas)),
        cluster_(
            world_,
            run_.network,
            findings_,
            cluster_for(run_.what, about),
            {programs.machines(), programs.older_machines()}),
        workload_(world_, cluster_.all_clients(), findings_, book_, run_.what.calls),
        faults_(world_, run_.network, cluster_, run_.what.nodes),
        operator_({world_, run_.network, cluster_, faults_, findings_}, book_),
        injector_(world_, run_.network, cluster_, faults_, operator_) {
    faults_.set_core(settings().core);
    // Discard this thread's earlier counts.
    static_cast<void>(take_probes());
    static_cast<void>(take_check_counts());
  }

  [[nodiscard]] fault_actions& faults() override { return faults_; }
  void begin(const fault& f) override { injector_.start_now(f); }
  [[nodiscard]] std::optional<std::size_t> leader() const override { return cluster_.leader(); }
  void check() override {
    check_links(cluster_, quiet_, findings_);
    if (run_.what.faults.has(fault_kind::firewall))
      check_busy_links(cluster_, quiet_.holds_at(world_.now()), led_at_, findings_);
  }
  // A snapshot takes as long as its size needs. The operator checks that none is sent in vain.
  [[nodiscard]] sim_time last_progress() const override { return operator_.last_long_transfer(); }
  void on_recovery(sim_duration taken) override {
    count_case(conditional::catching_up, taken > run_.options.calm_limit);
  }
  [[nodiscard]] std::string busy_clients() const override { return workload_.not_at_rest(); }
  [[nodiscard]] std::string obstacles() const override {
    return book_.oldest_pending_call() + (cluster_.leader() ? "" : "; there is no leader");
  }

  void place(
      std::span<const process_program> programs,
      user_processes& into,
      node_faults& faults_of_nodes) override {
    place_programs(programs, cluster_, book_, into);
    injector_.share_with([this, &faults_of_nodes](const fault& f) {
      faults_of_nodes.on_cluster_fault(f);
      if (bends_clock(f.kind)) workload_.trust_clocks(false);
      if (f.kind == fault_kind::client_stalled)
        workload_.on_stall(f.target % cluster_.clients(), session_timeout());
    });
  }

  void describe_writes(recorder& record, const message_describer& of_users) override {
    cluster_.properties().recorded_log().speak_also(programs_.words());
    record.describe_writes([more = programs_.words(), of_users](std::string_view bytes) {
      return write_words(bytes, more, of_users);
    });
  }

  void start_servers() override {
    for (std::size_t i = 0; i < cluster_.replicas(); ++i)
      cluster_.start(i);
  }

  void on_faults_scheduled() override {
    quiet_ = fault_free_window_until(run_.what, run_.what.time);
    // Members greet each other again when an idle connection that a firewall forgot times out.
    fault_free_window at_rest = quiet_;
    for (const fault& f : run_.what.faults.faults) {
      if (f.kind == fault_kind::firewall)
        at_rest.begin = std::max(at_rest.begin, f.start + time_to_miss_others - time_to_find_back);
    }
    if (at_rest.begin > quiet_.begin && quiet_.begin < quiet_.end)
      count_exempt(conditional::fault_free_window);
    if (!about_.is_users) operator_.monitor(at_rest);
    workload_.expect_calm(quiet_, session_timeout());
  }

  void start_clients() override {
    workload_.start(programs_, about_.programs.size() - about_.added);
  }

  void stop_clients() override {
    workload_.stop();
    operator_.after_faults();
  }

  // A cluster of format 1 turns other types on only when all members have offered them.
  void begin_last_reads() override {
    workload_.check_outcome(
        settings().format_1 != 0 && !faults_.are_all_in_core() && !about_.is_users);
  }

  void settle() override {
    operator_.promote_spares();
    if (!world_.halted()) check_convergence();
    if (!world_.halted()) operator_.after_calm();
    if (!world_.halted()) cluster_.check_disks();
    run_bare_drills(operator_.context(), run_.options.trace);
  }

  // After another violation, anything that the log shows may only be its consequence.
  void judge() override {
    if (findings_.empty()) judge_by_log();
    programs_.see_calls(book_);
  }

  void after_judgement() override {
    if (!about_.is_users && faults_.are_all_in_core()) {
      const auto are_linked = [this] {
        return cluster_.disconnected_pair().empty();
      };
      operator_.context().wait_until(are_linked, time_to_miss_others, 100 * millisecond);
      if (!world_.halted()) expect_links(cluster_, findings_);
    }
    if (!world_.halted()) operator_.after_judgement(run_side_clusters);
  }

  void count(run_report& report) override {
    if (report.doubt.empty()) report.doubt = book_.lack_of_successes(run_.what.time);
    cluster_counts all{injector_.points(), take_probes(), take_check_counts(), workload_.counts()};
    all.elections = cluster_.properties().elections();
    all.restarts = cluster_.restarts();
    for (std::size_t i = 0; i < cluster_.replicas(); ++i)
      all.lost += cluster_.is_lost(i) ? 1U : 0U;
    all.committed = cluster_.properties().log().size();
    report.tables = tables_of(all, settings().focus, !about_.is_users);
    report.details = std::move(all);
  }

  void write(run_record& record, checked_calls& checked) override {
    raft_properties& seen = cluster_.properties();
    // The names are keys in results.edn; `page/words.js` has the labels of the page.
    record.statistics["elections"] = std::to_string(seen.elections());
    record.statistics["ends of replicas"] = std::to_string(cluster_.restarts());
    record.statistics["entries committed"] = std::to_string(seen.log().size());
    record.statistics["steps of actors"] = std::to_string(world_.actor_steps());
    record.statistics["sessions"] = std::to_string(workload_.counts().sessions);
    seen.recorded_log().fill(record);
    const judgement all =
        judge_and_place(book_, seen.log(), around(), {.machines = cluster_.machines()});
    record.calls = record_calls(book_, all.places, programs_.words());
    mark_calls(all.history_violations, record.calls);
    checker::search_limits limits;
    limits.configurations = report_configurations_max;
    checked.add(check_calls(record.calls, limits));
  }

  void kill_all() override { cluster_.kill_all(); }

 private:
  [[nodiscard]] const cluster_options& settings() const { return cluster_of(run_.what); }
  [[nodiscard]] sim_duration session_timeout() const {
    return settings().session_timeout_ms * millisecond;
  }
  [[nodiscard]] circumstances around() {
    return circumstances_of(run_.what, operator_.context(), about_.embeds_replicas);
  }

  void judge_by_log() {
    const raft_properties& seen = cluster_.properties();
    const replicas_seen replicas{cluster_.machines(), &seen.states()};
    const judgement all = judge_and_place(book_, seen.log(), around(), replicas);
    count_windows(around());
    add_violations(book_, all, findings_);
    note_places(all.places, seen.log(), !about_.has_versions, book_);
    const std::uint64_t every = about_.checks.models_every;
    if (every != 0 && run_.what.seed % every == 0 && findings_.empty())
      ask_models(book_, all.places, findings_);
  }

  // Every replica must apply all entries in the end. Their states were compared on the way.
  void check_convergence() {
    raft_properties& properties = cluster_.properties();
    const index_t goal = properties.committed();
    const auto behind = [&] {
      std::string text;
      for (std::size_t i = 0; i < cluster_.replicas(); ++i) {
        if (!faults_.in_core(i)) continue;
        const index_t applied = properties.applied_by(cluster_.number_of(i));
        if (applied < goal) absl::StrAppend(&text, " n", i + 1, " at ", applied.value());
      }
      return text;
    };
    run_.await_recovery([&behind] { return behind().empty(); });
    if (world_.halted() || behind().empty()) return;
    findings_.add(
        "liveness",
        absl::StrCat("not all replicas have applied up to ", goal.value(), ":", behind()),
        "replicas");
  }

  const run_parts run_;
  world& world_ = run_.world;
  findings& findings_ = run_.findings;
  const cluster_description& about_;
  client_programs& programs_;
  const drawn_constants constants_{settings().constants};
  fault_free_window quiet_;  // empty until the faults are scheduled
  sim_time led_at_ = 0;
  client_history book_;  // outlives the cluster, whose sessions report their end to it
  cluster cluster_;
  workload workload_;
  cluster_faults faults_;
  cluster_operator operator_;
  fault_injector injector_;
};

}  // namespace

std::unique_ptr<deployment> deploy_cluster(
    const run_parts& parts, const cluster_description& about, client_programs& programs) {
  return std::make_unique<cluster_deployment>(parts, about, programs);
}

}  // namespace atomix::sim
