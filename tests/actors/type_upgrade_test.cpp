// SPDX-License-Identifier: Apache-2.0
// A user's type changes while its cluster runs, on real replicas.
#include "actors/admin/administration.hpp"

#include "resources/barrier/barrier.hpp"
#include "resources/barrier/machine.hpp"
#include "resources/handle/of.hpp"
#include "resources/host/machine_registry.hpp"

#include "tests/actors/running_cluster.hpp"
#include "tests/resources/tally_versions.hpp"

namespace atomix {
namespace {

struct type_upgrade : testing::Test {
  template <class Release>
  void run(std::initializer_list<std::size_t> members) {
    servers.machines =
        std::make_shared<resources::machine_registry>(resources::builtin_machines().add<Release>());
    for (const std::size_t i : members) {
      servers.stop(i);
      servers.start(i);
    }
  }
  /// Asks the leader until it reports this many members without the feature.
  void await_lacking(const std::string& feature, std::size_t count) {
    const auto is_it = [&](const pending_feature& f) {
      return f.name == feature && f.lacking.size() == count;
    };
    const auto is_pending = [&] {
      const auto status = cluster.status();
      return status.ok() && std::ranges::any_of(status->pending_features, is_it);
    };
    EXPECT_TRUE(wait_until(is_pending)) << feature << " is not pending";
  }
  absl::StatusOr<std::vector<std::string>> finish() { return cluster.finish_upgrade(); }

