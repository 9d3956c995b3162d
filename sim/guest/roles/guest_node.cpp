// SPDX-License-Identifier: Apache-2.0
// One life of a node that runs a guest: gives the kernel its turns, and judges what it does.
#include "sim/guest/roles/assertions.hpp"
#include "sim/guest/roles/caller.hpp"
#include "sim/guest/roles/crash_reports.hpp"
#include "sim/guest/roles/first_starts.hpp"
#include "sim/guest/roles/guest_log.hpp"
#include "sim/guest/roles/guests.hpp"
#include "sim/guest/roles/node_setup.hpp"
#include "sim/guest/roles/program_gateway.hpp"
#include "sim/guest/scheduler/kernel.hpp"
#include "sim/world/nodes/fault_history.hpp"
#include "sim/world/nodes/process_environment.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>
#include <sys/wait.h>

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

using sim::guest_phase;

constexpr const char* recovery_check = "guests recover";
constexpr const char* crash_check = "guests do not crash";
constexpr const char* answer_check = "guests answer their calls";
constexpr sim::sim_duration time_to_start = 60 * sim::second;
constexpr sim::sim_duration time_to_recover = 25 * sim::second;
constexpr moment time_to_stop = 9'900 * millisecond;  // a node has 10 s to return
constexpr moment longest_sleep = 100 * millisecond;   // so soon it notices what other nodes do

struct lives_of_nodes {
  std::map<std::size_t, int> failed_starts;  // after the faults
  first_starts first;
  std::set<std::size_t> with_cores;
};

class guest_node {
 public:
  guest_node(context& node, const role_settings& role, promise<void> ended)
      : node_(node), role_(role), ended_(std::move(ended)) {
    link_.disk.before_end(std::bind_front(&guest_node::before_end, this));
    stack_.begin_life([this] { wake(); });
    if (!network_.has_only_guests()) gateway_.emplace(node_, network_, link_.node);
    turn();
  }
  guest_node(const guest_node&) = delete;
  guest_node& operator=(const guest_node&) = delete;
  ~guest_node() {  // NOLINT(bugprone-exception-escape): only for lack of memory
    link_.disk.before_end(nullptr);
    if (!is_over_) stack_.end_life(true);
    drop_kernel();
  }

 private:
  [[nodiscard]] moment now() const { return static_cast<moment>(clocks_.monotonic_ns()); }

