// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/calls_of.hpp"
#include "sim/service/resources/exclusive_grant.hpp"
#include "sim/service/resources/resource_type.hpp"

#include "resources/lock/lock.hpp"
#include "resources/lock/machine.hpp"

#include <chrono>

namespace atomix {

inline std::string fields_of(const lock_grant& grant) {
  return sim::as_text(grant.token);
}
inline std::string fields_of(const lock_state& state) {
  return sim::text_of_all(state.holder, state.token, state.waiting);
}

}  // namespace atomix

namespace atomix::sim {
namespace {

namespace lock_proto = resources::lock::proto;

std::string granted_at_once(const lock_proto::Asked& reply) {
  if (reply.token() != 0) return as_text(reply.token());
  return reply.request() == 0 ? "nil" : "";
}

std::string granted_later(std::uint64_t request, const any_message& event) {
  if (const auto* e = message_as<lock_proto::Granted>(event); e && e->request() == request)
    return as_text(e->token());
  if (const auto* e = message_as<lock_proto::TimedOut>(event); e && e->request() == request)
    return "nil";
  if (const auto* e = message_as<lock_proto::Withdrawn>(event); e && e->request() == request)
    return as_text(absl::CancelledError());
  if (const auto* e = message_as<lock_proto::Deleted>(event); e && e->request() == request)
    return as_text(absl::AbortedError("deleted"));
  return {};
}

/// The calls that the two generators below share.
class lock_calls : public calls_of<lock, resources::lock::machine> {
 public:
  using calls_of::calls_of;

  // In the end the lock must be free, even of sessions that their clients have abandoned.
  void look() override {
    look_at(it().state(consistency::atomic), "the lock is held still", [](const lock_state& now) {
      return now.holder.is_none() && now.waiting == 0;
    });
  }

 protected:
  using timeout_duration = std::chrono::milliseconds;

  /// Without a limit, the request waits for ever.
  [[nodiscard]] expected_call request(std::optional<timeout_duration> limit) const {
    return command<lock_proto::Acquire>(limit.value_or(timeout_duration{}), !limit, is_temporary())
        .gives<lock_proto::Asked>(granted_at_once)
        .or_ends_with(granted_later)
        .ignores_fence();
  }
  [[nodiscard]] expected_call release_of(std::optional<index_t> token) const {
    return command<lock_proto::Release, lock_proto::Answer>(token);
  }
};

/// All clients contend for one lock. Two clients must never believe that they hold it at once, and
/// tokens must increase.
class contended_lock final : public lock_calls {
 public:
  explicit contended_lock(const generator_parts& p) : lock_calls(p), grant_(parts()) {}

  void bind(const std::shared_ptr<invoker>& session) override {
    calls_of::bind(session);
    hears_of_loss_ = it().on_lost([this](lock_grant lost) { grant_.told_lost(lost.token); });
    next_session();
  }
  void unbind() override {
    hears_of_loss_.cancel();
    belief_.reset();
    calls_of::unbind();
  }
  void next_session() override {
    grant_.give_up();
    ++generation_;
  }
  void session_changed(session_state state) override { grant_.session_changed(state); }
  void session_left() override { grant_.give_up(); }
  // A call that is given up may have got the lock. The handle holds that until it is released.
  void session_over() override { grant_.check_told(std::exchange(is_given_up_, false)); }

  void call(prng& rng) override {
    if (grant_.token()) {
      if (rng.chance(1, 8)) return release_older();
      return rng.chance(1, 4) ? check() : release();
    }
    const timeout_duration limit = draw_timeout(rng, 800);
    switch (rng.below(3)) {
      case 0:
        return request(std::nullopt).from(it().acquire(), on_asked<lock_grant>());
      case 1:
        return request(timeout_duration{}).from(it().try_acquire(), on_asked());
      default:
        return request(limit).from(it().try_acquire(limit), on_asked());
    }
  }
  bool let_go() override {
    if (!grant_.token()) return false;
    release();
    return true;
  }

 private:
  template <class Grant = std::optional<lock_grant>>
  [[nodiscard]] inspection<Grant> on_asked() {
    return [this, g = generation_](const absl::StatusOr<Grant>& got) {
      if (got.ok()) granted(*got, g);
      is_given_up_ = absl::IsCancelled(got.status()) || absl::IsDeadlineExceeded(got.status());
      const bool refused = got.status().code() == absl::StatusCode::kFailedPrecondition;
      if (refused && !grant_.token() && !by().is_without_session())
        by().report("lock", "refused for no reason: " + got.status().ToString());
    };
  }
  void granted(const std::optional<lock_grant>& grant, std::uint64_t generation) {
    if (!grant || by().is_leaving()) return;
    if (generation != generation_)
      return by().report("lock", "granted to a session after it had expired");
    grant_.granted(grant->token);
    belief_ = believe(it().grant_of(*grant), {});
  }

