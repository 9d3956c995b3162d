// SPDX-License-Identifier: Apache-2.0
#include "sim/resources/resource_type.hpp"
#include "sim/resources/waiting_calls_of.hpp"

#include "resources/semaphore/machine.hpp"
#include "resources/semaphore/semaphore.hpp"

namespace atomix {

inline std::string fields_of(const semaphore_state& s) {
  return sim::text_of_all(s.permits, s.held, s.waiting);
}

}  // namespace atomix

namespace atomix::sim {
namespace {

namespace semaphore_proto = resources::semaphore::proto;

class semaphore_calls final
    : public granting_calls_of<atomix::semaphore, resources::semaphore::machine> {
 public:
  using granting_calls_of::granting_calls_of;

 private:
  void look() override {
    look_at(
        it().state(consistency::atomic),
        "the semaphore is still in use",
        [](const semaphore_state& s) { return s.held + s.waiting == 0; });
  }
  void request(prng& chance) override {
    const std::uint64_t n = chance.chance(1, 2) ? 1 : chance.below(4);
    const auto limit =
        chance.chance(1, 4) ? std::chrono::milliseconds{} : draw_patience(chance, 500);
    if (chance.chance(1, 3)) {
      return acquire(
          command<semaphore_proto::Acquire>(std::nullopt, n), [&] { return it().acquire(n); });
    }
    acquire(
        command<semaphore_proto::Acquire>(limit, n), [&] { return it().try_acquire(limit, n); });
  }
  void call_other(prng& chance) override {
    const std::uint64_t n = chance.chance(1, 16) ? 1'000'000'001 : chance.below(6);
    if (chance.chance(1, 2))
      return command<semaphore_proto::SetPermits>(n).from(it().set_permits(n));
    const freshness level = draw_level(chance);
    query<semaphore_proto::GetState, semaphore_proto::State>(level).from(it().state(level));
  }
};

}  // namespace

std::unique_ptr<call_generator> generate_semaphore_calls(const generator_parts& parts) {
  return std::make_unique<semaphore_calls>(parts);
}

}  // namespace atomix::sim
