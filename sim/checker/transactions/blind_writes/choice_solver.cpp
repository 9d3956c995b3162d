// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/transactions/blind_writes/choice_solver.hpp"

#include "raft/base/check.hpp"

#include <algorithm>
#include <utility>

namespace atomix::checker {
namespace {

std::vector<literal> negated(std::vector<literal> literals) {
  for (literal& each : literals)
    each ^= 1U;
  return literals;
}

}  // namespace

search_result choice_solver::run() {
  while (budget_.allows_more()) {
    if (assumed_ == trail_.size()) {
      const std::optional<literal> next = rules_.next_choice();
      if (!next) return search_result::solved;
      decide(*next);
    }
    const clause_number conflict = follow(trail_[assumed_++]);
    if (conflict == no_clause) continue;
    if (decisions_.empty()) {
      add({{}, with_proofs(conflict, 0)});
      return search_result::refuted;
    }
    learn(analyse(conflict));
  }
  return search_result::undecided;
}

// The last clause is the empty one, and each clause comes after its premises.
std::vector<std::vector<literal>> choice_solver::refutation() const {
  std::vector<bool> is_needed(clauses_.size());
  is_needed.back() = true;
  std::vector<std::vector<literal>> conflicts;
  for (std::size_t i = clauses_.size(); i-- > 0;) {
    if (!is_needed[i]) continue;
    for (const clause_number premise : clauses_[i].premises)
      is_needed[premise] = true;
    if (clauses_[i].premises.empty()) conflicts.push_back(negated(clauses_[i].literals));
  }
  std::ranges::reverse(conflicts);
  return conflicts;
}

std::size_t choice_solver::proved() const {
  return decisions_.empty() ? trail_.size() : decisions_.front();
}

choice_solver::clause_number choice_solver::add(clause one) {
  budget_.spend(one.literals.size() + one.premises.size());
  clauses_.push_back(std::move(one));
  return static_cast<clause_number>(clauses_.size() - 1);
}

// Returns the clause, and the proofs that its literals are false, from position `first` on.
std::vector<choice_solver::clause_number> choice_solver::with_proofs(
    clause_number of, std::size_t first) {
  std::vector<clause_number> premises{of};
  for (std::size_t i = first; i < clauses_[of].literals.size(); ++i)
    premises.push_back(choice_of(clauses_[of].literals[i]).reason);
  return premises;
}

void choice_solver::decide(literal l) {
  choices_.resize(std::max<std::size_t>(choices_.size(), l / 2 + 1));
  watchers_.resize(2 * choices_.size());
  decisions_.push_back(trail_.size());
  assign(l, no_clause);
}

// Requires: `l` is the first literal of `reason`, and the others are false.
void choice_solver::assign(literal l, clause_number reason) {
  ATOMIX_CHECK(!choice_of(l).chosen, "a choice is made once");
  if (decisions_.empty() && clauses_[reason].literals.size() > 1)
    reason = add({{l}, with_proofs(reason, 1)});
  choice_of(l) = {l, decisions_.size(), reason};
  trail_.push_back(l);
}

// Draws the consequences of one literal. Returns a clause that is false now, if there is one.
choice_solver::clause_number choice_solver::follow(literal chosen) {
  std::vector<literal> conflict = rules_.assume(chosen);
  return conflict.empty() ? propagate(chosen ^ 1U) : add({negated(std::move(conflict)), {}});
}

choice_solver::clause_number choice_solver::propagate(literal falsified) {
  std::vector<clause_number>& watching = watchers_[falsified];
  for (std::size_t i = watching.size(); i-- > 0;) {
    budget_.spend(1);
    const clause_number number = watching[i];
    std::vector<literal>& literals = clauses_[number].literals;
    if (literals[0] == falsified) std::swap(literals[0], literals[1]);
    if (is_true(literals[0])) continue;
    const auto other = std::find_if(
        literals.begin() + 2, literals.end(), [this](literal l) { return !is_false(l); });
    budget_.spend(static_cast<std::uint64_t>(other - literals.begin()));
    if (other != literals.end()) {
      std::swap(literals[1], *other);
      watchers_[literals[1]].push_back(number);
      watching[i] = watching.back();
      watching.pop_back();
    } else if (is_false(literals[0])) {
      return number;
    } else {
      assign(literals[0], number);
    }
  }
  return no_clause;
}

// Replaces the literals of the last level with their reasons, until only one is left. That one
// comes first in the result.
choice_solver::clause choice_solver::analyse(clause_number conflict) {
  analysis found;
  auto last = trail_.rbegin();
  for (clause_number next = conflict;; next = choice_of(*last++).reason) {
    resolve(found, next);
    last = std::find_if(last, trail_.rend(), [this](literal l) { return choice_of(l).is_seen; });
    if (--found.open == 0) break;
  }
  found.learnt.literals[0] = *last ^ 1U;
  for (const literal l : found.seen)
    choice_of(l).is_seen = false;
  return std::move(found.learnt);
}

void choice_solver::resolve(analysis& found, clause_number with) {
  found.learnt.premises.push_back(with);
  for (const literal l : clauses_[with].literals) {
    choice& one = choice_of(l);
    if (std::exchange(one.is_seen, true)) continue;
    found.seen.push_back(l);
    if (one.level == 0) {
      found.learnt.premises.push_back(one.reason);
    } else if (one.level == decisions_.size()) {
      ++found.open;
    } else {
      found.learnt.literals.push_back(l);
    }
  }
}

void choice_solver::learn(clause learnt) {
  std::vector<literal>& literals = learnt.literals;
  const literal implied = literals[0];
  const auto level_of = [this](literal l) {
    return choice_of(l).level;
  };
  std::size_t level = 0;
  if (literals.size() > 1) {
    std::swap(
        literals[1], *std::ranges::max_element(literals.begin() + 1, literals.end(), {}, level_of));
    level = level_of(literals[1]);
    for (const literal watched : {literals[0], literals[1]})
      watchers_[watched].push_back(static_cast<clause_number>(clauses_.size()));
  }
  go_back_to(level);
  assign(implied, add(std::move(learnt)));
}

void choice_solver::go_back_to(std::size_t level) {
  const std::size_t kept = decisions_[level];
  decisions_.resize(level);
  for (; assumed_ > kept; --assumed_)
    rules_.retract();
  for (; trail_.size() > kept; trail_.pop_back())
    choice_of(trail_.back()) = {};
}

}  // namespace atomix::checker
