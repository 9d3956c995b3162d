// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/roles/sdk/test_schedule.hpp"

#include "sim/world/engine/random_delay.hpp"
#include "sim/world/nodes/fault_history.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace atomix::guest {

namespace {

std::string template_of(const std::string& path) {
  const std::string name = name_of_test(path);
  return name.substr(0, name.find('/'));
}

std::vector<test_command> draw_template(const std::vector<sim::user_node>& nodes, prng& rng) {
  std::map<std::string, std::vector<test_command>> all;
  for (std::size_t node = 0; node < nodes.size(); ++node) {
    for (const std::string& path : nodes[node].test_commands) {
      if (const auto kind = kind_of_test(path))
        all[template_of(path)].push_back({node, path, *kind});
    }
  }
  if (all.empty()) return {};
  return std::next(all.begin(), static_cast<std::ptrdiff_t>(rng.below(all.size())))->second;
}

}  // namespace

test_schedule& test_schedule::of(const sim::guest_link& link) {
  auto& shared = link.stage.shared<std::optional<test_schedule>>();
  return shared ? *shared : shared.emplace(link.stage, link.parts.world.rng_for("test commands"));
}

test_schedule::test_schedule(sim::guest_stage& stage, prng rng)
    : stage_(stage),
      rng_(rng),
      commands_(draw_template(stage.nodes(), rng_)),
      lacks_setup_complete_(
          std::ranges::any_of(stage.nodes(), &sim::user_node::awaits_setup_complete)) {
  using enum test_kind;
  if (draw({parallel_driver, serial_driver}) == nullptr || rng_.chance(1, 2))
    singleton_ = draw({singleton_driver});
  drivers_max_ = std::size_t{1} << rng_.below(4);
  mean_pause_ = (125 * sim::millisecond) << rng_.below(4);
  // A singleton is a whole test, so it mostly runs to its end.
  const bool has_reason_to_wait = draw({finally}) != nullptr || singleton_ != nullptr;
  kills_drivers_ = draw({eventually}) != nullptr && (!has_reason_to_wait || rng_.chance(1, 3));
  enter(commands_.empty() && !lacks_setup_complete_ ? step::done : step::setup);
}

const test_command* test_schedule::draw(
    std::initializer_list<test_kind> kinds, std::optional<std::size_t> node) {
  std::vector<const test_command*> fitting;
  for (const test_command& each : commands_) {
    if (std::ranges::contains(kinds, each.kind) && node.value_or(each.node) == each.node)
      fitting.push_back(&each);
  }
  return fitting.empty() ? nullptr : fitting[rng_.below(fitting.size())];
}

void test_schedule::enter(step next, const test_command* awaited) {
  step_ = next;
  awaited_ = awaited;
  const auto phase = next < step::driving ? sim::guest_phase::set_up : sim::guest_phase::settled;
  stage_.hold_before(next == step::done ? std::nullopt : std::optional{phase});
}

bool test_schedule::on_setup_complete() {
  lacks_setup_complete_ = false;
  return !std::exchange(has_setup_complete_, true);
}

bool test_schedule::awaits_setup_complete() const {
  return lacks_setup_complete_ && stage_.have_all_arrived(sim::guest_phase::set_up);
}

std::size_t test_schedule::running_drivers() {
  using enum test_kind;
  return running_[parallel_driver] + running_[serial_driver] + running_[singleton_driver];
}

void test_schedule::advance() {
  using enum test_kind;
  if (step_ == step::setup && !lacks_setup_complete_
      && stage_.have_all_arrived(sim::guest_phase::set_up))
    enter(step::first, draw({first}));
  if (step_ == step::first && awaited_ == nullptr) enter(step::driving);
  if (step_ == step::driving && stage_.calm_since()) enter(step::draining);
  if (step_ == step::draining && running_drivers() + running_[anytime] == 0
      && stage_.have_all_arrived(sim::guest_phase::recovered)) {
    const test_command* const last =
        are_drivers_whole_ && !kills_drivers_ ? draw({finally}) : nullptr;
    enter(step::last, last != nullptr ? last : draw({eventually}));
  }
  if (step_ == step::last && awaited_ == nullptr) enter(step::done);
}

// A serial driver needs all others to end first. It holds them up only while its node asks.
const test_command* test_schedule::take_driver(std::size_t node, sim::sim_time now) {
  using enum test_kind;
  if (singleton_ != nullptr) {
    return singleton_->node == node && !std::exchange(has_begun_singleton_, true) ? singleton_
                                                                                  : nullptr;
  }
  turn& own = driver_turns_[node];
  if (now < own.at || running_[serial_driver] != 0) return nullptr;
  if (own.next == nullptr) own.next = draw({parallel_driver, serial_driver}, node);
  if (own.next == nullptr) return nullptr;
  if (own.next->kind == serial_driver && running_drivers() != 0) {
    serial_waits_until_ = now + 250 * sim::millisecond;
    return nullptr;
  }
  if (own.next->kind == parallel_driver
      && (now < serial_waits_until_ || running_drivers() >= drivers_max_))
    return nullptr;
  own.at = now + sim::draw_exponential(rng_, mean_pause_);
  return std::exchange(own.next, nullptr);
}

const test_command* test_schedule::take_anytime(std::size_t node, sim::sim_time now) {
  constexpr std::size_t running_max = 2;
  turn& own = anytime_turns_[node];
  if (now < own.at || running_[test_kind::anytime] >= running_max) return nullptr;
  own.at = now + sim::draw_exponential(rng_, 4 * mean_pause_);
  return draw({test_kind::anytime}, node);
}

const test_command* test_schedule::take(std::size_t node, sim::sim_time now) {
  const test_command* due = nullptr;
  if (awaited_ != nullptr) {
    if (awaited_->node == node && running_[awaited_->kind] == 0) due = awaited_;
  } else if (step_ == step::driving && stage_.shared<sim::fault_history>().have_faults_begun()) {
    due = take_driver(node, now);
    if (due == nullptr) due = take_anytime(node, now);
  }
  if (due != nullptr) ++running_[due->kind];
  return due;
}

// A first or last command that has ended with its node runs again.
void test_schedule::on_end(const test_command& ended, bool is_whole) {
  --running_[ended.kind];
  if (&ended == awaited_) {
    if (is_whole) awaited_ = nullptr;
  } else if (ended.kind != test_kind::anytime) {
    are_drivers_whole_ = are_drivers_whole_ && is_whole;
  }
}

}  // namespace atomix::guest
