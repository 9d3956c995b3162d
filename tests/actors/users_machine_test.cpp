// SPDX-License-Identifier: Apache-2.0
// Machines of the user's, written as a user would, on real replicas.
#include "actors/admin/server_requests.hpp"
#include "actors/recovery.hpp"

#include "resources/counter/counter.pb.h"
#include "resources/handle/reply.hpp"
#include "resources/host/machine_registry.hpp"

#include <set>

#include "tests/actors/running_cluster.hpp"
#include "tests/resources/tally_versions.hpp"

namespace atomix {
namespace {

namespace proto = resources::counter::proto;

/// Remembers the largest number it was given. Borrows the counter's messages.
class maximum_machine {
 public:
  static constexpr std::string_view type_name = "maximum";
  using commands = resources::op_list<proto::Set>;
  using queries = resources::op_list<proto::Get>;
  using events = resources::op_list<>;

  void apply(resources::commit_context& c, const proto::Set& op) {
    largest_ = std::max(largest_, op.value());
    c.reply(current());
  }
  void query(resources::query_context& c, const proto::Get&) const { c.reply(current()); }
  void on_session_closed(resources::commit_context&, session_id) {}
  void on_timer(resources::commit_context&, resources::timer_key) {}
  void walk(resources::state_walk& walk) const {
    walk.number(static_cast<std::uint64_t>(largest_));
  }

