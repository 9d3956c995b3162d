// SPDX-License-Identifier: Apache-2.0
// The leader copies the snapshot of a faulty follower before their states are compared.
#include "actors/rules/features.hpp"

#include "resources/counter/counter.hpp"

#include <absl/strings/match.h>

#include <chrono>
#include <set>
#include <string>

#include "tests/sim/drills/drill.hpp"
#include "tests/sim/drills/skewed_counter.hpp"

namespace atomix::sim::copied_state_test {
namespace {

class copied_state_drill : public drill {
 protected:
  copied_state_drill() : drill(3, adjust) {}

  static void adjust(actors::replica_setup& setup) {
    setup.compare_every = std::chrono::milliseconds{50};
    setup.snapshot_bytes = 1'000;
  }

  /// Returns when the leader has a copy of the faulty snapshot.
  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(drill::SetUp());
    restart_faulty({actors::feature_compares});
    EXPECT_TRUE(succeeds(number_.set(5)));
    await_copy();  // this one may have been asked for before the write, and lack it
    await_copy();
    ASSERT_FALSE(has_failed());
  }

  void await_copy() {
    const std::size_t before = copier_.log().size();
    const auto is_copied = [&] {
      return absl::StrContains(copier_.log().substr(before), "from " + faulty_.setup().name + ".");
    };
    for (int i = 0; i < 200 && !is_copied(); ++i) {
      EXPECT_TRUE(succeeds(number_.add_and_get(0)));
      context().wait(50 * millisecond);
    }
    EXPECT_TRUE(is_copied()) << "the leader copies the snapshots of each follower";
  }

  void restart_faulty(const std::set<std::string>& withheld) const {
    faulty_.end(ending::killed);
    faulty_.install(resources::builtin_machines().add<skewed_counter>(), withheld);
    faulty_.start_or_report();
    context().wait(500 * millisecond);
  }

  extra_server& copier_ = leader();
  extra_server& faulty_ = member(1);
  const extra_server& healthy_ = member(2);
  const counter number_{connect(), "number"};
};

TEST_P(copied_state_drill, a_copy_of_a_faulty_snapshot_does_not_outvote_the_healthy_member) {
  copier_.end(ending::killed);
  copier_.start_or_report();
  restart_faulty({});
  EXPECT_TRUE(logs(healthy_, "This member goes on"));
  EXPECT_TRUE(healthy_.is_running()) << "a copy does not outvote the healthy member";
}

TEST_P(copied_state_drill, a_copy_of_a_faulty_snapshot_is_not_used_once_the_difference_is_known) {
  restart_faulty({});
  ASSERT_TRUE(wait_until([this] { return !faulty_.is_running(); })) << "the faulty member stops";
  context().wait(1 * second);
  copier_.end(ending::killed);
  copier_.start_or_report();
  EXPECT_EQ(value_of(number_.add_and_get(0)), 5) << "the cluster goes on";
  context().wait(1 * second);
  EXPECT_FALSE(contains(healthy_.log(), "differs from that on " + copier_.setup().name))
      << "the copy is not used at a start";
}

INSTANTIATE_TEST_SUITE_P(seeds, copied_state_drill, drill_seeds());

}  // namespace
}  // namespace atomix::sim::copied_state_test
