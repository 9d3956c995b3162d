// SPDX-License-Identifier: Apache-2.0
#include "sim/run/run.hpp"

#include "sim/run/callback_check.hpp"
#include "sim/run/interruption.hpp"
#include "sim/run/invariant_check.hpp"
#include "sim/run/run_record.hpp"
#include "sim/run/scenario/guest_scenario.hpp"
#include "sim/world/faults/fault_schedule.hpp"
#include "sim/world/nodes/fault_history.hpp"
#include "sim/world/nodes/node_faults.hpp"
#include "sim/world/nodes/placed_faults.hpp"
#include "sim/world/recording/recorder.hpp"

#include "resources/handle/callbacks/callback_site.hpp"

#include "raft/base/blocking.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <ranges>
#include <utility>
#include <vector>

namespace atomix::sim {
namespace {

/// Users' nodes go on without faults for this long, so that their last calls show what was lost.
constexpr sim_duration calm_time_of_nodes = 3 * second;

/// The parts of a run, in the order of their construction.
class simulation {
 public:
  simulation(const scenario& what, const run_options& options, branch_point branch = {})
      : options_(options),
        branch_point_(std::move(branch)),
        scenario_(what),
        about_(*options.about),
        world_(what.seed),
        recorder_(recorder_if_asked()),
        network_(world_, findings_),
        deployed_(system_->deploy(
            {world_,
             network_,
             findings_,
             scenario_,
             options_,
             std::bind_front(&simulation::await_recovery, this)})),
        processes_({world_, network_, findings_, *what.settings, *system_}, what.nodes),
        node_faults_(deployed_->faults(), processes_),
        schedule_(processes_.tags(), schedule_hooks()) {
    deployed_->place(system_->processes(), processes_, node_faults_);
    world_.set_grain(what.settings->grain);
    world_.set_step_time(what.settings->step);
    world_.set_visit_time(what.settings->step / 5);
    if (recorder_ != nullptr) {
      recorder_->describe_messages(system_->message_words());
      deployed_->describe_writes(*recorder_, system_->message_words());
    }
    if (options.trace) world_.trace().read(options.trace);
    if (options.checkpoints) world_.trace().keep_checkpoints();
    if (options.mark_after) world_.trace().mark_after(*options.mark_after);
    if (options.until_event != 0) world_.halt_at(options.until_event);
  }
  ~simulation() {
    world_.trace().read({});  // what ends the processes now is no part of the run
    if (about_.is_users) muted_.emplace();
    allow_blocking(could_block_);
    deployed_->kill_all();
  }
  simulation(const simulation&) = delete;
  simulation& operator=(const simulation&) = delete;

  run_report carry_out() {
    network_.paths().set_normal(scenario_.network);
    network_.paths().set_calm(scenario_.calm_noise);
    run_report report;
    report.scenario = scenario_;
    const bool has_guests = !processes_.guests().have_all_reached(guest_phase::ready);
    if (has_guests) until_broken([this] { start_guests(); });
    schedule_.run_plan(scenario_.faults);
    place_of_branch_ = world_.keep_place();
    deployed_->on_faults_scheduled();
    until_broken([this, has_guests] { go_through(has_guests); });
    if (options_.calm_end && !is_interrupted()) {
      if (world_.halted() && !has_read_last_ && !are_calls_over())
        system_->on_doubt("the run has ended before its last calls");
      deployed_->judge();
      system_->judge();
      if (!world_.halted()) until_broken([this] { deployed_->after_judgement(); });
    }
    if (branch_) report.scenario = *branch_;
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
      if (f.aim != fault_aim::hosts) return deployed_->begin(f);
      world_.mix(trace_kind::fault, process_id{}, f.group ^ static_cast<std::uint64_t>(f.kind));
      node_faults_.begin(f);
    };
    return {
        [this] { return world_.now(); },
        std::bind_front(&fault_actions::schedule, &deployed_->faults()),
        begin,
        [this] { return deployed_->leader(); },
        scenario_.settings->replicas};
  }

