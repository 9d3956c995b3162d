// SPDX-License-Identifier: Apache-2.0
#include "actors/session/session.hpp"

#include "actors/session/session_answers.hpp"
#include "actors/session/session_deadlines.hpp"
#include "actors/session/session_end.hpp"
#include "actors/session/session_link.hpp"
#include "actors/session/session_state.hpp"
#include "actors/session/session_traffic.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <chrono>
#include <utility>

namespace atomix::actors {
namespace {

void on_frames(session_self self, inbound& in) {
  auto& s = self->state;
  if (in.connection != s.link.connection || s.link.phase == link_phase::idle) return;
  const auto now = now_ms(self);
  // After a long pause, replies may belong to a session that the cluster considers expired.
  if (end_if_overdue(self, now)) return;
  s.link.heard_ms = now;
  for (const auto& f : in.frames) {
    if (in.connection != s.link.connection || s.link.phase == link_phase::idle) return;
    const auto bytes = f.payload.view();
    const auto size = static_cast<int>(bytes.size());
    if (f.type == net::frame_type::responses) {
      wire::ResponseBatch batch;
      if (batch.ParseFromArray(bytes.data(), size)) on_responses(self, batch);
    } else if (f.type == net::frame_type::server_hello) {
      wire::ServerHello hello;
      if (hello.ParseFromArray(bytes.data(), size)) on_server_hello(self, hello);
    } else if (f.type == net::frame_type::refusal) {
      wire::Refusal refusal;
      if (refusal.ParseFromArray(bytes.data(), size)) on_refusal(self, refusal);
    }
  }
}

void on_gone(session_self self, const connection_closed& c) {
  auto& s = self->state;
  if (c.connection != s.link.connection || s.link.phase == link_phase::idle) return;
  on_link_ended(self, c.why);
}

// Ends the turn. The session sleeps until the next message or deadline.
void finish_turn(session_self self) {
  offer_room(self);
  flush(self);
  auto& s = self->state;
  if (is_over(s)) return;
  const std::chrono::milliseconds due{deadlines::next(s)};
  s.next_tick.set<session_tick>(self, session_actor{self}, alarm::time_point{due});
}

template <class Order>
void pass_to_port(session_self self, Order& order) {
  auto& s = self->state;
  if (!s.port) s.port = self->home_system().spawn(direct_behavior, s.world, s.options.callbacks);
  self->send(s.port, std::move(order));
}

session_actor::behavior_type session_behavior(
    session_self self,
    const world& world,
    const session_options& options,
    const std::shared_ptr<session_mailbox>& mailbox) {
  auto& s = self->state;
  s.world = world;
  s.options = options;
  s.mailbox = mailbox;
  // Sessions that share a world must not share a token: it identifies them until they get an id.
  s.random = prng{world.seed ^ 0x73657373696f6eULL ^ (self->id() * 0x9e3779b97f4a7c15ULL)};
  s.search.next = s.random.below(options.servers.size());
  s.handler = std::make_unique<forwarding_handler<session_actor>>(session_actor{self});
  s.next_tick.set<session_tick>(self, session_actor{self}, self->clock().now());
  return {
      [=](inbound& in) {
        on_frames(self, in);
        finish_turn(self);
      },
      [=](const calls_due&) {
        take_calls(self);
        finish_turn(self);
      },
      [=](const connection_opened& c) {
        on_opened(self, c.connection);
        finish_turn(self);
      },
      [=](const connection_closed& c) {
        on_gone(self, c);
        finish_turn(self);
      },
      [=](const session_tick& ring) {
        if (!self->state.next_tick.rings(ring)) return;
        on_tick(self);
        finish_turn(self);
      },
      [=](const session_close&) {
        begin_close(self);
        finish_turn(self);
      },
      [=](const events_taken&) {
        acknowledge_awaited(self);
        finish_turn(self);
      },
      [=](send_request& order) { pass_to_port(self, order); },
      [=](serve_requests& order) { pass_to_port(self, order); },
      [=](open_port& order) { pass_to_port(self, order); },
  };
}

/// The users' end of the direct connections.
class direct_proxy final : public direct_port {
 public:
  explicit direct_proxy(caf::weak_actor_ptr session) : session_(std::move(session)) {}
  void open(const std::string& address, answer done) override {
    if (!tell(open_port{address, done})) done(session_has_ended());
  }
  void serve(const std::string& name, service handle) override {
    static_cast<void>(tell(serve_requests{name, std::move(handle)}));
  }
  void request(
      const std::string& address,
      const std::string& name,
      std::string content,
      std::chrono::milliseconds patience,
      answer done) override {
    const auto patience_ms =
        static_cast<std::uint64_t>(std::max<std::int64_t>(patience.count(), 0));
    if (!tell(send_request{address, name, std::move(content), patience_ms, done}))
      done(session_has_ended());
  }

 private:
  template <class Order>
  [[nodiscard]] bool tell(Order order) {
    const auto to = caf::actor_cast<session_actor>(session_);
    if (to) caf::anon_send(to, std::move(order));
    return static_cast<bool>(to);
  }
  caf::weak_actor_ptr session_;
};

/// The users' end. Calls only fill the mailbox; one message wakes the actor, however many calls.
class session_proxy final : public session {
 public:
  session_proxy(
      const session_actor& actor,
      const session_options& options,
      std::shared_ptr<session_mailbox> mailbox)
      : actor_(caf::actor_cast<caf::weak_actor_ptr>(actor)),
        options_(options),
        mailbox_(std::move(mailbox)) {}
  ~session_proxy() override { close({}); }