 private:
  [[nodiscard]] proto::Current current() const {
    proto::Current reply;
    reply.set_value(largest_);
    return reply;
  }
  std::int64_t largest_ = 0;
};

class maximum : public handle {
 public:
  maximum(std::shared_ptr<invoker> session, std::string name)
      : handle(std::move(session), std::move(name), maximum_machine::type_name) {}
  [[nodiscard]] future<std::int64_t> offer(std::int64_t value) const {
    proto::Set op;
    op.set_value(value);
    return command<std::int64_t>(
        resources::encode_op<maximum_machine::commands>(op),
        resources::reading<std::int64_t, proto::Current>(
            [](const auto& reply) { return reply.value(); }));
  }
};

/// Starts one replica that knows `Machine` beside what is built in.
template <class Machine>
void start_with(running_cluster& servers) {
  auto machines = std::make_shared<resources::machine_registry>(resources::builtin_machines());
  machines->add<Machine>();
  servers.machines = machines;
  servers.start_all();
}

TEST(users_machine, is_served_by_replicas_that_know_it) {
  running_cluster servers{1};
  start_with<maximum_machine>(servers);
  const auto c = servers.connect();
  const auto m = c.get<maximum>("m");
  EXPECT_EQ(*await(m.offer(3)), 3);
  EXPECT_EQ(*await(m.offer(2)), 3);
}

TEST(users_machine, without_a_state_description_keeps_its_log_and_is_named_once) {
  running_cluster servers{1};
  start_with<maximum_machine>(servers);
  {
    const auto c = servers.connect();
    ASSERT_EQ(*await(c.get<maximum>("m").offer(7)), 7);
    for (int i = 0; i < 50; ++i)
      ASSERT_TRUE(await(c.get<map<>>("filler").set("k", std::string(100'000, 'x'))).ok());
  }
  const std::string warning =
      "'maximum' do not describe their state. Add a member function state()";
  ASSERT_TRUE(servers.said(warning));
  EXPECT_EQ(actors::status_of(servers.server(0), long_enough)->snapshot, 0U);
  servers.stop(0);
  std::size_t count = 0;
  for (const std::string& sentence : servers.sentences.all())
    if (sentence.contains(warning)) ++count;
  EXPECT_EQ(count, 1U);
  servers.start(0);
  EXPECT_EQ(*await(servers.connect().get<maximum>("m").offer(1)), 7);
}

// The client's keep-alives, which also move the log time, are rarer than the test's patience.
TEST(users_machine, sees_time_pass_in_a_query_at_any_member) {
  running_cluster servers{3};
  start_with<tally::clock_release>(servers);
  for (std::size_t i = 0; i < 3; ++i) {
    client_options how = servers.how_to_connect();
    how.session_timeout = 6 * long_enough;
    how.read_from = servers.server(i);
    const auto c = running_cluster::connect(how);
    const auto log_time_ms = [&c] {
      return await(c.get<tally::client_handle>("t").sum()).value_or(0);
    };
    std::set<std::int64_t> seen;
    const auto has_seen_enough = [&] {
      seen.insert(log_time_ms());
      return seen.size() >= 8;
    };
    EXPECT_TRUE(wait_until(has_seen_enough)) << seen.size() << " times at member " << i;
  }
}

struct throwing_machine : maximum_machine {
  void apply(resources::commit_context& c, const proto::Set& op) {
    if (op.value() == 1) throw std::out_of_range{"no such key"};
    if (op.value() == 7) throw std::bad_alloc{};
    if (op.value() == 8) return c.fail(absl::NotFoundError(std::string(65U << 20U, 'x')));
    maximum_machine::apply(c, op);
  }
};

TEST(users_machine, that_throws_fails_the_call_and_the_cluster_goes_on) {
  running_cluster servers{3};
  start_with<throwing_machine>(servers);
  const auto c = servers.connect();
  const absl::Status failed = await(c.get<maximum>("m").offer(1)).status();
  EXPECT_TRUE(absl::IsInternal(failed)) << failed;
  EXPECT_EQ(certainty_of(failed), certainty::unknown);
  EXPECT_TRUE(servers.said("resource 'm': the maximum threw an exception in"));
  EXPECT_EQ(*await(c.get<maximum>("m").offer(2)), 2);
  EXPECT_EQ(servers.at(servers.leader()).status(long_enough)->machine_exceptions, 1U);
}

TEST(users_machine, whose_error_fits_no_frame_has_it_cut) {
  running_cluster servers{1};
  start_with<throwing_machine>(servers);
  const absl::Status failed = await(servers.connect().get<maximum>("m").offer(8)).status();
  EXPECT_TRUE(absl::IsNotFound(failed));
  EXPECT_EQ(failed.message().size(), 64U << 10U);
}

TEST(users_machine, without_memory_ends_the_replica_with_the_reason) {
  running_cluster servers{1};
  start_with<throwing_machine>(servers);
  const auto never_answered = servers.at(0).get<maximum>("m").offer(7);
  EXPECT_TRUE(std::string(servers.at(0).wait().message()).starts_with("out of memory"));
}

TEST(users_machine, without_memory_ends_a_recovery_with_the_reason) {
  running_cluster servers{1};
  start_with<maximum_machine>(servers);
  ASSERT_TRUE(await(servers.connect().get<maximum>("m").offer(7)).ok());
  servers.stop(0);
  auto machines = std::make_shared<resources::machine_registry>(resources::builtin_machines());
  machines->add<throwing_machine>();
  const auto outcome = recover({servers.options(0).directory, 0, machines}, [](const survivor&) {
    return absl::OkStatus();
  });
  EXPECT_TRUE(std::string(outcome.status().message()).starts_with("out of memory"));
}

TEST(users_machine, is_not_dropped_by_a_recovery_that_does_not_have_it) {
  running_cluster servers{1};
  start_with<maximum_machine>(servers);
  ASSERT_TRUE(await(servers.connect().get<maximum>("m").offer(7)).ok());
  servers.stop(0);
  const auto outcome = recover(
      {servers.options(0).directory, 0, nullptr}, [](const survivor&) { return absl::OkStatus(); });
  EXPECT_NE(outcome.status().message().find("type 'maximum'"), std::string::npos)
      << outcome.status();
}

TEST(users_machine, is_refused_by_servers_that_do_not_have_it) {
  started_cluster servers{1};
  const auto c = servers.connect();
  const auto refused = await(c.get<maximum>("m").offer(3));
  EXPECT_TRUE(absl::IsInvalidArgument(refused.status())) << refused.status();
  EXPECT_NE(
      std::string(refused.status().message()).find("unknown resource type 'maximum'"),
      std::string::npos);
}

/// Sends an event of the requested size to its caller.
class echo_machine {
 public:
  static constexpr std::string_view type_name = "echo";
  using commands = resources::op_list<proto::Set>;
  using queries = resources::op_list<proto::Get>;
  using events = resources::op_list<proto::Changed>;

  void apply(resources::commit_context& c, const proto::Set& op) {
    c.reply(proto::Current{});
    c.publish(c.session(), std::string(static_cast<std::size_t>(op.value()), 'x'));
  }
  void query(resources::query_context& c, const proto::Get&) const { c.reply(proto::Current{}); }
  void on_session_closed(resources::commit_context&, session_id) {}
  void on_timer(resources::commit_context&, resources::timer_key) {}
  void walk(resources::state_walk&) const {}
};

class echo : public handle {
 public:
  echo(std::shared_ptr<invoker> session, std::string name)
      : handle(std::move(session), std::move(name), echo_machine::type_name) {}
  [[nodiscard]] future<void> shout(std::int64_t bytes) const {
    proto::Set op;
    op.set_value(bytes);
    return command<void>(resources::encode_op<echo_machine::commands>(op), resources::no_reply);
  }
};

// An event that no frame can hold used to end every server.
TEST(users_machine, that_sends_too_large_an_event_ends_the_session_and_no_more) {
  log_of<session_state> states;  // outlives the client, which tells of its own end
  running_cluster servers{1};
  start_with<echo_machine>(servers);
  auto options = servers.how_to_connect();
  options.session_timeout = milliseconds{3'000};  // more than the command takes, also sanitized
  const auto c = servers.connect(options);
  c.on_state_change([&](session_state s) { states.add(s); });
  EXPECT_TRUE(await(c.get<echo>("e").shout(1 << 20)).ok());
  EXPECT_TRUE(await(c.get<echo>("e").shout(65 << 20)).ok());
  EXPECT_TRUE(states.await(session_state::expired));
  EXPECT_EQ(*await(servers.connect().get<counter>("n").increment_and_get()), 1);
}

}  // namespace
}  // namespace atomix