  /// Whether only guests make calls, and all have answered their last ones. Their checks follow.
  [[nodiscard]] bool are_calls_over() {
    const guest_stage& guests = processes_.guests();
    return !scenario_.has_cluster() && std::ranges::all_of(scenario_.nodes, &user_node::has_command)
           && guests.calm_since() && guests.have_all_reached(guest_phase::recovered);
  }

  // The recorder is created first, before anything that reports to it.
  std::unique_ptr<recorder> recorder_if_asked() {
    if (!options_.record) return nullptr;
    auto made = std::make_unique<recorder>(world_, recorder_limits{.until = options_.record_until});
    world_.record(*made);
    return made;
  }

  std::shared_ptr<run_record> record_of(run_report report) {
    report.scenario = scenario_;
    const run_traces traces{*recorder_, *deployed_, system_->own_history(), options_.record_until};
    auto record = std::make_shared<run_record>(write_down(traces, report));
    world_.end_recording();  // the teardown is not part of the run
    return record;
  }

  // A guest that does not get there in time ends the run.
  void await_guests(guest_phase phase) {
    while (!world_.halted() && !processes_.guests().have_all_reached(phase))
      run_checked(world_.now() + second);
  }

  void start_guests() {
    deployed_->start_servers();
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
    if (branch_point_.await && branch_point_.at == 0) branch_when_ready();
    ready_at_ = world_.now();
    scenario_ = delayed(std::move(scenario_), ready_at_);
    processes_.guests().begin(scenario_.calls);
    processes_.guests().shared<fault_history>().set_plan(scenario_.faults);
    placed_.begin(scenario_.placed, scenario_.time, options_.learning, options_.explains);
  }

  void await_branch() {
    if (!world_.halted()) branch_ = branch_point_.await();
    if (!branch_) world_.halt();
  }

  void branch_when_ready() {
    await_branch();
    if (!branch_) return;
    scenario_.faults = branch_->faults;
    scenario_.placed = branch_->placed;
    scenario_.calls = branch_->calls;
  }

  // A run from the start has scheduled all faults when the guests were ready. Among the events of
  // their moments, the further ones get the same places.
  void branch_among_faults() {
    run_checked(ready_at_ + branch_point_.at);
    await_branch();
    if (!branch_) return;
    scenario whole = delayed(*branch_, ready_at_);
    const fault_plan further{
        whole.faults.faults | std::views::drop(scenario_.faults.faults.size())
        | std::ranges::to<std::vector>()};
    world_.schedule_at_place(place_of_branch_, [&] { schedule_.run_plan(further); });
    for (const fault& f : further.faults)
      processes_.guests().shared<fault_history>().note_fault(f);
    placed_of_branch_ = std::move(whole.placed);
    placed_.extend(placed_of_branch_);
  }

  void go_through(bool has_started) {
    if (!has_started) deployed_->start_servers();
    deployed_->start_clients();
    if (!has_started) processes_.start();
    if (branch_point_.at != 0) branch_among_faults();
    run_checked(scenario_.time);
    if (options_.calm_end) calm();
  }

  // Runs in slices, so that a run with a violation ends soon after it.
  void run_checked(sim_time end) {
    constexpr sim_duration slice = 100 * millisecond;
    while (world_.now() < end && !world_.halted()) {
      world_.run_until(std::min(end, world_.now() + slice));
      if (world_.stuck())
        findings_.add("progress", "Actors run endlessly while no time passes.", "world");
      deployed_->check();
      if (is_interrupted()) world_.halt();
    }
  }

  [[nodiscard]] sim_time limit_from(sim_time begin) {
    const sim_time unhindered = processes_.guests().shared<fault_history>().after_held_ports(begin);
    return std::max({unhindered, deployed_->last_progress(), processes_.guests().last_progress()})
           + options_.calm_limit;
  }

