// SPDX-License-Identifier: Apache-2.0
// The generated calls of a queue, a type with grants and two other types, each with a drawn
// wrapping. In half of the runs, the client also closes its session while a call is open.
#include "sim/service/workload/generated_calls.hpp"
#include "sim/service/workload/library_programs.hpp"

#include "resources/counter/counter.hpp"
#include "resources/counter/machine.hpp"

#include <algorithm>
#include <array>
#include <memory>
#include <string>
#include <utility>

namespace atomix::sim {
namespace {

constexpr std::array<std::string_view, 3> granting_types{
    "lock", "atomix.semaphore", "atomix.shared_lock"};

std::string addition_of(std::int64_t delta) {
  resources::counter::proto::Add op;
  op.set_delta(delta);
  return resources::encode_op<resources::counter::machine::commands>(op);
}

wrapping draw_wrapping(prng& rng, wrapping first) {
  return static_cast<wrapping>(
      rng.between(std::to_underlying(first), std::to_underlying(wrapping::drop)));
}

class giving_up_program final : public generated_calls {
 public:
  giving_up_program(program_parts p, client_holdings& holdings)
      : generated_calls(std::move(p)), holdings_(holdings) {}

  [[nodiscard]] std::string_view name() const override { return "giving-up"; }

 protected:
  void operate() override {
    if (uses().empty()) draw_types();
    prng& rng = parts().rng;
    // From less than a message to an outage.
    const sim_duration delay = (20 * microsecond) << rng.below(16);
    if (rng.chance(1, 16)) return add_and_withdraw(delay);
    const bool closes = has_closes_ && rng.chance(1, 12);
    call_generator& use = *uses()[closes || rng.chance(1, 5) ? 0 : rng.below(uses().size())];
    if (!wrapper().is_settled() || use.has_own_calls()) return finished(absl::OkStatus());
    const bool is_last = has_closes_ && !closes && last_calls_.chance(1, 24);
    const bool ends_by_close = closes || is_last;
    const wrapping how = draw_wrapping(rng, ends_by_close ? wrapping::coroutine : wrapping::none);
    wrapper().choose(how, ends_by_close ? second : delay, is_last);
    use.call(rng);
    wrapper().choose(wrapping::none);
    if (is_last) close();
    if (closes) as_caller().after(delay, [this] { close(); });
  }

 private:
  void close() {
    if (!has_no_session() && !stopping()) parts().leave();
  }

  // All clients draw the same. With its whole repertoire, a queue has fewer removals, and a lock
  // releases what it may hold, which would hide a grant that is left over.
  void draw_types() {
    prng rng = at().rng_for("wrapped types");
    has_closes_ = rng.chance(1, 2);
    const auto types = resource_types();
    const auto wrap = [&](std::string_view type, const char* resource, bool is_modelled) {
      const auto calls = is_modelled ? repertoire::modelled : repertoire::everything;
      use(*std::ranges::find(types, type, &resource_type::name), resource, calls, holdings_);
    };
    wrap("queue", "wrapped queue", rng.chance(2, 3));
    const std::string_view granting = granting_types.at(rng.below(granting_types.size()));
    wrap(granting, "wrapped grants", granting == "lock");
    for (const char* const resource : {"wrapped 1", "wrapped 2"})
      wrap(types[rng.below(types.size())].name, resource, false);
  }

  // The history shows whether a withdrawn command or its substitute counts.
  void add_and_withdraw(sim_duration timeout) {
    static const std::string nothing = addition_of(0);
    const auto is_withdrawn = std::make_shared<bool>(false);
    as_caller().after(timeout, [is_withdrawn] { *is_withdrawn = true; });
    session()->withdrawable_command(
        {"withdrawn", std::string{counter::type_name}},
        addition_of(1),
        [this](const absl::StatusOr<atomix::outcome>& reply) { finished(reply.status()); },
        {[is_withdrawn] { return *is_withdrawn; }, nothing});
  }

  client_holdings& holdings_;
  bool has_closes_ = false;
  prng last_calls_ = at().rng_for("last calls of " + parts().client);
};

}  // namespace

std::unique_ptr<program> make_giving_up_program(program_parts parts, client_holdings& holdings) {
  return std::make_unique<giving_up_program>(std::move(parts), holdings);
}

}  // namespace atomix::sim
