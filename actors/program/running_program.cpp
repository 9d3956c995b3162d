// SPDX-License-Identifier: Apache-2.0
#include "actors/program/running_program.hpp"

#include "actors/base/line_printer.hpp"

#include <absl/strings/cord.h>
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>

namespace atomix::actors {
namespace {

constexpr const char* claim_payload = "atomix/claim";
constexpr std::chrono::milliseconds time_to_close{1500};

std::string text_of_thrown(const std::exception_ptr& thrown) {
  try {
    std::rethrow_exception(thrown);
  } catch (const std::exception& e) {
    return e.what();
  } catch (...) {
    return "an exception of an unknown type";
  }
}

}  // namespace

std::optional<broken_claim> broken_claim_in(const absl::Status& result) {
  const auto claim = result.GetPayload(claim_payload);
  if (!claim) return std::nullopt;
  return broken_claim{std::string{*claim}, std::string{result.message().substr(claim->size() + 2)}};
}

running_program::running_program(
    caf::actor_system& system, const world& world, program_setup setup, program_function main)
    : system_(system),
      world_(world),
      setup_(std::move(setup)),
      main_(std::move(main)),
      random_(prng{world.seed}.fork()),
      calls_(system),
      channels_(std::make_shared<channel_table>(*world.network, calls_)) {
  line_printer::of(system).print_to([this](const std::string& line) { on_printed(line); });
  running_program::spawn(run_main());
}

running_program::~running_program() {
  kill();
  line_printer::of(system_).print_to(nullptr);
}

task<> running_program::run_main() {
  finish(co_await main_(*this));
}

std::function<void()> running_program::at_timeout(
    std::chrono::nanoseconds duration, std::function<void()> act) {
  return [weak = std::weak_ptr{timeouts_}, ticket = timeouts_->after(duration, std::move(act))] {
    if (const auto all = weak.lock()) all->cancel(ticket);
  };
}

future<void> running_program::spawn(task<> work) {
  if (has_result_) return ready_future<void>(absl::CancelledError("the program has ended"));
  const auto added = tasks_.insert(tasks_.end(), {std::move(work), {}});
  calls_.after({}, [this, added] { start(added); });
  return added->done.get_future();
}

void running_program::start(std::list<spawned_task>::iterator which) {
  if (has_result_) return;
  which->work.start([this, which](const std::exception_ptr& thrown) {
    if (thrown) require(false, "exception", "a task threw: " + text_of_thrown(thrown));
    calls_.after({}, [this, which] {
      if (has_result_) return;
      const spawned_task ended = std::move(*which);
      tasks_.erase(which);
      ended.done.set(absl::OkStatus());
    });
  });
}

// Each caller gets its own future, which it may cancel.
future<void> running_program::stop_requested() {
  const promise<void> own;
  if (is_stopping_) own.set(absl::OkStatus());
  std::erase_if(stop_waiters_, [](const auto& each) { return each.get_future().is_ready(); });
  return stop_waiters_.emplace_back(own).get_future();
}

void running_program::request_stop() {
  calls_.after({}, [this] { on_stop(); });
}

void running_program::on_stop() {
  if (std::exchange(is_stopping_, true)) return;
  calls_.after(setup_.stop_timeout, [this] {
    finish(absl::DeadlineExceededError(absl::StrCat(
        "the program has not returned ",
        setup_.stop_timeout.count(),
        " ms after the request to stop")));
  });
  timeouts_->call_all_now();
  for (const promise<void>& each : std::exchange(stop_waiters_, {}))
    each.set(absl::OkStatus());
}

void running_program::log(std::string_view line) {
  if (!is_dead_) setup_.log(line);
}

// CAF ends an actor that throws, and only prints that.
void running_program::on_printed(const std::string& line) {
  require(!absl::StrContains(line, "*** unhandled exception"), "exception", line);
  log(line);
}

void running_program::require(bool holds, std::string_view claim, std::string_view detail) {
  if (holds) return;
  const std::string name{claim};
  absl::Status broken =
      absl::InternalError(name + ": " + std::string{detail.empty() ? "does not hold" : detail});
  broken.SetPayload(claim_payload, absl::Cord{name});
  finish(broken);
}

future<void> running_program::with_files(std::function<absl::Status(raft::file_system&)> work) {
  if (is_dead_ || setup_.directory.empty()) {
    return ready_future<void>(absl::FailedPreconditionError(
        is_dead_ ? "the program has ended"
                 : "this program has no directory: set run_options::directory"));
  }
  const auto result = std::make_shared<absl::Status>();
  auto job = [this, result, work = std::move(work)] {
    if (!has_directory_) *result = world_.files->make_directory(setup_.directory);
    has_directory_ = result->ok();
    if (!has_directory_) return;
    result->Update(
        resources::try_callback({"Work with files"}, [&] { *result = work(*world_.files); }));
  };
  // The disk may drop a job long after a crash, so the job must not own the promise.
  const future<void> done = file_jobs_.emplace_back().get_future();
  world_.disk->run(disk_lane::log, std::move(job), [this, result] {
    const promise<void> first = std::move(file_jobs_.front());
    file_jobs_.pop_front();
    first.set(*result);
  });
  return done;
}

// At once: tasks may refer to variables of the main function.
void running_program::halt_tasks() {
  has_result_ = true;
  for (spawned_task& each : tasks_)
    each.work.halt();
}

void running_program::finish(const absl::Status& result) {
  if (has_result_) return;
  halt_tasks();
  setup_.on_result(result);
  calls_.after({}, [this] { close_session(); });
}

void running_program::close_session() {
  while (!tasks_.empty())
    tasks_.pop_back();
  setup_.session->finish_work({});
  setup_.session->close([this] { end_once_sent(); });
  calls_.after(time_to_close, [this] { end(); });
}

// The transport does not say when it has written everything.
void running_program::end_once_sent() {
  if (!channels_->is_sending()) return end();
  calls_.after(std::chrono::milliseconds{5}, [this] { end_once_sent(); });
}

void running_program::end() {
  if (is_dead_) return;
  kill();
  setup_.on_end();
}

void running_program::kill() {
  is_dead_ = true;
  halt_tasks();
  channels_->detach();
}

}  // namespace atomix::actors
