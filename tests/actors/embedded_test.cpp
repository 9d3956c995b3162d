// SPDX-License-Identifier: Apache-2.0
// What a program can do with a replica of its own.
#include "actors/admin/server_requests.hpp"
#include "actors/base/former_leader.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <array>

#include "tests/actors/running_cluster.hpp"

namespace atomix::embedded_test {
namespace {

replica_options passive_in_memory(running_cluster& cluster) {
  replica_options options = cluster.options(0);
  options.name = "cache";
  options.members.clear();
  options.directory.clear();
  options.listen = absl::StrCat("127.0.0.1:", free_ports(1).front());
  options.join = {cluster.server(0)};
  options.storage = storage_kind::memory;
  options.kind = member_kind::passive;
  return options;
}

/// Reads until the replica has answered by itself.
bool reads_by_itself(const replica& member, const counter& number) {
  return wait_until([&] {
    EXPECT_TRUE(await(number.get(consistency::sequential)).ok());
    return member.status(long_enough)->local.member_reads != 0;
  });
}

TEST(embedded, a_replica_has_the_calls_of_a_client) {
  log_of<session_state> states;
  started_cluster cluster{1};
  const replica& member = cluster.at(0);
  member.on_state_change([&](session_state now) { states.add(now); });
  const auto first = member.create<lock>("door");
  const auto second = member.create<lock>("door");
  ASSERT_TRUE(first.ok() && second.ok());
  const future<lock_grant> granted = first->acquire();
  const future<void> refused = first->destroy();  // it may be applied together with the grant
  ASSERT_TRUE(await(granted).ok());
  EXPECT_FALSE(await(second->try_acquire())->has_value());
  EXPECT_EQ(await(member.resources())->size(), 1U);
  EXPECT_TRUE(absl::IsFailedPrecondition(await(refused)));
  EXPECT_TRUE(await(first->force_destroy()).ok());
  EXPECT_FALSE(*await(member.exists("door")));
  EXPECT_EQ(member.state(), session_state::connected);
  cluster.at(0).stop();
  EXPECT_TRUE(states.await(session_state::closed));
  EXPECT_TRUE(absl::IsFailedPrecondition(member.create<lock>("door").status()));
}

// Standard error is a full pipe for as long as this lives.
class blocked_standard_error {
 public:
  blocked_standard_error() {
    EXPECT_EQ(::pipe(ends_.data()), 0);
    const std::string filling(static_cast<std::size_t>(::fcntl(ends_[1], F_GETPIPE_SZ)), ' ');
    EXPECT_EQ(::write(ends_[1], filling.data(), filling.size()), std::ssize(filling));
    ::dup2(ends_[1], STDERR_FILENO);
  }
  blocked_standard_error(const blocked_standard_error&) = delete;
  blocked_standard_error& operator=(const blocked_standard_error&) = delete;
  ~blocked_standard_error() {
    ::dup2(original_, STDERR_FILENO);
    for (const int each : {original_, ends_[0], ends_[1]})
      ::close(each);
  }

  void read_until(std::string_view text) const {
    std::string seen;
    for (char next = 0; !seen.ends_with(text) && ::read(ends_[0], &next, 1) == 1;)
      seen += next;
  }

 private:
  int original_ = ::dup(STDERR_FILENO);
  std::array<int, 2> ends_ = {};
};

TEST(embedded, a_blocked_standard_error_does_not_stop_a_replica) {
  running_cluster cluster{1};
  replica_options options = cluster.options(0);
  options.log = nullptr;
  const blocked_standard_error pipe;
  const auto member = replica::start(options);
  ASSERT_TRUE(member.ok()) << member.status();
  const auto number = member->get<counter>("number");
  EXPECT_TRUE(await(number.increment_and_get()).ok());
  EXPECT_TRUE(await(number.destroy()).ok());
  pipe.read_until("has deleted 'number'");
}

TEST(embedded, a_passive_member_reads_its_writes_also_without_a_leader) {
  started_cluster cluster{1};
  auto member = replica::start(passive_in_memory(cluster));
  ASSERT_TRUE(member.ok()) << member.status();
  const auto number = member->get<counter>("number");
  ASSERT_TRUE(reads_by_itself(*member, number));
  for (std::int64_t expected = 1; expected <= 100; ++expected) {
    const auto written = number.increment_and_get();
    if (expected % 2 == 0) written.get().IgnoreError();
    EXPECT_EQ(*await(number.get(consistency::sequential)), expected);
  }
  ASSERT_TRUE(wait_until([&] { return *await(number.get(consistency::local)) == 100; }));
  cluster.stop(0);
  EXPECT_EQ(*await(number.get(consistency::local)), 100);
  EXPECT_TRUE(absl::IsUnavailable(member->leave(milliseconds{200})));
}

TEST(embedded, all_but_one_leave_at_once) {
  running_cluster cluster{5};
  std::vector<replica> members;
  for (std::size_t i = 0; i < 5; ++i) {
    replica_options options = cluster.options(i);
    options.quorum_hint = 3;
    members.push_back(replica::start(options).value());
  }
  for (const replica& each : members)
    ASSERT_TRUE(await(each.get<counter>("number").increment_and_get()).ok());
  std::vector<std::jthread> leaving;
  for (std::size_t i = 1; i < 5; ++i)
    leaving.emplace_back([&members, i] { EXPECT_EQ(members[i].leave(), absl::OkStatus()); });
  leaving.clear();
  EXPECT_EQ(*await(members[0].get<counter>("number").increment_and_get()), 6);
}

// `leave` asks the member that it believes to lead, which may just have handed over.
TEST(embedded, a_removal_that_meets_a_follower_can_be_repeated) {
  started_cluster cluster{3};
  const std::string follower = cluster.server((cluster.leader() + 1) % 3);
  const absl::Status refusal = actors::remove_member(follower, "n1", long_enough);
  EXPECT_EQ(refusal.code(), absl::StatusCode::kFailedPrecondition);
  EXPECT_EQ(actors::repeatable_if_leader_changed(refusal).code(), absl::StatusCode::kUnavailable);
  const absl::Status other = absl::FailedPreconditionError("it is the last voter");
  EXPECT_EQ(actors::repeatable_if_leader_changed(other), other);
}

TEST(embedded, listeners_hear_of_members_and_leaders) {
  log_of<std::string> heard;
  started_cluster cluster{3};
  const client watcher = cluster.connect();
  const auto of_members = watcher.cluster().on_member_change([&](const member_change& c) {
    const std::string state =
        std::string{to_string(c.member.kind)} + " " + std::string{to_string(c.member.status)};
    heard.add(c.member.name + " " + (c.what == member_change::kind::left ? "left" : state));
  });
  auto member = replica::start(passive_in_memory(cluster));
  ASSERT_TRUE(member.ok()) << member.status();
  EXPECT_TRUE(heard.await("cache passive available"));
  member->stop();
  EXPECT_TRUE(heard.await("cache passive unavailable"));

  const std::size_t leader = cluster.leader();
  const std::string name = cluster.options(leader).name;
  const auto of_leader =
      watcher.cluster().on_leader_change([&heard, name](const cluster_leader& now) {
        if (!now.name.empty() && now.name != name) heard.add("another leader");
      });
  EXPECT_EQ(cluster.at(leader).leave(), absl::OkStatus());
  EXPECT_EQ(cluster.at(leader).wait(), absl::OkStatus());
  EXPECT_TRUE(heard.await(name + " left"));
  EXPECT_TRUE(heard.await("another leader"));
  EXPECT_EQ(watcher.cluster().members().size(), 3U);
}

}  // namespace
}  // namespace atomix::embedded_test