  void check() {
    const index_t token = *grant_.token();
    query<lock_proto::Check, lock_proto::Answer>(consistency::atomic, token)
        .from(it().check(token), [this, g = generation_](const absl::StatusOr<bool>& holds) {
          if (holds.ok() && !*holds && grant_.token() && g == generation_) report_loss();
        });
  }
  void release() {
    const lock_grant held{*grant_.token()};
    release_of(held.token)
        .from(it().release(held), [this, g = generation_](const absl::StatusOr<bool>& released) {
          if (released.ok() && !*released && g == generation_) report_loss();
          if (released.ok() && g == generation_) grant_.give_up();
        });
  }
  void report_loss() {
    if (grant_.is_sure()) by().report("lock", "lost while the session is open");
  }
  // Releases an older token, as a late client would. The current grant must stay.
  void release_older() {
    const index_t older = grant_.token()->previous();
    release_of(older).from(
        it().release({older}), [this, g = generation_](const absl::StatusOr<bool>& released) {
          if (released.ok() && *released && g == generation_)
            by().report("lock", "released with the token of an older grant");
        });
  }

  exclusive_grant grant_;
  std::shared_ptr<belief> belief_;  // the belief in the last grant; kept after its release
  listening hears_of_loss_;
  bool is_given_up_ = false;      // the last request was given up
  std::uint64_t generation_ = 0;  // counts sessions
};

/// A lock that is deleted while it is held, and used by several handles of a session. One handle is
/// destroyed before its answer comes, and another releases what the first was granted.
class lock_of_many_handles final : public lock_calls {
 public:
  using lock_calls::lock_calls;

  void bind(const std::shared_ptr<invoker>& session) override {
    hold_.reset();
    calls_of::bind(session);
    next_session();
  }
  void unbind() override {
    hold_.reset();
    calls_of::unbind();
  }
  void session_changed(session_state state) override {
    if (state == session_state::expired) is_lost_ = true;
  }
  void next_session() override {
    check_hold();
    hold_.reset();
    may_hold_ = false;
    ++generation_;
  }
  void session_left() override { may_hold_ = false; }

  void call(prng& rng) override {
    if (rng.chance(1, 8)) return read_state(draw_level(rng));
    if (rng.chance(1, 16)) return prune();
    if (hold_) return end_hold(rng.chance(1, 2));
    if (may_hold_) return release(rng.chance(1, 4) ? another() : it());
    if (rng.chance(1, 3)) return ask_and_withdraw(rng);
    const timeout_duration limit = draw_timeout(rng, 500);
    if (rng.chance(1, 4)) return ask(another(), limit, false);
    ask(it(), limit, rng.chance(2, 3));
  }

  bool let_go() override {
    if (!may_hold_) return false;
    hold_ ? end_hold(true) : release(it());
    return true;
  }

 private:
  using optional_grant = std::optional<lock_grant>;

  [[nodiscard]] listening observe_events() override {
    return monitor()->observe([this](index_t /*at*/, const any_message& event) {
      const auto* e = message_as<lock_proto::Deleted>(event);
      if (e != nullptr && hold_ && index_t{e->token()} == hold_->token()) is_lost_ = true;
    });
  }

  void read_state(freshness level) {
    query<lock_proto::GetState, lock_proto::State>(level).from(it().state(level));
  }

  // It is a write, so a lost hold must stop it, and nothing else may.
  void prune() {
    const bool is_due = hold_ && is_lost_ && !by().wrapper().has_fence();
    const bool may_be_lost =
        (hold_ && !hold_->is_held()) || by().wrapper().chosen() == wrapping::lost_fence;
    const auto inspect = [this, is_due, may_be_lost](const absl::StatusOr<bool>& got) {
      if (is_due && got.ok())
        by().report("lock", "a write was applied in the scope of a lost hold");
      if (!may_be_lost && is_fenced_off(got.status()))
        by().report("lock", "a write was fenced off without a lost hold");
    };
    command<lock_proto::Prune, lock_proto::Answer>().from(it().prune(), inspect);
  }

