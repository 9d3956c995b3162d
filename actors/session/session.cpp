// SPDX-License-Identifier: Apache-2.0
// The actor of a session, which gives messages and the time to `session_lifecycle`, and the proxy
// through which users reach it.
#include "actors/session/session.hpp"

#include "actors/base/alarm.hpp"
#include "actors/base/connection.hpp"
#include "actors/session/direct_port.hpp"
#include "actors/session/session_lifecycle.hpp"
#include "actors/session/session_mailbox.hpp"

#include "resources/handle/background_work.hpp"

#include "raft/base/prng.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <mutex>
#include <utility>
#include <vector>

namespace atomix::actors {

struct calls_due {};
struct session_tick {
  std::uint64_t alarm = 0;
};
struct session_close {
  bool expires = false;
};
struct events_handled {};
struct session_timer {
  std::uint64_t delay_ms = 0;
  std::function<void()> then;
};

}  // namespace atomix::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::calls_due)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::session_tick)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::session_close)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::events_handled)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::session_timer)

namespace atomix::actors {
namespace {

using session_actor = caf::typed_actor<
    caf::reacts_to<connection_opened>,
    caf::reacts_to<inbound>,
    caf::reacts_to<connection_closed>,
    caf::reacts_to<calls_due>,
    caf::reacts_to<session_tick>,
    caf::reacts_to<session_close>,
    caf::reacts_to<events_handled>,
    caf::reacts_to<session_timer>,
    caf::reacts_to<send_request>,
    caf::reacts_to<serve_requests>,
    caf::reacts_to<open_port>>;

/// Points to null unless the actor is alive. Guarded by `session_options::turn_lock`.
using shared_reads = std::shared_ptr<member_reads*>;

struct session_actor_state {
  static constexpr const char* name = "session";

  net::transport* network = nullptr;
  std::shared_ptr<session_mailbox> mailbox;
  std::optional<forwarding_handler<session_actor>> handler;
  std::optional<session_lifecycle> lifecycle;
  direct_actor port;  // null until it is needed
  alarm next_tick;
  std::multimap<std::uint64_t, std::function<void()>> timers;  // by their time
  shared_reads reads;

