// SPDX-License-Identifier: Apache-2.0
#include "sim/run/run.hpp"

#include "sim/run/callback_check.hpp"
#include "sim/run/callers.hpp"
#include "sim/run/circumstances.hpp"
#include "sim/run/interruption.hpp"
#include "sim/run/invariant_check.hpp"
#include "sim/run/judge_calls.hpp"
#include "sim/run/link_check.hpp"
#include "sim/run/run_record.hpp"
#include "sim/run/scenario/guest_scenario.hpp"
#include "sim/service/cluster/cluster.hpp"
#include "sim/service/epilogues/epilogues.hpp"
#include "sim/service/faults/fault_injector.hpp"
#include "sim/service/history/client_history.hpp"
#include "sim/service/history/log_order_check.hpp"
#include "sim/service/operator/cluster_operator.hpp"
#include "sim/service/workload/placed_programs.hpp"
#include "sim/world/faults/fault_schedule.hpp"
#include "sim/world/nodes/fault_history.hpp"
#include "sim/world/nodes/node_faults.hpp"
#include "sim/world/nodes/placed_faults.hpp"
#include "sim/world/recording/recorder.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

namespace atomix::sim {
namespace {

/// Users' nodes go on without faults for this long, so that their last calls show what was lost.
constexpr sim_duration calm_time_of_nodes = 3 * second;

/// Users' handles continue in the next session, as they do by default in production.
cluster_options cluster_for(const scenario& what, const run_options& options) {
  cluster_options chosen = what.cluster;
  if (options.about != nullptr) chosen.clients_reopen = 1;
  chosen.clients_have_timers = options.clients_have_timers;
  return chosen;
}

/// The parts of a run, in the order of their construction.
class simulation {
 public:
  simulation(const scenario& what, const run_options& options)
      : options_(options),
        scenario_(what),
        about_(options.about == nullptr ? catalog_description() : *options.about),
        world_(what.seed),
        recorder_(recorder_if_asked()),
        book_([this] { return world_.now(); }, names_of_callers(what, about_.embeds_replicas)),
        network_(world_, findings_),
        cluster_(
            world_,
            network_,
            findings_,
            cluster_for(what, options),
            {system_->machines(), system_->older_machines()}),
        workload_(world_, cluster_.all_clients(), findings_, book_, scenario_.calls),
        faults_(world_, network_, cluster_, what.nodes),
        operator_({world_, network_, cluster_, faults_, findings_}, book_),
        injector_(world_, network_, cluster_, faults_, operator_),
        processes_({world_, network_, findings_, cluster_.options(), *system_}, what.nodes),
        node_faults_(faults_, processes_),
        schedule_(processes_.tags(), schedule_hooks()) {
    place_programs(system_->processes(), cluster_, book_, processes_);
    injector_.share_with([this](const fault& f) { on_fault(f); });
    world_.set_grain(what.cluster.grain);
    world_.set_step_time(what.cluster.step);
    world_.set_visit_time(what.cluster.step / 5);
    if (recorder_ != nullptr) use_words_of(*system_, *recorder_, recorded_log());
    if (options.trace) world_.trace().read(options.trace);
    if (options.checkpoints) world_.trace().keep_checkpoints();
    if (options.mark_after) world_.trace().mark_after(*options.mark_after);
    if (options.until_event != 0) world_.halt_at(options.until_event);
  }
  ~simulation() {
    if (options_.about != nullptr) muted_.emplace();
    allow_blocking(could_block_);
    cluster_.kill_all();
  }
  simulation(const simulation&) = delete;
  simulation& operator=(const simulation&) = delete;

  run_report carry_out() {
    // Discard this thread's earlier counts.
    static_cast<void>(take_probes());
    static_cast<void>(take_check_counts());
    network_.paths().set_normal(scenario_.network);
    network_.paths().set_calm(scenario_.calm_noise);
    run_report report;
    report.scenario = scenario_;
    faults_.set_core(scenario_.core);
    const bool has_guests = !processes_.guests().have_all_reached(guest_phase::ready);
    if (has_guests) until_broken([this] { start_guests(); });
    schedule_.run_plan(scenario_.faults);
    if (options_.about == nullptr) operator_.monitor(quiet_);
    workload_.expect_calm(quiet_, scenario_.cluster.session_timeout_ms * millisecond);
    until_broken([this, has_guests] { go_through(has_guests); });
    if (options_.calm_end && !is_interrupted()) {
      if (world_.halted() && !has_read_last_ && !are_calls_over(scenario_, processes_.guests()))
        system_->on_doubt("the run has ended before its last calls");
      judge_histories();
      system_->judge(book_);
      if (!world_.halted()) until_broken([this] { operator_.after_judgement(run_side_clusters); });
    }
    fill(report);
    if (recorder_ != nullptr) report.record = record_of(report);
    return report;
  }

 private:
  template <class Act>
  static void until_broken(Act act) {
    try {
      act();
    } catch (const broken_invariant&) {
      // An invariant broke outside an actor, such as during a recovery. It is already recorded.
    }
  }

