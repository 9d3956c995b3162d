// SPDX-License-Identifier: Apache-2.0
#include "sim/run/shrink.hpp"

#include "sim/run/scenario/scenario_reductions.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace atomix::sim {
namespace {

class shrinker {
 public:
  shrinker(
      const scenario& failing,
      const violation& found,
      const run_options& options,
      const shrink_limits& limits)
      : options_(options),
        limits_(limits),
        result_{failing, found, 0},
        failing_(failing),
        rng_(failing.seed) {
    options_.trace = nullptr;
    options_.checkpoints = false;
  }

  shrunk carry_out() {
    descend(1);
    look_elsewhere();
    descend(noises_max);
    return std::move(result_);
  }

 private:
  // The most noise seeds to try for one step. If a violation needs a coincidence, removing anything
  // shifts the later events and hides it, even if the removed thing did not matter. Other noise may
  // bring it back. Large steps get this many tries at once; small ones only when nothing else
  // works.
  static constexpr std::uint64_t noises_max = 8;
  // The number of parts of the scenario to try if it cannot be shrunk as a whole.
  static constexpr std::size_t parts_max = 1'000;
  // Single items are removed only from lists up to this length. For a longer list that would cost
  // too many tries.
  static constexpr std::size_t chunks_max = 48;

  // A scenario that is small enough to read gets this many tries after its last gain.
  static constexpr std::size_t idle_tries_max = 150;
  // One with many replicas, but at most this many faults and calls, gets a fifth of all tries.
  static constexpr std::size_t few_steps = 4;

  // The steps that make all later tries cheaper come first.
  bool make_smaller() {
    const sim_time before = best().time;
    cut_time();
    skip_time();
    bool smaller = remove_from([](scenario& s) -> auto& { return s.placed; });
    smaller |= remove_clients();
    smaller |= remove_replicas();
    smaller |= thin_out_calls();
    smaller |= remove_from([](scenario& s) -> auto& { return s.faults.faults; });
    smaller |= remove_from([](scenario& s) -> auto& { return s.calls; });
    smaller |= attempt_any(with_one_call_before_a_fault(best()));
    smaller |= calm_down();
    smaller |= take_steps(more_usual);
    smaller |= take_steps(with_fewer_victims);
    shorten_faults();
    begin_earlier();
    // A gain of a few milliseconds is not worth another round: other noise always gives some.
    return smaller || best().time < before / 8 * 7;
  }

  void descend(std::uint64_t noises) {
    noises_ = noises;
    while (!over() && make_smaller()) {
    }
  }

  // Small steps get stuck where the violation needs a coincidence of all that is left. Another part
  // of the scenario may violate the same property with less.
  void look_elsewhere() {
    const std::size_t left = limits_.tries_max - std::min(limits_.tries_max, result_.tries);
    const std::size_t count = std::min(parts_max, left / 2);
    for (std::size_t i = 0; i < count && !over() && !has_few(best()); ++i) {
      const shrunk smallest = result_;
      if (!fails(part_of(failing_, rng_))) continue;
      descend(1);
      if (size_of(best()) >= size_of(smallest.smallest)) {
        result_.smallest = smallest.smallest;
        result_.found = smallest.found;
      }
    }
  }

  static std::size_t steps_of(const scenario& s) {
    return s.faults.faults.size() + s.placed.size() + s.calls.size();
  }
  static std::size_t size_of(const scenario& s) {
    return s.settings->replicas + s.settings->clients + steps_of(s);
  }

  [[nodiscard]] std::uint64_t few_noises() const { return std::max(noises_, noises_max / 2); }
  [[nodiscard]] scenario& best() { return result_.smallest; }
  [[nodiscard]] bool over() const {
    const std::size_t idle = result_.tries - last_gain_.tries;
    const bool gains_no_more =
        idle >= idle_tries_max
        && (has_few(result_.smallest)
            || (last_gain_.steps <= few_steps && idle >= limits_.tries_max / 5));
    return gains_no_more || result_.tries >= limits_.tries_max
           || (limits_.out_of_time && limits_.out_of_time());
  }

  // `look_elsewhere` passes through larger scenarios, which are no gain.
  void note_gain() {
    const std::size_t size = size_of(best());
    if (size > last_gain_.size && !has_few(best())) return;
    if (size != last_gain_.size || best().time < last_gain_.time / 8 * 7)
      last_gain_ = {result_.tries, size, steps_of(best()), best().time};
    if (limits_.progress) limits_.progress(result_.smallest, result_.tries);
  }

  [[nodiscard]] bool same(const violation& v) const {
    if (v.property != result_.found.property) return false;
    // All invariants share one property name, so the source line must match too.
    return v.property != "invariant" || v.where == result_.found.where;
  }

  bool attempt(scenario candidate) { return attempt(std::move(candidate), noises_); }

  bool attempt(scenario candidate, std::uint64_t noises) {
    const std::uint64_t seed = candidate.seed;
    for (std::uint64_t noise = 0; noise < noises && !over(); ++noise) {
      candidate.seed = seed + noise;
      if (fails(candidate)) return true;
    }
    return false;
  }

  bool attempt_any(std::vector<scenario> candidates) {
    return std::ranges::any_of(
        candidates, [&](scenario& each) { return attempt(std::move(each)); });
  }

