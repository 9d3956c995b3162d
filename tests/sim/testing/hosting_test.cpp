// SPDX-License-Identifier: Apache-2.0
// A user's machine is hosted in a test as it is in a server.
#include "resources/state/large_map.hpp"

#include <gtest/gtest.h>

#include "tests/sim/testing/bank_program.hpp"
#include "tests/sim/testing/failures.hpp"

namespace bank {
namespace {

struct with_all_declarations : machine {
  using read_commands = op_list<proto::Deposit>;
  using freeing_commands = op_list<proto::Transfer>;
  static atomix::resources::used_keys keys_of(const proto::Deposit& op) {
    return {.written = {op.account()}};
  }
};

TEST(hosting, the_declarations_of_a_machine_count) {
  simulated::experiment e;
  e.machine<with_all_declarations>();
  const auto host = e.machines([](const auto&, auto) {}).make(machine::type_name);
  proto::Deposit to_alice;
  to_alice.set_account("alice");
  const std::string paid = atomix::resources::encode_op<machine::commands>(to_alice);
  const std::string moved = atomix::resources::encode_op<machine::commands>(proto::Transfer{});

  EXPECT_TRUE(host->only_reads(paid));
  EXPECT_FALSE(host->only_reads(moved));
  EXPECT_TRUE(host->only_frees(moved));
  const auto keys = host->keys_of(atomix::resources::operation_kind::command, paid);
  ASSERT_TRUE(keys.has_value());
  EXPECT_EQ(keys->written.at(0).begin(), "alice");
}

/// Notes each amount, and their sum under the last key. `KeepsReference` breaks a rule of
/// `large_map`: only a snapshot in slices shows that.
template <bool KeepsReference>
class ledger {
 public:
  static constexpr std::string_view type_name = machine::type_name;
  using commands = op_list<proto::Deposit>;
  void apply(commit_context& /*c*/, const proto::Deposit& op) {
    constexpr std::int64_t key_of_sum = 1'000;
    ++amounts_[op.cents()];
    if (sum_ == nullptr || !KeepsReference) sum_ = &amounts_[key_of_sum];
    *sum_ += op.cents();
  }
  auto state() { return std::tie(amounts_); }

 private:
  atomix::resources::large_map<std::int64_t, std::int64_t> amounts_;
  std::int64_t* sum_ = nullptr;
};

template <bool KeepsReference>
simulated::result check_ledger(std::size_t runs) {
  simulated::options how = seeds(runs);
  how.nodes = 3;
  how.clients = 6;
  how.shrink_runs = 0;
  const auto make = [] {
    simulated::experiment e;
    const auto sum = std::make_shared<paid_in>();
    e.machine<ledger<KeepsReference>>();
    e.program("deposit", [sum](simulated::client& c) { return deposit(c, sum); });
    return e;
  };
  return simulated::check(make, how);
}

TEST(hosting, commands_change_a_large_map_while_a_snapshot_saves_it) {
  const auto wrong = check_ledger<true>(100);
  ASSERT_FALSE(wrong.ok());
  EXPECT_NE(wrong.found->sentence.find("the snapshot of index"), std::string::npos) << wrong;
  const auto right = check_ledger<false>(wrong.runs);
  EXPECT_TRUE(right.ok()) << right;
}

}  // namespace
}  // namespace bank
