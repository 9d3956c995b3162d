// SPDX-License-Identifier: Apache-2.0
#include "sim/resources/exclusive_holders.hpp"
#include "sim/resources/resource_type.hpp"

#include "resources/lock/lock.hpp"

#include <chrono>

namespace atomix::sim {
namespace {

/// All clients contend for it. Two that are connected never hold it both; tokens only grow.
class contended_lock final : public calls_of<lock> {
 public:
  explicit contended_lock(const generator_parts& p) : calls_of(p), grant_(parts()) {}

  void bind(const std::shared_ptr<invoker>& session) override {
    calls_of::bind(session);
    hears_of_loss_ = it().on_lost([this](lock_grant lost) { grant_.told_lost(lost.token); });
    next_session();
  }
  void unbind() override {
    hears_of_loss_.cancel();
    calls_of::unbind();
  }
  void next_session() override {
    grant_.give_up();
    ++generation_;
  }
  void session_changed(session_state state) override { grant_.session_changed(state); }
  void session_left() override { grant_.give_up(); }
  void session_over() override { grant_.check_told(); }

  void call(prng& chance) override {
    if (grant_.token()) {
      if (chance.chance(1, 8)) return release_older();
      return chance.chance(1, 4) ? check() : release();
    }
    const std::chrono::milliseconds patience{chance.below(800)};
    switch (chance.below(3)) {
      case 0:
        return ask(it().acquire());
      case 1:
        return ask(it().try_acquire());
      default:
        return ask(it().try_acquire(patience));
    }
  }
  bool let_go() override {
    if (!grant_.token()) return false;
    release();
    return true;
  }
  // In the end nobody holds it: not even a session that its client has given up.
  void look() override {
    look_at(it().state(), "the lock is held still", [](const lock_state& now) {
      return now.holder.is_none() && now.waiting == 0;
    });
  }

 private:
  template <class Grant>
  void ask(const future<Grant>& call) {
    wait_for(call, [this, g = generation_](const absl::StatusOr<Grant>& got) {
      if (got.ok()) granted(*got, g);
      const bool refused = got.status().code() == absl::StatusCode::kFailedPrecondition;
      if (refused && !grant_.token() && !by().is_without_session())
        by().report("lock", "refused for no reason: " + got.status().ToString());
    });
  }
  void granted(const std::optional<lock_grant>& grant, std::uint64_t generation) {
    if (!grant || by().is_leaving()) return;
    if (generation != generation_)
      return by().report("lock", "granted to a session after it had expired");
    grant_.granted(grant->token);
  }

  void check() {
    wait_for(
        it().check(*grant_.token()), [this, g = generation_](const absl::StatusOr<bool>& holds) {
          if (holds.ok() && !*holds && grant_.token() && g == generation_) report_loss();
        });
  }
  void release() {
    const lock_grant held{*grant_.token()};
    parts().holders.given_up(parts().client);
    wait_for(it().release(held), [this, g = generation_](const absl::StatusOr<bool>& released) {
      if (released.ok() && !*released && g == generation_) report_loss();
      if (released.ok() && g == generation_) grant_.give_up();
    });
  }
  void report_loss() {
    if (grant_.is_sure()) by().report("lock", "lost while the session is open");
  }
  // As a client does that is late; the present grant stays.
  void release_older() {
    wait_for(
        it().release({grant_.token()->previous()}),
        [this, g = generation_](const absl::StatusOr<bool>& released) {
          if (released.ok() && *released && g == generation_)
            by().report("lock", "released with the token of an older grant");
        });
  }

  exclusive_grant grant_;
  listening hears_of_loss_;
  std::uint64_t generation_ = 0;  // of the session
};

/// It is deleted under its holders, and used by several handles of a session: one is gone before
/// its answer comes, another releases what the first one was given.
class shared_lock final : public calls_of<lock> {
 public:
  using calls_of::calls_of;

  void bind(const std::shared_ptr<invoker>& session) override {
    calls_of::bind(session);
    next_session();
  }
  void next_session() override {
    may_hold_ = false;
    ++generation_;
  }
  void session_left() override { may_hold_ = false; }

  void call(prng& chance) override {
    if (may_hold_) return release(chance.chance(1, 4) ? another() : it());
    if (chance.chance(1, 3)) return ask_and_withdraw(chance);
    const std::chrono::milliseconds patience{chance.below(500)};
    ask(chance.chance(1, 4) ? another() : it(), patience);
  }
  bool let_go() override {
    if (!may_hold_) return false;
    release(it());
    return true;
  }
  void look() override { wait_for(it().state()); }

 private:
  void ask(const lock& with, std::chrono::milliseconds patience) {
    is_asking_ = true;
    wait_for(
        with.try_acquire(patience),
        [this, g = generation_](const absl::StatusOr<std::optional<lock_grant>>& got) {
          is_asking_ = false;
          if (g == generation_ && (!got.ok() || got->has_value())) may_hold_ = true;
        });
  }
  // The wait ends by the lock, by its patience, or by a change of mind a moment later.
  void ask_and_withdraw(prng& chance) {
    ask(it(), std::chrono::milliseconds{2'000});
    by().after(chance.below(800) * millisecond, [this] {
      if (is_asking_ && is_bound()) wait_for(it().cancel());
    });
  }
  void release(const lock& with) {
    may_hold_ = false;
    wait_for(with.release(), [this, g = generation_](const absl::StatusOr<bool>& released) {
      if (!released.ok() && g == generation_) may_hold_ = true;
    });
  }

  bool is_asking_ = false;
  bool may_hold_ = false;
  std::uint64_t generation_ = 0;  // of the session
};

}  // namespace

std::unique_ptr<call_generator> generate_lock_calls(const generator_parts& parts) {
  if (parts.calls == repertoire::everything) return std::make_unique<shared_lock>(parts);
  return std::make_unique<contended_lock>(parts);
}

}  // namespace atomix::sim