  void await_recovery(const std::function<bool()>& is_done) {
    const sim_time begin = world_.now();
    while (!world_.halted() && !is_done() && world_.now() < limit_from(begin))
      run_checked(std::min(limit_from(begin), world_.now() + 100 * millisecond));
    deployed_->on_recovery(world_.now() - begin);
  }

  [[nodiscard]] std::string unfinished() const {
    std::string clients = deployed_->busy_clients();
    return clients.empty() ? processes_.unsettled() : clients;
  }

  void run_to_rest(const char* what) {
    await_recovery([this] { return unfinished().empty(); });
    if (world_.halted() || unfinished().empty()) return;
    findings_.add(
        "liveness",
        absl::StrCat(
            what,
            " have not ended ",
            options_.calm_limit / second,
            " s after the last fault; waiting: ",
            unfinished(),
            deployed_->obstacles()),
        "clients");
  }

  void calm() {
    if (world_.halted()) return;
    deployed_->faults().heal();
    processes_.heal();
    deployed_->stop_clients();
    if (!scenario_.nodes.empty()) run_checked(world_.now() + calm_time_of_nodes);
    run_to_rest(scenario_.has_cluster() ? "the pending calls" : "the programs after the faults");
    if (world_.halted()) return;
    deployed_->begin_last_reads();
    run_to_rest("the last reads");
    has_read_last_ = !world_.halted();
    processes_.stop();
    run_to_rest("the processes");
    if (!world_.halted()) deployed_->settle();
  }

  void fill(run_report& report) {
    report.violations = findings_.all();
    report.judged = !report.ok() || !world_.halted();
    report.doubt = schedule_.missed_step();
    if (report.doubt.empty()) report.doubt = system_->doubt();
    fault_actions& faults = deployed_->faults();
    report.idle_steps = faults.idle().sentences();
    faults.effects().close_all();
    report.fired = faults.effects().fired();
    report.mattered = faults.effects().mattered();
    report.effective = faults.effects().effective();
    deployed_->count(report);
    report.crashes = processes_.crashes();
    report.places = processes_.guests().notes();
    report.network = network_.counts();
    report.trace_hash = world_.trace().hash();
    report.checkpoints = world_.trace().checkpoints();
    report.marks = world_.trace().marks();
    report.events = world_.events();
    report.actor_steps = world_.actor_steps();
    report.simulated = world_.now();
  }

  const run_options& options_;
  branch_point branch_point_;
  std::optional<scenario> branch_;
  std::vector<placed_fault> placed_of_branch_;
  std::uint64_t place_of_branch_ = 0;  // in the order of events
  sim_time ready_at_ = 0;
  scenario scenario_;  // its times move when the guests are ready
  const system_description& about_;
  const bool could_block_ = allow_blocking(!about_.is_users);
  std::optional<muted_callbacks> muted_;  // no code of a user runs while the rest is destroyed
  world world_;
  std::unique_ptr<recorder> recorder_;  // null unless the run is recorded
  findings findings_{world_};
  invariant_check invariants_{findings_};
  callback_check callbacks_{findings_};
  std::unique_ptr<system_under_test> system_ = about_.begin(findings_);
  network network_;
  std::unique_ptr<deployment> deployed_;
  user_processes processes_;
  node_faults node_faults_;
  placed_faults placed_{world_, deployed_->faults(), processes_, node_faults_};
  fault_schedule schedule_;
  bool has_read_last_ = false;
};

}  // namespace

run_report run(const scenario& what, const run_options& options) {
  run_report report = simulation{what, options}.carry_out();
  const auto until = options.about->is_users ? better_end_of_record(report) : std::nullopt;
  if (!until) return report;
  run_options again = options;
  again.trace = nullptr;
  again.record_until = *until;
  const run_report repeated = simulation{what, again}.carry_out();
  if (repeated.trace_hash == report.trace_hash) report.record = repeated.record;
  return report;
}

run_report run(const scenario& trunk, const run_options& options, const branch_point& branch) {
  return simulation{trunk, options, branch}.carry_out();
}

}  // namespace atomix::sim
