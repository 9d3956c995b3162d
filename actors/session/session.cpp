// SPDX-License-Identifier: Apache-2.0
// The proxy through which users reach the actor of a session.
#include "actors/session/session.hpp"

#include "actors/session/close_delays.hpp"
#include "actors/session/complete_call.hpp"
#include "actors/session/member_reads.hpp"
#include "actors/session/owner_calls.hpp"
#include "actors/session/session_actor.hpp"
#include "actors/session/session_clock.hpp"
#include "actors/session/withdrawable.hpp"

#include "resources/handle/closing_permit.hpp"
#include "resources/handle/serving/background_work.hpp"

#include "raft/base/forks.hpp"
#include "raft/base/prng.hpp"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <mutex>
#include <utility>
#include <vector>

namespace atomix::actors {
namespace {

constexpr std::uint64_t deferred_close_ms_max = 1'000;  // as for any other close
constexpr std::uint64_t reading_ms = 75;  // for a user's thread to read a reply that has come

std::uint64_t bounded_ms(std::chrono::milliseconds time) {
  return static_cast<std::uint64_t>(std::clamp(time, {}, resources::longest_wait).count());
}

/// The users' end of the direct connections.
class direct_proxy final : public direct_port {
 public:
  direct_proxy(caf::weak_actor_ptr session, std::uint64_t seed, const session_options& options)
      : direct_port(seed), session_(std::move(session)), check_(options.check_listening) {}
  void open(const std::string& address, answer done) override {
    if (made_.is_inherited()) return done(inherited_by_fork());
    if (const absl::Status allowed = check_ ? check_(address) : absl::OkStatus(); !allowed.ok())
      return done(allowed);
    if (!send_to_session(session_, open_port{address, done})) done(session_has_ended());
  }
  void serve(const std::string& name, service handle) override {
    if (!made_.is_inherited()) send_to_session(session_, serve_requests{name, std::move(handle)});
  }
  void request(
      const std::string& address,
      const std::string& name,
      std::string content,
      std::chrono::milliseconds timeout,
      answer done) override {
    if (made_.is_inherited()) return done(inherited_by_fork());
    const std::uint64_t ms = bounded_ms(timeout);
    if (!send_to_session(session_, send_request{address, name, std::move(content), ms, done}))
      done(session_has_ended());
  }

 private:
  const fork_mark made_;
  caf::weak_actor_ptr session_;
  decltype(session_options::check_listening) check_;
};

/// The users' end. Calls only fill the mailbox; one message wakes the actor, however many calls.
/// In a forked child it touches neither: the mailbox may be locked, and the actor never runs.
class session_proxy final : public session {
 public:
  session_proxy(
      const session_actor& actor,
      std::shared_ptr<session_mailbox> mailbox,
      std::uint64_t seed,
      shared_reads reads)
      : actor_(caf::actor_cast<caf::weak_actor_ptr>(actor)),
        mailbox_(std::move(mailbox)),
        port_(std::make_shared<direct_proxy>(actor_, seed, mailbox_->options())),
        reads_(std::move(reads)) {}
  ~session_proxy() override {
    if (caller_ || is_inherited()) return;
    delays_->end();  // nothing can be given back without this object
    close({});
  }

  [[nodiscard]] std::shared_ptr<invoker> on_behalf_of(const std::string& principal) const override {
    const auto made = std::make_shared<session_proxy>(
        caf::actor_cast<session_actor>(actor_), mailbox_, 0, reads_);
    made->caller_ = std::make_shared<const std::string>(principal);
    made->delays_ = delays_;
    return made;
  }