  running_cluster servers{3};
  administration cluster{{.servers = servers.how_to_connect().servers, .timeout = long_enough}};
};

TEST_F(type_upgrade, a_new_operation_is_refused_until_all_members_have_it) {
  run<tally::release_0>({0, 1, 2});
  const auto c = servers.connect();
  const auto t = c.get<tally::client_handle>("t");
  ASSERT_EQ(*await(t.add(5)), 5);
  run<tally::release_1>({0, 1});
  await_lacking("version 1 of tally", 1);
  const std::string why =
      "the cluster cannot use 'version 1 of tally' yet: n3 must first run a program that has it";
  const absl::Status refused = await(t.set(9)).status();
  EXPECT_EQ(refused, absl::InvalidArgumentError(why));
  EXPECT_EQ(certainty_of(refused), certainty::not_done);
  EXPECT_EQ(await(t.additions()).status(), absl::InvalidArgumentError(why));
  EXPECT_EQ(finish().status(), absl::FailedPreconditionError(why));
  run<tally::release_1>({2});
  await_lacking("version 1 of tally", 0);
  const std::array in_order{t.add(-1), t.set(9), t.add(1)};
  EXPECT_EQ(*await(in_order[0]), 4) << "the old behaviour";
  EXPECT_EQ(*await(in_order[1]), 9);
  EXPECT_EQ(*await(in_order[2]), 10);
  EXPECT_EQ(*await(t.additions()), 101);
  EXPECT_TRUE(absl::IsOutOfRange(await(t.add(-1)).status()));
}

TEST_F(type_upgrade, members_can_go_back_until_it_is_finished) {
  run<tally::release_0>({0, 1, 2});
  const auto c = servers.connect();
  const auto t = c.get<tally::client_handle>("t");
  ASSERT_EQ(*await(t.add(5)), 5);
  run<tally::release_2>({0, 1, 2});
  ASSERT_TRUE(servers.said("To turn them on, use: atomix upgrade finish"));
  for (int i = 0; i < 40; ++i)  // for snapshots
    ASSERT_TRUE(await(c.get<map<>>("filler").set("k", std::string(100'000, 'x'))).ok());
  run<tally::release_0>({0, 1, 2});
  ASSERT_EQ(*await(t.add(-1)), 4);
  run<tally::release_2>({0, 1, 2});
  await_lacking("version 2 of tally", 0);
  const std::vector<std::string> both{"version 1 of tally", "version 2 of tally"};
  EXPECT_EQ(finish().value_or(std::vector<std::string>{}), both);
  EXPECT_EQ(finish().value_or(both).size(), 0U);
  EXPECT_EQ(*await(t.add(1)), 5);
  EXPECT_TRUE(absl::IsInternal(await(t.additions()).status())) << "only version 2 throws";
}

TEST_F(type_upgrade, a_query_turns_a_version_on_while_a_member_is_down) {
  run<tally::release_0>({0, 1, 2});
  const auto c = servers.connect();
  const auto t = c.get<tally::client_handle>("t");
  ASSERT_EQ(*await(t.add(5)), 5);
  run<tally::release_1>({0, 1, 2});
  await_lacking("version 1 of tally", 0);
  ASSERT_EQ(*await(t.add(1)), 6);  // commits the entry that records the programs
  const std::size_t away = servers.leader();
  servers.stop(away);
  EXPECT_EQ(await(t.additions()).value_or(0), 100);
  run<tally::release_0>({away});
  EXPECT_TRUE(
      servers.said("the cluster uses 'version 1 of tally', which this program does not have"));
}

/// Members that take listeners and members that do not, as around an upgrade from 0.13.0.
struct deaf_tally : tally::announcing {
  static constexpr bool takes_listeners = false;
  static void apply(resources::commit_context&, const tally::messages::Add&) {}
};

TEST_F(type_upgrade, all_members_refuse_a_listener_until_all_of_them_take_it) {
  using tally::messages::Changed;
  run<deaf_tally>({0, 1, 2});
  const auto c = servers.connect();
  const auto t = c.get<of<tally::announcing>>("t");
  const auto listen = [&t] {
    const subscription made = t.on<Changed>([](const Changed&) {});
    return await(made.ready());
  };
  run<tally::announcing>({0, 1});
  // The older leader lets the command into the log, and a newer one holds it back.
  ASSERT_TRUE(wait_until([&] { return cluster.transfer_leadership("n3").ok(); }));
  EXPECT_TRUE(absl::IsInvalidArgument(listen()));
  ASSERT_TRUE(wait_until([&] { return cluster.transfer_leadership("n1").ok(); }));
  await_lacking("typed events of tally", 1);
  EXPECT_EQ(
      listen().message(),
      "the cluster cannot use 'typed events of tally' yet: n3 must first run a program that has "
      "it");
  run<tally::announcing>({2});
  await_lacking("typed events of tally", 0);
  log_of<std::int64_t> sums;
  const subscription heard = t.on<Changed>([&](const Changed& e) { sums.add(e.new_value()); });
  ASSERT_TRUE(await(heard.ready()).ok());
  for (const char* name : {"n1", "n2", "n3"}) {
    ASSERT_TRUE(wait_until([&] { return cluster.transfer_leadership(name).ok(); }));
    const std::int64_t sum = await(t.call(tally::adding(2))).value().value();
    EXPECT_TRUE(sums.await(sum)) << name;
  }
}

/// The barrier as programs before its version 1 have it.
struct barrier_0 : resources::barrier::machine {
  static constexpr resources::type_version version = 0;
  using added = resources::op_list<>;
  using undo = read_commands;
  using commands = resources::op_list<
      resources::waiting::proto::Withdraw,
      resources::barrier::proto::Wait,
      resources::barrier::proto::Meet,
      resources::barrier::proto::SetCount,
      resources::barrier::proto::CountDown>;

  // NOLINTNEXTLINE(bugprone-derived-method-shadowing-base-method): it is a part of that one
  auto state() {
    const auto all = machine::state();
    return std::tie(std::get<0>(all), std::get<1>(all), std::get<2>(all));
  }
};

TEST_F(type_upgrade, a_latch_counts_on_while_the_barrier_gets_its_version_1) {
  run<barrier_0>({0, 1, 2});
  const auto c = servers.connect();
  const auto latch = c.get<barrier>("latch");
  ASSERT_TRUE(await(latch.set_count(3)).ok());
  const auto opened = latch.temporary().wait();
  run<resources::barrier::machine>({0, 1});
  await_lacking("version 1 of atomix.barrier", 1);
  const auto later = c.get<barrier>("later");
  EXPECT_EQ(
      await(later.try_set_count(2)).status(),
      absl::InvalidArgumentError(
          "the cluster cannot use 'version 1 of atomix.barrier' yet: n3 "
          "must first run a program that has it"));
  EXPECT_TRUE(await(c.get<barrier>("meeting").temporary().meet(1)).ok());
  EXPECT_EQ(await(c.resources_after("", 9, "meeting"))->size(), 1U) << "it stays, as before";
  EXPECT_EQ(*await(latch.count_down()), 2U);
  run<resources::barrier::machine>({2});
  await_lacking("version 1 of atomix.barrier", 0);
  EXPECT_TRUE(*await(later.try_set_count(2))) << "this turns the version on";
  EXPECT_FALSE(*await(latch.try_set_count(3)));
  EXPECT_EQ(*await(latch.count_down()), 1U);
  EXPECT_EQ(*await(latch.count_down()), 0U);
  EXPECT_TRUE(await(opened).ok());
  EXPECT_FALSE(*await(latch.prune()));
}

/// Changes the behaviour, and does not say so.
struct careless_release : tally::release_0 {
  void apply(resources::commit_context& c, const tally::messages::Add& op) {
    release_0::apply(c, op);
    ++sum;
  }
};

TEST_F(type_upgrade, a_member_that_differs_from_the_majority_stops) {
  run<tally::release_0>({0, 1});
  run<careless_release>({2});
  ASSERT_TRUE(await(servers.connect().get<tally::client_handle>("t").add(5)).ok());
  ASSERT_TRUE(servers.said("the state of resource 't' on n3 differs from that on n"));
  ASSERT_TRUE(servers.said("and these are a majority"));
  EXPECT_TRUE(absl::IsFailedPrecondition(servers.at(2).wait()));
  ASSERT_TRUE(servers.said("on n1 differs from that on n3"));
  const auto status = cluster.status_of(servers.server(0));
  ASSERT_EQ(status->differences.size(), 1U);
  EXPECT_EQ(status->differences[0].resource, "t");
  EXPECT_EQ(*await(servers.connect().get<tally::client_handle>("t").sum()), 5);
}

}  // namespace
}  // namespace atomix