  ~session_actor_state() {
    if (reads) *reads = nullptr;
    if (port) caf::anon_send_exit(port, caf::exit_reason::user_shutdown);
  }
};

using session_self = session_actor::stateful_pointer<session_actor_state>;

/// False if the actor is gone.
template <class Message>
bool send_to_session(const caf::weak_actor_ptr& session, Message message) {
  const auto to = caf::actor_cast<session_actor>(session);
  if (to) caf::anon_send(to, std::move(message));
  return static_cast<bool>(to);
}

/// Gives one input to the lifecycle, then sleeps until the next message or deadline.
template <class Input, class... Arguments>
void run_turn(session_self self, Input input, const Arguments&... arguments) {
  auto& s = self->state;
  const std::uint64_t now = now_ms(self);
  // First: after a pause, a deadline counts for more than an answer that has waited.
  while (!s.timers.empty() && s.timers.begin()->first <= now)
    resources::run_callback({"A timer"}, s.timers.extract(s.timers.begin()).mapped());
  ((*s.lifecycle).*input)(arguments..., now);
  s.lifecycle->reads().advance(now);
  const auto due_ms = s.lifecycle->finish_turn();
  if (!due_ms) return self->quit();
  const std::chrono::milliseconds due{
      s.timers.empty() ? *due_ms : std::min(*due_ms, s.timers.begin()->first)};
  s.next_tick.set<session_tick>(self, session_actor{self}, alarm::time_point{due});
}

template <class Order>
void pass_to_port(session_self self, Order& order) {
  auto& s = self->state;
  if (!s.port)
    s.port = self->home_system().spawn(direct_behavior, s.network, s.mailbox->options().callbacks);
  self->send(s.port, std::move(order));
}

session_actor::behavior_type session_behavior(
    session_self self,
    const world& world,
    const std::shared_ptr<session_mailbox>& mailbox,
    const shared_reads& reads) {
  auto& s = self->state;
  s.network = world.network;
  s.mailbox = mailbox;
  s.handler.emplace(session_actor{self});
  // Sessions that share a world must not share a token: it identifies them until they get an id.
  const auto seed = world.seed ^ 0x73657373696f6eULL ^ (self->id() * 0x9e3779b97f4a7c15ULL);
  const auto weak = caf::actor_cast<caf::weak_actor_ptr>(session_actor{self});
  s.lifecycle.emplace(*world.network, *s.handler, *mailbox, seed, [weak] {
    send_to_session(weak, events_handled{});
  });
  s.reads = reads;
  *reads = &s.lifecycle->reads();
  s.next_tick.set<session_tick>(self, session_actor{self}, self->clock().now());
  using life = session_lifecycle;
  return {
      [=](const inbound& in) { run_turn(self, &life::on_frames, in.connection, in.frames); },
      [=](const calls_due&) { run_turn(self, &life::take_calls); },
      [=](const connection_opened& c) { run_turn(self, &life::on_opened, c.connection); },
      [=](const connection_closed& c) { run_turn(self, &life::on_closed, c.connection, c.why); },
      [=](const session_tick& ring) {
        if (self->state.next_tick.rings(ring)) run_turn(self, &life::on_tick);
      },
      [=](const session_close& how) {
        run_turn(self, how.expires ? &life::give_up : &life::begin_close);
      },
      [=](const events_handled&) { run_turn(self, &life::on_events_handled); },
      [=](session_timer& timer) {
        self->state.timers.emplace(now_ms(self) + timer.delay_ms, std::move(timer.then));
        run_turn(self, &life::on_tick);
      },
      [=](send_request& order) { pass_to_port(self, order); },
      [=](serve_requests& order) { pass_to_port(self, order); },
      [=](open_port& order) { pass_to_port(self, order); },
  };
}

/// The users' end of the direct connections.
class direct_proxy final : public direct_port {
 public:
  direct_proxy(caf::weak_actor_ptr session, std::uint64_t seed)
      : direct_port(seed), session_(std::move(session)) {}
  void open(const std::string& address, answer done) override {
    if (!send_to_session(session_, open_port{address, done})) done(session_has_ended());
  }
  void serve(const std::string& name, service handle) override {
    send_to_session(session_, serve_requests{name, std::move(handle)});
  }
  void request(
      const std::string& address,
      const std::string& name,
      std::string content,
      std::chrono::milliseconds timeout,
      answer done) override {
    const auto ms = static_cast<std::uint64_t>(std::max<std::int64_t>(timeout.count(), 0));
    if (!send_to_session(session_, send_request{address, name, std::move(content), ms, done}))
      done(session_has_ended());
  }

 private:
  caf::weak_actor_ptr session_;
};

/// The users' end. Calls only fill the mailbox; one message wakes the actor, however many calls.
class session_proxy final : public session {
 public:
  session_proxy(
      const session_actor& actor,
      std::shared_ptr<session_mailbox> mailbox,
      std::uint64_t seed,
      shared_reads reads)
      : actor_(caf::actor_cast<caf::weak_actor_ptr>(actor)),
        mailbox_(std::move(mailbox)),
        port_(std::make_shared<direct_proxy>(actor_, seed)),
        reads_(std::move(reads)) {}
  ~session_proxy() override {
    if (!caller_) close({});
  }

  [[nodiscard]] std::shared_ptr<invoker> on_behalf_of(const std::string& principal) const override {
    const auto made = std::make_shared<session_proxy>(
        caf::actor_cast<session_actor>(actor_), mailbox_, 0, reads_);
    made->caller_ = std::make_shared<const std::string>(principal);
    return made;
  }