  void ask(const lock& with, timeout_duration limit, bool makes_hold) {
    is_asking_ = true;
    asked_at_ = beliefs().now();
    // A release that a hold repeats may come after this call.
    const bool is_free = !monitor()->has_own_calls();
    const auto inspect = [=, this, g = generation_](const absl::StatusOr<optional_grant>& got) {
      is_asking_ = false;
      if (g != generation_) return;
      may_hold_ = !got.ok() || got->has_value();
      if (by().is_without_session()) return;
      if (is_free && absl::IsFailedPrecondition(got.status()))
        by().report("lock", "refused for no reason: " + got.status().ToString());
      if (got.ok() && makes_hold) make_hold(*got, limit);
    };
    asked_ = request(limit).checked(with.try_acquire(limit));
    wait_for(*asked_, inspect);
  }

  // `hold` would block, so the monitor gives it at once the answer that `try_acquire` has waited
  // for.
  void make_hold(const optional_grant& grant, timeout_duration limit) {
    const bool has_limit = !grant || noise().chance(1, 2);
    lock_proto::Asked answer;
    if (grant) answer.set_token(grant->token.value());
    monitor()->answer_next({{}, answer.SerializeAsString()});
    absl::StatusOr<lock_hold> made = request(has_limit ? std::optional{limit} : std::nullopt)
                                         .made(has_limit ? it().hold(limit) : it().hold());
    const std::string got = made.ok() ? as_text(made->token()) : as_text(made.status());
    const std::string expected = grant ? as_text(*grant) : as_text(absl::DeadlineExceededError(""));
    if (got != expected) by().report("lock", "hold returned " + got + ", not " + expected);
    if (!made.ok()) return;
    is_lost_ = was_told_ = false;
    belief_.reset();
    hold_.emplace(*std::move(made)).on_lost([this] { on_hold_lost(); });
    const auto is_held = [this] {
      return hold_ && hold_->is_held();
    };
    const auto is_over = [this] {
      return !hold_ || by().is_leaving();
    };
    belief_ = beliefs().add({parts().client, "a hold", {asked_at_}, is_held, is_over});
    check_hold();
  }

  void on_hold_lost() {
    was_told_ = true;
    if (belief_) belief_->was_told = true;
  }

  void check_hold() {
    if (!is_lost_ && by().is_without_session()) return;
    if (!hold_ || (hold_->is_held() != is_lost_ && was_told_ == is_lost_)) return;
    by().report(
        "lock", is_lost_ ? "a hold was not told of its loss" : "a hold ended for no reason");
  }

  // Ends the hold by `release` or by its destructor. Both must release the lock without further
  // calls.
  void end_hold(bool by_destructor) {
    check_hold();
    std::optional<lock_hold> ended = std::exchange(hold_, std::nullopt);
    may_hold_ = false;
    if (ended && !by_destructor)
      return release_of(ended->token()).with_retry().from(ended->release());
    if (ended && noise().chance(1, 3)) const grant_guard guard = *std::move(ended);
    ended.reset();
    read_state({});
  }

  // The wait ends with the grant, with its timeout, or with a withdrawal a moment later.
  void ask_and_withdraw(prng& rng) {
    ask(it(), timeout_duration{2'000}, false);
    by().after(rng.below(800) * millisecond, [this] {
      if (!is_asking_ || !is_bound() || by().is_without_session()) return;
      if (noise().chance(1, 2)) return asked_->cancel();
      command<lock_proto::Withdraw, lock_proto::Answer>(0).from(it().cancel());
    });
  }

  void release(const lock& with) {
    may_hold_ = false;
    release_of(std::nullopt).from(with.release(), [this, g = generation_](const auto& released) {
      if (!released.ok() && g == generation_) may_hold_ = true;
    });
  }

  std::optional<future<optional_grant>> asked_;  // the last request
  bool is_asking_ = false;
  bool may_hold_ = false;
  std::uint64_t generation_ = 0;  // counts sessions
  std::optional<lock_hold> hold_;
  call_moment asked_at_ = 0;
  std::shared_ptr<belief> belief_;  // the belief in `hold_`
  bool is_lost_ = false;            // the held lock was lost with the session or the resource
  bool was_told_ = false;           // `hold_` has reported the loss
};

}  // namespace

std::unique_ptr<call_generator> generate_lock_calls(const generator_parts& parts) {
  if (parts.calls == repertoire::everything) return std::make_unique<lock_of_many_handles>(parts);
  return std::make_unique<contended_lock>(parts);
}

}  // namespace atomix::sim
