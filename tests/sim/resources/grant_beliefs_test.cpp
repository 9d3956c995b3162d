// SPDX-License-Identifier: Apache-2.0
// What clients believe that they hold: what is promised is checked, and nothing else.
#include "sim/service/resources/grant_beliefs.hpp"

#include <gtest/gtest.h>

namespace atomix::sim::grant_beliefs_test {
namespace {

struct grant_beliefs_test : testing::Test {
  /// Held until its client is told.
  belief& grant(const std::string& client, grant_terms terms) {
    const auto is_held = [this, place = kept.size()] {
      return place == kept.size() || !kept[place]->was_told;
    };
    const auto is_leaving = [] {
      return false;
    };
    return *kept.emplace_back(all.add({client, "a grant", std::move(terms), is_held, is_leaving}));
  }
  belief& grant(const std::string& client) { return grant(client, {all.now()}); }
  void stall_for(sim_duration time) {
    all.on_stall("c1", c1, second);
    at.stall(c1);
    at.run_until(at.now() + time);
    at.unstall(c1);
  }
  [[nodiscard]] std::string failed_check() const {
    return found.empty() ? "" : found.all().front().property;
  }

  world at{1};
  const process_id c1 = at.add_process("c1");
  findings found{at};
  client_trust trust{true, [](const std::string& client) { return client == "paused"; }};
  grant_beliefs all{found, "resource", trust};
  std::vector<std::shared_ptr<belief>> kept;
};

TEST_F(grant_beliefs_test, two_believers_are_found) {
  grant("c1").was_told = true;
  grant("c2");
  EXPECT_EQ(failed_check(), "");
  grant("c3");
  EXPECT_EQ(failed_check(), "believed grants");
}

TEST_F(grant_beliefs_test, a_repeated_token_is_found) {
  all.check_token("c1", 5);
  all.check_token("paused", 5);
  EXPECT_EQ(failed_check(), "fencing token");
}

TEST_F(grant_beliefs_test, only_a_paused_client_may_hear_of_an_older_token) {
  all.check_token("c1", 9);
  all.check_token("paused", 5);
  EXPECT_EQ(failed_check(), "");
  all.check_token("c3", 6);
  EXPECT_EQ(failed_check(), "fencing token");
}

TEST_F(grant_beliefs_test, wrong_clocks_are_an_excuse) {
  trust.clocks_trusted = false;
  grant("c1");
  grant("c2");
  EXPECT_EQ(failed_check(), "");
}

TEST_F(grant_beliefs_test, a_revocation_excuses_only_the_grants_that_it_may_have_hit) {
  grant("c1", {.asked = all.now(), .revoked_as = "a"});
  all.begin_revocation("a")(absl::OkStatus());
  grant("c2", {.asked = all.now(), .revoked_as = "a"});
  EXPECT_EQ(failed_check(), "");
  all.begin_revocation("b")(absl::OkStatus());
  all.begin_revocation()(absl::InvalidArgumentError("refused"));
  grant("c3");
  EXPECT_EQ(failed_check(), "believed grants");
}

TEST_F(grant_beliefs_test, a_total_counts_until_a_later_change_has_succeeded) {
  const auto first = all.begin_change_of_total(5);
  const auto concurrent = all.begin_change_of_total(3);
  first(absl::OkStatus());
  concurrent(absl::OkStatus());
  const call_moment between = all.now();
  all.begin_change_of_total(2)(absl::OkStatus());
  EXPECT_EQ(all.largest_total_since(between), 5U);
  EXPECT_EQ(all.largest_total_since(all.now()), 2U);
}

TEST_F(grant_beliefs_test, a_read_shows_the_end_of_leases_that_were_granted_before_it) {
  const call_moment early = all.now();
  grant("c1", {.asked = all.now(), .item = "lease 1"});
  all.check_items({}, early, "c2");
  all.check_items({"lease 1"}, all.now(), "c2");
  EXPECT_EQ(failed_check(), "");
  all.check_items({"lease 2"}, all.now(), "c2");
  EXPECT_EQ(failed_check(), "believed grants");
}

TEST_F(grant_beliefs_test, a_notice_is_due_only_if_one_stall_outlasts_the_session) {
  grant("c1");
  stall_for(900 * millisecond);
  at.run_until(at.now() + millisecond);
  stall_for(900 * millisecond);
  at.run_until(at.now() + second);
  EXPECT_EQ(failed_check(), "");
  stall_for(2 * second);
  EXPECT_EQ(failed_check(), "losses are reported");
}

}  // namespace
}  // namespace atomix::sim::grant_beliefs_test
