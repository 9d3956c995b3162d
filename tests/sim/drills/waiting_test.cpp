// SPDX-License-Identifier: Apache-2.0
// Calls that wait are given up, and temporary resources are used at once by several clients.
#include "resources/lock/lock.hpp"
#include "resources/queue/queue.hpp"

#include <optional>
#include <string>

#include "tests/sim/drills/drill.hpp"

namespace atomix::sim::waiting_test {
namespace {

class waiting_drill : public drill {
 protected:
  waiting_drill() : drill(1) {}

  /// `is_late`: the element has come, and nobody has read it.
  void drop_a_take(bool is_late) const {
    std::optional<future<std::string>> taken = waiter_.take();
    let_messages_arrive();
    if (is_late) offer_and_wait();
    taken.reset();
    if (!is_late) offer_and_wait();
    let_messages_arrive();
    EXPECT_EQ(value_of(producer_.poll()), "element");
  }

  void let_messages_arrive() const { context().wait(150 * millisecond); }
  void offer_and_wait() const {
    EXPECT_TRUE(succeeds(producer_.offer("element")));
    let_messages_arrive();
  }
  [[nodiscard]] bool exists(const std::string& name) const {
    return !call(*other_, {name, ""}, "", true).value_or(outcome{}).result.empty();
  }

  const std::shared_ptr<actors::session> other_ = connect();
  const queue<> producer_{other_, "waiting"};
  const queue<> waiter_{connect(), "waiting"};
};

TEST_P(waiting_drill, a_take_that_is_dropped_early_loses_no_element) {
  drop_a_take(false);
}

TEST_P(waiting_drill, a_take_that_is_dropped_late_loses_no_element) {
  drop_a_take(true);
}

TEST_P(waiting_drill, a_take_that_is_cancelled_loses_no_element) {
  const future<std::string> taken = waiter_.take();
  taken.cancel();
  EXPECT_TRUE(fails(taken, kCancelled, ""));
  offer_and_wait();
  EXPECT_EQ(value_of(producer_.poll()), "element");
}

TEST_P(waiting_drill, the_element_of_a_lost_client_goes_to_the_next_one) {
  actors::session_options brief;
  brief.timeout_ms = 1'000;
  standalone_client& client = start_client(brief);
  const future<std::string> taken = queue<>{client.shared_session(), "waiting"}.take();
  let_messages_arrive();
  const future<std::string> next = waiter_.take();
  client.filter().set_muted(true);
  offer_and_wait();
  EXPECT_EQ(value_of(next), "element") << "the element of a lost client";
}

// The commands are in one run. The lock is removed between them, and is then not temporary.
TEST_P(waiting_drill, a_temporary_lock_is_removed_and_a_new_one_of_its_name_stays) {
  const lock lasting{other_, "temporary"};
  const lock brief = lasting.temporary();
  for (int round = 0; round < 2; ++round) {
    ASSERT_TRUE(succeeds(brief.acquire()));
    ASSERT_TRUE(succeeds(brief.release()));
    EXPECT_FALSE(exists("temporary")) << "a temporary lock is removed";
  }
  ASSERT_TRUE(succeeds(brief.acquire()));
  const future<bool> released = brief.release();
  ASSERT_TRUE(succeeds(lasting.acquire()));
  ASSERT_TRUE(succeeds(lasting.release()));
  EXPECT_TRUE(exists("temporary")) << "a lock that is made again stays";
  EXPECT_TRUE(value_of(lasting.prune())) << "a free lock is pruned";
  EXPECT_FALSE(exists("temporary")) << "a pruned lock is removed";
}

INSTANTIATE_TEST_SUITE_P(seeds, waiting_drill, drill_seeds());

}  // namespace
}  // namespace atomix::sim::waiting_test