  // Runs `candidate`. If it shows the same violation, it becomes the best so far.
  bool fails(const scenario& candidate) {
    ++result_.tries;
    // Skip the calm end if the violation was found while faults were on.
    options_.calm_end = result_.found.at >= best().time || candidate.time < best().time;
    std::vector<violation> found = limits_.run_candidate
                                       ? limits_.run_candidate(candidate, options_)
                                       : run(candidate, options_).violations;
    if (found.empty() || !same(found.front())) return false;
    result_.found = std::move(found.front());
    result_.smallest = candidate;
    note_gain();
    return true;
  }

  // Cuts what follows the violation. One that is found in the calm end needs the time before it,
  // but perhaps not all of it.
  void cut_time() {
    cut_what_follows();
    while (best().time > 100 * millisecond
           && attempt(ending_at(best(), best().time / 2), noises_max))
      cut_what_follows();
    for (const std::uint64_t eighths : {7U, 6U, 5U})
      attempt(ending_at(best(), best().time / 8 * eighths));
  }

  void cut_what_follows() {
    const sim_time end = result_.found.at + 1 * millisecond;
    if (end < best().time) attempt(ending_at(best(), end), 1);
  }

  // Cuts out windows of time. Most of what a violation needs happens shortly before it, or long
  // before.
  void skip_time() {
    for (const std::uint64_t share : {2U, 4U, 8U})
      skip_windows(best().time / share, std::max(noises_, noises_max / share));
  }

  void skip_windows(sim_duration window, std::uint64_t noises) {
    sim_time begin = 0;
    while (window > 100 * millisecond && begin + window <= best().time && !over()) {
      if (attempt(without_time(best(), begin, begin + window), noises)) {
        cut_what_follows();
      } else {
        begin += window;
      }
    }
  }

  // Keeps every nth call. Removing chunks leaves silence, but some violations need steady traffic.
  bool thin_out_calls() {
    bool smaller = false;
    for (const std::uint64_t share : {16U, 4U, 2U}) {
      while (best().calls.size() > share
             && (attempt(with_one_call_of(best(), share), few_noises())
                 || fill_sooner(with_one_call_of(best(), share))))
        smaller = true;
    }
    return smaller;
  }

  bool fill_sooner(scenario fewer_calls) {
    return fewer_calls.settings->lower_limits() && attempt(std::move(fewer_calls), few_noises());
  }

  // Removes the quiet time before the first fault or call.
  void begin_earlier() {
    for (sim_duration by = first_start(best()); by > 100 * millisecond; by /= 2) {
      if (by <= first_start(best())) attempt(begun_earlier(best(), by));
    }
  }

  template <class List>
  bool remove_from(List list_of) {
    bool smaller = false;
    std::size_t chunk = std::max<std::size_t>(1, list_of(best()).size() / 2);
    while (chunk > 0 && !over()) {
      bool removed = false;
      // Work from the end: the last items matter least for reaching the state, and most for showing
      // it.
      for (std::size_t end = list_of(best()).size(); end > 0 && !over();) {
        const std::size_t begin = end > chunk ? end - chunk : 0;
        const std::size_t last = std::min(end, list_of(best()).size());
        const std::uint64_t share =
            noises_max * chunk / std::max<std::size_t>(1, list_of(best()).size());
        removed |= attempt(
            without_items(best(), list_of, std::min(begin, last), last),
            std::clamp(share, noises_, noises_max));
        end = begin;
      }
      smaller |= removed;
      if (!removed || chunk > 1) chunk /= 2;
      if (chunk * chunks_max < list_of(best()).size()) break;
    }
    return smaller;
  }

  bool remove_clients() {
    bool smaller = false;
    for (std::size_t i = best().settings->clients; i-- > 0 && best().settings->clients > 1;)
      smaller |= attempt(without_client(best(), i), few_noises());
    return smaller;
  }

  bool remove_replicas() {
    bool smaller = false;
    while (best().settings->replicas > 1 && attempt(without_last_replica(best()), few_noises()))
      smaller = true;
    return smaller;
  }

  bool calm_down() {
    bool smaller = false;
    if (!best().calm_noise) smaller = attempt(calmed(best()));
    if (scenario healed = best(); healed.settings->heal_all())
      smaller |= attempt(std::move(healed));
    if (best().settings->drift_ppm != 0) {
      scenario candidate = best();
      candidate.settings->drift_ppm = 0;
      smaller |= attempt(std::move(candidate));
    }
    return smaller;
  }

  // Takes steps for as long as one of the scenarios that `steps_from` offers still fails.
  bool take_steps(std::vector<scenario> (*steps_from)(const scenario&)) {
    bool smaller = false;
    while (attempt_any(steps_from(best())))
      smaller = true;
    return smaller;
  }

  void shorten_faults() {
    for (std::size_t i = 0; i < best().faults.faults.size(); ++i) {
      while (best().faults.faults[i].duration > 2 * millisecond) {
        scenario candidate = best();
        candidate.faults.faults[i].duration /= 2;
        if (!attempt(std::move(candidate))) break;
      }
    }
  }

  struct gain {
    std::size_t tries = 0;
    std::size_t size = 0;
    std::size_t steps = 0;
    sim_time time = 0;
  };

  run_options options_;
  const shrink_limits& limits_;
  std::uint64_t noises_ = 1;  ///< noise seeds to try for each step
  shrunk result_;
  const scenario& failing_;
  gain last_gain_{0, size_of(failing_), steps_of(failing_), failing_.time};
  prng rng_;  ///< picks the parts for `look_elsewhere`
};

}  // namespace

shrunk shrink(
    const scenario& failing,
    const violation& found,
    const run_options& options,
    const shrink_limits& limits) {
  return shrinker{failing, found, options, limits}.carry_out();
}

}  // namespace atomix::sim
