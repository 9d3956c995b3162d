// SPDX-License-Identifier: Apache-2.0
// One life of a node that runs a guest: gives the kernel its turns, and has its events judged.
#include "sim/guest/roles/caller.hpp"
#include "sim/guest/roles/guest_log.hpp"
#include "sim/guest/roles/guests.hpp"
#include "sim/guest/roles/network/program_gateway.hpp"
#include "sim/guest/roles/sdk/assertions.hpp"
#include "sim/guest/roles/sdk/test_runner.hpp"
#include "sim/guest/roles/side_commands.hpp"
#include "sim/guest/roles/start/life_setup.hpp"
#include "sim/guest/roles/start/node_setup.hpp"
#include "sim/guest/roles/verdicts/exception_watch.hpp"
#include "sim/guest/roles/verdicts/guest_judge.hpp"
#include "sim/guest/roles/verdicts/limit_clock.hpp"
#include "sim/guest/roles/verdicts/progress_watch.hpp"
#include "sim/guest/scheduler/kernel.hpp"
#include "sim/guest/workloads/campaign_gaps.hpp"
#include "sim/world/nodes/process_environment.hpp"
#include "sim/world/record/marks.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace atomix::guest {

namespace {

constexpr moment longest_sleep = 100 * millisecond;  // so soon it notices what other nodes do

struct written_cores {
  std::set<std::size_t> nodes;
};

class guest_node {
 public:
  guest_node(context& node, const role_settings& role, promise<void> ended)
      : node_(node), role_(role), ended_(std::move(ended)) {
    link_.disk.before_end(std::bind_front(&guest_node::before_end, this));
    stack_.begin_life([this] { wake(); });
    link_.stage.take_actions(link_.node, std::bind_front(&guest_node::start_action, this));
    if (!network_.has_only_guests()) gateway_.emplace(node_, network_, link_.node);
    if (const auto awaited = order_.awaited())
      node_.log("(its command waits for " + link_.stage.nodes()[awaited->node].name + ")");
    turn();
  }
  guest_node(const guest_node&) = delete;
  guest_node& operator=(const guest_node&) = delete;
  ~guest_node() {  // NOLINT(bugprone-exception-escape): only for lack of memory
    link_.disk.before_end(nullptr);
    link_.stage.take_actions(link_.node, nullptr);
    if (!judge_.is_closed()) stack_.end_life(true);
    drop_kernel();
    if (!has_power_ && !link_.parts.world.halted()) life_.cut_power_of_shared_volumes();
  }

 private:
  [[nodiscard]] moment now() const { return static_cast<moment>(clocks_.monotonic_ns()); }

  /// Null until the guests are ready, and in a run without a search.
  [[nodiscard]] sim::node_places* places() const { return link_.stage.places_of(link_.node); }

  void turn() {
    moment next = never;
    next_turn_at_ = 0;
    try {
      if (kernel_ == nullptr && now() >= starts_at_ && !node_.stopping() && order_.may_start())
        start();
      if (kernel_ != nullptr) next = advance();
    } catch (const spinning_guest& where) {
      if (judge_.on_spin(where.what())) finish(absl::OkStatus());
    } catch (const tracing_error& cause) {
      link_.parts.findings.add(sim::guest_tracing_check, cause.what(), node_.name());
    }
    if (!result_ && kernel_ == nullptr && node_.stopping()) finish(absl::OkStatus());
    if (result_) return ended_.set(*result_);  // may destroy this node
    if (link_.parts.world.halted()) return;
    progress_.check();
    beside_.check_progress();
    tests_.check_progress();
    if (gateway_) gateway_->follow_guest();
    plan_turn(std::min(next, now() + longest_sleep));
  }

  void plan_turn(moment at) {
    next_turn_at_ = at;
    next_turn_ = node_.call_after(std::chrono::nanoseconds{at - now()}, [this] { turn(); });
  }

  void wake() {
    if (kernel_ == nullptr) return;
    const moment at = std::max(now(), kernel_->now());
    if (at < next_turn_at_) plan_turn(at);
  }

