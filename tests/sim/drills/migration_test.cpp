// SPDX-License-Identifier: Apache-2.0
// A migration throws. The resource keeps its state, also in snapshots, until a later version
// corrects the migration.
#include "resources/counter/counter.hpp"
#include "resources/counter/machine.hpp"

#include <cstdint>
#include <stdexcept>
#include <string>

#include "tests/sim/drills/drill.hpp"

namespace atomix::sim::migration_test {
namespace {

namespace counter_messages = resources::counter::proto;

/// Answers `set` and `get` of a counter. From version 1 on it also adds, and keeps a text.
template <resources::type_version Version>
struct textual_counter;

template <>
struct textual_counter<0> {
  static constexpr std::string_view type_name = counter::type_name;
  using commands = resources::op_list<counter_messages::Set>;
  using queries = resources::counter::machine::queries;

  absl::Status apply(resources::commit_context& c, const counter_messages::Set& op) {
    if (op.value() == 0) return absl::OutOfRangeError("It is zero.");
    number = op.value();
    owner = c.session();
    return absl::OkStatus();
  }
  absl::Status query(resources::query_context& c, const counter_messages::Get& /*op*/) const {
    if (number == 0) return absl::NotFoundError("It is not set.");
    counter_messages::Current reply;
    reply.set_value(number);
    c.reply(reply);
    return absl::OkStatus();
  }
  auto state() { return std::tie(number, owner); }

  std::int64_t number = 0;
  session_id owner;
};

template <resources::type_version Version>
struct textual_counter {
  static constexpr std::string_view type_name = counter::type_name;
  static constexpr resources::type_version version = Version;
  using earlier = textual_counter<0>;
  using commands = resources::
      op_list<counter_messages::Set, counter_messages::CompareAndSet, counter_messages::Add>;
  using queries = earlier::queries;

  // The timer of a migration that fails would be an error of the earlier class.
  void migrate(resources::commit_context& c, const earlier& old) {
    c.schedule(c.index().value(), c.now());
    c.cancel(c.session().value());
    c.publish(old.owner, "migrated");
    if (old.number == 1 && c.version() < 2) c.reply(counter_messages::Current{});
    if (old.number == 2 && c.version() < 2) c.fail(absl::InternalError("two"));
    if (old.number == 3 && c.version() < 2) throw std::range_error{"three"};
    text = std::to_string(old.number);
  }
  void apply(resources::commit_context& /*c*/, const counter_messages::CompareAndSet& /*op*/) {}
  void on_timer(resources::commit_context& /*c*/, resources::timer_key /*key*/) {}
  void apply(resources::commit_context& /*c*/, const counter_messages::Set& op) {
    text = std::to_string(op.value());
  }
  void apply(resources::commit_context& /*c*/, const counter_messages::Add& op) {
    text = std::to_string(std::stoll(text) + op.delta());
  }
  void query(resources::query_context& c, const counter_messages::Get& /*op*/) const {
    counter_messages::Current reply;
    reply.set_value(std::stoll(text));
    c.reply(reply);
  }
  auto state() { return std::tie(text); }

  std::string text = "0";
};

class migration_drill : public drill {
 protected:
  migration_drill() : drill(1, with_first) {}

  static void with_first(actors::replica_setup& setup) { setup.registry.add<textual_counter<0>>(); }

  static constexpr std::int64_t resources_count = 4;

  [[nodiscard]] counter named(std::int64_t number) const {
    return counter{session_, "c" + std::to_string(number)};
  }
  template <resources::type_version Version>
  void upgrade_to() {
    extra_server& server = leader();
    server.end(ending::killed);
    server.install(resources::builtin_machines().add<textual_counter<Version>>(), {});
    server.start_or_report();
    ASSERT_TRUE(await_leader());
    wire::Request request;
    request.mutable_finish_upgrade();
    EXPECT_TRUE(is_ok(ask(request).status())) << "the end of the upgrade";
    context().wait(200 * millisecond);
  }
  void expect_unmigrated() const {
    EXPECT_TRUE(has_problem(addresses(), "not_migrated ", "resource 'c1' and of 2 more"));
    expect_values();
    EXPECT_TRUE(fails(named(3).add_and_get(1), kInvalidArgument, "it is still at version 0"))
        << "an added command";
  }
  void expect_values() const {
    for (std::int64_t i = 1; i <= resources_count; ++i)
      EXPECT_EQ(value_of(named(i).get()), i) << "no state is lost";
  }

  const std::shared_ptr<actors::session> session_ = connect();
};

TEST_P(migration_drill, a_resource_keeps_its_state_until_its_migration_succeeds) {
  EXPECT_TRUE(fails(named(1).get(), kNotFound, "not set"));
  EXPECT_TRUE(fails(named(1).set(0), kOutOfRange, "zero"));
  for (std::int64_t i = 1; i <= resources_count; ++i)
    ASSERT_TRUE(succeeds(named(i).set(i)));
  upgrade_to<1>();
  EXPECT_TRUE(logs(leader(), "in the upgrade to version 1: std::range_error: three"));
  expect_unmigrated();
  EXPECT_TRUE(contains(actors::exception_sentences(context().ask_all(addresses())), "(t1: 3)"))
      << "the note of status";
  EXPECT_EQ(ask_for_snapshot().error(), "");
  leader().end(ending::killed);
  leader().start_or_report();
  ASSERT_TRUE(await_leader());
  expect_unmigrated();
  upgrade_to<2>();
  EXPECT_TRUE(is_healthy());
  expect_values();
  ASSERT_TRUE(succeeds(named(3).add_and_get(1)));
}

INSTANTIATE_TEST_SUITE_P(seeds, migration_drill, drill_seeds());

}  // namespace
}  // namespace atomix::sim::migration_test
