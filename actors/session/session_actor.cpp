// SPDX-License-Identifier: Apache-2.0
#include "actors/session/session_actor.hpp"

#include "actors/base/alarm.hpp"
#include "actors/session/session_lifecycle.hpp"

#include <algorithm>
#include <chrono>
#include <map>

namespace atomix::actors {
namespace {

/// Ends a session whose actor is killed before its first step. After that step, the lifecycle does.
class unstarted_session {
 public:
  explicit unstarted_session(std::shared_ptr<session_mailbox> mailbox)
      : mailbox_(std::move(mailbox)) {}
  unstarted_session(const unstarted_session&) = delete;
  unstarted_session& operator=(const unstarted_session&) = delete;
  ~unstarted_session() {
    if (mailbox_ == nullptr) return;
    mailbox_->set_state(session_state::closed, session_id{});
    mailbox_->take_unsent().fail(session_has_ended());
    mailbox_->confirm_close();
  }

  [[nodiscard]] std::shared_ptr<session_mailbox> start() { return std::move(mailbox_); }

 private:
  std::shared_ptr<session_mailbox> mailbox_;
};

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

/// Gives one input to the lifecycle, then sleeps until the next message or deadline.
template <class Input, class... Arguments>
void run_turn(session_self self, Input input, const Arguments&... arguments) {
  auto& s = self->state;
  const std::uint64_t now = now_ms(self);
  // Timers run first: after a pause, an expired deadline outranks an answer that has waited.
  while (!s.timers.empty() && s.timers.begin()->first <= now)
    resources::run_callback({"A timer"}, s.timers.extract(s.timers.begin()).mapped());
  ((*s.lifecycle).*input)(arguments..., now);
  s.lifecycle->reads().advance(now);
  const auto due_ms = s.lifecycle->finish_turn(now);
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
    const std::shared_ptr<unstarted_session>& session,
    const shared_reads& reads) {
  auto& s = self->state;
  s.network = world.network;
  s.mailbox = session->start();
  s.handler.emplace(session_actor{self});
  // Sessions that share a world must not share a token: it identifies them until they get an id.
  const auto seed = world.seed ^ 0x73657373696f6eULL ^ (self->id() * 0x9e3779b97f4a7c15ULL);
  const auto weak = caf::actor_cast<caf::weak_actor_ptr>(session_actor{self});
  s.lifecycle.emplace(*world.network, *s.handler, *s.mailbox, seed, [weak] {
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

}  // namespace

session_actor spawn_session_actor(
    caf::actor_system& system,
    const world& world,
    const std::shared_ptr<session_mailbox>& mailbox,
    const shared_reads& reads) {
  return system.spawn(session_behavior, world, std::make_shared<unstarted_session>(mailbox), reads);
}

}  // namespace atomix::actors
