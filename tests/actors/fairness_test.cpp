// SPDX-License-Identifier: Apache-2.0
// Large events, long lists of names, temporary resources and slow machines, on real replicas.
#include "actors/admin/server_requests.hpp"

#include "resources/counter/counter.pb.h"
#include "resources/handle/reply.hpp"
#include "resources/host/machine_registry.hpp"
#include "resources/topic/topic.hpp"

#include "tests/actors/running_cluster.hpp"

namespace atomix {
namespace {

/// Its command returns when the test lets it.
struct blocking_machine {
  static constexpr std::string_view type_name = "blocking";
  using commands = resources::op_list<resources::counter::proto::Set>;

  static log_of<std::string>& steps() {
    static log_of<std::string> all;
    return all;
  }
  void apply(resources::commit_context& c, const resources::counter::proto::Set& /*op*/) {
    steps().add("runs");
    if (!steps().await("may end")) c.fail(absl::InternalError("it was not let go"));
    ++calls;
  }
  auto state() { return std::tie(calls); }
  std::uint64_t calls = 0;
};

struct blocking_handle : handle {
  blocking_handle(std::shared_ptr<invoker> session, std::string name)
      : handle(std::move(session), std::move(name), blocking_machine::type_name) {}
  [[nodiscard]] future<std::int64_t> block() const {
    namespace messages = resources::counter::proto;
    return command<blocking_machine>(
        messages::Set{}, resources::reading(&messages::Current::value));
  }
};

TEST(fairness, a_replica_with_a_thread_for_machines_answers_while_one_is_busy) {
  running_cluster servers{1};
  auto machines = resources::builtin_machines();
  servers.machines =
      std::make_shared<resources::machine_registry>(machines.add<blocking_machine>());
  replica_options options = servers.options(0);
  options.machine_thread = true;
  const auto server = replica::start(options);
  ASSERT_TRUE(server.ok()) << server.status();
  const client user = servers.connect();
  const future<std::int64_t> blocked = user.get<blocking_handle>("slow").block();
  ASSERT_TRUE(blocking_machine::steps().await("runs"));
  EXPECT_EQ(actors::status_of(servers.server(0), long_enough).value().role, "leader");
  blocking_machine::steps().add("may end");
  EXPECT_TRUE(await(blocked).ok());
  EXPECT_EQ(await(user.get<counter>("other").add_and_get(2)).value(), 2);
  EXPECT_EQ(await(user.get<counter>("other").get()).value(), 2);
}

TEST(fairness, large_and_small_events_arrive_whole_and_in_order) {
  const started_cluster servers{1};
  const client publisher = servers.connect();
  const client listener = servers.connect();
  log_of<std::string> heard;
  const subscription news =
      listener.get<topic<>>("news").subscribe([&heard](const auto& m) { heard.add(*m.content); });
  ASSERT_TRUE(await(news.ready()).ok());
  const std::vector<std::string> sent{
      "a", std::string(1U << 20U, 'b'), "c", std::string(17'000, 'd'), "e"};
  for (const std::string& each : sent)
    static_cast<void>(publisher.get<topic<>>("news").publish(each));
  ASSERT_TRUE(heard.await("e"));
  EXPECT_TRUE(heard.all() == sent);
}

TEST(fairness, many_large_answers_at_once_do_not_close_the_connection) {
  started_cluster servers{1};
  const client user = servers.connect();
  const auto large = user.get<value<std::string>>("large");
  ASSERT_TRUE(await(large.set(std::string(3U << 20U, 'x'))).ok());
  std::vector<future<std::optional<std::string>>> answers;
  on_thread_of(user, [&] {
    while (answers.size() < 50)
      answers.push_back(large.get());
  });
  for (const auto& answer : answers)
    EXPECT_TRUE(await(answer).ok());
  for (const std::string& sentence : servers.sentences.all())
    EXPECT_EQ(sentence.find("too slowly"), std::string::npos) << sentence;
}

TEST(fairness, thousands_of_free_locks_are_listed_in_pages_and_keep_their_tokens) {
  constexpr int count = 3'000;  // more than have an actor
  const started_cluster servers{1};
  const client user = servers.connect();
  const index_t first = await(user.get<lock>("job/0").acquire()).value().token;
  for (int i = 0; i < count; ++i) {
    const auto one = user.get<lock>(absl::StrCat("job/", i));
    if (i != 0) one.acquire().then([](const auto&) {});
    ASSERT_TRUE(await(one.release()).value());
  }
  const auto page = await(user.resources_after("job/1", 2, "job/")).value();
  ASSERT_EQ(page.size(), 2U);
  EXPECT_EQ(page.back().name, "job/100");
  EXPECT_EQ(await(user.resources_after("", 0, "job/29")).value().size(), 111U);
  EXPECT_TRUE(await(user.get<lock>("job/0").state()).value().holder.is_none());
  EXPECT_GT(await(user.get<lock>("job/0").temporary().acquire()).value().token, first);
  EXPECT_TRUE(await(user.get<lock>("job/0").release()).value());
  EXPECT_FALSE(await(user.exists("job/0")).value());
}

TEST(fairness, a_wait_for_a_lock_is_cancelled_by_its_future) {
  const started_cluster servers{1};
  const client holder = servers.connect();
  const client waiter = servers.connect();
  ASSERT_TRUE(await(holder.get<lock>("door").acquire()).ok());
  const future<lock_grant> wait = waiter.get<lock>("door").acquire();
  wait.cancel();
  EXPECT_TRUE(absl::IsCancelled(await(wait).status()));
  EXPECT_EQ(await(holder.get<lock>("door").state()).value().waiting, 0U);
}

}  // namespace
}  // namespace atomix
