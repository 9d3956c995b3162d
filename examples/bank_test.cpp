// SPDX-License-Identifier: Apache-2.0
// The bank and a client of it in the simulated world: what docs/learn/testing_types.md tells.
#include "bank.hpp"

#include <atomix/testing.hpp>
#include <atomix/testing_rapidcheck.hpp>
#include <gtest/gtest.h>

#include <array>
#include <memory>
#include <vector>

namespace {

namespace testing = atomix::testing;

constexpr std::array accounts{"alice", "bob", "carol"};

/// What clients have paid in: for sure, and perhaps.
struct paid_in {
  std::int64_t sure = 0, perhaps = 0;
};

testing::task<> deposit(testing::client& c, std::shared_ptr<paid_in> sum) {
  const auto savings = c.get<bank::handle>("savings");
  const auto done = co_await savings.deposit(accounts[c.random().below(3)], 100);
  if (done.ok()) sum->sure += 100;
  if (atomix::certainty_of(done.status()) == atomix::certainty::unknown) sum->perhaps += 100;
}

testing::task<> transfer(testing::client& c) {
  const auto savings = c.get<bank::handle>("savings");
  const std::uint64_t from = c.random().below(3);
  const auto cents = static_cast<std::int64_t>(c.random().between(1, 100));
  // Whether there is enough is for the machine to say.
  (void)co_await savings.transfer(accounts[from], accounts[(from + 1) % 3], cents);
}

testing::task<absl::Status> count_the_money(testing::client& c, std::shared_ptr<paid_in> sum) {
  const auto total = co_await c.get<bank::handle>("savings").total();
  if (!total.ok()) co_return total.status();
  c.require(*total >= sum->sure, "no money gets lost");
  c.require(*total <= sum->sure + sum->perhaps, "no money comes from nowhere");
  co_return absl::OkStatus();
}

bool nobody_owes(const bank::machine& m) {
  for (const auto& [account, cents] : m.balances())
    if (cents < 0) return false;
  return true;
}

testing::experiment savings() {
  const auto sum = std::make_shared<paid_in>();
  return testing::experiment{}
      .machine<bank::machine>()
      .invariant<bank::machine>("nobody owes the bank", nobody_owes)
      .program("deposit", [sum](testing::client& c) { return deposit(c, sum); })
      .program("transfer", transfer)
      .in_the_end([sum](testing::client& c) { return count_the_money(c, sum); });
}

TEST(bank, keeps_its_money_whatever_happens) {
  const testing::result r = testing::check(savings, {.runs = 50});
  ASSERT_TRUE(r.ok()) << r;
  std::cout << r;
}

TEST(bank, is_linearizable) {
  const testing::result r = testing::check(
      testing::linearizability_of<bank::machine, bank::handle>(
          [](bank::handle& h, const bank::proto::Deposit& op) {
            return h.deposit(op.account(), op.cents());
          },
          [](bank::handle& h, const bank::proto::Balance& op) { return h.balance(op.account()); }));
  ASSERT_TRUE(r.ok()) << r;
}

// The specification keeps every booking, and adds them up when it is asked.
struct ledger {
  static constexpr std::string_view type_name = bank::machine::type_name;
  using commands = bank::machine::commands;
  using queries = bank::machine::queries;

  void apply(bank::commit_context& c, const bank::proto::Deposit& op) {
    if (!bank::is_amount(op.cents())) return c.fail(absl::InvalidArgumentError("no"));
    bookings.emplace_back(op.account(), op.cents());
    c.reply(sum(&op.account()));
  }
  void apply(bank::commit_context& c, const bank::proto::Transfer& op) {
    if (!bank::is_amount(op.cents())) return c.fail(absl::InvalidArgumentError("no"));
    if (op.cents() > sum(&op.from()).cents()) return c.fail(absl::FailedPreconditionError("no"));
    bookings.emplace_back(op.from(), -op.cents());
    bookings.emplace_back(op.to(), op.cents());
    c.reply(sum(&op.to()));
  }
  void query(bank::query_context& c, const bank::proto::Balance& op) const {
    c.reply(sum(&op.account()));
  }
  void query(bank::query_context& c, const bank::proto::Total&) const { c.reply(sum(nullptr)); }
  auto state() { return std::tie(bookings); }

  [[nodiscard]] bank::proto::Cents sum(const std::string* of) const {
    bank::proto::Cents all;
    for (const auto& [account, cents] : bookings)
      if (of == nullptr || account == *of) all.set_cents(all.cents() + cents);
    return all;
  }
  std::vector<std::pair<std::string, std::int64_t>> bookings;
};

TEST(bank, follows_its_specification) {
  const testing::result r =
      testing::check(testing::linearizability_of<bank::machine>(testing::specified_by<ledger>{}));
  ASSERT_TRUE(r.ok()) << r;
}

// This bank is off by one, so nobody can empty an account.
struct stingy_bank : bank::machine {
  using machine::apply;
  void apply(bank::commit_context& c, const bank::proto::Transfer& op) {
    if (balance(op.from()) == op.cents()) return c.fail(absl::FailedPreconditionError("no"));
    machine::apply(c, op);
  }
};

TEST(bank, DISABLED_a_stingy_bank_follows_it_too) {
  const testing::result r =
      testing::check(testing::linearizability_of<stingy_bank>(testing::specified_by<ledger>{}));
  ASSERT_TRUE(r.ok()) << r;
}

TEST(bank, is_linearizable_for_rapidcheck) {
  EXPECT_TRUE(rc::check("my resource is linearizable", [] {
    const auto plan = *testing::plans(savings, {.time = std::chrono::seconds{5}});
    const testing::result r = testing::run(savings, plan);
    RC_PRE(!r.is_unknown());
    if (!r.ok()) RC_FAIL(r.text());
  }));
}

// A client that tries again when it does not know whether it paid. It may have.
testing::task<> pay_until_it_works(testing::client& c, std::shared_ptr<paid_in> sum) {
  for (bool paid = false; !paid;) {
    paid = (co_await c.get<bank::handle>("savings").deposit("alice", 1)).ok();
    if (!paid) (void)co_await c.after(std::chrono::milliseconds{200});
  }
  ++sum->sure;
}

testing::experiment impatient() {
  const auto sum = std::make_shared<paid_in>();
  return testing::experiment{}
      .machine<bank::machine>()
      .program("pay", [sum](testing::client& c) { return pay_until_it_works(c, sum); })
      .in_the_end([sum](testing::client& c) { return count_the_money(c, sum); });
}

// Run it with --gtest_also_run_disabled_tests to see a failure.
TEST(bank, DISABLED_impatient_clients_pay_once) {
  const testing::result r = testing::check(impatient, {.runs = 500});
  ASSERT_TRUE(r.ok()) << r;
}

}  // namespace
