// SPDX-License-Identifier: Apache-2.0
#include "sim/workload/generated_calls.hpp"
#include "sim/workload/resource_program.hpp"

#include "resources/handle/subscription.hpp"

#include <array>
#include <memory>
#include <string>
#include <utility>

namespace atomix::sim {
namespace {

/// A handle whose type may differ from the type of the named resource.
class any_resource : public handle {
 public:
  any_resource(std::shared_ptr<invoker> session, std::string name, std::string_view type)
      : handle(std::move(session), std::move(name), type) {}
};

/// Checks that a subscription gets its events in order, and none after it is cancelled.
class told_changes {
 public:
  told_changes(findings& f, std::string client) : findings_(f), client_(std::move(client)) {}
  void drop() { is_wanted_ = false; }
  /// Records an event. Returns whether the subscription is still active.
  bool hear(index_t at) {
    if (!is_wanted_)
      findings_.add("events", "event delivered after its subscription ended", client_);
    if (at.is_none() || at < last_)
      findings_.add("events", "events delivered out of order", client_);
    last_ = at;
    return is_wanted_;
  }

 private:
  findings& findings_;
  std::string client_;
  bool is_wanted_ = true;
  index_t last_;
};

class various_program final : public generated_calls {
 public:
  various_program(program_parts p, client_holdings& holdings) : generated_calls(std::move(p)) {
    for (const resource_type& type : resource_types()) {
      const std::string name = "odd " + std::string{type.name};
      use(type, name, repertoire::everything, holdings);
    }
  }

  [[nodiscard]] std::string_view name() const override { return "various"; }
  void bind(const std::shared_ptr<invoker>& session) override {
    session_ = session;
    generated_calls::bind(session);
  }
  void unbind() override {
    for (std::size_t i = 0; i < subscriptions_.size(); ++i)
      drop(i);
    generated_calls::unbind();
    session_.reset();
  }

 protected:
  void operate() override {
    prng& chance = parts().chance;
    if (chance.chance(1, 64)) return leave();
    if (chance.chance(1, 64)) return mistake_one_for_another();
    call_generator& use = *uses()[chance.below(uses().size())];
    if (chance.chance(1, 20)) return wait_for(use.remove());
    if (chance.chance(1, 10) && listen(use)) return;
    use.call(chance);
  }

 private:
  // Closes the session, including its pending calls and listeners.
  void leave() {
    began();
    parts().leave();
    finished(absl::OkStatus());
  }

  // Deletes a resource through a handle of the wrong type. The resource must stay intact.
  void mistake_one_for_another() {
    const auto types = resource_types();
    const std::size_t one = parts().chance.below(types.size());
    const std::size_t other = (one + 1) % types.size();
    const any_resource mistaken{session_, "odd " + std::string{types[one].name}, types[other].name};
    wait_for(mistaken.remove());
  }

  // There are two subscriptions, so one change may reach a session twice. Half of the listeners
  // read the resource as soon as they get an event; the read must include that change.
  bool listen(call_generator& use) {
    const std::size_t which = parts().chance.below(subscriptions_.size());
    const bool looks = parts().chance.chance(1, 2);
    const auto told = std::make_shared<told_changes>(parts().found, parts().client);
    subscription fresh =
        use.listen(parts().chance, [told, looks](index_t at) { return told->hear(at) && looks; });
    if (!fresh.is_active()) return false;
    drop(which);
    subscriptions_[which] = std::move(fresh);
    told_[which] = told;
    wait_for(subscriptions_[which].ready());
    return true;
  }
  void drop(std::size_t which) {
    subscriptions_[which].cancel();
    if (const auto told = std::exchange(told_[which], nullptr)) told->drop();
  }

  std::shared_ptr<invoker> session_;
  std::array<subscription, 2> subscriptions_;
  std::array<std::shared_ptr<told_changes>, 2> told_;
};

}  // namespace

std::unique_ptr<program> make_various_program(program_parts parts, client_holdings& holdings) {
  return std::make_unique<various_program>(std::move(parts), holdings);
}

}  // namespace atomix::sim
