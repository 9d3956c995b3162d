// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/balancing.hpp"

#include "actors/rules/member_lists.hpp"

#include "raft/core/configuration.hpp"

#include <algorithm>

namespace atomix::actors {
namespace {

/// Ranks the voters, or the spares of one kind, by fitness.
class fitness_ranking {
 public:
  fitness_ranking(
      const raft::configuration& c, member_kind kind, const std::map<node_id, fitness>& members) {
    for (const auto& [id, state] : members) {
      if (kind == member_kind::active ? c.voters.contains(id) : c.kind_of(id) == kind)
        all_.emplace(state, id);
    }
  }

  [[nodiscard]] std::size_t size() const { return all_.size(); }
  [[nodiscard]] std::size_t at_least(fitness state) const {
    return static_cast<std::size_t>(
        std::distance(all_.lower_bound({state, node_id{}}), all_.end()));
  }
  // These two require that the ranking is not empty.
  [[nodiscard]] node_id worst() const { return all_.begin()->second; }
  [[nodiscard]] node_id best() const { return all_.rbegin()->second; }

 private:
  std::set<std::pair<fitness, node_id>> all_;
};

// A voter that a learner is about to replace does not come back.
void take_vote(raft::configuration& c, node_id voter, member_kind becomes) {
  const bool is_replaced =
      std::ranges::any_of(c.successors, [voter](const auto& s) { return s.second == voter; });
  if (is_replaced) return erase_member(c, voter);
  raft::make_spare(c, voter, becomes);
}

void give_vote(raft::configuration& c, node_id spare) {
  c.spares.erase(spare);
  c.learners.erase(spare);
  c.voters.insert(spare);
}

}  // namespace

std::optional<raft::configuration> rebalance(
    raft::configuration c, const balance_goal& goal, const std::map<node_id, fitness>& members) {
  const fitness_ranking voters{c, member_kind::active, members};
  const fitness_ranking passive{c, member_kind::passive, members};
  const fitness_ranking reserves{c, member_kind::reserve, members};
  const std::uint64_t vacancies =
      goal.quorum_hint
      - std::min<std::uint64_t>(goal.quorum_hint, voters.at_least(fitness::silent));
  // While a voter is missing, a passive member that is silent must not keep a reserve waiting.
  const std::size_t backups = passive.at_least(vacancies == 0 ? fitness::silent : fitness::running);

  if (voters.size() > goal.quorum_hint) {
    take_vote(
        c,
        voters.worst(),
        backups < goal.backup_count ? member_kind::passive : member_kind::reserve);
  } else if (vacancies != 0 && passive.at_least(fitness::caught_up) != 0) {
    give_vote(c, passive.best());
    if (voters.size() == goal.quorum_hint) take_vote(c, voters.worst(), member_kind::reserve);
  } else if (backups < goal.backup_count + vacancies && reserves.at_least(fitness::running) != 0) {
    raft::make_spare(c, reserves.best(), member_kind::passive);
  } else if (vacancies == 0 && passive.size() > goal.backup_count) {
    raft::make_spare(c, passive.worst(), member_kind::reserve);
  } else {
    return std::nullopt;
  }
  return c;
}

}  // namespace atomix::actors
