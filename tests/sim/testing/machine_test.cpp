// SPDX-License-Identifier: Apache-2.0
// What is said about a machine that differs after a snapshot, or throws.
#include <absl/strings/match.h>
#include <gtest/gtest.h>

#include "tests/sim/testing/bank_program.hpp"
#include "tests/sim/testing/failures.hpp"

namespace bank {
namespace {

/// Each deposit is a cent higher than the last one. `state()` lacks the counter.
class forgetful : public machine {
 public:
  using machine::apply;
  void apply(commit_context& c, const proto::Deposit& op) {
    proto::Deposit in = op;
    in.set_cents(op.cents() + ++deposits_);
    machine::apply(c, in);
  }

 private:
  std::int64_t deposits_ = 0;
};

template <class Machine>
simulated::experiment with_deposits() {
  simulated::experiment e;
  const auto sum = std::make_shared<paid_in>();
  e.invariant<Machine>("it runs", [](const Machine&) {
     return true;
   }).program("deposit", [sum](simulated::client& c) { return deposit(c, sum); });
  return e;
}

TEST(bug, a_member_that_is_left_out_of_the_state_shows_in_the_first_run) {
  const auto r = simulated::check(with_deposits<forgetful>, {.runs = 1, .shrink_runs = 0});
  ASSERT_FALSE(r.ok());
  EXPECT_EQ(r.found->claim, "snapshots keep the state");
}

/// The member that it leaves out changes its state, but no answer.
class silently_forgetful : public machine {
 public:
  using machine::apply;
  void apply(commit_context& c, const proto::Deposit& op) {
    machine::apply(c, op);
    last_deposit_[op.account()] = ++deposits_;
  }
  auto state() { return std::tuple_cat(std::tie(last_deposit_), machine::state()); }

 private:
  std::map<std::string, std::int64_t> last_deposit_;
  std::int64_t deposits_ = 0;
};

TEST(bug, a_member_that_is_left_out_of_the_state_shows_after_a_snapshot) {
  simulated::options how = seeds(20);
  how.nodes = 3;
  how.shrink_runs = 0;
  const auto r = simulated::check(with_deposits<silently_forgetful>, how);
  ASSERT_FALSE(r.ok());
  for (const char* words :
       {"resource 'savings'", "field 1 of state(), key", "the snapshot of index"})
    EXPECT_TRUE(absl::StrContains(r.found->sentence, words)) << r;
}

/// Looks up an account that may not exist.
class careless : public machine {
 public:
  using machine::apply;
  void apply(commit_context& c, const proto::Deposit& op) {
    if (op.cents() > 50) static_cast<void>(balances().at("dave"));
    machine::apply(c, op);
  }
};

TEST(bug, a_machine_throws) {
  const auto r = simulated::check(with_deposits<careless>, seeds(5));
  ASSERT_NO_FATAL_FAILURE(expect_replayable(with_deposits<careless>, r));
  EXPECT_EQ(r.found->claim, "machines do not throw");
  EXPECT_TRUE(absl::StrContains(r.found->sentence, "resource 'savings': the bank threw")) << r;
  EXPECT_TRUE(absl::StrContains(r.found->sentence, "Deposit: std::out_of_range")) << r;
  EXPECT_EQ(lines_of(*r.smallest), 2U) << *r.smallest;
}

}  // namespace
}  // namespace bank
