// SPDX-License-Identifier: Apache-2.0
/// \file Searches for a combination of binary choices that some rules allow. It learns a clause
/// from each conflict, and goes back to the last decision that the clause names (Marques-Silva and
/// Sakallah, 1999). The rules bring up a choice only when it matters, so most are never made.
#pragma once

#include "sim/checker/transactions/blind_writes/step_budget.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace atomix::checker {

/// One side of a choice. Choice number `n` has the literals `2 * n` and `2 * n + 1`.
using literal = std::uint32_t;

class choice_rules {
 public:
  virtual ~choice_rules() = default;

  /// Returns a literal of a choice that must be made and is not assumed yet; nothing if the assumed
  /// ones are a solution.
  [[nodiscard]] virtual std::optional<literal> next_choice() = 0;
  /// Returns some assumed literals that cannot hold together, each once and `chosen` among them;
  /// empty if there is no conflict.
  [[nodiscard]] virtual std::vector<literal> assume(literal chosen) = 0;
  /// Undoes the last `assume`, also one that found a conflict.
  virtual void retract() = 0;
};

enum class search_result : std::uint8_t { solved, refuted, undecided };

class choice_solver {
 public:
  choice_solver(choice_rules& rules, step_budget& budget) : rules_(rules), budget_(budget) {}

  /// Call it once.
  [[nodiscard]] search_result run();
  /// After `refuted`: conflicts that the rules have found, of which every combination has one.
  [[nodiscard]] std::vector<std::vector<literal>> refutation() const;
  /// The number of choices that are proved, whatever is decided for the others.
  [[nodiscard]] std::size_t proved() const;

 private:
  using clause_number = std::uint32_t;
  static constexpr clause_number no_clause = ~0U;

  /// One of its literals must hold. The first two are watched.
  struct clause {
    std::vector<literal> literals;
    std::vector<clause_number> premises;  // empty: it comes from the rules
  };
  struct choice {
    std::optional<literal> chosen;
    std::size_t level = 0;             // the number of decisions when it was made
    clause_number reason = no_clause;  // none: it was decided. At level 0: a clause of one literal
    bool is_seen = false;              // by the analysis of the present conflict
  };
  struct analysis {
    clause learnt{{0}, {}};  // its first literal is set last
    std::vector<literal> seen;
    std::size_t open = 0;  // seen literals of the last level that are not replaced yet
  };

  [[nodiscard]] choice& choice_of(literal l) { return choices_[l / 2]; }
  [[nodiscard]] bool is_true(literal l) const { return choices_[l / 2].chosen == l; }
  [[nodiscard]] bool is_false(literal l) const { return is_true(l ^ 1U); }
  clause_number add(clause one);
  [[nodiscard]] std::vector<clause_number> with_proofs(clause_number of, std::size_t first);
  void decide(literal l);
  void assign(literal l, clause_number reason);
  [[nodiscard]] clause_number follow(literal chosen);
  [[nodiscard]] clause_number propagate(literal falsified);
  [[nodiscard]] clause analyse(clause_number conflict);
  void resolve(analysis& found, clause_number with);
  void learn(clause learnt);
  void go_back_to(std::size_t level);

  choice_rules& rules_;
  step_budget& budget_;
  std::vector<clause> clauses_;
  std::vector<choice> choices_;
  std::vector<std::vector<clause_number>> watchers_;  // by literal
  std::vector<literal> trail_;                        // the chosen literals, in order
  std::vector<std::size_t> decisions_;                // their positions in `trail_`
  std::size_t assumed_ = 0;                           // how much of `trail_` the rules know
};

}  // namespace atomix::checker
