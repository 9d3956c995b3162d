// SPDX-License-Identifier: Apache-2.0
#include "actors/program/loop_alarm.hpp"

#include <caf/actor_system.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/send.hpp>

#include <algorithm>
#include <set>

namespace atomix::actors {
namespace {

class actor_alarm final : public loop_alarm {
 public:
  explicit actor_alarm(caf::actor_system& system) : system_(system) {
    // CAF dereferences a null pointer for an actor function without arguments.
    const auto serve = [](const std::weak_ptr<actor_alarm*>& owner) -> caf::behavior {
      return [owner](std::int64_t due_ns) {
        if (const auto self = owner.lock()) (*self)->on_message(duration{due_ns});
      };
    };
    actor_ = system.spawn(serve, std::weak_ptr{self_});
  }

  [[nodiscard]] duration now() const override { return system_.clock().now().time_since_epoch(); }

  void set(duration due) override {
    if (!pending_.empty() && *pending_.begin() <= due) return;
    pending_.insert(due);
    // With a delay, however short, sockets have their turn first.
    const duration delay = std::max(due - now(), duration{1});
    caf::delayed_anon_send(actor_, delay, std::int64_t{due.count()});
  }

 private:
  void on_message(duration due) {
    pending_.erase(due);
    ring();
  }

  caf::actor_system& system_;
  std::set<duration> pending_;  // CAF cannot take a delayed message back
  std::shared_ptr<actor_alarm*> self_ = std::make_shared<actor_alarm*>(this);
  caf::actor actor_;
};

}  // namespace

std::unique_ptr<loop_alarm> make_actor_alarm(caf::actor_system& system) {
  return std::make_unique<actor_alarm>(system);
}

}  // namespace atomix::actors