  fault_schedule::hooks schedule_hooks() {
    const auto begin = [this](const fault& f) {
      if (f.aim != fault_aim::hosts) return injector_.start_now(f);
      world_.mix(trace_kind::fault, process_id{}, f.group ^ static_cast<std::uint64_t>(f.kind));
      node_faults_.begin(f);
    };
    return {
        [this] { return world_.now(); },
        std::bind_front(&fault_actions::schedule, &faults_),
        begin,
        [this] { return cluster_.leader(); },
        cluster_.replicas()};
  }

  void on_fault(const fault& f) {
    node_faults_.on_cluster_fault(f);
    if (bends_clock(f.kind)) workload_.trust_clocks(false);
    if (f.kind != fault_kind::client_stalled) return;
    const sim_duration timeout = scenario_.cluster.session_timeout_ms * millisecond;
    workload_.on_stall(f.target % cluster_.clients(), timeout);
  }

  // The recorder is created first, before anything that reports to it.
  std::unique_ptr<recorder> recorder_if_asked() {
    if (!options_.record) return nullptr;
    auto made = std::make_unique<recorder>(world_, recorder_limits{.until = options_.record_until});
    world_.record(*made);
    return made;
  }

  recorder_log& recorded_log() { return cluster_.properties().recorded_log(); }

  std::shared_ptr<run_record> record_of(run_report report) {
    report.scenario = scenario_;
    const run_traces traces{
        *recorder_,
        recorded_log(),
        book_,
        cluster_.properties().log(),
        around(),
        cluster_.machines(),
        system_->words(),
        system_->own_history(),
        options_.record_until};
    auto record = std::make_shared<run_record>(write_down(traces, report));
    world_.end_recording();  // the teardown is not part of the run
    return record;
  }

  [[nodiscard]] circumstances around() {
    return circumstances_of(scenario_, operator_.context(), about_.embeds_replicas);
  }

  void start_replicas() {
    for (std::size_t i = 0; i < cluster_.replicas(); ++i)
      cluster_.start(i);
  }

  // A guest that does not get there in time ends the run.
  void await_guests(guest_phase phase) {
    while (!world_.halted() && !processes_.guests().have_all_reached(phase))
      run_checked(world_.now() + second);
  }

  void start_guests() {
    start_replicas();
    if (options_.explains) placed_.explain_losses();
    node_faults_.begin_first_starts(scenario_.faults);
    processes_.start();
    await_guests(guest_phase::ready);
    node_faults_.end_first_starts(scenario_.faults);
    processes_.guests().begin_setups();
    await_guests(guest_phase::set_up);
    constexpr const char* ready =
        "the guests are ready: the times of faults and calls count from here";
    if (!world_.halted()) world_.remark(trace_kind::fault, ready);
    scenario_ = delayed(std::move(scenario_), world_.now());
    quiet_ = scenario_.fault_free_window_until(scenario_.time);
    processes_.guests().begin(scenario_.calls);
    processes_.guests().shared<fault_history>().set_plan(scenario_.faults);
    placed_.begin(scenario_.placed, scenario_.time, options_.learning, options_.explains);
  }

  void go_through(bool has_started) {
    if (!has_started) start_replicas();
    workload_.start(*system_, about_.programs.size() - about_.added);
    if (!has_started) processes_.start();
    run_checked(scenario_.time);
    if (options_.calm_end) calm();
  }

  // Skipped after another violation, because anything found then may only be its consequence.
  void judge_histories() {
    if (!findings_.empty() || !scenario_.has_cluster()) return;
    const raft_properties& seen = cluster_.properties();
    const replicas_seen replicas{cluster_.machines(), &seen.states()};
    const judgement all = judge_and_place(book_, seen.log(), around(), replicas);
    count_windows(around());
    add_violations(book_, all, findings_);
    note_places(all.places, seen.log(), !about_.has_versions, book_);
    if (options_.models && findings_.empty())
      ask_models(book_, all.places, system_->words(), findings_);
  }

  // Runs in slices, so that a run with a violation ends soon after it.
  void run_checked(sim_time end) {
    constexpr sim_duration slice = 100 * millisecond;
    while (world_.now() < end && !world_.halted()) {
      world_.run_until(std::min(end, world_.now() + slice));
      if (world_.stuck())
        findings_.add("progress", "Actors run endlessly while no time passes.", "world");
      check_links(cluster_, quiet_, findings_);
      if (is_interrupted()) world_.halt();
    }
  }

  // A snapshot takes as long as its size needs. The operator checks that none is sent in vain.
  [[nodiscard]] sim_time limit_from(sim_time begin) {
    const sim_time unhindered = processes_.guests().shared<fault_history>().after_held_ports(begin);
    return std::max(
               {unhindered, operator_.last_long_transfer(), processes_.guests().last_progress()})
           + options_.calm_limit;
  }

