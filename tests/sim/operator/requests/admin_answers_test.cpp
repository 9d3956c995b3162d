// SPDX-License-Identifier: Apache-2.0
// Which answers to the operator's requests count as true.
#include "sim/service/operator/requests/admin_answers.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace atomix::sim::admin_answers_test {
namespace {

using enum member_standing;

const server_state leading{true, "n1", {}, member};
const server_state handing_over{true, "n1", "n2", member};
const server_state following{false, "n2", {}, member};

bool is_true_transfer(
    const std::string& to, const admin_answer& answer, const std::vector<server_state>& states) {
  return fault_of_answer({admin_verb::transfer, to}, answer, states, member).empty();
}

bool is_true_removal(
    const absl::Status& status, const server_state& state, member_standing committed) {
  return fault_of_answer({admin_verb::remove, "n3"}, {status}, {state}, committed).empty();
}

TEST(admin_answers, a_transfer_goes_to_the_named_member_and_names_the_next_leader) {
  const std::vector states{leading, handing_over, following};
  EXPECT_TRUE(is_true_transfer("n2", {{}, "n2"}, states));
  EXPECT_TRUE(is_true_transfer("", {{}, "n2"}, states));
  EXPECT_TRUE(is_true_transfer("n1", {{}, "n1"}, {leading}));
  EXPECT_FALSE(is_true_transfer("n3", {{}, "n2"}, states));
  EXPECT_FALSE(is_true_transfer("n2", {{}, "n1"}, states));
  EXPECT_FALSE(is_true_transfer("n2", {{}, "n2"}, {leading, handing_over}));
}

TEST(admin_answers, a_refused_transfer_needs_its_reason) {
  EXPECT_TRUE(is_true_transfer("", {absl::FailedPreconditionError("")}, {following}));
  EXPECT_FALSE(is_true_transfer("", {absl::FailedPreconditionError("")}, {leading}));
  EXPECT_FALSE(is_true_transfer("n2", {absl::NotFoundError("")}, {leading}));
  EXPECT_TRUE(is_true_transfer("n2", {absl::DeadlineExceededError("")}, {handing_over, leading}));
  EXPECT_FALSE(is_true_transfer("n2", {absl::DeadlineExceededError("")}, {leading}));
}

TEST(admin_answers, a_transfer_to_a_spare_may_be_refused) {
  server_state with_spare = leading;
  with_spare.is_named_spare = true;
  EXPECT_TRUE(is_true_transfer("n2", {absl::FailedPreconditionError("")}, {with_spare}));
  EXPECT_FALSE(is_true_transfer("n2", {absl::FailedPreconditionError("")}, {leading}));
}

TEST(admin_answers, a_removal_is_done_once_it_is_committed) {
  EXPECT_TRUE(is_true_removal({}, leading, absent));
  EXPECT_FALSE(is_true_removal({}, leading, leaving));
}

TEST(admin_answers, a_refused_removal_needs_its_reason) {
  EXPECT_TRUE(is_true_removal(absl::FailedPreconditionError(""), leading, member));
  EXPECT_FALSE(
      is_true_removal(absl::FailedPreconditionError(""), {true, "n1", {}, leaving}, member));
  EXPECT_FALSE(is_true_removal(absl::NotFoundError(""), leading, member));
  EXPECT_TRUE(is_true_removal(absl::UnavailableError(""), following, member));
  EXPECT_FALSE(is_true_removal(absl::UnavailableError(""), leading, member));
}

TEST(admin_answers, an_upgrade_is_finished_once_that_is_committed_and_a_refusal_needs_its_reason) {
  const server_state ready{true, "n1", {}, absent, upgrade_standing::ready};
  EXPECT_EQ(fault_of_finish({}, {ready}, true), "");
  EXPECT_NE(fault_of_finish({}, {ready}, false), "");
  EXPECT_NE(fault_of_finish({}, {following}, true), "");
  EXPECT_EQ(fault_of_finish(absl::FailedPreconditionError(""), {leading, ready}, false), "");
  EXPECT_NE(fault_of_finish(absl::FailedPreconditionError(""), {ready}, false), "");
  EXPECT_EQ(fault_of_finish(absl::UnavailableError(""), {following}, false), "");
  EXPECT_NE(fault_of_finish(absl::UnavailableError(""), {ready}, false), "");
}

}  // namespace
}  // namespace atomix::sim::admin_answers_test