  void turn() {
    moment next = never;
    next_turn_at_ = 0;
    try {
      if (kernel_ == nullptr && now() >= starts_at_ && !node_.stopping()) start();
      if (kernel_ != nullptr) next = advance();
    } catch (const spinning_guest& where) {
      on_spin(where.what());
    } catch (const tracing_error& cause) {
      link_.parts.findings.add(sim::guest_tracing_check, cause.what(), node_.name());
    }
    if (!result_ && kernel_ == nullptr && node_.stopping()) finish(absl::OkStatus());
    if (result_) return ended_.set(*result_);  // may destroy this node
    if (link_.parts.world.halted()) return;
    check_progress();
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

  void start() {
    const std::vector<sim::user_node>& nodes = link_.stage.nodes();
    sim::disk& disk = link_.disk.media();
    if (!disk.facts_of(data_folder)) {
      if (const absl::Status s = install_data(role_, nodes, link_.node, disk); !s.ok())
        throw tracing_error{std::string{s.message()}};
    }
    kernel_setup setup = setup_of(role_, nodes, link_.node);
    setup.hosts = network_.names();
    setup.network = &stack_;
    setup.disk = &disk;
    setup.disk_calls = &node_.files();
    setup.scratch = link_.disk.scratch();
    setup.chance = node_.random().fork();
    setup.monotonic = [this] {
      return now();
    };
    setup.day_ahead = [this, shift = shift_of_date(role_)] {
      return static_cast<moment>(clocks_.time_of_day_ns()) - now() + shift;
    };
    setup.on_line = std::bind_front(&guest_node::on_line, this);
    setup.on_crash = std::bind_front(&guest_node::on_crash, this);
    setup.on_exit = [this](int code) {
      if (const std::optional<std::string> panic = panics_.on_exit(code))
        on_crash("a panic has ended a process: " + visible(*panic));
    };
    if (role_.debug.shows_calls && link_.parts.world.trace().is_read())
      setup.show_call = std::bind_front(&guest_node::show, this);
    log_.on_start();
    if (!role_.options.calls.empty()) caller_.emplace(node_, role_, link_);
    kernel_ = std::make_unique<kernel>(std::move(setup));
  }

  // Returns the moment of the next turn.
  moment advance() {
    if (node_.stopping() && kill_at_ == never) {
      kill_at_ = now() + time_to_stop;
      kernel_->signal_all(SIGTERM);
    }
    if (now() >= kill_at_) kernel_->signal_all(SIGKILL);
    const moment next = kernel_->run();
    link_.parts.world.mix(sim::trace_kind::log, link_.process, kernel_->fingerprint());
    if (const std::optional<int> status = kernel_->status()) return on_exit(*status);
    write_cores_if_due();
    if (next == never && kernel_->is_deadlocked()) on_deadlock();
    if (!log_.is_ready() || !caller_ || node_.stopping()) return std::min(next, kill_at_);
    if (caller_->has_timed_out()) return on_timeout();
    const std::optional<std::string> line = caller_->next_line();
    if (line) kernel_->send_input(*line);
    return line ? now() : std::min(next, now() + caller_->time_to_wait().count());
  }

  void on_line(output stream, const std::string& line) {
    if (stream == output::assertions) {
      if (const auto failed = judge_assertion(line, node_)) fail(failed->first, failed->second);
      return;
    }
    if (caller_ && stream == output::standard && line.starts_with('{')) {
      const absl::Status fits = caller_->on_answer(line);
      if (!fits.ok()) {
        fail(
            absl::IsDataLoss(fits) ? "acknowledged appends survive" : answer_check,
            std::string{fits.message()});
      }
      return;
    }
    log_.on_line(line);
    panics_.on_line(line);
    if (is_report_of_sanitizer(line)) fail(crash_check, "a sanitizer reports: " + visible(line));
    if (role_.never.is_in(line))
      fail("output that must never come", "has printed a line that matches its pattern never");
  }

  // A program may refuse to go on with a disk that has failed, or with a damaged file.
  [[nodiscard]] bool may_give_up() const {
    return kernel_->has_disk_failed() || faults_.is_damaged(link_.disk);
  }

  void on_crash(const std::string& text) {
    const bool is_only_client = caller_ && !link_.stage.nodes()[link_.node].has_faults;
    const bool is_excused = may_give_up() || (is_only_client && !role_.options.strict);
    is_excused ? node_.log(text.substr(0, text.find('\n'))) : fail(crash_check, text);
  }

  // In the final stop, all that the verdict rests on has happened.
  void on_spin(const std::string& stack) {
    const std::string spins =
        absl::StrCat("a thread of ", node_.name(), " runs on and on without a system call");
    if (node_.stopping() && link_.stage.have_all_reached(guest_phase::settled)
        && link_.stage.calm_since()) {
      link_.parts.system.on_warning(absl::StrCat("in the final stop, ", spins, ": ", stack));
      return finish(absl::OkStatus());
    }
    link_.parts.system.on_doubt(absl::StrCat(spins, ": ", stack));
    link_.parts.world.halt();
  }

  // A server may well wait like this for a signal. Only one that owes something has failed.
  void on_deadlock() {
    if (!log_.is_ready() || (caller_ && !caller_->open_line().empty()))
      return fail("guests do not deadlock", "all threads wait for each other:" + kernel_->stacks());
    if (!std::exchange(has_told_deadlock_, true)) {
      link_.parts.system.on_warning(
          absl::StrCat(
              "all threads of ", node_.name(), " wait for each other:", kernel_->stacks()));
    }
  }

  moment on_timeout() {
    const bool is_explained = faults_.explains_wait(caller_->open_since(), link_.parts.world.now());
    if (!is_explained && role_.options.strict) {
      fail(
          answer_check,
          absl::StrCat(
              "has not answered ",
              caller_->open_line(),
              " in time, although no fault explains it:",
              kernel_->stacks()));
    } else if (!is_explained || link_.stage.calm_since()) {
      link_.parts.system.on_warning(
          absl::StrCat(
              link_.stage.calm_since() ? "after the faults" : "without a fault to explain it",
              ", a call to ",
              node_.name(),
              " has timed out:",
              kernel_->stacks()));
    }
    log_.tail().add(
        "(the simulator ends it, because it has not answered " + caller_->open_line()
        + " in time)");
    finish(absl::UnavailableError("has not answered a call in time"));
    return never;
  }

  moment on_exit(int status) {
    constexpr int cannot_execute = 126;
    constexpr int not_found = 127;
    const bool is_missing =
        WIFEXITED(status)
        && (WEXITSTATUS(status) == cannot_execute || WEXITSTATUS(status) == not_found);
    if (is_missing && (link_.parts.world.now() < sim::second || link_.program.after_faults)) {
      fail(sim::guest_start_check, words_of_status(status) + ": its command was not found, or is no program. Guests see no path of the host below /tmp or /data, unless the key show names it.");
    }
    node_.log(words_of_status(status));
    if (!node_.stopping() && !link_.program.after_faults && !may_give_up()) on_own_exit(status);
    if (node_.stopping() || (status == 0 && link_.program.after_faults)) {
      finish(absl::OkStatus());
    } else if (status != 0) {
      on_failed_life(status);
    } else {
      end_guest();
      starts_at_ = now() + second;
    }
    return starts_at_;
  }

  void on_own_exit(int status) {
    if (status != 0 && role_.options.strict)
      return fail(crash_check, "it " + words_of_status(status) + " by itself.");
    link_.parts.system.on_warning(
        absl::Substitute(
            "$0 $1 by itself. The trace shows its output", node_.name(), words_of_status(status)));
  }

  void on_failed_life(int status) {
    constexpr int starts_max = 10;
    sim::guest_stage& stage = link_.stage;
    const std::string words = words_of_status(status);
    const bool was_never_ready =
        !log_.is_ready() && stage.phase_of(link_.node) == guest_phase::starting;
    if (was_never_ready && lives_.first.on_failure(stage, link_.node, status))
      fail(sim::guest_start_check, "it " + words + " at each start, before any fault.");
    if (stage.calm_since() && ++lives_.failed_starts[link_.node] == starts_max) {
      if (faults_.is_damaged(link_.disk)) return stay_down();
      fail(recovery_check, "after the faults, it " + words + " at each start.");
    }
    finish(absl::UnavailableError(words));
  }

  void stay_down() {
    link_.parts.system.on_warning(node_.name() + " refuses to start with its damaged disk");
    link_.stage.reach(link_.node, guest_phase::settled);
    end_guest();
    starts_at_ = never;
  }

  void check_progress() {
    sim::guest_stage& stage = link_.stage;
    const sim::sim_time at = link_.parts.world.now();
    const std::optional<sim::sim_time> calm = stage.calm_since();
    if (log_.is_ready())
      stage.reach(link_.node, calm && !caller_ ? guest_phase::settled : guest_phase::ready);
    const guest_phase phase = stage.phase_of(link_.node);
    const bool waits_for_others =
        phase == guest_phase::has_called && !stage.have_all_reached(phase);
    const auto stacks = [this] {
      return kernel_ == nullptr ? "" : kernel_->stacks();
    };
    if (phase == guest_phase::starting && at > time_to_start) {
      fail(
          sim::guest_start_check,
          absl::StrCat(
              "has not printed '", visible(role_.options.ready), "' within 60 s.", stacks()));
    } else if (
        calm && at > *calm + time_to_recover && phase != guest_phase::settled
        && !waits_for_others) {
      fail(
          recovery_check,
          absl::StrCat(
              "25 s after the faults, it ",
              log_.is_ready() ? "has not answered its last calls with ok." : "is not ready.",
              stacks()));
    }
  }

  void write_cores_if_due() {
    const std::optional<std::chrono::nanoseconds> at = role_.debug.cores_at;
    if (!at || std::cmp_less(link_.parts.world.now(), at->count())
        || !lives_.with_cores.insert(link_.node).second)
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

  void fail(const std::string& claim, const std::string& sentence) {
    if (is_over_ || !link_.parts.findings.empty()) return;
    const bool may_blame_others = claim == recovery_check || claim == sim::guest_start_check;
    output_tail tail = log_.tail();
    if (kernel_ != nullptr) tail.add(kernel_->unfinished_output());
    link_.parts.findings.add(
        claim,
        sentence + tail.text() + (may_blame_others ? log_.text_of_servers() : ""),
        node_.name());
  }

  // After a crash in a file call, the guest runs on until the end of its turn, without any effect.
  void before_end(bool has_power) {
    is_over_ = true;
    stack_.end_life(has_power);
    if (kernel_ != nullptr) kernel_->save_dirty_pages();
    if (caller_ && kernel_ != nullptr && !link_.stage.calm_since() && !link_.parts.world.halted())
      caller_->on_end();
  }

  void end_guest() {
    if (caller_ && kernel_ != nullptr) caller_->on_end();
    log_.on_end();
    drop_kernel();
  }

  void drop_kernel() {
    if (kernel_ == nullptr) return;
    const stop_counts& counts = kernel_->counts();
    link_.parts.system.on_end_of_guest(
        {{{"starts", 1},
          {"stops", counts.stops},
          {"busy waits", counts.busy_waits},
          {"clock reads", counts.clock_reads + counts.stops_for_clock},
          {"stops for the clock", counts.stops_for_clock}},
         kernel_->missing_calls(),
         kernel_->host_files()});
    kernel_.reset();
  }

  void finish(const absl::Status& how) {
    check_progress();
    end_guest();
    result_ = how;
  }

  context& node_;
  const role_settings& role_;
  sim::process_environment& clocks_ =
      dynamic_cast<sim::process_environment&>(*sim::running_environment());
  const sim::guest_link link_ = clocks_.link().value();
  lives_of_nodes& lives_ = link_.stage.shared<lives_of_nodes>();
  const sim::fault_history& faults_ = link_.stage.shared<sim::fault_history>();
  panic_watch panics_;
  guest_log log_{node_, role_, link_};
  guest_network& network_ = guest_network::of(link_);
  ip_stack& stack_ = network_.stack_of(link_.node);
  std::optional<program_gateway> gateway_;
  promise<void> ended_;
  std::optional<caller> caller_;
  std::unique_ptr<kernel> kernel_;
  callback_handle next_turn_;
  moment next_turn_at_ = 0;  // 0 during a turn
  moment starts_at_ = 0;     // after the guest has ended without an error
  moment kill_at_ = never;
  bool has_told_deadlock_ = false;
  bool is_over_ = false;                // a crash has come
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
