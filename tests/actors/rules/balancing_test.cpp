// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/balancing.hpp"

#include "raft/core/configuration.hpp"

#include <gtest/gtest.h>

namespace atomix::actors::balancing_test {
namespace {

using enum fitness;

/// One letter for the kind of each member, before and after all steps to 3 voters and 1 backup.
std::string balanced(std::string kinds, const std::vector<fitness>& states) {
  constexpr std::string_view letters = "apr";
  raft::configuration c;
  std::map<node_id, fitness> members;
  for (std::size_t i = 0; i < kinds.size(); ++i) {
    const node_id id{i + 1};
    members[id] = states.at(i);
    c.voters.insert(id);
    if (kinds[i] != 'a') raft::make_spare(c, id, member_kind_from(letters.find(kinds[i])));
  }
  for (int steps = 0; const auto next = rebalance(c, {3, 1}, members); ++steps) {
    if (steps == 20) return "endless";
    EXPECT_GE(next->voters.size(), std::min<std::size_t>(3, c.voters.size()));
    c = *next;
  }
  for (std::size_t i = 0; i < kinds.size(); ++i)
    kinds[i] = letters.at(static_cast<std::size_t>(c.kind_of(node_id{i + 1})));
  return kinds;
}

TEST(balancing, the_worst_of_too_many_voters_lose_their_votes) {
  EXPECT_EQ(balanced("aaaaa", {leading, caught_up, caught_up, running, gone}), "aaapr");
}

TEST(balancing, a_passive_member_replaces_a_dead_voter_and_a_reserve_follows) {
  EXPECT_EQ(balanced("aaapr", {leading, caught_up, gone, caught_up, running}), "aarap");
}

TEST(balancing, a_voter_stays_while_it_is_only_silent_or_no_spare_has_caught_up) {
  EXPECT_EQ(balanced("aaap", {leading, caught_up, silent, caught_up}), "aaap");
  EXPECT_EQ(balanced("aaap", {leading, caught_up, gone, running}), "aaap");
}

TEST(balancing, comes_to_an_end_from_every_state_of_five_members) {
  for (std::size_t number = 0; number < 20'736; ++number) {  // 12 cases for each of four
    std::string kinds = "a";
    std::vector<fitness> states{leading};
    for (std::size_t rest = number; kinds.size() < 5; rest /= 12) {
      kinds += "apr"[rest % 3];
      states.push_back(static_cast<fitness>(rest / 3 % 4));
    }
    ASSERT_EQ(balanced(kinds, states).front(), 'a') << number;
  }
}

}  // namespace
}  // namespace atomix::actors::balancing_test
