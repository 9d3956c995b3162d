// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/resource_type.hpp"
#include "sim/service/resources/waiting_calls_of.hpp"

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
  // Deletions and temporary handles set totals too, of at most 3.
  [[nodiscard]] std::uint64_t total_since(call_moment moment) const override {
    return std::max<std::uint64_t>(beliefs().largest_total_since(moment), has_everything() ? 3 : 0);
  }
  void look() override {
    look_at(
        it().state(consistency::atomic),
        "the semaphore is still in use",
        [](const semaphore_state& s) { return s.held + s.waiting == 0; });
  }
  void request(prng& rng) override {
    const std::uint64_t n = rng.chance(1, 2) ? 1 : rng.below(4);
    const auto limit = rng.chance(1, 4) ? std::chrono::milliseconds{} : draw_timeout(rng, 500);
    const auto wait = rng.chance(1, 3) ? std::nullopt : std::optional{limit};
    if (has_everything() && rng.chance(1, is_temporary() ? 2 : 8)) {
      const std::uint64_t total = rng.chance(3, 4) ? 3 : rng.below(3);
      const auto expected = wait ? command<semaphore_proto::AcquireOfTotal>(limit, n, total)
                                 : command<semaphore_proto::AcquireOfTotal>(std::nullopt, n, total);
      return request_by(it().temporary(total), expected, wait, n);
    }
    const auto expected = wait ? command<semaphore_proto::Acquire>(limit, n, is_temporary())
                               : command<semaphore_proto::Acquire>(std::nullopt, n, is_temporary());
    request_by(it(), expected, wait, n);
  }
  void request_by(
      const atomix::semaphore& s,
      const expected_call& expected,
      std::optional<std::chrono::milliseconds> wait,
      std::uint64_t n) {
    if (!wait) return acquire(expected, n, [&] { return s.acquire(n); });
    acquire(expected, n, [&] { return s.try_acquire(*wait, n); });
  }
  void call_other(prng& rng) override {
    if (has_everything() && rng.chance(1, 4)) {
      const std::chrono::milliseconds limit{rng.below(100)};
      const std::uint64_t permits = rng.between(1, 3);
      hold_in_vain(command<semaphore_proto::Acquire>(limit, permits, is_temporary()), [&] {
        return it().hold(limit, permits);
      });
    }
    const std::uint64_t n = rng.chance(1, 16) ? 1'000'000'001 : rng.below(6);
    // A semaphore whose total was set is never removed, so temporary handles seldom set it.
    if (rng.chance(1, is_temporary() ? 16 : 2)) {
      return command<semaphore_proto::SetPermits>(n).from(
          noted(it().set_permits(n), beliefs().begin_change_of_total(n)));
    }
    const freshness level = draw_level(rng);
    if (has_everything() && rng.chance(1, 3))
      return command<semaphore_proto::Prune, waiting_proto::Answer>().from(it().prune());
    query<semaphore_proto::GetState, semaphore_proto::State>(level).from(it().state(level));
  }
};

}  // namespace

std::unique_ptr<call_generator> generate_semaphore_calls(const generator_parts& parts) {
  return std::make_unique<semaphore_calls>(parts);
}

}  // namespace atomix::sim
