// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/models/distinct_queue.hpp"

#include "raft/base/check.hpp"

#include <algorithm>
#include <set>
#include <tuple>

namespace atomix::checker {

distinct_queue::distinct_queue(const part& p, discipline d)
    : part_(p), fifo_(d == discipline::first_in_first_out) {
  for (std::size_t i = 0; i < p.size(); ++i) {
    events_.push_back(p.at(i).call);
    if (p.at(i).ret != operation::never) events_.push_back(p.at(i).ret);
  }
  std::sort(events_.begin(), events_.end());
}

// Returns the rank of `position` among the events. `operation::never` ranks after all of them.
std::size_t distinct_queue::time(std::size_t position) const {
  return static_cast<std::size_t>(
      std::lower_bound(events_.begin(), events_.end(), position) - events_.begin());
}

std::optional<decision> distinct_queue::decide() {
  std::map<value, passage> ways;
  bool twice = false;  // a value was dequeued twice
  for (std::size_t i = 0; i < part_.size(); ++i) {
    const operation& op = part_.at(i);
    if (op.f == "enqueue") {
      passage& way = ways[op.argument];
      if (way.in != nobody || op.argument.is_nil()) return std::nullopt;
      way.in = i;
    } else if (op.known == certainty::unknown) {
      lost_.push_back(i);
    } else if (op.result.is_nil()) {
      empty_.push_back(i);
    } else {
      passage& way = ways[op.result];
      twice = twice || way.out != nobody;
      way.out = i;
    }
  }
  const auto can_be = [this](const auto& way) {
    return settle(way.second);
  };
  if (twice || !std::all_of(ways.begin(), ways.end(), can_be)) return decision{};
  sort();
  if ((fifo_ && overtaken()) || !find_empty_moments()) return decision{};
  const std::size_t left = how_many_left();
  if (left == nobody) return decision{};
  let_leave(left);
  return decision{.possible = true, .order = order()};
}

// Returns false if the value was dequeued without, or before, its enqueue.
bool distinct_queue::settle(passage way) {
  if (way.in == nobody) return false;
  const operation& in = part_.at(way.in);
  way.in_call = time(in.call);
  way.in_ret = time(in.ret);
  if (way.out == nobody) {
    if (in.known == certainty::ok) untaken_.push_back(way);
    return true;
  }
  const operation& out = part_.at(way.out);
  way.out_ret = time(out.ret);
  way.out_call = std::max(time(out.call), way.in_call);
  way.in_ret = std::min(way.in_ret, way.out_ret);
  taken_.push_back(way);
  return way.in_call < way.out_ret;
}

void distinct_queue::sort() {
  std::ranges::sort(taken_, {}, &passage::in_call);
  std::ranges::sort(untaken_, {}, &passage::in_ret);
}

bool distinct_queue::overtaken() const {
  std::vector<passage> earlier = taken_;
  std::ranges::sort(earlier, {}, &passage::in_ret);
  std::size_t last_out = 0;  // the latest dequeue call of the values that were enqueued earlier
  auto next = earlier.begin();
  return std::any_of(taken_.begin(), taken_.end(), [&](const passage& way) {
    for (; next != earlier.end() && next->in_ret < way.in_call; ++next)
      last_out = std::max(last_out, next->out_call);
    return last_out > way.out_ret;
  });
}

// Finds for each dequeue that saw an empty queue a gap between two events at which every value that
// must have been enqueued can also have been dequeued.
bool distinct_queue::find_empty_moments() {
  if (empty_.empty()) return true;
  // Differences; they wrap around below zero.
  std::vector<std::size_t> changes(events_.size() + 2, 0);
  for (const passage& way : taken_) {
    if (way.out_call <= way.in_ret) continue;
    ++changes[way.in_ret];
    --changes[way.out_call];
  }
  std::vector<std::size_t> next_empty(events_.size() + 1, events_.size());
  std::size_t inside = 0;
  std::size_t stayed = 0;
  std::size_t lost = 0;
  std::vector<bool> can_be_empty;
  for (std::size_t event = 0; event < events_.size(); ++event) {
    inside += changes[event];
    while (stayed < untaken_.size() && untaken_[stayed].in_ret <= event)
      ++stayed;
    while (lost < lost_.size() && time(part_.at(lost_[lost]).call) <= event)
      ++lost;
    can_be_empty.push_back(inside == 0 && stayed <= lost);
  }
  for (std::size_t event = events_.size(); event-- > 0;)
    next_empty[event] = can_be_empty[event] ? event : next_empty[event + 1];
  return std::all_of(empty_.begin(), empty_.end(), [&](std::size_t i) {
    const std::size_t moment = next_empty[time(part_.at(i).call)];
    moments_[moment].push_back(i);
    return moment < time(part_.at(i).ret);
  });
}

// Returns how many values that no dequeue returned must have been taken by dequeues with an unknown
// outcome: those enqueued before a value that was dequeued, or before the queue was empty. Returns
// `nobody` if there are too few such dequeues.
std::size_t distinct_queue::how_many_left() const {
  std::size_t left = 0;
  // The earliest dequeue return of the values enqueued later.
  std::size_t first_out = events_.size();
  auto later = taken_.rbegin();
  for (std::size_t i = untaken_.size(); i-- > 0;) {
    for (; fifo_ && later != taken_.rend() && later->in_call > untaken_[i].in_ret; ++later)
      first_out = std::min(first_out, later->out_ret);
    const bool before_emptiness =
        !moments_.empty() && untaken_[i].in_ret <= moments_.rbegin()->first;
    if (first_out == events_.size() && !before_emptiness) continue;
    left = std::max(left, i + 1);
    if (i >= lost_.size() || time(part_.at(lost_[i]).call) > first_out) return nobody;
  }
  return left;
}

void distinct_queue::let_leave(std::size_t count) {
  for (std::size_t i = 0; i < untaken_.size(); ++i) {
    passage way = untaken_[i];
    way.out_call = events_.size() + 1;
    way.out_ret = events_.size() + 2;
    if (i < count) {
      way.out = lost_[i];
      way.out_call = std::max(time(part_.at(way.out).call), way.in_call);
      way.out_ret = events_.size();
    }
    taken_.push_back(way);
  }
}

std::size_t distinct_queue::stage_of(const passage& way) const {
  return static_cast<std::size_t>(
      std::distance(moments_.begin(), moments_.lower_bound(way.in_ret)));
}

// Orders the values by repeatedly taking one that no other must precede. One always exists, because
// no value overtakes another.
std::vector<distinct_queue::passage> distinct_queue::in_order() const {
  if (!fifo_) return taken_;
  using entry = std::tuple<std::size_t, std::size_t, std::size_t>;  // stage, time, place
  std::set<entry> by_call;
  std::set<entry> by_in;
  std::set<entry> by_out;
  for (std::size_t k = 0; k < taken_.size(); ++k) {
    const std::size_t stage = stage_of(taken_[k]);
    by_call.emplace(stage, taken_[k].in_call, k);
    by_in.emplace(stage, taken_[k].in_ret, k);
    by_out.emplace(stage, taken_[k].out_ret, k);
  }
  std::vector<passage> sorted;
  while (!by_call.empty()) {
    const auto next = std::find_if(by_call.begin(), by_call.end(), [&](const entry& e) {
      return taken_[std::get<2>(e)].out_call < std::get<1>(*by_out.begin());
    });
    ATOMIX_CHECK(
        next != by_call.end() && std::get<1>(*next) < std::get<1>(*by_in.begin()),
        "values that do not overtake each other have an order");
    const auto [stage, call, k] = *next;
    const passage& way = taken_[k];
    sorted.push_back(way);
    by_call.erase(next);
    by_in.erase({stage, way.in_ret, k});
    by_out.erase({stage, way.out_ret, k});
  }
  return sorted;
}

// Places each operation as early as possible. Times are in thirds of an event, so that the moments
// at which the queue is empty fit between events.
std::vector<std::size_t> distinct_queue::order() const {
  std::vector<step> steps;
  std::vector<std::size_t> starts{0};  // by stage
  for (const auto& [event, found_nothing] : moments_) {
    starts.push_back(event * 3 + 2);
    for (const std::size_t i : found_nothing)
      steps.push_back({event * 3 + 1, 0, i});
  }
  std::size_t in = 0;
  std::size_t out = 0;
  for (const passage& way : in_order()) {
    if (!fifo_) in = out = 0;
    in = std::max({in, way.in_call * 3, starts[stage_of(way)]});
    out = std::max({out, way.out_call * 3, in});
    steps.push_back({in, steps.size(), way.in});
    if (way.out != nobody) steps.push_back({out, steps.size(), way.out});
  }
  std::sort(steps.begin(), steps.end(), [](const step& a, const step& b) {
    return std::tie(a.time, a.place) < std::tie(b.time, b.place);
  });
  std::vector<std::size_t> numbers;
  numbers.reserve(steps.size());
  for (const step& s : steps)
    numbers.push_back(part_.numbers[s.i]);
  return numbers;
}

}  // namespace atomix::checker