  void command(const resource_name& resource, std::string operation, completion done) override {
    if (is_inherited()) return complete_call(done, inherited_by_fork());
    add({false, resource, std::move(operation), consistency::atomic, std::move(done)});
  }
  void query(
      const resource_name& resource,
      std::string operation,
      consistency level,
      completion done) override {
    if (is_inherited()) return complete_call(done, inherited_by_fork());
    session_call call{true, resource, std::move(operation), level, std::move(done)};
    const auto& lock = mailbox_->options().turn_lock;
    const auto answer = [&] {
      return *reads_ != nullptr && !delays_->has_deferred() && (*reads_)->answer_directly(call);
    };
    if (!lock || level == consistency::atomic || !lock->try_between_turns(answer))
      add(std::move(call));
  }
  void when_there_is_room(std::function<void(const absl::Status&)> then) override {
    if (is_inherited()) return then(inherited_by_fork());
    mailbox_->wait_for_room(std::move(then), [this] { send_to_session(actor_, calls_due{}); });
  }
  void call_after(std::chrono::milliseconds delay, const std::function<void()>& then) override {
    if (is_inherited() || mailbox_->is_over()) return;
    send_to_session(actor_, session_timer{bounded_ms(delay), then});
  }
  void close(std::function<void()> done) override {
    if (is_inherited()) return done ? done() : void();
    const session_close how{.expires = must_expire_};
    const auto begin = [mailbox = mailbox_, actor = actor_, how] {
      mailbox->close([&] { send_to_session(actor, how); });
    };
    const bool is_open = mailbox_->announce_close(done);
    if (delays_->defer(begin)) limit_deferred_close();
    if (!is_open && done) done();
  }
  // A session that is over refuses the call by itself, and says why.
  [[nodiscard]] absl::StatusOr<std::shared_ptr<void>> delay_close() override {
    if (is_inherited() || mailbox_->is_closing()) return std::shared_ptr<void>{};
    return delays_->add();
  }
  void expire() override { send_to_session(actor_, session_close{.expires = true}); }
  listener_id listen(const std::string& resource, event_listener listener) override {
    if (is_inherited()) return {};
    return mailbox_->listen(resource, std::move(listener));
  }
  listener_id watch_state(state_listener listener) override {
    if (!is_inherited()) return mailbox_->watch_state(std::move(listener));
    resources::run_callback({"A session state listener"}, [&] { listener(session_state::closed); });
    return {};
  }
  void forget(listener_id listener) override {
    if (!is_inherited()) mailbox_->forget(listener);
  }
  [[nodiscard]] std::shared_ptr<direct_port> direct() override { return port_; }
  void withdrawable_command(
      const resource_name& resource,
      std::string operation,
      completion done,
      const withdrawal& how) override {
    if (how.is_withdrawn) done = withdrawable{std::move(done), how};
    if (is_inherited()) return complete_call(done, inherited_by_fork());
    session_call call{false, resource, std::move(operation), consistency::atomic, std::move(done)};
    call.is_withdrawable = how.is_withdrawn != nullptr;
    call.unless_held = how.unless_held;
    add(std::move(call), how.condition);
  }
  [[nodiscard]] std::shared_ptr<callback_queue> callbacks() const override {
    return mailbox_->options().callbacks;
  }
  [[nodiscard]] std::shared_ptr<callback_queue> notices() const override {
    return mailbox_->options().notices;
  }
  [[nodiscard]] std::shared_ptr<callback_queue> new_thread() const override {
    const auto& make = mailbox_->options().new_thread;
    return make && !is_inherited() ? make() : nullptr;
  }
  [[nodiscard]] std::optional<std::chrono::system_clock::time_point> time_of_day() const override {
    const auto read = mailbox_->options().time_of_day;
    return read == nullptr ? std::nullopt : std::optional{read()};
  }
  void finish_before_close(const std::weak_ptr<background_work>& work) override {
    if (is_inherited()) return;
    const std::lock_guard lock{work_mutex_};
    if (work_.size() == work_.capacity())
      std::erase_if(work_, [](const auto& each) { return each.expired(); });
    work_.push_back(work);
  }
  void finish_work(std::chrono::milliseconds grace) override {
    std::unique_lock lock{work_mutex_};
    const auto all = std::exchange(work_, {});
    lock.unlock();
    finish_within(all, grace);
    for (const auto& each : all) {
      if (const auto work = each.lock(); work != nullptr && work->needs_grants())
        must_expire_ = true;
    }
  }
  [[nodiscard]] std::shared_ptr<grant_deadline> deadline() const override {
    return is_inherited() ? nullptr : mailbox_->deadline();
  }
  [[nodiscard]] std::shared_ptr<alarm_clock> clock() const override {
    return is_inherited() ? nullptr : mailbox_->clock();
  }
  [[nodiscard]] cluster_view cluster() const override {
    if (!is_inherited()) return cluster_view{mailbox_->cluster()};
    const auto unknown = std::make_shared<cluster_tracker>(nullptr);
    unknown->close(inherited_by_fork());
    return cluster_view{unknown};
  }
  [[nodiscard]] session_id id() const override {
    return is_inherited() ? session_id{} : mailbox_->id();
  }
  [[nodiscard]] session_state state() const override {
    return is_inherited() ? session_state::closed : mailbox_->state();
  }
  [[nodiscard]] std::string server_errors() const override {
    return is_inherited() ? std::string{} : mailbox_->server_errors();
  }
  [[nodiscard]] std::chrono::milliseconds answer_timeout() const override {
    return std::chrono::milliseconds{mailbox_->timeout_ms()};
  }
  [[nodiscard]] closed_session last_closed() const override {
    return is_inherited() ? closed_session{} : mailbox_->last_closed();
  }
  [[nodiscard]] absl::Status last_refusal() const override {
    return is_inherited() ? absl::OkStatus() : mailbox_->last_refusal();
  }

