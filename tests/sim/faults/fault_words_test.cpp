// SPDX-License-Identifier: Apache-2.0
// What a report says of the links that a fault cuts.
#include "sim/world/plans/fault_words.hpp"

#include <gtest/gtest.h>

#include <initializer_list>
#include <string>

namespace atomix::sim::fault_words_test {
namespace {

constexpr host_counts five_and_two{5, 2};

std::string told(const fault& f, const host_pairs& cut, const host_counts& hosts) {
  const told_fault what = words_of_cut(f, cut, hosts);
  const std::string who = names_of(what.who, hosts);
  return who.empty() ? what.words : who + " " + what.words;
}

std::string told(fault_kind kind, std::uint64_t detail, const host_counts& hosts = five_and_two) {
  fault f;
  f.kind = kind;
  f.target = 1;
  f.group = 0b0100011;
  f.detail = detail;
  return told(f, blocked_by(f, hosts, host_id{0}), hosts);
}

TEST(fault_words, say_in_which_direction_a_replica_is_cut_off) {
  EXPECT_EQ(told(fault_kind::isolated, 0), "n2 is cut off from all hosts");
  EXPECT_EQ(told(fault_kind::one_way, 0), "n2 receives nothing");
  EXPECT_EQ(told(fault_kind::one_way, 1), "n2 cannot send");
  EXPECT_EQ(told(fault_kind::client_cut, 0), "c2 is cut off from all hosts");
}

TEST(fault_words, name_the_peers_that_a_replica_reaches_or_misses) {
  EXPECT_EQ(told(fault_kind::leader_sees_few, 0), "n1 reaches no replica but n2");
  const auto both_ways = [](std::initializer_list<host_id> others) {
    host_pairs cut;
    for (const host_id other : others) {
      cut.emplace_back(0, other);
      cut.emplace_back(other, 0);
    }
    return told({}, cut, five_and_two);
  };
  EXPECT_EQ(both_ways({1}), "n1 cut from n2");
  EXPECT_EQ(both_ways({1, 2, 3, 4}), "n1 reaches no other replica");
  EXPECT_EQ(
      told({}, {{0, 1}, {2, 0}}, five_and_two), "n1 does not receive from n3, cannot send to n2");
}

TEST(fault_words, name_the_links_of_shapes_and_the_sides_of_partitions) {
  EXPECT_EQ(told(fault_kind::halves, 0), "n1, n2, c1 | n3, n4, n5, c2");
  EXPECT_EQ(told(fault_kind::bridge, 0), "n1, c1 | n3, n4, n5, c2, joined by n2");
  EXPECT_EQ(told(fault_kind::star, 0, {3, 2}), "n1 cut from n3");
  EXPECT_EQ(told(fault_kind::ring, 0), "n1-n3, n1-n4, n2-n4, n2-n5, n3-n5 cut");
  fault some;
  some.kind = fault_kind::partial;
  EXPECT_EQ(told(some, {{0, 1}, {2, 3}, {3, 2}}, five_and_two), "n1->n2, n3-n4 cut");
  EXPECT_EQ(told(fault_kind::chain, 0, {7, 2}), "15 links cut among n1, n2, n3, n4, n5, n6, n7");
}

}  // namespace
}  // namespace atomix::sim::fault_words_test
