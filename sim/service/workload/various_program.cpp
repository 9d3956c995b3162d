// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/listener_check.hpp"
#include "sim/service/workload/generated_calls.hpp"
#include "sim/service/workload/resource_program.hpp"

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

class various_program final : public generated_calls {
 public:
  various_program(program_parts p, client_holdings& holdings)
      : generated_calls(std::move(p)), noise_(at().rng_for("listeners of " + parts().client)) {
    for (const resource_type& type : resource_types()) {
      const std::string name = "odd " + std::string{type.name};
      use(type, name, repertoire::everything, holdings);
    }
  }

  [[nodiscard]] std::string_view name() const override { return "various"; }
  void unbind() override {
    for (std::size_t i = 0; i < subscriptions_.size(); ++i)
      drop(i);
    generated_calls::unbind();
  }
  // Some listeners are created during an outage.
  void go_on_in_next_session() override {
    generated_calls::go_on_in_next_session();
    if (noise_.chance(1, 2)) static_cast<void>(listen(draw_resource(noise_), noise_));
  }

 protected:
  void operate() override {
    prng& rng = parts().rng;
    if (rng.chance(1, 64)) return leave();
    if (rng.chance(1, 64)) return mistake_one_for_another();
    call_generator& use = draw_resource(rng);
    if (rng.chance(1, 20)) return use.remove();
    if (rng.chance(1, 64)) return use.wait_for_events();
    if (rng.chance(1, 8)) use.change_default_level(rng);
    const listener_check* const added = rng.chance(1, 6) ? listen(use, rng) : nullptr;
    if (added != nullptr) return added->wait_until_ready();
    use.call(rng);
  }

 private:
  // Half of the calls go to one resource for some seconds, so that clients contend for it. In half
  // of the runs it gets most calls, and stays the same: then outages hit the state that handles
  // keep about it.
  [[nodiscard]] call_generator& draw_resource(prng& rng) {
    const bool stays = first_favourite_ >= favourites / 2;
    if (rng.chance(1, stays ? 8 : 2)) return *uses()[rng.below(uses().size())];
    return *uses()[(first_favourite_ + (stays ? 0 : at().now() / (4 * second))) % uses().size()];
  }

  // Closes the session, including its pending calls and listeners.
  void leave() {
    parts().leave();
    finished(absl::OkStatus());
  }

  // Deletes a resource through a handle of the wrong type. The resource must stay intact.
  void mistake_one_for_another() {
    const auto types = resource_types();
    const std::size_t one = parts().rng.below(types.size());
    const std::size_t other = (one + 1) % types.size();
    const any_resource mistaken{
        session(), "odd " + std::string{types[one].name}, types[other].name};
    wait_for_call(as_caller(), mistaken.destroy());
  }

  // There are several subscriptions, so one change may reach a session twice. Null if the type has
  // no listeners.
  [[nodiscard]] const listener_check* listen(call_generator& use, prng& rng) {
    const std::size_t which = rng.below(subscriptions_.size());
    const auto check = std::make_shared<listener_check>(as_caller(), rng.chance(1, 2));
    subscription fresh = use.listen(rng, check);
    if (!fresh.is_active()) return nullptr;
    check->watch(fresh);
    drop(which);
    subscriptions_[which] = std::move(fresh);
    checks_[which] = check;
    return check.get();
  }

  void drop(std::size_t which) {
    subscriptions_[which].cancel();
    if (const auto check = std::exchange(checks_[which], nullptr)) check->end();
  }

  static constexpr std::size_t subscriptions_max = 4;
  static constexpr std::uint64_t favourites = 1U << 16U;

  prng noise_;
  std::uint64_t first_favourite_ = at().rng_for("favourite resource").below(favourites);
  std::array<subscription, subscriptions_max> subscriptions_;
  std::array<std::shared_ptr<listener_check>, subscriptions_max> checks_;
};

}  // namespace

std::unique_ptr<program> make_various_program(program_parts parts, client_holdings& holdings) {
  return std::make_unique<various_program>(std::move(parts), holdings);
}

}  // namespace atomix::sim
