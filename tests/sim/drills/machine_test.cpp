// SPDX-License-Identifier: Apache-2.0
// A user's machine that cannot be saved, and throws. The classes that users build and test it with.
#include "resources/counter/machine.hpp"

#include "actors/surviving_directory.hpp"

#include "resources/counter/counter.hpp"
#include "resources/host/session_table.hpp"
#include "resources/host/state_difference.hpp"
#include "resources/state/large_map.hpp"
#include "resources/value/value.pb.h"

#include <map>
#include <new>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>

#include "tests/sim/drills/drill.hpp"

namespace atomix::sim::machine_test {
namespace {

/// Answers `set` and `get` of a counter. Some numbers have an effect.
class careless_machine {
 public:
  static constexpr std::int64_t shows_session = -1;
  static constexpr std::int64_t shows_time = -2;
  static constexpr std::int64_t throws_error = -3;
  static constexpr std::int64_t lacks_memory = -4;
  static constexpr std::int64_t throws_number = -5;
  static constexpr std::int64_t throws_when_read = -6;
  static constexpr std::int64_t sets_timer = -7;
  static constexpr std::int64_t answers_too_much = -8;
  static constexpr std::int64_t lacks_memory_when_read = -9;
  static constexpr std::int64_t asks_for_no_size = -10;

  static constexpr std::string_view type_name = counter::type_name;
  static constexpr resources::type_version version = 1;
  using commands = resources::op_list<resources::counter::proto::Set>;
  using queries = resources::counter::machine::queries;
  using events = resources::op_list<>;

  void apply(resources::commit_context& c, const resources::counter::proto::Set& op) {
    value_ = op.value();
    if (value_ == throws_error) throw std::runtime_error{"careless"};
    if (value_ == lacks_memory) throw std::bad_alloc{};
    if (value_ == asks_for_no_size) throw std::bad_array_new_length{};
    if (value_ == throws_number) throw 1;
    if (value_ == sets_timer) c.schedule(1, c.now());
    if (value_ != answers_too_much) return;
    resources::value::proto::Current reply;
    reply.mutable_value()->resize(resources::answer_bytes_max);
    c.reply(reply);
  }
  void query(resources::query_context& c, const resources::counter::proto::Get& /*op*/) const {
    if (value_ == throws_when_read) throw std::out_of_range{"unread"};
    if (value_ == lacks_memory_when_read) throw std::bad_alloc{};
    resources::counter::proto::Current reply;
    reply.set_value(value_);
    if (value_ == shows_session) reply.set_value(static_cast<std::int64_t>(c.session().value()));
    if (value_ == shows_time) reply.set_value(static_cast<std::int64_t>(c.now().value()));
    c.reply(reply);
  }
  void on_session_closed(resources::commit_context& /*c*/, session_id /*session*/) {}
  void on_upgrade(resources::commit_context& /*c*/) const {
    throw std::logic_error{"not ready at " + std::to_string(value_)};
  }
  [[nodiscard]] std::optional<resources::holder_view> holder() const {
    if (value_ == throws_when_read) throw std::out_of_range{"unread"};
    if (value_ == lacks_memory_when_read) throw std::bad_alloc{};
    return std::nullopt;
  }
  void walk(resources::state_walk& walk) const { walk.number(static_cast<std::uint64_t>(value_)); }

 private:
  std::int64_t value_ = 0;
};

class machine_drill : public drill {
 protected:
  machine_drill() : drill(1, with_machine) {}

  static void with_machine(actors::replica_setup& setup) {
    setup.registry.add<careless_machine>();
    setup.snapshot_bytes = 1'000;
  }

  /// Each fails one call and is logged. The changes before it stay.
  void throw_exceptions() const {
    fail_command(careless_machine::throws_error, kInternal, "std::runtime_error: careless");
    EXPECT_TRUE(logs(server(), "resource 'number': the counter threw an exception in "));
    fail_command(careless_machine::throws_number, kInternal, ": int");
    fail_command(careless_machine::asks_for_no_size, kInternal, "std::bad_array_new_length");
    EXPECT_TRUE(succeeds(number_.set(careless_machine::lacks_memory_when_read)));
    EXPECT_TRUE(fails(number_.get(), kInternal, "std::bad_alloc"));
    expect_no_holders();
    fail_command(careless_machine::answers_too_much, kResourceExhausted, "has taken effect");
    EXPECT_TRUE(succeeds(number_.set(careless_machine::sets_timer)));
    EXPECT_TRUE(logs(server(), "lacks on_timer()"));
    EXPECT_TRUE(succeeds(number_.set(careless_machine::throws_when_read)));
    EXPECT_TRUE(fails(number_.get(), kInternal, "unread"));
    EXPECT_TRUE(logs(server(), "std::out_of_range: unread"));
    expect_no_holders();
    EXPECT_EQ(set_and_get(1), 1) << "the cluster goes on";
  }