  void mark_inherited() { was_inherited_ = true; }

 private:
  [[nodiscard]] bool is_inherited() const { return was_inherited_ || made_.is_inherited(); }
  // The close waits for the replies under way, and then only briefly: a result may never be read.
  void limit_deferred_close() {
    const auto give_up = [actor = actor_, delays = delays_] {
      delays->end();
      send_to_session(actor, session_close{.expires = true});
    };
    send_to_session(actor_, session_timer{deferred_close_ms_max, give_up});
    const resources::closing_permit permit;
    // Any query is answered after all earlier commands.
    resources::when_ready(
        resource_exists(*this, "any"), [actor = actor_, delays = delays_](const auto&) {
          // The delays end when the timer has fired, and also if the session drops it.
          const std::shared_ptr<void> limit{nullptr, [delays](void*) { delays->end(); }};
          send_to_session(actor, session_timer{reading_ms, [limit] {}});
        });
  }
  void add(session_call&& call, const std::function<absl::Status()>& condition = nullptr) {
    if (delays_->has_deferred() && !resources::closing_permit::is_held())
      return complete_call(call.done, session_has_ended());
    call.caller = caller_;
    mailbox_->add(std::move(call), [this] { send_to_session(actor_, calls_due{}); }, condition);
  }

  const fork_mark made_;
  bool was_inherited_ = false;  // the session was inherited from a parent process
  caf::weak_actor_ptr actor_;
  std::shared_ptr<session_mailbox> mailbox_;
  std::shared_ptr<direct_port> port_;
  shared_reads reads_;
  std::shared_ptr<const std::string> caller_;
  std::atomic<bool> must_expire_ = false;  // a close must not release what the session holds
  std::shared_ptr<close_delays> delays_ = std::make_shared<close_delays>();
  std::mutex work_mutex_;
  std::vector<std::weak_ptr<background_work>> work_;
};

}  // namespace

std::shared_ptr<session> start_session(
    caf::actor_system& system, const world& world, const session_options& options) {
  const auto mailbox =
      std::make_shared<session_mailbox>(options, clock_for_session(world.timer, options));
  const auto reads = std::make_shared<member_reads*>(nullptr);
  const session_actor actor = spawn_session_actor(system, world, mailbox, reads);
  return std::make_shared<session_proxy>(
      actor, mailbox, prng{world.seed ^ actor.id()}.next(), reads);
}

std::shared_ptr<session> ended_session() {
  const auto mailbox = std::make_shared<session_mailbox>(session_options{});
  mailbox->set_state(session_state::closed, session_id{});
  return std::make_shared<session_proxy>(session_actor{}, mailbox, 0, nullptr);
}

std::shared_ptr<session> inherited_session() {
  auto made = std::static_pointer_cast<session_proxy>(ended_session());
  made->mark_inherited();
  return made;
}

}  // namespace atomix::actors
