// SPDX-License-Identifier: Apache-2.0
// A migration throws. The resource keeps its state, also in snapshots, until a later version
// corrects the migration.
#include "sim/operator/drills/drill_cluster.hpp"
#include "sim/operator/drills/scripted_drills.hpp"

#include "resources/counter/counter.hpp"
#include "resources/counter/machine.hpp"

#include <cstdint>
#include <stdexcept>
#include <string>

namespace atomix::sim {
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

class migration_drill {
 public:
  explicit migration_drill(drill_cluster& cluster) : cluster_(cluster) {}

  void play() const {
    using enum absl::StatusCode;
    cluster_.expect_error(
        "a query", cluster_.finish(named(1).get()).status(), kNotFound, "not set");
    cluster_.expect_error("a command", cluster_.finish(named(1).set(0)), kOutOfRange, "zero");
    for (std::int64_t i = 1; i <= resources_count; ++i)
      cluster_.value_of("set", named(i).set(i));
    upgrade_to<1>();
    cluster_.expect_logged(
        cluster_.leader(), "in the upgrade to version 1: std::range_error: three");
    expect_unmigrated();
    cluster_.expect_words(
        "the note of status",
        actors::exception_sentences(cluster_.context().ask_all(cluster_.addresses())),
        "(t1: 3)");
    cluster_.expect_text("a backup", cluster_.ask_for_snapshot().error(), "");
    cluster_.leader().end(ending::killed);
    cluster_.leader().start_or_report();
    if (!cluster_.await_leader()) return;
    expect_unmigrated();
    upgrade_to<2>();
    cluster_.expect_healthy();
    expect_values();
    cluster_.value_of("an addition", named(3).add_and_get(1));
  }

 private:
  static constexpr std::int64_t resources_count = 4;

  [[nodiscard]] counter named(std::int64_t number) const {
    return counter{session_, "c" + std::to_string(number)};
  }
  template <resources::type_version Version>
  void upgrade_to() const {
    extra_server& server = cluster_.leader();
    server.end(ending::killed);
    server.install(resources::builtin_machines().add<textual_counter<Version>>(), {});
    server.start_or_report();
    if (!cluster_.await_leader()) return;
    wire::Request request;
    request.mutable_finish_upgrade();
    cluster_.expect_ok("the end of the upgrade", cluster_.ask(request).status());
    cluster_.context().wait(200 * millisecond);
  }
  void expect_unmigrated() const {
    cluster_.expect_problem(cluster_.addresses(), "not_migrated ", "resource 'c1' and of 2 more");
    expect_values();
    cluster_.expect_error(
        "an added command",
        cluster_.finish(named(3).add_and_get(1)).status(),
        absl::StatusCode::kInvalidArgument,
        "it is still at version 0");
  }
  void expect_values() const {
    for (std::int64_t i = 1; i <= resources_count; ++i)
      cluster_.expect("no state is lost", cluster_.value_of("get", named(i).get()) == i);
  }

  drill_cluster& cluster_;
  const std::shared_ptr<actors::session> session_ = cluster_.connect();
};

}  // namespace

void run_migration_drill(operator_context& context) {
  drill_cluster cluster{context};
  const auto with_first = [](actors::replica_setup& setup) {
    setup.registry.add<textual_counter<0>>();
  };
  if (cluster.found(1, with_first)) migration_drill{cluster}.play();
}

}  // namespace atomix::sim
