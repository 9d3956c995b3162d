// SPDX-License-Identifier: Apache-2.0
// A user's machine that cannot be saved, and throws. The classes that users build and test it with.
#include "actors/surviving_directory.hpp"
#include "sim/operator/drills/drill_cluster.hpp"
#include "sim/operator/drills/scripted_drills.hpp"

#include "resources/counter/counter.hpp"
#include "resources/counter/machine.hpp"
#include "resources/host/session_table.hpp"
#include "resources/host/state_difference.hpp"
#include "resources/state/large_map.hpp"
#include "resources/value/value.pb.h"

#include <functional>
#include <map>
#include <new>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>

namespace atomix::sim {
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

class machine_drill {
 public:
  explicit machine_drill(drill_cluster& cluster) : cluster_(cluster) {}

  void read_context() const {
    cluster_.expect(
        "a query knows its session",
        set_and_get(careless_machine::shows_session) == session_->id().value());
    const std::uint64_t before = cluster_.status().log_time_ms;
    const std::uint64_t seen = set_and_get(careless_machine::shows_time);
    cluster_.expect(
        "a query knows the log time", before <= seen && seen <= cluster_.status().log_time_ms);
  }

  /// Its state can be compared, but neither saved nor loaded.
  void use_its_host() const {
    const auto host = server().setup().registry.make(careless_machine::type_name);
    const std::uint64_t fresh = host->state_hash();
    resources::counter::proto::Set op;
    op.set_value(1);
    resources::task set;
    set.index = index_t{1};
    set.operation = shared_bytes{resources::encode_op<careless_machine::commands>(op)};
    const std::vector<resources::clock_mark> clock{{set.index, log_time{1}}};
    static_cast<void>(host->run({std::make_shared<decltype(clock)>(clock), {set}}));
    cluster_.expect("the hash follows the state", host->state_hash() != fresh);
    const auto older = server().setup().registry.make(careless_machine::type_name, 0);
    cluster_.expect_words(
        "the difference", resources::first_difference(*host, *older), "the hash of its state: ");
    const resources::task upgrade{resources::task_kind::upgraded, set.index, {}, 0, {}, 1};
    const auto failures =
        older->run({std::make_shared<decltype(clock)>(clock), {upgrade}}).failures;
    cluster_.expect_words(
        "the failure",
        failures.empty() ? "" : failures.front().text,
        "in the upgrade to version 1");
    cluster_.expect("it is not saved", !host->save());
    cluster_.expect(
        "it is not loaded", !server().setup().registry.make(careless_machine::type_name)->load(""));
  }

  void use_a_session_table() const {
    resources::session_table table;
    const session_id id = table.open(index_t{7}, "", 1'000, log_time{1});
    const session_id other{8};
    cluster_.expect("a table has its sessions only", table.contains(id) && !table.contains(other));
    const std::hash<session_id> hash;
    cluster_.expect("ids are hashed", hash(id) == hash(session_id{7}) && hash(id) != hash(other));
  }

  /// A command may move a map while a snapshot is taken.
  void move_a_frozen_map() const {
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
    cluster_.expect(
        "a snapshot has the entries from before the move",
        frozen->write_some(written, 1'000) && written.take() == wanted.take());
  }

  /// The log is kept instead.
  void do_without_snapshots() const {
    for (std::int64_t i = 1; i <= 20; ++i)
      cluster_.value_of("set", number_.set(i));
    cluster_.expect_logged(server(), "no snapshots are taken");
    cluster_.expect_words(
        "the answer to a backup",
        cluster_.ask_for_snapshot().error(),
        "do not describe their state");
    server().end(ending::power_loss);
    cluster_.expect_error(
        "a recovery", recover(), absl::StatusCode::kFailedPrecondition, "cannot be saved");
    server().start_or_report();
    cluster_.expect("the log keeps the state", cluster_.value_of("get", number_.get()) == 20);
  }

  /// Each fails one call and is logged. The changes before it stay.
  void throw_exceptions() const {
    using enum absl::StatusCode;
    fail_command(careless_machine::throws_error, kInternal, "std::runtime_error: careless");
    cluster_.expect_logged(server(), "resource 'number': the counter threw an exception in ");
    fail_command(careless_machine::throws_number, kInternal, ": int");
    fail_command(careless_machine::asks_for_no_size, kInternal, "std::bad_array_new_length");
    cluster_.value_of("set", number_.set(careless_machine::lacks_memory_when_read));
    cluster_.expect_error(
        "a query", cluster_.finish(number_.get()).status(), kInternal, "std::bad_alloc");
    expect_no_holders();
    fail_command(careless_machine::answers_too_much, kResourceExhausted, "has taken effect");
    cluster_.value_of("set", number_.set(careless_machine::sets_timer));
    cluster_.expect_logged(server(), "lacks on_timer()");
    cluster_.value_of("set", number_.set(careless_machine::throws_when_read));
    cluster_.expect_error("a query", cluster_.finish(number_.get()).status(), kInternal, "unread");
    cluster_.expect_logged(server(), "std::out_of_range: unread");
    expect_no_holders();
    cluster_.expect("the cluster goes on", set_and_get(1) == 1);
  }

  void exhaust_memory() const {
    const char* const words = "Set of the counter 'number': give this process more";
    static_cast<void>(number_.set(careless_machine::lacks_memory));
    cluster_.expect_soon("lack of memory stops the server", [&] { return !server().is_running(); });
    cluster_.expect_error("the server", server().failure(), absl::StatusCode::kUnknown, words);
    cluster_.expect_error("a recovery", recover(), absl::StatusCode::kUnknown, words);
  }

 private:
  [[nodiscard]] extra_server& server() const { return cluster_.leader(); }
  [[nodiscard]] std::uint64_t set_and_get(std::int64_t number) const {
    cluster_.value_of("set", number_.set(number));
    return static_cast<std::uint64_t>(cluster_.value_of("get", number_.get()));
  }
  void expect_no_holders() const {
    cluster_.expect(
        "status leaves out a holder that throws",
        cluster_.status({.with_holders = true}).holders.empty());
  }
  void fail_command(std::int64_t number, absl::StatusCode code, const char* words) const {
    const absl::Status failed = cluster_.finish(number_.set(number));
    cluster_.expect_error("a command", failed, code, words);
    cluster_.expect("its outcome is unknown", certainty_of(failed) == certainty::unknown);
    cluster_.expect("its change stays", cluster_.value_of("get", number_.get()) == number);
  }
  [[nodiscard]] absl::Status recover() const {
    return actors::recover_directory(
        *server().media().copy_of_media(),
        data_directory,
        server().setup().registry,
        {cluster_.context().new_uuid(), index_t{1'000'000}});
  }

  drill_cluster& cluster_;
  const std::shared_ptr<actors::session> session_ = cluster_.connect();
  const counter number_{session_, "number"};
};

}  // namespace

void run_machine_drill(operator_context& context, prng chance) {
  const auto with_machine = [](actors::replica_setup& setup) {
    setup.registry.add<careless_machine>();
    setup.snapshot_bytes = 1'000;
  };
  drill_cluster cluster{context};
  if (!cluster.found(1, with_machine)) return;
  const machine_drill drill{cluster};
  drill.read_context();
  drill.use_its_host();
  drill.use_a_session_table();
  drill.move_a_frozen_map();
  drill.throw_exceptions();
  if (context.world.halted()) return;  // a recovery would wait for a replay that does not end
  chance.chance(1, 2) ? drill.exhaust_memory() : drill.do_without_snapshots();
  if (!context.world.halted()) run_embedding_drill(context);
}

}  // namespace atomix::sim
