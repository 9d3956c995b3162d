// SPDX-License-Identifier: Apache-2.0
#include "sim/world/nodes/user_process.hpp"

#include "sim/world/engine/time_of_day.hpp"
#include "sim/world/nodes/process_environment.hpp"
#include "sim/world/nodes/program_alarm.hpp"
#include "sim/world/recording/recorder.hpp"

#include "raft/base/visible_text.hpp"

#include <utility>

namespace atomix::sim {

// The parts of one incarnation of the process. They are destroyed in reverse order.
struct user_process::life {
  std::unique_ptr<endpoint> port;
  std::unique_ptr<datagram_network::endpoint> datagrams;
  std::unique_ptr<disk_worker> worker;
  std::unique_ptr<raft::file_system> blocking_files;
  std::unique_ptr<raft::file_system> files;
  std::shared_ptr<process_environment> environment;
  program_alarm* alarm = nullptr;  // owned by the program
  std::unique_ptr<actors::running_program> program;
  bool is_stopping = false;
  bool has_failed = false;
};

user_process::user_process(
    const process_parts& parts,
    process_network& shared,
    process_program program,
    process_place place)
    : fault_target(parts.world, place.host.host(), program.is_role),
      parts_(parts),
      shared_(shared),
      program_(std::move(program)),
      place_(std::move(place)),
      health_(parts.findings, program_.name, place_.host.name()),
      disk_(parts.world, place_.host.name(), name(), parts.hardware) {}

user_process::~user_process() {
  destroy_life(false);
}

// --- Starting

void user_process::start() {
  is_wanted_ = true;
  launch_if_due();
}

void user_process::release() {
  if (holds_ == 0) return;
  if (--holds_ == 0) launch_if_due();
}

void user_process::launch_if_due() {
  if (is_wanted_ && holds_ == 0 && !is_running()) launch();
}

bool user_process::runs_guest() const {
  return place_.node && shared_.guests.nodes()[*place_.node].has_command;
}

// The time of day is a little off, as on hosts with NTP.
void user_process::boot() {
  constexpr sim_duration error_max = 5 * millisecond;
  world& w = parts_.world;
  has_power_ = true;
  clock_ = place_.host.clock_at_start();
  const sim_duration ahead = w.rng_for("time of day of " + name()).below(2 * error_max);
  day_ahead_ =
      first_time_of_day_ms * millisecond + w.now() + ahead - error_max - clock_.local(w.now());
  if (program_.is_role) parts_.network.paths().set_power(host(), true);
  if (recorder* const record = lane()) record->clock(host(), clock_, true);
}

void user_process::launch() {
  world& w = parts_.world;
  if (!has_power_) boot();
  life_ = std::make_unique<life>();
  set_process(std::make_unique<process>(w, place_.host.name(), clock_));
  const process_id id = running().id();
  life_->port = parts_.network.attach(host(), id);
  life_->datagrams = std::make_unique<datagram_network::endpoint>(shared_.datagrams, host(), id);
  life_->worker = std::make_unique<disk_worker>(w, id, disk_.media(), disk_.manner());
  const auto show = [this, id](std::string call) {
    life_->environment->in_order(
        [this, id, call = std::move(call)] { parts_.world.remark(trace_kind::disk, call, id); });
  };
  life_->blocking_files = disk_.files(node_disk::thread::own, show);
  life_->files = disk_.files(node_disk::thread::helper, show);
  life_->environment = std::make_shared<process_environment>(
      parts_,
      program_,
      running(),
      clock_.local(w.now()) + day_ahead_,
      std::bind_front(&user_process::on_tag, this));
  if (place_.node)
    life_->environment->set_link({parts_, program_, shared_.guests, disk_, id, *place_.node});
  if (is_healed_) life_->environment->heal();
  w.set_environment(id, *life_->environment);
  actors::world outside{
      life_->port.get(),
      life_->files.get(),
      life_->worker.get(),
      w.rng_of_life(id, "program").next(),
      log_to_trace(w, id)};
  outside.timer = running().timer();
  note("starts");
  if (recorder* const record = lane()) record->started(host());
  health_.on_start();
  life_->program = std::make_unique<actors::running_program>(
      running().system(), outside, setup_of_life(outside), program_.main);
  if (place_.host.is_paused()) pause();
  if (place_.host.is_stalled()) stall();
}

actors::program_setup user_process::setup_of_life(const actors::world& outside) {
  actors::program_setup setup;
  setup.name = place_.host.name();
  if (!runs_guest() || !shared_.guests.nodes()[*place_.node].has_root)
    setup.directory = node_directory;
  // The node of a guest kills it at the `stop_timeout` of its role.
  if (runs_guest()) setup.stop_timeout = std::chrono::days{365};
  if (place_.open_session) place_.open_session(running().system(), outside, setup);
  setup.log = [this](std::string_view line) {
    life_->environment->when_unblocked([this, text = std::string{line}] {
      note(visible(text));
      parts_.system.on_log(place_.host.name(), text);
    });
  };
  setup.on_result = [this](const absl::Status& result) {
    life_->environment->when_unblocked([this, result] { on_result(result); });
  };
  setup.on_end = [this, id = running().id()] {
    parts_.world.at(parts_.world.now_for_actor(), process_id{}, [this, id] {
      if (parts_.world.is_alive(id)) on_exit();
    });
  };
  setup.self = place_.self;
  setup.hosts = shared_.hosts;
  setup.observer = life_->environment;
  setup.datagrams = life_->datagrams.get();
  setup.blocking_files = life_->blocking_files.get();
  auto alarm = std::make_unique<program_alarm>(parts_.world, running());
  life_->alarm = alarm.get();
  setup.alarm = std::move(alarm);
  return setup;
}

// --- What it tells

void user_process::note(const std::string& text) const {
  const std::string prefix = program_.is_role ? "" : program_.name + ": ";
  log_to_trace(parts_.world, running().id(), prefix)(actors::severity::info, text);
}

void user_process::on_result(const absl::Status& result) {
  note("returns " + visible(result.ToString()));
  life_->has_failed = !result.ok();
  has_succeeded_ = result.ok();
  health_.on_result(result);
  const bool has_no_cause = is_healed_ && !life_->is_stopping && !program_.after_faults;
  if (!result.ok() && has_no_cause && parts_.findings.empty()) {
    parts_.system.on_warning(
        program_.name
        + " returned an error after the faults had ended: " + visible(result.ToString()));
  }
}

void user_process::on_tag(const std::string& tag, bool is_set) {
  note((is_set ? "gets the tag " : "loses the tag ") + visible(tag));
  shared_.tags.set(host(), tag, is_set);
  if (recorder* const record = lane()) record->tagged(host(), shared_.tags.text_of(host()));
}

bool user_process::is_settled() const {
  if (!is_wanted_) return true;
  if (program_.after_faults) return has_succeeded_;
  if (place_.node && shared_.guests.phase_of(*place_.node) != guest_phase::settled) return false;
  if (runs_guest() && shared_.guests.is_held()) return false;
  return !(is_running() && life_->is_stopping) && health_.is_settled();
}

// --- Ending

void user_process::on_exit() {
  const bool was_stopped = life_->is_stopping;
  const bool has_failed = life_->has_failed;
  destroy_life(true);
  if (was_stopped) return launch_if_due();
  if (has_failed)
    parts_.world.after(restart_after_error, process_id{}, [this] { launch_if_due(); });
}

void user_process::end(ending how) {
  is_wanted_ = false;
  interrupt(how);
}

void user_process::crash(ending how) {
  interrupt(how);
  launch_if_due();
}

// Without `file_work`, a kill follows the step in which its call is made.
void user_process::crash_at_file_call(ending how, const fault& f, std::function<void()> before) {
  const bool has_power = how != ending::power_loss;
  disk_.at_call(
      f,
      [=, this, is_exact = !has_power || f.file_work != 0, before = std::move(before)](
          bool is_in_call) {
        before();
        const bool is_now = is_in_call && is_exact;
        if (is_now) {
          life_->environment->release_held_back();
          note(has_power ? "is killed in a file call" : "loses power in a file call");
          disk_.crash_in_step(has_power);
          life_->port->detach_now(has_power);
          life_->datagrams->detach();
          life_->program->mute();
        }
        world& w = parts_.world;
        w.after(is_now ? 0 : 10 * microsecond, process_id{}, [this, how, id = running().id()] {
          if (parts_.world.is_alive(id)) crash(how);
        });
      });
}

void user_process::interrupt(ending how) {
  if (how == ending::stopped) {
    if (!is_running()) return;
    life_->is_stopping = true;
    return life_->program->request_stop();
  }
  const bool loses_power = how == ending::power_loss;
  if (loses_power && !is_running()) disk_.end_life(false);
  if (is_running()) disk_.count_crash();
  destroy_life(!loses_power);
  if (!loses_power) return;
  has_power_ = false;
  if (program_.is_role) place_.host.switch_off();
}

void user_process::destroy_life(bool has_power) {
  if (!is_running()) return;
  if (!parts_.world.halted()) life_->environment->release_held_back();
  const muted_callbacks muted;
  clock_ = running().clock();
  day_ahead_ = life_->environment->time_of_day_ns() - life_->environment->monotonic_ns();
  disk_.end_life(has_power);
  life_->port->detach_now(has_power);
  {
    // The destructors of the program's objects run now, and must still see its clocks.
    const std::shared_ptr<process_environment> environment = life_->environment;
    environment->end();
    const environment_scope of_destructors{parts_.world, environment.get()};
    life_->program->kill();
    running().kill();
    life_.reset();
  }
  set_process(nullptr);
  shared_.tags.clear(host());
  if (recorder* const record = lane()) record->ended(host());
}

// --- Other faults

void user_process::step_clock(const clock_step& step) {
  if (is_running() && step.is_time_of_day) life_->environment->step_time_of_day(step);
  fault_target::step_clock(step);
}

void user_process::set_clock_rate(std::uint64_t rate_ppm) {
  is_running() ? fault_target::set_clock_rate(rate_ppm)
               : clock_.set_rate(parts_.world.now(), rate_ppm);
}

void user_process::on_event(host_event what) {
  if (what == host_event::clock_changed) life_->alarm->on_clock_changed();
}

void user_process::heal() {
  is_healed_ = true;
  if (!runs_guest()) health_.on_healed();  // the `recovery_timeout` of its role limits its starts
  disk_.heal();
  if (is_running()) life_->environment->heal();
  if (program_.is_role) unpause();
  while (program_.is_role && is_stalled())
    unstall();
  set_clock_rate(1'000'000);
  if (std::exchange(holds_, 0) != 0) launch_if_due();
}

void user_process::on_host_event(host_event what) {
  switch (what) {
    case host_event::started:
      return start();
    case host_event::stopping:
      return end(ending::stopped);
    case host_event::killed:
      return end(ending::killed);
    case host_event::lost_power:
      return end(ending::power_loss);
    case host_event::paused:
      return pause();
    case host_event::unpaused:
      return unpause();
    case host_event::stalled:
      return stall();
    case host_event::unstalled:
      return unstall();
    case host_event::clock_changed:
      return;  // the process has a clock of its own
  }
}

}  // namespace atomix::sim
