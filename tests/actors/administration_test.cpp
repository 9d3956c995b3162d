// SPDX-License-Identifier: Apache-2.0
// `administration` on real replicas. The tests of the command line cover its other calls.
#include "actors/admin/administration.hpp"

#include "actors/run.hpp"

#include "tests/actors/running_cluster.hpp"

namespace atomix::administration_test {
namespace {

administration through(const std::string& server) {
  return administration{{.servers = {server}, .timeout = long_enough}};
}

TEST(administration, finds_the_leader_through_a_follower_and_after_a_failure) {
  started_cluster cluster{3};
  const std::size_t first = cluster.leader();
  const administration admin = through(cluster.server((first + 1) % 3));
  ASSERT_TRUE(admin.set_quota(1U << 30U).ok());
  cluster.stop(first);
  const std::string gone = cluster.options(first).name;
  ASSERT_TRUE(admin.remove_member(gone).ok());
  EXPECT_TRUE(absl::IsNotFound(admin.remove_member(gone)));
  const auto status = admin.status();
  ASSERT_TRUE(status.ok()) << status.status();
  EXPECT_EQ(status->members.size(), 2U);
  EXPECT_EQ(status->quota_bytes, 1U << 30U);
}

TEST(administration, a_backup_has_the_last_write) {
  started_cluster cluster{1};
  ASSERT_TRUE(await(cluster.at(0).get<lock>("door").acquire()).ok());
  const administration admin = through(cluster.server(0));
  const std::uint64_t committed = admin.status().value().commit;
  std::uint64_t missing = ~std::uint64_t{0};
  const auto take = [&missing](std::string_view part, std::uint64_t size) {
    missing = std::min(missing, size) - part.size();
    return absl::OkStatus();
  };
  ASSERT_TRUE(admin.save_snapshot(take).ok());
  EXPECT_EQ(missing, 0U);
  EXPECT_TRUE(wait_until([&] { return admin.status().value().snapshot >= committed; }));
  EXPECT_EQ(admin.overview().value().holders.size(), 1U);
}

TEST(administration, says_why_it_has_sent_nothing) {
  EXPECT_TRUE(absl::IsInvalidArgument(administration{{}}.set_quota(0)));
  running_cluster cluster{1};
  const administration hasty{{.servers = {cluster.server(0)}, .timeout = milliseconds{100}}};
  const absl::Status down = hasty.set_quota(0);
  EXPECT_TRUE(absl::IsUnavailable(down)) << down;
  EXPECT_EQ(certainty_of(down), certainty::not_done);
  cluster.start_all();
  const administration stranger{{{cluster.server(0)}, "other", long_enough}};
  EXPECT_TRUE(absl::IsFailedPrecondition(stranger.set_quota(0)));
  EXPECT_TRUE(absl::IsFailedPrecondition(stranger.take_snapshot(cluster.server(0)).status()));
}

TEST(run, gives_a_program_the_replica_that_it_has_started) {
  started_cluster cluster{1};
  replica& member = cluster.at(0);
  bool has_led = false;
  const auto program = [&](context& c) -> task<absl::Status> {
    const auto counted = co_await c.get<counter>("runs").increment_and_get();
    has_led = member.is_leader();
    co_return counted.status();
  };
  EXPECT_EQ(run(member, {.handle_signals = false}, program), absl::OkStatus());
  EXPECT_TRUE(has_led);
  EXPECT_TRUE(member.wait().ok());
}

// This test program does not link the server's libraries.
TEST(replica, refuses_an_admin_port_that_its_program_lacks) {
  running_cluster cluster{1};
  replica_options options = cluster.options(0);
  options.admin = "0";
  const absl::Status refused = replica::start(options).status();
  EXPECT_TRUE(refused.ToString().contains("Link atomix::server")) << refused;
}

}  // namespace
}  // namespace atomix::administration_test
