// SPDX-License-Identifier: Apache-2.0
// Leaders and shards on real threads: hand-overs, outages, and clients that close.
#include "resources/leadership/shards.hpp"

#include <latch>

#include "tests/actors/running_cluster.hpp"

namespace atomix::leading_test {
namespace {

void wait_for(const std::stop_token& stop) {
  std::latch stopped{1};
  const std::stop_callback hook{stop, [&stopped] { stopped.count_down(); }};
  stopped.wait();
}

struct leading : testing::Test {
  leader_function<> until_stopped(const std::string& name) {
    return [this, name](const std::stop_token& stop, const fenced_grant&) {
      told.add(name + " leads");
      wait_for(stop);
      told.add(name + " has stopped");
    };
  }
  [[nodiscard]] client with_short_session() const {
    client_options options = servers.how_to_connect();
    options.session_timeout = milliseconds{500};
    return running_cluster::connect(options);
  }
  bool has_told(const std::string& line, std::ptrdiff_t times) {
    return told.await([&](const auto& all) { return std::ranges::count(all, line) >= times; });
  }

  log_of<std::string> told;
  started_cluster servers{1};
  client one = servers.connect();
  client other = servers.connect();
};

TEST_F(leading, closing_the_client_waits_for_the_function_before_the_next_one_leads) {
  const auto slow = [this](const std::stop_token& stop, const fenced_grant& grant) {
    told.add("one leads");
    wait_for(stop);
    const auto written = await(one.get<counter>("n").under(grant).increment_and_get());
    told.add(written.ok() ? "one has written" : written.status().ToString());
  };
  const leadership first{one.get<election>("e"), "one", slow};
  ASSERT_TRUE(told.await("one leads"));
  const leadership second{other.get<election>("e"), "other", until_stopped("other")};
  one.close();
  ASSERT_TRUE(told.await("other leads"));
  EXPECT_EQ(told.all(), (std::vector<std::string>{"one leads", "one has written", "other leads"}));
}

TEST_F(leading, a_function_that_outlasts_the_grace_period_keeps_its_session_open) {
  client_options options = servers.how_to_connect();
  options.task_grace = milliseconds{1};
  client closing = running_cluster::connect(options);
  const promise<void> go_on;
  const auto stubborn = [&](const std::stop_token&, const fenced_grant&) {
    told.add("leads");
    EXPECT_TRUE(await(go_on.get_future()).ok());
  };
  const leadership first{closing.get<lock>("l"), stubborn};
  ASSERT_TRUE(told.await("leads"));
  closing.close();
  EXPECT_FALSE(await(other.get<lock>("l").try_acquire()).value().has_value());
  go_on.set(absl::OkStatus());
}

TEST_F(leading, each_kind_stands_again_after_an_outage) {
  const client c = with_short_session();
  group_membership member;
  member.id = "m";
  const leadership by_vote{c.get<election>("e"), "c", until_stopped("e")};
  const leadership by_lock{c.get<lock>("l"), until_stopped("l")};
  const leadership by_group{c.get<group>("g"), member, until_stopped("g")};
  const auto all_have_told = [this](const std::string& what, std::ptrdiff_t times) {
    return has_told("e" + what, times) && has_told("l" + what, times)
           && has_told("g" + what, times);
  };
  ASSERT_TRUE(all_have_told(" leads", 1));
  servers.stop(0);
  ASSERT_TRUE(all_have_told(" has stopped", 1));
  EXPECT_FALSE(by_vote.is_leading());
  ASSERT_TRUE(wait_until([&] { return !by_lock.last_error().ok(); }));
  servers.start(0);
  EXPECT_TRUE(all_have_told(" leads", 2));
}

TEST_F(leading, a_leader_of_a_group_does_not_end_its_old_term_while_its_function_runs) {
  const client c = with_short_session();
  const promise<void> go_on;
  const auto slow = [&](const std::stop_token& stop, const fenced_grant&) {
    told.add("leads");
    wait_for(stop);
    told.add("stops");
    await(go_on.get_future()).IgnoreError();
  };
  const leadership first{c.get<group>("g"), {}, slow};
  ASSERT_TRUE(told.await("leads"));
  const index_t joined = await(other.get<group>("g").members()).value().at(0).joined;
  servers.stop(0);
  ASSERT_TRUE(told.await("stops"));
  EXPECT_TRUE(wait_until([&] { return absl::IsUnavailable(first.last_error()); }));
  servers.start(0);
  ASSERT_TRUE(await(c.connected()).ok());
  for (const group_member& each :
       await(c.get<group>("g").members()).value_or(std::vector<group_member>{}))
    EXPECT_EQ(each.joined, joined);
  go_on.set(absl::OkStatus());
  EXPECT_TRUE(has_told("leads", 2));
}

TEST_F(leading, a_refused_client_says_why_its_leadership_has_ended) {
  client_options options = servers.how_to_connect();
  options.cluster = "another one";
  const auto c = client::start(options);
  const leadership refused{c.value().get<lock>("l"), until_stopped("refused")};
  const absl::Status why = await(refused.ended());
  EXPECT_NE(why.message().find("another one"), std::string::npos) << why;
  EXPECT_EQ(refused.last_error(), why);
}

TEST_F(leading, another_count_of_shards_starts_after_all_old_functions_have_ended) {
  const promise<void> go_on;
  const auto old_work = [&](std::size_t, const std::stop_token& stop, const fenced_grant&) {
    told.add("the old function runs");
    wait_for(stop);
    await(go_on.get_future()).IgnoreError();
  };
  const auto new_work = [&](std::size_t, const std::stop_token& stop, const fenced_grant&) {
    EXPECT_TRUE(go_on.get_future().is_ready());
    wait_for(stop);
  };
  const shards before{one.get<group>("g"), {1, "before"}, old_work};
  ASSERT_TRUE(told.await("the old function runs"));
  const shards after{other.get<group>("g"), {2, "after"}, new_work};
  ASSERT_TRUE(wait_until([&] { return absl::IsFailedPrecondition(after.last_error()); }));
  before.stop();
  const auto members = await(one.get<group>("g").members());
  EXPECT_TRUE(members.value().size() == 1 && members->front().id == "before");
  go_on.set(absl::OkStatus());
  EXPECT_TRUE(wait_until([&] { return after.owned().size() == 2; }));
}

TEST_F(leading, a_function_that_throws_gives_the_grant_to_the_next) {
  const promise<void> go_on;
  const auto failing = [&](const std::stop_token&, const fenced_grant&) {
    told.add("one leads");
    await(go_on.get_future()).IgnoreError();
    throw std::runtime_error{"it has failed"};
  };
  const leadership first{one.get<election>("e"), "one", failing};
  ASSERT_TRUE(told.await("one leads"));
  const leadership second{other.get<election>("e"), "other", until_stopped("other")};
  go_on.set(absl::OkStatus());
  EXPECT_TRUE(told.await("other leads"));
  EXPECT_TRUE(absl::IsInternal(first.last_error()));
  second.stop();
  EXPECT_TRUE(await(second.ended()).ok());
  EXPECT_TRUE(has_told("one leads", 2));
}

TEST_F(leading, the_error_of_a_function_clears_when_it_has_recovered) {
  const auto failing_once = [this](const std::stop_token& stop, const fenced_grant&) {
    told.add("one leads");
    if (told.all().size() == 1) throw std::runtime_error{"it has failed"};
    wait_for(stop);
  };
  const leadership first{one.get<election>("e"), "one", failing_once};
  ASSERT_TRUE(has_told("one leads", 2));
  EXPECT_TRUE(absl::IsInternal(first.last_error()));
  EXPECT_TRUE(wait_until([&] { return first.last_error().ok(); }));
}

TEST_F(leading, a_member_that_keeps_failing_leaves_its_shards_to_others_and_returns) {
  std::atomic<bool> is_broken = true;
  const auto working = [](std::size_t, const std::stop_token& stop, const fenced_grant&) {
    wait_for(stop);
  };
  const auto failing = [&](std::size_t shard, const std::stop_token& stop, const fenced_grant& g) {
    told.add("one tries");
    if (is_broken) throw std::runtime_error{"no disk"};
    working(shard, stop, g);
  };
  const shards broken{one.get<group>("g"), {4, "one"}, failing};
  ASSERT_TRUE(has_told("one tries", 16)) << "the last member keeps its shards";
  const shards healthy{other.get<group>("g"), {4, "other"}, working};
  ASSERT_TRUE(wait_until([&] { return healthy.owned().size() == 4; }));
  EXPECT_TRUE(absl::IsInternal(broken.last_error()));
  is_broken = false;
  EXPECT_TRUE(wait_until([&] { return broken.owned().size() == 2 && broken.last_error().ok(); }));
}

TEST_F(leading, a_fenced_handle_does_not_write_in_the_next_session) {
  const client c = with_short_session();
  const auto held = c.get<lock>("l").hold();
  const counter fenced_count = c.get<counter>("n").under(held.value());
  ASSERT_TRUE(await(fenced_count.set(1)).ok());
  servers.stop(0);
  ASSERT_TRUE(wait_until([&] { return !held->is_held(); }));
  servers.start(0);
  ASSERT_TRUE(await(c.connected()).ok());
  EXPECT_TRUE(is_fenced_off(await(fenced_count.set(2))));
  EXPECT_EQ(await(other.get<counter>("n").get()).value(), 1);
}

TEST_F(leading, shards_move_only_after_their_function_has_ended) {
  std::array<std::atomic<int>, 5> running{};
  const auto own = [&](std::size_t shard, const std::stop_token& stop, const fenced_grant&) {
    EXPECT_EQ(++running.at(shard), 1);
    wait_for(stop);
    --running.at(shard);
  };
  const shards first{one.get<group>("g"), {5, "one"}, own};
  ASSERT_TRUE(wait_until([&] { return first.owned().size() == 5; }));
  const shards second{other.get<group>("g"), {5, "other"}, own};
  ASSERT_TRUE(wait_until([&] { return first.owned().size() == 3 && second.owned().size() == 2; }));
  one.close();
  EXPECT_TRUE(wait_until([&] { return second.owned().size() == 5; }));
}

TEST_F(leading, closing_the_client_waits_for_a_function_that_has_outlived_its_shards) {
  const promise<void> turn;
  std::optional<fenced_grant> fence;
  const auto own = [&](std::size_t, const std::stop_token&, const fenced_grant& grant) {
    fence = grant;
    told.add("one owns");
    return turn.get_future();
  };
  {
    const shards first{one.get<group>("g"), {1, "one"}, own};
    ASSERT_TRUE(told.await("one owns"));
  }
  const counter n = one.get<counter>("n").under(*fence);
  const std::jthread closing{[this] { one.close(); }};
  for (int i = 0; i < 100; ++i)
    EXPECT_TRUE(await(n.increment_and_get()).ok());
  turn.set(absl::OkStatus());
}

}  // namespace
}  // namespace atomix::leading_test
