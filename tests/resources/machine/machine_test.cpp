// SPDX-License-Identifier: Apache-2.0
// What every machine of the catalog must do, whatever it is for.
#include "resources/catalog.hpp"

#include <gtest/gtest.h>
#include <rapidcheck.h>

#include <cstdlib>
#include <string>

#include "tests/resources/log_cuts.hpp"
#include "tests/resources/random_operation.hpp"

namespace atomix::resources::machine_test {
namespace {

// The same cases each time, unless the caller of the program wants others.
[[maybe_unused]] const int seeded = setenv("RC_PARAMS", "seed=20160301 max_success=300", 0);

template <class Machine>
class every_machine : public testing::Test {};
TYPED_TEST_SUITE(every_machine, typed_tests<catalog>::types, machine_names);

TYPED_TEST(every_machine, does_not_see_how_the_log_is_cut_into_batches) {
  EXPECT_TRUE(rc::check([] { check_cuts<TypeParam>(draw_command<TypeParam>); }));
}

// With timers, and sessions that end after loading.
TYPED_TEST(every_machine, goes_on_after_its_state_was_saved_and_loaded) {
  EXPECT_TRUE(rc::check([] {
    const std::vector<log_entry> log = draw_log(draw_command<TypeParam>);
    const auto saved_at = *rc::gen::inRange<std::size_t>(0, log.size() + 1);
    cutting_replica<TypeParam> one;
    cutting_replica<TypeParam> other;
    other.save_and_load_before(saved_at);
    const std::vector<bool> everywhere(log.size(), true);
    RC_ASSERT(one.run(log, everywhere) == other.run(log, everywhere));
  }));
}

TYPED_TEST(every_machine, refuses_a_saved_state_that_is_malformed) {
  EXPECT_TRUE(rc::check([] {
    cutting_replica<TypeParam> replica;
    const std::vector<log_entry> log = draw_log(draw_command<TypeParam>);
    static_cast<void>(replica.run(log, std::vector<bool>(log.size(), true)));
    std::string bytes = replica.last_saved();
    RC_PRE(!bytes.empty());
    typed_machine_host<TypeParam> cut_short;
    RC_ASSERT(!cut_short.load(std::string_view{bytes}.substr(0, bytes.size() - 1)));
    bytes[*rc::gen::inRange<std::size_t>(0, bytes.size())] ^= 0x40;
    typed_machine_host<TypeParam> altered;
    static_cast<void>(altered.load(bytes));  // whatever it says, it ends
  }));
}

TYPED_TEST(every_machine, takes_nothing_back_from_a_fresh_resource) {
  EXPECT_TRUE(rc::check([] {
    typed_machine_host<TypeParam> host;
    const std::string operation = draw_command<TypeParam>();
    if (!host.undoes(operation)) return;
    const auto clock =
        std::make_shared<const std::vector<clock_mark>>(1, clock_mark{index_t{1}, log_time{1}});
    const batch_results done = host.run(
        {clock, {{task_kind::command, index_t{1}, session_id{1}, 1, shared_bytes{operation}}}});
    RC_ASSERT(done.replies.size() == 1U);
    RC_ASSERT(done.events.empty());
    RC_ASSERT(!done.next_deadline);
    // An obsolete resource is removed.
    RC_ASSERT(
        host.is_obsolete() || host.state_hash() == typed_machine_host<TypeParam>{}.state_hash());
  }));
}

TEST(undo, is_known_by_the_kind_of_command) {
  const typed_machine_host<lock::machine> host;
  using commands = lock::machine::commands;
  EXPECT_FALSE(host.undoes(encode_op<commands>(lock::proto::Acquire{})));
  EXPECT_TRUE(host.undoes(encode_op<commands>(lock::proto::Release{})));
  EXPECT_TRUE(host.undoes(encode_op<commands>(lock::proto::Withdraw{})));
  EXPECT_FALSE(host.undoes(""));
  EXPECT_FALSE(host.undoes("no such command"));
}

}  // namespace
}  // namespace atomix::resources::machine_test
