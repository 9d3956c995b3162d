// SPDX-License-Identifier: Apache-2.0
#include "actors/program/running_program.hpp"

#include "actors/base/line_printer.hpp"
#include "actors/program/no_cluster.hpp"

#include <absl/strings/cord.h>
#include <absl/strings/match.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <iterator>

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
      calls_(
          std::make_shared<scheduled_calls>(
              setup_.alarm ? std::move(setup_.alarm) : make_actor_alarm(system))),
      channels_(std::make_shared<channel_table>(*world.network, *calls_)),
      sockets_(*setup_.datagrams, *calls_) {
  if (setup_.session == nullptr) setup_.calls = std::make_shared<no_cluster>();
  line_printer::of(system).print_to([this](const std::string& line) { on_printed(line); });
  running_program::spawn(run_main());
}

running_program::~running_program() {
  kill();
  destroy_tasks();
}

task<> running_program::run_main() {
  finish(co_await main_(*this));
}

node_address running_program::self() const {
  return setup_.self.name.empty() ? node_address{name(), {}, {}} : setup_.self;
}

std::vector<node_address> running_program::hosts(std::string_view role) {
  std::vector<node_address> found;
  if (setup_.hosts != nullptr) {
    std::ranges::copy_if(*setup_.hosts, std::back_inserter(found), [role](const auto& each) {
      return each.role == role;
    });
  }
  if (found.empty() && !is_dead_ && missing_roles_.emplace(role).second) {
    const std::string sentence = "context::hosts: no node has the role '" + std::string{role} + "'";
    log(sentence);
    setup_.observer->on_warning(sentence);
  }
  return found;
}

std::function<void()> running_program::cancellation_of(const scheduled_calls::ticket& which) const {
  return [weak = std::weak_ptr{calls_}, which] {
    if (const auto all = weak.lock()) all->cancel(which);
  };
}

std::function<void()> running_program::at_timeout(
    std::chrono::nanoseconds duration, std::function<void()> act) {
  return cancellation_of(calls_->timeout(duration, std::move(act)));
}

std::function<void()> running_program::at_time(
    std::chrono::nanoseconds duration, std::function<void()> act) {
  return cancellation_of(calls_->after(duration, [this, act = std::move(act)] {
    try {
      if (!has_result_) act();
    } catch (...) {
      require(false, "exception", "a timer threw: " + text_of_thrown(std::current_exception()));
    }
  }));
}

future<void> running_program::spawn(task<> work) {
  if (has_result_) return ready_future<void>(absl::CancelledError("the program has ended"));
  return tasks_.at(add_task(std::move(work))).done.get_future();
}

std::function<void()> running_program::spawn_revocable(task<> work) {
  if (has_result_) {
    return [] {
    };
  }
  return [this, life = std::weak_ptr{calls_}, number = add_task(std::move(work))] {
    if (!life.expired()) revoke_task(number);
  };
}

std::uint64_t running_program::add_task(task<> work) {
  const std::uint64_t number = ++task_count_;
  tasks_.emplace(number, spawned_task{std::move(work)});
  calls_->after({}, [this, number] { start_task(number); });
  return number;
}

void running_program::start_task(std::uint64_t number) {
  const auto found = tasks_.find(number);
  if (has_result_ || found == tasks_.end() || found->second.is_revoked) return;
  found->second.work.start([this, number](const std::exception_ptr& thrown) {
    if (thrown) require(false, "exception", "a task threw: " + text_of_thrown(thrown));
    calls_->after({}, [this, number] { remove_task(number); });
  });
}

void running_program::revoke_task(std::uint64_t number) {
  if (has_result_) return;
  const auto found = tasks_.find(number);
  if (found == tasks_.end() || std::exchange(found->second.is_revoked, true)) return;
  if (found->second.work.withdraw()) return remove_task(number);
  calls_->after({}, [this, number] { remove_task(number); });
}

void running_program::remove_task(std::uint64_t number) {
  if (has_result_) return;
  const auto ended = tasks_.extract(number);
  if (ended.empty()) return;
  ended.mapped().work.withdraw();  // a task that has revoked itself may be waiting again by now
  ended.mapped().done.set(absl::OkStatus());
}

// Destroys the newest task first, because a task may refer to variables of the one that spawned it.
void running_program::destroy_tasks() {
  while (!tasks_.empty())
    static_cast<void>(tasks_.extract(std::prev(tasks_.end())));
}

