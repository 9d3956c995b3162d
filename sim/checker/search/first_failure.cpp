// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/search/first_failure.hpp"

#include "sim/checker/search/partition.hpp"

#include <algorithm>

namespace atomix::checker {
namespace {

// This suffices for nearly all histories, and an explanation should not cost more than the verdict.
constexpr std::size_t configurations_max = 50'000;

std::vector<std::size_t> returns_of(const part& p) {
  std::vector<std::size_t> returns;
  for (std::size_t i = 0; i < p.size(); ++i)
    if (p.at(i).ret != operation::never) returns.push_back(p.at(i).ret);
  std::sort(returns.begin(), returns.end());
  return returns;
}

verdict look_for_order(model& m, const part& p, const search_limits& limits) {
  if (m.screen(p)) return verdict::invalid;
  if (const auto decided = m.decide(p))
    return decided->possible ? verdict::valid : verdict::invalid;
  return search(m, p, limits).answer;
}

// Returns the position of the first return that no order explains. It gallops first, as that return
// is seldom far, and then bisects. An undecided prefix counts as impossible: a position that is too
// early is more useful than the very end.
std::size_t first_impossible(
    model& m,
    const part& p,
    const std::vector<std::size_t>& returns,
    std::size_t reached,
    const search_limits& limits) {
  const auto impossible = [&](std::size_t at) {
    const beginning until{m, p, returns[at]};
    return look_for_order(m, until.present(), limits) != verdict::valid;
  };
  std::size_t low = reached;
  std::size_t high = reached;
  for (std::size_t step = 1; high + 1 < returns.size() && !impossible(high); step *= 2) {
    low = high + 1;
    high = std::min(high + step, returns.size() - 1);
  }
  while (low < high) {
    const std::size_t middle = low + (high - low) / 2;
    if (impossible(middle)) {
      high = middle;
    } else {
      low = middle + 1;
    }
  }
  return high;
}

}  // namespace

beginning::beginning(const model& m, const part& whole, std::size_t position) {
  part_.whole = &history_;
  part_.key = whole.key;
  for (std::size_t i = 0; i < whole.size() && whole.at(i).call < position; ++i) {
    operation op = whole.at(i);
    if (op.ret != operation::never && op.ret > position) {
      op.ret = operation::never;
      op.known = certainty::unknown;
      op.result = {};
    }
    if (!tells(m, op)) continue;
    part_.numbers.push_back(numbers_.size());
    numbers_.push_back(whole.numbers[i]);
    history_.operations.push_back(std::move(op));
  }
}

first_failure find_first_failure(
    model& m, const part& p, std::size_t reached, const search_limits& limits) {
  search_limits own = limits;
  own.configurations = std::min(limits.configurations, configurations_max);
  const std::vector<std::size_t> returns = returns_of(p);
  const std::size_t at = first_impossible(m, p, returns, reached, own);
  const beginning until{m, p, returns[at]};
  first_failure failure;
  for (std::size_t i = 0; i < p.size(); ++i)
    if (p.at(i).ret == returns[at]) failure.number = p.numbers[i];
  failure.proven = look_for_order(m, until.present(), own) == verdict::invalid;
  const search_outcome plain = search(m, until.present(), own, foresight::none);
  if (plain.states.empty() || until.number(plain.stuck) != failure.number) return failure;
  failure.states = plain.states;
  for (const std::size_t i : plain.order)
    failure.order.push_back(until.number(i));
  return failure;
}

}  // namespace atomix::checker
