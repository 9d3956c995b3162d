// SPDX-License-Identifier: Apache-2.0
#include "sim/workload/user_process.hpp"

#include "sim/history/recording_invoker.hpp"

#include "raft/base/visible_text.hpp"

namespace atomix::sim {

// Destroyed from the bottom up.
struct user_process::life {
  std::unique_ptr<process> host;
  std::unique_ptr<endpoint> port;
  std::unique_ptr<disk_worker> worker;
  std::unique_ptr<actors::running_program> program;
  bool has_failed = false;
};

user_process::user_process(
    const process_parts& parts, process_program program, machine& host, std::size_t client)
    : parts_(parts),
      program_(std::move(program)),
      host_(host),
      client_(client),
      health_(parts.findings, program_.name, host.name()),
      media_(parts.world.chance_for("media of " + name())) {}

user_process::~user_process() {
  destroy_life(false);
}

void user_process::start() {
  is_wanted_ = true;
  if (is_running()) return;
  world& w = parts_.world;
  life_ = std::make_unique<life>();
  life_->host = std::make_unique<process>(w, host_.name(), host_.clock_at_start());
  const process_id id = life_->host->id();
  life_->port = parts_.network.attach(host_.host(), id);
  life_->worker = std::make_unique<disk_worker>(w, id, media_, manner_);
  actors::world outside{
      life_->port.get(),
      &media_,
      life_->worker.get(),
      w.chance_of_life(id, "program").next(),
      log_to_trace(w, id)};
  outside.timer = life_->host->timer();
  note("starts");
  health_.on_start();
  life_->program = std::make_unique<actors::running_program>(
      life_->host->system(), outside, open_session(outside), program_.main);
  if (host_.is_paused()) w.pause(id);
  if (host_.is_stalled()) w.stall(id);
}

actors::program_setup user_process::open_session(const actors::world& outside) {
  actors::program_setup setup;
  setup.name = host_.name();
  setup.directory = "/files";
  actors::session_options options = parts_.cluster.all_clients().session_options(false);
  options.has_one_thread = true;  // as in `atomix::run`
  setup.session = actors::start_session(life_->host->system(), outside, options);
  const auto calls = std::make_shared<recording_invoker>(parts_.book, client_, setup.session, true);
  calls->disturb();
  setup.calls = calls;
  setup.log = [this](std::string_view line) {
    note(visible(line));
    parts_.system.on_log(host_.name(), std::string{line});
  };
  setup.on_result = [this](const absl::Status& result) {
    note("returns " + visible(result.ToString()));
    life_->has_failed = !result.ok();
    health_.on_result(result);
  };
  setup.on_end = [this, id = life_->host->id()] {
    parts_.world.after(0, process_id{}, [this, id] {
      if (parts_.world.is_alive(id)) on_exit();
    });
  };
  return setup;
}

void user_process::note(const std::string& text) const {
  log_to_trace(parts_.world, life_->host->id(), program_.name + ": ")(actors::severity::info, text);
}

void user_process::on_exit() {
  const bool was_stopped = is_stopping_;
  const bool has_failed = life_->has_failed;
  destroy_life(true);
  if (was_stopped && is_wanted_) return start();
  if (!has_failed) return;
  parts_.world.after(restart_after_error, process_id{}, [this] {
    if (is_wanted_) start();
  });
}

void user_process::end(ending how) {
  is_wanted_ = false;
  if (how == ending::stopped) {
    is_stopping_ = is_running();
    if (is_stopping_) life_->program->request_stop();
    return;
  }
  if (how == ending::power_loss) media_.crash();
  destroy_life(how == ending::killed);
}

void user_process::destroy_life(bool has_power) {
  if (!is_running()) return;
  const muted_callbacks muted;
  is_stopping_ = false;
  if (has_power) media_.kill();
  life_->port->detach_now(has_power);
  life_->program->kill();
  life_->host->kill();
  life_.reset();
}

void user_process::on_machine(machine_event what) {
  switch (what) {
    case machine_event::started:
      return start();
    case machine_event::stopping:
      return end(ending::stopped);
    case machine_event::killed:
      return end(ending::killed);
    case machine_event::lost_power:
      return end(ending::power_loss);
    case machine_event::paused:
      return is_running() ? parts_.world.pause(life_->host->id()) : void();
    case machine_event::unpaused:
      return is_running() ? parts_.world.unpause(life_->host->id()) : void();
    case machine_event::stalled:
      return is_running() ? parts_.world.stall(life_->host->id()) : void();
    case machine_event::unstalled:
      return is_running() ? parts_.world.unstall(life_->host->id()) : void();
  }
}

}  // namespace atomix::sim
