// SPDX-License-Identifier: Apache-2.0
// Balancing with disks that are full or hang. Such members still answer heartbeats.
#include "resources/map/map.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <vector>

#include "tests/sim/drills/drill.hpp"

namespace atomix::sim::bad_disk_test {
namespace {

class bad_disk_drill : public drill {
 protected:
  bad_disk_drill() : drill(size, adjust) {}

  static void adjust(actors::replica_setup& setup) {
    setup.balance = {3, 1};
    setup.replace_after = std::chrono::seconds{1};
  }

  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(drill::SetUp());
    context().wait(3 * second);
    ASSERT_TRUE(await_leader());
    ASSERT_EQ(of_kind(member_kind::active).size(), 3U);
    ASSERT_EQ(of_kind(member_kind::passive).size(), 1U);
  }

  /// As `leader()` knows them, which comes first.
  [[nodiscard]] std::vector<extra_server*> of_kind(member_kind kind) const {
    std::vector<extra_server*> found;
    const auto& known = leader().view().members;
    for (std::size_t i = 0; i < size; ++i) {
      const auto m = std::ranges::find(known, member(i).setup().name, &actors::known_member::name);
      if (m->kind == kind) found.push_back(&member(i));
    }
    return found;
  }
  [[nodiscard]] bool votes(extra_server* server) const {
    return std::ranges::contains(of_kind(member_kind::active), server);
  }
  static void spoil(extra_server& server) {
    if (variant({true, false})) return server.media().space_bytes(0);
    server.manner().sync_takes = 60 * second;
  }
  void write() const {
    for (const char* key : {"a", "b", "c", "d"})
      EXPECT_TRUE(succeeds(data_.set(key, std::string(8U << 10U, 'x'))));
  }

  static constexpr std::size_t size = 5;
  const map<std::string, std::string> data_{connect(), "data"};
};

TEST_P(bad_disk_drill, a_voter_that_takes_no_entries_is_replaced) {
  const auto voters = of_kind(member_kind::active);
  spoil(*voters[1]);
  write();
  ASSERT_TRUE(wait_until([&] { return !votes(voters[1]); }));
  EXPECT_TRUE(logs(leader(), voters[1]->setup().name + " answers, but has taken no entries"));
  context().wait(2 * second);
  EXPECT_EQ(of_kind(member_kind::reserve), std::vector{voters[1]})
      << "the other reserve is preferred";
  voters[2]->end(ending::killed);
  write();
}

TEST_P(bad_disk_drill, a_passive_member_that_takes_no_entries_gets_no_vote) {
  extra_server* const passive = of_kind(member_kind::passive).front();
  extra_server* const reserve = of_kind(member_kind::reserve).front();
  spoil(*passive);
  write();
  of_kind(member_kind::active)[1]->end(ending::killed);
  ASSERT_TRUE(wait_until([&] { return votes(reserve) || votes(passive); }));
  EXPECT_FALSE(votes(passive));
}

TEST_P(bad_disk_drill, no_voter_is_replaced_when_all_disks_hang) {
  const auto voters = of_kind(member_kind::active);
  for (std::size_t i = 0; i < size; ++i)
    member(i).manner().sync_takes = 5 * second;
  const future<void> written = data_.set("a", "b");
  context().wait(4 * second);
  for (std::size_t i = 0; i < size; ++i)
    member(i).manner().sync_takes = 0;
  EXPECT_TRUE(succeeds(written));
  context().wait(3 * second);
  EXPECT_EQ(of_kind(member_kind::active), voters);
}

INSTANTIATE_TEST_SUITE_P(seeds, bad_disk_drill, drill_seeds());

}  // namespace
}  // namespace atomix::sim::bad_disk_test
