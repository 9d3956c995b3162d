// SPDX-License-Identifier: Apache-2.0
#include "resources/leadership/leader_loop.hpp"

#include "resources/handle/holding.hpp"
#include "resources/handle/missing_feature.hpp"
#include "resources/handle/retry_when_full.hpp"

#include <absl/strings/str_format.h>

#include <algorithm>
#include <utility>

namespace atomix::resources {
namespace {

// A function that returns at once must not flood the cluster.
constexpr std::chrono::milliseconds pause_between_turns{100};
constexpr std::chrono::milliseconds pause_after_refusal{1'000};
constexpr std::chrono::milliseconds time_to_recover{5'000};

std::chrono::milliseconds pause_after_failures(unsigned failures) {
  constexpr unsigned doublings_max = 5;
  return pause_between_turns * (1U << std::min(std::max(failures, 1U) - 1, doublings_max));
}

}  // namespace

listening when_session_is_over(
    const std::shared_ptr<invoker>& session,
    const std::function<void(const absl::Status&)>& on_end) {
  // Only a session that no other follows refuses room, and it says why it has ended.
  const auto on_room = [on_end](const absl::Status& room) {
    if (absl::IsFailedPrecondition(room)) on_end(room);
  };
  const auto on_state = [weak = std::weak_ptr{session}, on_end, on_room](session_state now) {
    const bool is_closed = now == session_state::closed;
    const auto by = is_closed || now == session_state::expired ? weak.lock() : nullptr;
    if (by != nullptr) by->when_there_is_room(on_room);
    if (is_closed) on_end(absl::FailedPreconditionError("The session is closed."));
  };
  return {session, session->watch_state(on_state)};
}

bool is_refused_for_good(const absl::Status& error) {
  return absl::IsInvalidArgument(error) && !is_missing_feature(error);
}

absl::Status without_cluster() {
  return absl::UnavailableError("The session has expired, and the cluster does not answer.");
}

future<void> own_end() {
  return ready_future<void>(absl::FailedPreconditionError(
      "The function of a leader cannot wait for its own end. Call stop(), and return."));
}

leader_loop::leader_loop(
    contest in,
    leader_function<>::body lead,
    std::shared_ptr<leader_runner> runner,
    std::function<void()> on_failure)
    : in_(std::move(in)),
      lead_(std::move(lead)),
      runner_(std::move(runner)),
      on_failure_(std::move(on_failure)),
      ended_(in_.session->callbacks()) {}

void leader_loop::start() {
  listening states =
      when_session_is_over(in_.session, [weak = weak_from_this()](const absl::Status& why) {
        if (const auto self = weak.lock()) self->stop(why);
      });
  const auto note_state = [weak = weak_from_this()](session_state now) {
    const auto self = weak.lock();
    if (self != nullptr && now != session_state::connecting) self->state_ = now;
  };
  listening changes{in_.session, in_.session->watch_state(note_state)};
  {
    const std::lock_guard lock{mutex_};
    states_ = std::move(states);
    changes_ = std::move(changes);
  }
  if (const absl::Status usable = runner_->check(); !usable.ok()) return on_error(usable);
  enter();
}

void leader_loop::enter() {
  std::unique_lock lock{mutex_};
  if (stopped_) return;
  is_busy_ = true;
  lock.unlock();
  const future<fenced_grant> wait = in_.enter();
  lock.lock();
  const bool was_stopped = stopped_.has_value();
  if (!was_stopped) wait_ = wait;
  lock.unlock();
  if (was_stopped) wait.cancel();
  when_ready(wait, [self = shared_from_this()](const auto& got) { self->on_entered(got); });
}

void leader_loop::on_entered(const absl::StatusOr<fenced_grant>& got) {
  std::unique_lock lock{mutex_};
  const auto over = std::exchange(wait_, std::nullopt);
  const bool was_stopped = stopped_.has_value();
  const auto now = got.ok() ? std::make_shared<turn>(*got) : nullptr;
  if (got.ok()) last_error_ = absl::OkStatus();
  if (!was_stopped) turn_ = now;
  lock.unlock();
  if (was_stopped) return got.ok() ? end_turn(*now) : rest({});
  if (!got.ok()) {
    on_error(got.status());
    return rest(is_outage(got.status()) ? pause_between_turns : pause_after_refusal);
  }
  const auto on_end = [weak = weak_from_this(), of = std::weak_ptr{now}] {
    const auto self = weak.lock();
    if (const auto ended = of.lock(); self && ended) self->request_stop(ended);
  };
  if (!grant_access::parts(*got)->state->on_ended(on_end)) return request_stop(now);
  runner_->post([self = shared_from_this(), now] { self->run(now); });
}

// Other refusals may pass: a rule is added, or the session of a crashed member expires.
void leader_loop::on_error(const absl::Status& error) {
  std::unique_lock lock{mutex_};
  const bool is_new = std::exchange(last_error_, error) != error;
  const bool is_final = is_refused_for_good(error) || !is_busy_;
  lock.unlock();
  if (is_new && !is_outage(error)) {
    runner_->log(
        absl::StrFormat(
            "The candidate for '%s' %s: %s",
            in_.name,
            is_final ? "gives up" : "is refused, and tries again",
            error.message()));
  }
  if (is_final) stop(error);
}

void leader_loop::run(const std::shared_ptr<turn>& now) {
  if (now->is_decided.exchange(true)) return;
  future<void> returned = ready_future<void>(absl::OkStatus());
  absl::Status thrown;
  if (now->grant.is_held()) {
    if (failures() != 0) await_recovery(now);
    thrown =
        try_callback(runner_->site(), [&] { returned = lead_(now->stop.get_token(), now->grant); });
  }
  when_ready(returned, [self = shared_from_this(), now, thrown](const absl::Status& how) {
    const bool has_failed = !how.ok() && !now->stop.stop_requested();
    if (has_failed) {
      self->runner_->log(
          absl::StrFormat(
              "The function of a leader of '%s' failed: %s", self->in_.name, how.message()));
    }
    self->record_result(has_failed ? how : thrown);
    self->end_turn(*now);
  });
}

void leader_loop::await_recovery(const std::shared_ptr<turn>& now) {
  in_.session->call_after(time_to_recover, [weak = weak_from_this(), of = std::weak_ptr{now}] {
    const auto self = weak.lock();
    const auto lasting = of.lock();
    if (self == nullptr || lasting == nullptr) return;
    const std::lock_guard lock{self->mutex_};
    if (self->turn_ != lasting) return;
    self->failure_ = absl::OkStatus();
    self->failures_ = 0;
  });
}

void leader_loop::record_result(const absl::Status& how) {
  {
    const std::lock_guard lock{mutex_};
    failure_ = how;
    failures_ = how.ok() ? 0 : failures_ + 1;
  }
  if (!how.ok() && on_failure_) on_failure_();
}

// A stop callback may block, so it does not run on the event loop.
void leader_loop::request_stop(const std::shared_ptr<turn>& now) {
  if (!now->is_decided.exchange(true)) return end_turn(*now);
  run_on(may_block() ? nullptr : in_.session->notices(), [now] { now->stop.request_stop(); });
}

void leader_loop::end_turn(const turn& now) {
  const future<bool> released = now.grant.release();
  std::unique_lock lock{mutex_};
  const auto over = std::exchange(turn_, nullptr);
  const bool was_stopped = stopped_.has_value();
  lock.unlock();
  if (was_stopped) idle_.set(absl::OkStatus());
  when_ready(released, [self = shared_from_this()](const auto&) {
    self->rest(pause_after_failures(self->failures()));
  });
}

void leader_loop::rest(std::chrono::milliseconds pause) {
  std::unique_lock lock{mutex_};
  is_busy_ = false;
  const bool was_stopped = stopped_.has_value();
  lock.unlock();
  if (was_stopped) return leave();
  in_.session->call_after(pause, [weak = weak_from_this()] {
    if (const auto self = weak.lock()) self->enter();
  });
}

void leader_loop::stop(const absl::Status& why) {
  std::unique_lock lock{mutex_};
  if (stopped_) return;
  stopped_ = why;
  const auto wait = std::exchange(wait_, std::nullopt);
  const auto now = turn_;
  const bool is_busy = is_busy_;
  lock.unlock();
  if (wait) wait->cancel();
  if (now != nullptr) return request_stop(now);
  idle_.set(absl::OkStatus());
  if (!is_busy) leave();
}

void leader_loop::leave() {
  const future<bool> left = in_.leave ? in_.leave() : ready_future<bool>(true);
  when_ready(left, [self = shared_from_this()](const auto&) {
    std::unique_lock lock{self->mutex_};
    const absl::Status why = self->stopped_.value_or(absl::OkStatus());
    lock.unlock();
    self->ended_.set(why);
  });
}

bool leader_loop::is_leading() const {
  const std::lock_guard lock{mutex_};
  return turn_ != nullptr && turn_->grant.is_held();
}

absl::Status leader_loop::last_error() const {
  const std::lock_guard lock{mutex_};
  if (stopped_ && !stopped_->ok()) return *stopped_;
  const bool is_past = state_ == session_state::connected && is_outage(last_error_);
  if (!last_error_.ok() && !is_past) return last_error_;
  return state_ == session_state::expired ? without_cluster() : failure_;
}

unsigned leader_loop::failures() const {
  const std::lock_guard lock{mutex_};
  return failures_;
}

future<void> leader_loop::finish() {
  stop();
  return runner_->is_here() ? ready_future<void>(absl::OkStatus()) : idle();
}

bool leader_loop::needs_grants() const {
  const std::lock_guard lock{mutex_};
  return turn_ != nullptr;
}

}  // namespace atomix::resources