  void command(const resource_name& resource, std::string operation, completion done) override {
    call({false, resource, std::move(operation), consistency::atomic, std::move(done)});
  }
  void query(
      const resource_name& resource,
      std::string operation,
      consistency level,
      completion done) override {
    call({true, resource, std::move(operation), level, std::move(done)});
  }
  listener_id listen(const std::string& resource, event_listener listener) override {
    const std::lock_guard lock{mailbox_->mutex};
    const listener_id id{++mailbox_->last_listener};
    mailbox_->listeners[resource][id] = std::move(listener);
    return id;
  }
  listener_id watch_state(state_listener listener) override {
    listener_id id;
    session_state now{};
    std::uint64_t number = 0;
    const auto watcher = std::make_shared<state_watcher>();
    watcher->listener = std::move(listener);
    {
      const std::lock_guard lock{mailbox_->mutex};
      id = listener_id{++mailbox_->last_listener};
      now = mailbox_->state;
      number = mailbox_->state_number;
      if (!is_over(*mailbox_)) mailbox_->watchers[id] = watcher;
    }
    watcher->tell(number, now);
    return id;
  }
  void forget(listener_id listener) override {
    // Destroy the listener outside the lock: it may own the last copy of a handle, whose
    // destructor calls `forget` again.
    std::shared_ptr<state_watcher> watcher;
    event_listener ears;
    const std::lock_guard lock{mailbox_->mutex};
    if (const auto at = mailbox_->watchers.find(listener); at != mailbox_->watchers.end()) {
      watcher = std::move(at->second);
      mailbox_->watchers.erase(at);
    }
    for (auto i = mailbox_->listeners.begin(); i != mailbox_->listeners.end(); ++i) {
      const auto at = i->second.find(listener);
      if (at == i->second.end()) continue;
      ears = std::move(at->second);
      i->second.erase(at);
      if (i->second.empty()) mailbox_->listeners.erase(i);
      return;
    }
  }
  void close(std::function<void()> done) override {
    {
      const std::lock_guard lock{mailbox_->mutex};
      mailbox_->closing = true;
      if (!is_over(*mailbox_)) {
        if (done) mailbox_->closers.push_back(std::move(done));
        return tell(session_close{});
      }
    }
    if (done) done();
  }
  void when_there_is_room(std::function<void(const absl::Status&)> then) override {
    {
      const std::lock_guard lock{mailbox_->mutex};
      auto& m = *mailbox_;
      if (!is_over(m) && !m.closing) {
        m.room.push_back(std::move(then));
        if (!std::exchange(m.calls_queued, true)) tell(calls_due{});
        return;
      }
    }
    then(session_has_ended());
  }
  [[nodiscard]] std::shared_ptr<direct_port> direct() override {
    return std::make_shared<direct_proxy>(actor_);
  }
  [[nodiscard]] std::shared_ptr<callback_queue> callbacks() const override {
    return options_.callbacks;
  }
  [[nodiscard]] std::shared_ptr<callback_queue> notices() const override {
    return options_.notices;
  }
  [[nodiscard]] session_id id() const override {
    const std::lock_guard lock{mailbox_->mutex};
    return mailbox_->id;
  }
  [[nodiscard]] session_state state() const override {
    const std::lock_guard lock{mailbox_->mutex};
    return mailbox_->state;
  }
  [[nodiscard]] std::string server_errors() const override {
    const std::lock_guard lock{mailbox_->mutex};
    std::string all;
    for (const auto& [server, why] : mailbox_->server_errors)
      absl::StrAppend(&all, all.empty() ? "" : "; ", server.to_string(), ": ", why);
    return all;
  }

 private:
  // Called under the lock while the session is alive, so the actor is alive too.
  template <class Message>
  void tell(Message m) {
    if (const auto to = caf::actor_cast<session_actor>(actor_)) caf::anon_send(to, std::move(m));
  }

  void call(session_call c) {
    absl::Status refused;
    {
      const std::lock_guard lock{mailbox_->mutex};
      auto& m = *mailbox_;
      const auto bytes = m.calls_bytes + size_of(c);
      // The actor limits the calls it has taken; this limits those that wait for an open session.
      const bool fits = m.calls.size() < options_.outstanding_max
                        && (m.calls.empty() || bytes <= options_.outstanding_bytes_max);
      const bool ends = is_over(m) || m.closing;
      if (!ends && fits) {
        m.calls.push_back(std::move(c));
        m.calls_bytes = bytes;
        if (!std::exchange(m.calls_queued, true)) tell(calls_due{});
        return;
      }
      refused = ends ? session_has_ended() : too_many_calls(options_);
    }
    c.done(refused);
  }

  caf::weak_actor_ptr actor_;
  session_options options_;
  std::shared_ptr<session_mailbox> mailbox_;
};

}  // namespace

std::shared_ptr<session> start_session(
    caf::actor_system& system, const world& world, const session_options& options) {
  auto mailbox = std::make_shared<session_mailbox>();
  mailbox->reopens = options.reopen;
  const auto actor = system.spawn(session_behavior, world, options, mailbox);
  return std::make_shared<session_proxy>(actor, options, std::move(mailbox));
}

std::shared_ptr<session> ended_session() {
  auto mailbox = std::make_shared<session_mailbox>();
  mailbox->state = session_state::closed;
  return std::make_shared<session_proxy>(session_actor{}, session_options{}, std::move(mailbox));
}

}  // namespace atomix::actors