  const char* start_action(const std::string& name) {
    const char* const refusal = beside_.add_action(name);
    if (refusal == nullptr) wake();
    return refusal;
  }

  void start() {
    sim::disk& disk = link_.disk.media();
    if (!disk.facts_of(data_directory))
      judge_preparation(install_data(role_, link_.stage.nodes(), link_.node, disk));
    kernel_setup setup = life_.for_next_start();
    setup.on_line = std::bind_front(&guest_node::on_line, this);
    setup.on_crash = std::bind_front(&guest_judge::on_crash, &judge_);
    setup.on_exit = [this](int code) {
      judge_.on_exit_of_process(code);
      exceptions_.on_exit_of_process(code);
    };
    if (role_.debug.shows_calls && link_.parts.world.trace().is_read())
      setup.show_call = std::bind_front(&guest_node::show, this);
    log_.on_start();
    judge_.on_start();
    health_.on_start();
    last_run_at_ = link_.parts.world.now();
    young_.emplace(link_);
    if (places() != nullptr) places()->on_start(log_.is_ready());
    if (!role_.options.calls.empty()) caller_.emplace(node_, role_, link_);
    kernel_ = std::make_unique<kernel>(std::move(setup));
  }

  void judge_preparation(const absl::StatusOr<preparation>& done) {
    if (!done.ok()) throw tracing_error{std::string{done.status().message()}};
    if (const auto& wrong = done->violation)
      return judge_.fail_briefly(wrong->claim, wrong->sentence, wrong->place);
    for (const std::string& line : done->assertions)
      on_line(output::assertions, line);
  }

  // Returns the moment of the next turn.
  moment advance() {
    if (node_.stopping() && !stop_) {
      stop_.emplace(link_);
      kernel_->ask_to_stop(role_.stop_signal);
    }
    kernel_->follow(places());
    beside_.start_due();
    health_.advance();
    moment next = run_kernel();
    note_taken_time();
    if (young_ && young_->has_passed(std::chrono::milliseconds{250})) young_.reset();
    beside_.collect();
    if (tests_.advance()) next = kernel_->now();
    link_.parts.world.mix(sim::trace_kind::log, link_.process, kernel_->fingerprint());
    if (const std::optional<std::uint16_t> port = stack_.take_held_port())
      judge_.on_held_port(*port);
    if (const std::optional<int> status = kernel_->status()) return on_exit(*status);
    exceptions_.check();
    write_cores_if_due();
    if (next == never && kernel_->is_deadlocked()) judge_.on_deadlock();
    if (stop_) return watch_stop(*stop_) ? next : now();
    return log_.is_ready() && caller_ ? std::min(next, make_calls(*caller_)) : next;
  }

  // A program that starts computes much more between two stops, above all on a JVM.
  moment run_kernel() {
    const std::uint64_t weight = log_.is_ready() ? 1 : 4;
    const std::uint64_t before = kernel_->counts().stops;
    const moment next = kernel_->run();
    link_.stage.notes().cost += weight * (kernel_->counts().stops - before);
    return next;
  }

  // A turn comes later than `longest_sleep` only if the node was paused, or its disk has stalled.
  void note_taken_time() {
    const sim::sim_time at = link_.parts.world.now();
    const sim::sim_duration passed = at - std::exchange(last_run_at_, at);
    const sim::sim_duration paused = passed - std::min(passed, to_size(longest_sleep));
    link_.stage.shared<taken_time>().by_node[link_.node] +=
        std::min(passed, paused + to_size(kernel_->take_delay()));
  }

  // Returns false if it has killed the guest.
  bool watch_stop(const limit_clock& since) {
    link_.stage.note_wait(link_.parts.world.now());
    if (!since.has_passed(role_.options.stop_timeout)) return true;
    const std::string late = "has not ended " + words_of(stop_limit, role_) + " after "
                             + name_of_signal(role_.stop_signal);
    node_.log(late);
    link_.parts.system.on_warning(absl::StrCat(node_.name(), " ", late, ", and is killed"));
    kernel_->signal_all(SIGKILL);
    return false;
  }