  [[nodiscard]] extra_server& server() const { return leader(); }
  [[nodiscard]] std::uint64_t set_and_get(std::int64_t number) const {
    EXPECT_TRUE(succeeds(number_.set(number)));
    return static_cast<std::uint64_t>(value_of(number_.get()));
  }
  void expect_no_holders() const {
    EXPECT_TRUE(status({.with_holders = true}).holders.empty())
        << "status leaves out a holder that throws";
  }
  void fail_command(std::int64_t number, absl::StatusCode code, const char* words) const {
    const absl::Status failed = finish(number_.set(number));
    EXPECT_TRUE(is_error(failed, code, words));
    EXPECT_EQ(certainty_of(failed), certainty::unknown) << "its outcome is unknown";
    EXPECT_EQ(value_of(number_.get()), number) << "its change stays";
  }
  [[nodiscard]] absl::Status recover() const {
    return actors::recover_directory(
        *server().media().copy_of_media(),
        data_directory,
        server().setup().registry,
        {context().new_uuid(), index_t{1'000'000}});
  }

  const std::shared_ptr<actors::session> session_ = connect();
  const counter number_{session_, "number"};
};

TEST_P(machine_drill, a_query_knows_its_session_and_the_log_time) {
  EXPECT_EQ(set_and_get(careless_machine::shows_session), session_->id().value())
      << "a query knows its session";
  const std::uint64_t before = status().log_time_ms;
  const std::uint64_t seen = set_and_get(careless_machine::shows_time);
  EXPECT_TRUE(before <= seen && seen <= status().log_time_ms) << "a query knows the log time";
}

// Its state can be compared, but neither saved nor loaded.
TEST_P(machine_drill, the_host_of_a_machine_without_state_compares_but_does_not_save) {
  const auto host = server().setup().registry.make(careless_machine::type_name);
  const std::uint64_t fresh = host->state_hash();
  resources::counter::proto::Set op;
  op.set_value(1);
  resources::task set;
  set.index = index_t{1};
  set.operation = shared_bytes{resources::encode_op<careless_machine::commands>(op)};
  const std::vector<resources::clock_mark> clock{{set.index, log_time{1}}};
  static_cast<void>(host->run({std::make_shared<decltype(clock)>(clock), {set}}));
  EXPECT_NE(host->state_hash(), fresh) << "the hash follows the state";
  const auto older = server().setup().registry.make(careless_machine::type_name, 0);
  EXPECT_TRUE(contains(resources::first_difference(*host, *older), "the hash of its state: "));
  const resources::task upgrade{resources::task_kind::upgraded, set.index, {}, 0, {}, 1};
  const auto failures = older->run({std::make_shared<decltype(clock)>(clock), {upgrade}}).failures;
  EXPECT_TRUE(
      contains(failures.empty() ? "" : failures.front().text, "in the upgrade to version 1"));
  EXPECT_FALSE(host->save()) << "it is not saved";
  EXPECT_FALSE(server().setup().registry.make(careless_machine::type_name)->load(""))
      << "it is not loaded";
}

TEST_P(machine_drill, an_exception_fails_one_call_and_the_cluster_goes_on) {
  throw_exceptions();
}

// The log is kept instead.
TEST_P(machine_drill, a_machine_without_state_keeps_its_log_and_gets_no_backup) {
  throw_exceptions();
  ASSERT_FALSE(has_failed());  // a recovery would wait for a replay that does not end
  for (std::int64_t i = 1; i <= 20; ++i)
    ASSERT_TRUE(succeeds(number_.set(i)));
  EXPECT_TRUE(logs(server(), "no snapshots are taken"));
  EXPECT_TRUE(contains(ask_for_snapshot().error(), "do not describe their state"))
      << "the answer to a backup";
  server().end(ending::power_loss);
  EXPECT_TRUE(is_error(recover(), kFailedPrecondition, "cannot be saved"));
  server().start_or_report();
  EXPECT_EQ(value_of(number_.get()), 20) << "the log keeps the state";
}

TEST_P(machine_drill, lack_of_memory_in_a_command_stops_the_server_and_a_recovery) {
  throw_exceptions();
  ASSERT_FALSE(has_failed());  // a recovery would wait for a replay that does not end
  const char* const words = "Set of the counter 'number': give this process more";
  static_cast<void>(number_.set(careless_machine::lacks_memory));
  ASSERT_TRUE(wait_until([&] { return !server().is_running(); }))
      << "lack of memory stops the server";
  EXPECT_TRUE(is_error(server().failure(), kUnknown, words));
  EXPECT_TRUE(is_error(recover(), kUnknown, words));
}

TEST(a_session_table, contains_only_its_own_sessions) {
  resources::session_table table;
  const session_id id = table.open(index_t{7}, "", 1'000, log_time{1});
  const session_id other{8};
  EXPECT_TRUE(table.contains(id));
  EXPECT_FALSE(table.contains(other));
}

// A command may move a map while a snapshot is taken.
TEST(a_frozen_large_map, keeps_its_snapshot_when_it_is_moved) {
  const std::map<std::uint64_t, std::uint64_t> before{{1, 10}, {2, 20}, {3, 30}};
  resources::large_map<std::uint64_t, std::uint64_t> first;
  resources::state_writer wanted;
  for (const auto& entry : before) {
    first[entry.first] = entry.second;
    resources::walk_state(entry, wanted);
  }
  const auto frozen = first.freeze();
  auto moved = std::move(first);
  moved[2] = 0;
  resources::state_writer written;
  EXPECT_TRUE(frozen->write_some(written, 1'000) && written.take() == wanted.take())
      << "a snapshot has the entries from before the move";
}

INSTANTIATE_TEST_SUITE_P(seeds, machine_drill, drill_seeds());

}  // namespace
}  // namespace atomix::sim::machine_test