  void run_to_rest(const char* what) {
    const sim_time begin = world_.now();
    const auto is_at_rest = [this] {
      return workload_.at_rest() && processes_.unsettled().empty();
    };
    while (!world_.halted() && !is_at_rest() && world_.now() < limit_from(begin))
      run_checked(std::min(limit_from(begin), world_.now() + 100 * millisecond));
    count_case(conditional::catching_up, world_.now() > begin + options_.calm_limit);
    if (world_.halted() || is_at_rest()) return;
    findings_.add(
        "liveness",
        absl::StrCat(
            what,
            " have not ended ",
            options_.calm_limit / second,
            " s after the last fault; waiting: ",
            workload_.at_rest() ? processes_.unsettled() : workload_.not_at_rest(),
            book_.oldest_pending_call(),
            cluster_.leader() || !scenario_.has_cluster() ? "" : "; there is no leader"),
        "clients");
  }
  void calm() {
    if (world_.halted()) return;
    faults_.heal();
    processes_.heal();
    workload_.stop();
    operator_.after_faults();
    if (!scenario_.nodes.empty()) run_checked(world_.now() + calm_time_of_nodes);
    run_to_rest(scenario_.has_cluster() ? "the pending calls" : "the programs after the faults");
    if (world_.halted()) return;
    // A cluster of format 1 turns other types on only when all members have offered them.
    workload_.check_outcome(
        scenario_.cluster.format_1 != 0 && !faults_.are_all_in_core() && options_.about == nullptr);
    run_to_rest("the last reads");
    has_read_last_ = !world_.halted();
    processes_.stop();
    run_to_rest("the processes");
    if (!scenario_.has_cluster()) return;
    if (!world_.halted()) operator_.promote_spares();
    if (!world_.halted()) check_convergence();
    if (!world_.halted()) operator_.after_calm();
    if (!world_.halted()) cluster_.check_disks();
    run_bare_drills(operator_.context(), options_.trace);
  }

  // Every replica must apply all entries in the end. Their states were compared on the way.
  void check_convergence() {
    const sim_time begin = world_.now();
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
    while (!world_.halted() && !behind().empty() && world_.now() < limit_from(begin))
      run_checked(world_.now() + 100 * millisecond);
    count_case(conditional::catching_up, world_.now() > begin + options_.calm_limit);
    if (world_.halted() || behind().empty()) return;
    findings_.add(
        "liveness",
        absl::StrCat("not all replicas have applied up to ", goal.value(), ":", behind()),
        "replicas");
  }

  void fill(run_report& report) {
    report.violations = findings_.all();
    report.judged = !report.ok() || !world_.halted();
    report.doubt = schedule_.missed_step();
    if (report.doubt.empty()) report.doubt = system_->doubt();
    if (report.doubt.empty()) report.doubt = book_.lack_of_successes(scenario_.time);
    report.idle_steps = faults_.idle().sentences();
    faults_.effects().close_all();
    report.fired = faults_.effects().fired();
    report.mattered = faults_.effects().mattered();
    report.effective = faults_.effects().effective();
    report.points = injector_.points();
    report.probed = take_probes();
    report.checks = take_check_counts();
    report.clients = workload_.counts();
    report.crashes = processes_.crashes();
    report.places = processes_.guests().notes();
    report.network = network_.counts();
    report.trace_hash = world_.trace().hash();
    report.checkpoints = world_.trace().checkpoints();
    report.marks = world_.trace().marks();
    report.events = world_.events();
    report.actor_steps = world_.actor_steps();
    report.elections = cluster_.properties().elections();
    report.restarts = cluster_.restarts();
    for (std::size_t i = 0; i < cluster_.replicas(); ++i) {
      if (cluster_.is_lost(i)) ++report.lost;
    }
    report.committed = cluster_.properties().log().size();
    report.simulated = world_.now();
  }

  const run_options& options_;
  scenario scenario_;  // its times move when the guests are ready
  fault_free_window quiet_ = scenario_.fault_free_window_until(scenario_.time);
  const system_description& about_;
  const drawn_constants constants_{scenario_.cluster.constants};
  const bool could_block_ = allow_blocking(options_.about == nullptr);
  std::optional<muted_callbacks> muted_;  // no code of a user runs while the rest is destroyed
  world world_;
  std::unique_ptr<recorder> recorder_;  // null unless the run is recorded
  findings findings_{world_};
  invariant_check invariants_{findings_};
  callback_check callbacks_{findings_};
  std::unique_ptr<system_under_test> system_ = about_.begin(findings_);
  client_history book_;  // outlives the cluster, whose sessions report their end to it
  network network_;
  cluster cluster_;
  workload workload_;
  cluster_faults faults_;
  cluster_operator operator_;
  fault_injector injector_;
  user_processes processes_;
  node_faults node_faults_;
  placed_faults placed_{world_, faults_, processes_, node_faults_};
  fault_schedule schedule_;
  bool has_read_last_ = false;
};

}  // namespace

run_report run(const scenario& what, const run_options& options) {
  run_report report = simulation{what, options}.carry_out();
  const auto until = options.about == nullptr ? std::nullopt : better_end_of_record(report);
  if (!until) return report;
  run_options again = options;
  again.trace = nullptr;
  again.record_until = *until;
  const run_report repeated = simulation{what, again}.carry_out();
  if (repeated.trace_hash == report.trace_hash) report.record = repeated.record;
  return report;
}

}  // namespace atomix::sim