// Each caller gets its own future, which it may cancel.
future<void> running_program::stop_requested() {
  const promise<void> own;
  if (is_stopping_) own.set(absl::OkStatus());
  std::erase_if(stop_waiters_, [](const auto& each) { return each.get_future().is_ready(); });
  return stop_waiters_.emplace_back(own).get_future();
}

void running_program::request_stop() {
  calls_->after({}, [this] { on_stop(); });
}

void running_program::on_stop() {
  if (std::exchange(is_stopping_, true)) return;
  calls_->after(setup_.stop_timeout, [this] {
    finish(
        absl::DeadlineExceededError(
            absl::Substitute(
                "the program has not returned $0 ms after the request to stop",
                setup_.stop_timeout.count())));
  });
  calls_->end_timeouts();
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

void running_program::sometimes(bool holds, std::string_view claim) {
  if (!is_dead_) setup_.observer->on_sometimes(claim, holds);
}

bool running_program::rarely(std::string_view name) {
  return !is_dead_ && setup_.observer->rarely(name);
}

void running_program::tag(std::string_view name, bool is_set) {
  if (is_dead_ || tags_.contains(name) == is_set) return;
  const std::string changed{name};
  if (is_set) tags_.insert(changed);
  if (!is_set) tags_.erase(changed);
  setup_.observer->on_tag(changed, is_set);
}

observed running_program::call(
    std::string_view object, const std::string& f, const checker::value& argument) {
  if (is_dead_) return observed{nullptr};
  return observed{[this,
                   life = std::weak_ptr{calls_},
                   recorded = setup_.observer->begin_call(object, f, argument)](
                      bool happened, checker::value result) mutable {
    if (life.expired() || is_dead_) return;
    happened ? recorded.returned(std::move(result)) : recorded.failed();
  }};
}

raft::file_system& running_program::files() {
  raft::file_system& all =
      setup_.blocking_files == nullptr ? *world_.files : *setup_.blocking_files;
  // If the directory cannot be made, the program's own call fails and names the cause.
  if (!has_blocking_directory_ && !setup_.directory.empty())
    has_blocking_directory_ = all.make_directory(setup_.directory).ok();
  return all;
}

future<void> running_program::with_files(std::function<absl::Status(raft::file_system&)> work) {
  if (is_dead_ || setup_.directory.empty()) {
    return ready_future<void>(absl::FailedPreconditionError(
        is_dead_ ? "the program has ended"
                 : "this program has no directory: set run_options::directory"));
  }
  const auto result = std::make_shared<absl::Status>();
  auto job = [this, result, work = resources::with_signal_mask(std::move(work))] {
    if (!has_directory_) *result = world_.files->make_directory(setup_.directory);
    has_directory_ = result->ok();
    if (!has_directory_) return;
    result->Update(
        resources::try_callback({"Work with files"}, [&] { *result = work(*world_.files); }));
  };
  // The disk may drop a job long after a crash, so the job must not own the promise.
  const future<void> done = file_jobs_.emplace_back().get_future();
  world_.disk->run(disk_lane::log, std::move(job), [this, result] {
    calls_->soon([this, result] {
      const promise<void> first = std::move(file_jobs_.front());
      file_jobs_.pop_front();
      first.set(*result);
    });
  });
  return done;
}

// Halts all tasks at once, because they may refer to variables of the main function.
void running_program::halt_tasks() {
  has_result_ = true;
  for (auto& [number, each] : tasks_)
    each.work.halt();
}

void running_program::finish(const absl::Status& result) {
  if (has_result_) return;
  halt_tasks();
  setup_.on_result(result);
  calls_->after({}, [this] { close_session(); });
}

void running_program::close_session() {
  destroy_tasks();
  calls_->after(time_to_close, [this] { end(); });
  if (setup_.session == nullptr) return end_once_sent();
  setup_.session->finish_work({});
  if (setup_.on_close) setup_.on_close();
  setup_.session->close([this] { end_once_sent(); });
}

// Polls, because the transport does not report when it has written everything.
void running_program::end_once_sent() {
  if (!channels_->is_sending()) return end();
  calls_->after(std::chrono::milliseconds{5}, [this] { end_once_sent(); });
}

void running_program::end() {
  if (is_dead_) return;
  kill();
  setup_.on_end();
}

void running_program::mute() {
  is_dead_ = true;
  halt_tasks();
  calls_->stop();
}

void running_program::kill() {
  if (std::exchange(is_killed_, true)) return;
  mute();
  line_printer::of(system_).print_to(nullptr);
  channels_->detach();
  sockets_.detach();
}

}  // namespace atomix::actors
