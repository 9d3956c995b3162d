// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/transactions/blind_writes/level_search.hpp"

#include "sim/checker/transactions/blind_writes/refutation_text.hpp"

#include <algorithm>
#include <set>

namespace atomix::checker {
namespace {

// The usual budget of one level.
constexpr std::uint64_t steps_at_least = 20'000'000;
constexpr std::uint64_t steps_per_transaction = 50;

}  // namespace

// A stronger level has more edges, so it is decided sooner. If it holds, the weaker ones do.
level_search::level_search(
    const transaction_history& h,
    const checked_reads& found,
    dependency_graph known,
    const std::vector<isolation>& levels,
    std::vector<txn_number> blamed)
    : history_(h), index_(h, found), known_(std::move(known)), blamed_(std::move(blamed)) {
  for (auto level = levels.rbegin(); level != levels.rend(); ++level)
    search(*level, {});
  for (const isolation& level : levels)
    search_around_blamed(level);
}

step_budget level_search::usual_budget(const std::function<bool()>& may_go_on) const {
  return step_budget{
      steps_at_least + steps_per_transaction * history_.transactions().size(), may_go_on};
}

// The cycle of a stronger level often needs no session or time. A search among its few writers
// shows that, also where the search of the whole history does not end.
void level_search::search_around_blamed(const isolation& level) {
  if (blamed_.empty() || result_at(level) != search_result::undecided) return;
  std::set<txn_number> focus{blamed_.begin(), blamed_.end()};
  for (const txn_number t : std::set<txn_number>{focus}) {
    for (const external_read& read : index_.reads_of(t))
      focus.insert(history_.versions()[read.version].writer);
  }
  order_search_outcome outcome =
      search_write_order({history_, index_, known_}, level, usual_budget({}), focus);
  if (outcome.result == search_result::refuted) searched_.emplace_back(level, std::move(outcome));
}

void level_search::extend(const isolation& level, const std::function<bool()>& may_go_on) {
  if (may_go_on && may_go_on()) search(level, may_go_on);
}

void level_search::search(const isolation& level, const std::function<bool()>& may_go_on) {
  if (result_at(level) != search_result::undecided) return;
  order_search_outcome outcome =
      search_write_order({history_, index_, known_}, level, usual_budget(may_go_on));
  for (const order_conflict& conflict : outcome.conflicts) {
    for (const writer_order order : conflict)
      blamed_.insert(blamed_.end(), {order.first, order.second});
  }
  searched_.emplace_back(level, std::move(outcome));
}

const level_search::searched_level* level_search::weakest_refuted(const isolation& level) const {
  for (const isolation& weaker : isolation_levels) {
    for (const searched_level& one : searched_) {
      const bool is_refuted = one.second.result == search_result::refuted;
      if (is_refuted && one.first == weaker && level.implies(weaker)) return &one;
    }
  }
  return nullptr;
}

search_result level_search::result_at(const isolation& level) const {
  const auto proves_it = [&level](const searched_level& one) {
    return one.second.result == search_result::solved && one.first.implies(level);
  };
  if (std::ranges::any_of(searched_, proves_it)) return search_result::solved;
  return weakest_refuted(level) != nullptr ? search_result::refuted : search_result::undecided;
}

std::size_t level_search::open_choices_at(const isolation& level) const {
  return std::ranges::find(searched_.rbegin(), searched_.rend(), level, &searched_level::first)
      ->second.open_choices;
}

anomaly level_search::explain(const isolation& level) const {
  const auto& [refuted, outcome] = *weakest_refuted(level);
  return explain_refutation(history_, index_, known_, refuted, outcome.conflicts);
}

}  // namespace atomix::checker