  void command(const resource_name& resource, std::string operation, completion done) override {
    add({false, resource, std::move(operation), consistency::atomic, std::move(done)});
  }
  void query(
      const resource_name& resource,
      std::string operation,
      consistency level,
      completion done) override {
    session_call call{true, resource, std::move(operation), level, std::move(done)};
    const auto& lock = mailbox_->options().turn_lock;
    const auto answer = [&] {
      return *reads_ != nullptr && (*reads_)->answer_directly(call);
    };
    if (!lock || level == consistency::atomic || !lock->try_between_turns(answer))
      add(std::move(call));
  }
  void when_there_is_room(std::function<void(const absl::Status&)> then) override {
    mailbox_->wait_for_room(std::move(then), [this] { send_to_session(actor_, calls_due{}); });
  }
  void call_after(std::chrono::milliseconds delay, const std::function<void()>& then) override {
    const auto ms = static_cast<std::uint64_t>(std::max<std::int64_t>(delay.count(), 0));
    if (!mailbox_->is_over()) send_to_session(actor_, session_timer{ms, then});
  }
  void close(std::function<void()> done) override {
    mailbox_->close(std::move(done), [this] { send_to_session(actor_, session_close{}); });
  }
  void expire() override { send_to_session(actor_, session_close{.expires = true}); }
  listener_id listen(const std::string& resource, event_listener listener) override {
    return mailbox_->listen(resource, std::move(listener));
  }
  listener_id watch_state(state_listener listener) override {
    return mailbox_->watch_state(std::move(listener));
  }
  void forget(listener_id listener) override { mailbox_->forget(listener); }
  [[nodiscard]] std::shared_ptr<direct_port> direct() override { return port_; }
  [[nodiscard]] std::shared_ptr<callback_queue> callbacks() const override {
    return mailbox_->options().callbacks;
  }
  [[nodiscard]] std::shared_ptr<callback_queue> notices() const override {
    return mailbox_->options().notices;
  }
  [[nodiscard]] std::shared_ptr<callback_queue> new_thread() const override {
    const auto& make = mailbox_->options().new_thread;
    return make ? make() : nullptr;
  }
  [[nodiscard]] std::optional<std::chrono::system_clock::time_point> time_of_day() const override {
    const auto read = mailbox_->options().time_of_day;
    return read == nullptr ? std::nullopt : std::optional{read()};
  }
  void finish_before_close(const std::weak_ptr<background_work>& work) override {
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
  }
  [[nodiscard]] cluster_view cluster() const override { return cluster_view{mailbox_->cluster()}; }
  [[nodiscard]] session_id id() const override { return mailbox_->id(); }
  [[nodiscard]] session_state state() const override { return mailbox_->state(); }
  [[nodiscard]] std::string server_errors() const override { return mailbox_->server_errors(); }
  [[nodiscard]] absl::Status last_refusal() const override { return mailbox_->last_refusal(); }

 private:
  void add(session_call&& call) {
    call.caller = caller_;
    mailbox_->add(std::move(call), [this] { send_to_session(actor_, calls_due{}); });
  }

  caf::weak_actor_ptr actor_;
  std::shared_ptr<session_mailbox> mailbox_;
  std::shared_ptr<direct_port> port_;
  shared_reads reads_;
  std::shared_ptr<const std::string> caller_;
  std::mutex work_mutex_;
  std::vector<std::weak_ptr<background_work>> work_;
};

}  // namespace

std::shared_ptr<session> start_session(
    caf::actor_system& system, const world& world, const session_options& options) {
  const auto mailbox = std::make_shared<session_mailbox>(options);
  const auto reads = std::make_shared<member_reads*>(nullptr);
  const session_actor actor = system.spawn(session_behavior, world, mailbox, reads);
  return std::make_shared<session_proxy>(
      actor, mailbox, prng{world.seed ^ actor.id()}.next(), reads);
}

std::shared_ptr<session> ended_session() {
  const auto mailbox = std::make_shared<session_mailbox>(session_options{});
  mailbox->set_state(session_state::closed, session_id{});
  return std::make_shared<session_proxy>(session_actor{}, mailbox, 0, nullptr);
}

}  // namespace atomix::actors