  // Returns when the caller needs a turn. While a fault explains a timeout, the call ends on time,
  // so that the client goes on.
  moment make_calls(caller& calls) {
    if (calls.has_timed_out()) {
      const bool ends_on_time = !link_.stage.calm_since() && judge_.is_timeout_explained();
      const bool is_due = ends_on_time || !call_ || call_->has_passed(role_.options.timeout);
      return is_due ? on_timeout() : never;
    }
    const std::optional<std::string> line = calls.next_line();
    if (!line) return now() + calls.time_to_wait().count();
    call_.emplace(link_);
    kernel_->send_input(*line);
    return now();
  }

  void on_line(output stream, const std::string& line) {
    if (stream != output::assertions) exceptions_.on_line(line);
    if (stream == output::redirected_errors) return judge_.look_for_crash(line);
    if (stream == output::assertions) return assertions_.on_message(line);
    if (caller_ && stream == output::standard && line.starts_with('{')) {
      const absl::Status fits = caller_->on_answer(line);
      const char* const survival = role_.options.calls == "rw-register"
                                       ? sim::write_survival_check
                                       : sim::append_survival_check;
      if (!fits.ok())
        judge_.fail(absl::IsDataLoss(fits) ? survival : answer_check, std::string{fits.message()});
      return;
    }
    log_.on_line(line);
    judge_.on_log_line(line);
    if (places() != nullptr) places()->on_line(line, log_.is_ready());
  }

  moment on_timeout() {
    progress_.on_timeout();
    judge_.on_timeout();
    log_.tail().add(
        "(the simulator ends it, because it has not answered " + caller_->open_line()
        + " in time)");
    finish(absl::UnavailableError("has not answered a call in time"));
    return never;
  }

  moment on_exit(int status) {
    exceptions_.on_exit(status);
    judge_.on_exit(status);
    node_.log(words_of_status(status));
    const bool is_excused = judge_.take_excuse() || status == 0;
    if (node_.stopping() || (status == 0 && link_.program.after_faults)) {
      finish(absl::OkStatus());
    } else if (const auto fate = order_.on_exit(status); fate != start_rules::fate::restarts) {
      if (fate == start_rules::fate::stays_down) progress_.on_last_exit(status);
      link_.stage.reach(link_.node, sim::guest_phase::settled);
      end_guest();
      starts_at_ = never;
    } else if (!is_excused && progress_.on_failure(status)) {
      finish(absl::UnavailableError(words_of_status(status)));
    } else {
      end_guest();
      starts_at_ = is_excused ? now() + second : never;
    }
    return starts_at_;
  }

  void write_cores_if_due() {
    const std::optional<std::chrono::nanoseconds> at = role_.debug.cores_at;
    if (!at || std::cmp_less(link_.parts.world.now(), at->count())
        || !link_.stage.shared<written_cores>().nodes.insert(link_.node).second)
      return;
    for (const std::string& command : kernel_->write_cores(node_.name())) {
      link_.parts.system.on_warning(
          absl::StrCat(
              command, " # shows ", node_.name(), " at ", sim::show_time(link_.parts.world.now())));
    }
  }

  void show(const std::string& call) {
    clocks_.in_order([&world = link_.parts.world, call, process = link_.process] {
      world.remark(sim::trace_kind::log, call, process);
    });
  }

  // After a crash in a file call, the guest runs on until the end of its turn, without any effect.
  void before_end(bool has_power) {
    judge_.close();
    if (places() != nullptr) places()->on_crash(has_power);
    has_power_ = has_power;
    stack_.end_life(has_power);
    if (kernel_ != nullptr) kernel_->on_crash();
    if (caller_ && kernel_ != nullptr && !link_.stage.calm_since() && !link_.parts.world.halted())
      caller_->on_end();
  }

  void end_guest() {
    if (caller_ && kernel_ != nullptr) caller_->on_end();
    log_.on_end();
    beside_.on_end_of_guest();
    health_.on_end_of_guest();
    tests_.on_end_of_guest();
    drop_kernel();
  }

  // Whether it has done nothing that a fault could disturb. Nodes in C++ may do more.
  [[nodiscard]] bool is_start_empty() const {
    return young_ && kernel_->last_id() == life_.last_id() + 1
           && !kernel_->ends().has_used_network() && !link_.program.after_faults
           && network_.has_only_guests()
           && link_.disk.media().list(data_directory).value_or(std::vector<std::string>{}).empty();
  }

  void drop_kernel() {
    if (kernel_ == nullptr) return;
    const stop_counts& counts = kernel_->counts();
    sim::guest_totals totals{
        {{"starts", 1},
         {"stops", counts.stops},
         {"busy waits", counts.busy_waits},
         {"clock reads", counts.clock_reads + counts.stops_for_clock},
         {"stops for the clock", counts.stops_for_clock}},
        kernel_->missing_calls(),
        kernel_->host_files(),
        assertions_.take_counts()};
    totals.counts.merge(beside_.take_counts());
    if (caller_) totals.counts.merge(caller_->take_counts());
    if (is_start_empty()) totals.counts[empty_starts] = 1;
    if (judge_.has_excused_exit()) totals.counts[sim::excused_exits] = 1;
    link_.parts.system.on_end_of_guest(totals);
    if (const std::string begun = kernel_->unfinished_assertion(); !begun.empty())
      link_.parts.system.on_warning(warning_of_unfinished_assertion(begun));
    life_.note_last_id(kernel_->last_id());
    kernel_.reset();
  }

  void finish(const absl::Status& how) {
    progress_.check();
    end_guest();
    result_ = how;
  }

  context& node_;
  const role_settings& role_;
  sim::process_environment& clocks_ =
      dynamic_cast<sim::process_environment&>(*sim::running_environment());
  const sim::guest_link link_ = clocks_.link().value();
  guest_log log_{node_, role_, link_};
  guest_network& network_ = guest_network::of(link_);
  ip_stack& stack_ = network_.stack_of(link_.node);
  std::optional<program_gateway> gateway_;
  promise<void> ended_;
  std::optional<caller> caller_;
  std::unique_ptr<kernel> kernel_;
  const guest_judge::subject parts_{node_, role_, link_, log_, kernel_, caller_};
  life_setup life_{parts_, clocks_};
  guest_judge judge_{parts_};
  start_rules order_{parts_};
  health_watch health_{parts_, judge_};
  progress_watch progress_{parts_, judge_, health_, order_};
  side_commands beside_{parts_, judge_};
  assertion_book assertions_{parts_, judge_};
  test_runner tests_{parts_, judge_, assertions_};
  exception_watch exceptions_{parts_, judge_};
  callback_handle next_turn_;
  bool has_power_ = true;
  moment next_turn_at_ = 0;  // 0 during a turn
  moment starts_at_ = 0;     // after the guest has ended without an error
  sim::sim_time last_run_at_ = 0;
  std::optional<limit_clock> young_;    // since the start, while that was a moment ago
  std::optional<limit_clock> call_;     // since the last call was sent
  std::optional<limit_clock> stop_;     // since the signal to stop
  std::optional<absl::Status> result_;  // the turn that sets it is the last
};

// The frame of a coroutine cannot hold a type of this file.
std::shared_ptr<void> start_node(context& node, const role_settings& role, promise<void> ended) {
  return std::make_shared<guest_node>(node, role, std::move(ended));
}

}  // namespace

std::string why_guests_are_unsupported() {
  return {};
}

task<absl::Status> run_guest(context& node, const role_settings& role) {
  const promise<void> ended;
  const std::shared_ptr<void> running = start_node(node, role, ended);
  co_return co_await ended.get_future();
}

}  // namespace atomix::guest
