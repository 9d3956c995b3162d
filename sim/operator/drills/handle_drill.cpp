// SPDX-License-Identifier: Apache-2.0
// Public calls that the programs of a run do not make, and what status shows of them.
#include "sim/cluster/tiny_machines.hpp"
#include "sim/operator/drills/drill_cluster.hpp"
#include "sim/operator/drills/scripted_drills.hpp"

#include "resources/bus/bus.hpp"
#include "resources/election/election.hpp"
#include "resources/group/group.hpp"
#include "resources/group/group_partitions.hpp"
#include "resources/handle/resource_names.hpp"
#include "resources/lock/lock.hpp"
#include "resources/map/map.hpp"
#include "resources/session.pb.h"
#include "resources/topic/topic.hpp"
#include "resources/value/value.hpp"

#include "raft/base/limit.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace atomix::sim {
namespace {

/// Stands for the thread of callbacks, which is busy until `run`.
class waiting_callbacks final : public callback_queue {
 public:
  void post(std::function<void()> callback) override { waiting_.push_back(std::move(callback)); }
  void run() {
    for (const auto& callback : std::exchange(waiting_, {}))
      callback();
  }

 private:
  std::vector<std::function<void()>> waiting_;
};

class handle_drill {
 public:
  handle_drill(drill_cluster& cluster, prng chance) : cluster_(cluster), chance_(chance) {}

  void play() {
    list_resources();
    use_codecs();
    move_a_hold();
    fill_a_cache();
    fill_a_cache_while_callbacks_wait();
    drop_a_bus();
    delay_callbacks();
    keep_queues_for_a_wrong_name();
    spread_partitions();
    show_holders();
  }

 private:
  [[nodiscard]] future<outcome> ask_for_list(const std::string& name) const {
    const promise<outcome> reply;
    a_->query({name, ""}, "", consistency::atomic, [reply](const auto& r) { reply.set(r); });
    return reply.get_future();
  }
  [[nodiscard]] std::string listing(const std::string& name) const {
    log::Catalog all;
    all.ParseFromString(cluster_.value_of("a listing", ask_for_list(name)).result);
    return absl::StrJoin(all.resources(), ", ", [](std::string* text, const auto& each) {
      absl::StrAppend(text, each.type(), " ", each.name());
    });
  }

  void list_resources() const {
    cluster_.value_of("set", value<std::string>{a_, "v"}.set("1"));
    cluster_.value_of("set", map<>{a_, "m"}.set("k", "1"));
    cluster_.expect_text("the list of resources", listing(""), "map m, value v");
    cluster_.expect_text("the list for one name", listing("v"), "value v");
    cluster_.value_of("set", value<std::string>{a_, "third"}.set("1"));
    const tiny_limits limits;  // an answer has room for two of the three
    cluster_.expect_error(
        "a list beyond the limit",
        cluster_.finish(ask_for_list("")).status(),
        absl::StatusCode::kResourceExhausted,
        "in parts");
    cluster_.expect_text("a list within the limit", listing("third"), "value third");
  }

  /// Values are stored as text, and other text is refused.
  template <class T>
  void use_codec(T written, const std::string& stored, const std::string& unreadable) const {
    const value<T> typed{a_, "v"};
    const value<std::string> bytes{b_, "v"};
    cluster_.value_of("set", typed.set(written));
    cluster_.expect_text(
        "the stored text", cluster_.value_of("get", bytes.get()).value_or("absent"), stored);
    cluster_.expect("a value is read back", cluster_.value_of("get", typed.get()) == written);
    cluster_.value_of("set", bytes.set(unreadable));
    cluster_.expect_error(
        "get", cluster_.finish(typed.get()).status(), absl::StatusCode::kInvalidArgument, "stored");
  }

  void use_codecs() {
    const auto number = static_cast<std::int64_t>(chance_.next());
    use_codec(number, absl::StrCat(number), chance_.chance(1, 2) ? "1x" : "9223372036854775808");
    const bool flag = chance_.chance(1, 2);
    use_codec(flag, flag ? "true" : "false", "1");
  }

  void move_a_hold() const {
    const lock first{a_, "first"};
    const lock other{a_, "other"};
    {
      lock_hold hold{first, cluster_.value_of("acquire", first.acquire())};
      const lock_grant grant = cluster_.value_of("acquire", other.acquire());
      hold = lock_hold{other, grant};
      cluster_.expect("an assigned hold has the new grant", hold.token() == grant.token);
      cluster_.expect(
          "an assignment releases the old lock",
          cluster_.value_of("state", first.state()).holder.is_none());
      cluster_.expect(
          "an assignment keeps the new lock", cluster_.value_of("check", other.check(grant.token)));
    }
    cluster_.expect(
        "a hold releases its lock", cluster_.value_of("state", other.state()).holder.is_none());
  }

  /// Only two of these entries fit into an answer of the tiny map.
  void fill_a_cache() {
    const map<> large{a_, "large"};
    map<>::entry_list written;
    for (std::uint64_t left = chance_.between(3, 7); left > 0; --left) {
      written.emplace_back(absl::StrCat(written.size()), std::string(15, 'v'));
      cluster_.value_of("set", large.set(written.back().first, written.back().second));
    }
    const auto cache = large.cache();
    cluster_.value_of("filling a cache", cache.ready());
    cluster_.expect(
        "a cache has all entries", cache.entries().value_or(map<>::entry_list{}) == written);
  }

  void fill_a_cache_while_callbacks_wait() const {
    actors::session_options options;
    options.callbacks = std::make_shared<waiting_callbacks>();
    const auto cache = map<>{cluster_.connect(options), "m"}.cache();
    cluster_.value_of("filling a cache while the callbacks wait", cache.ready());
    cluster_.expect("that cache has the entry", cache.get("k").value_or(std::nullopt) == "1");
  }

  void drop_a_bus() const {
    cluster_.expect_error(
        "a message without a consumer",
        cluster_.finish(bus{a_, "bus"}.send("topic", "")).status(),
        absl::StatusCode::kNotFound,
        "topic");
    cluster_.context().wait(100 * millisecond);
    const auto events = std::make_shared<int>(0);
    a_->listen("bus", [events](index_t, std::string_view) { ++*events; });
    const bus other{b_, "bus"};
    cluster_.value_of("open", other.open(cluster_.context().new_address().to_string()));
    const bus_consumer consumer = other.consume("topic", [](const auto& text) { return text; });
    cluster_.value_of("consume", consumer.ready());
    cluster_.value_of("events_handled", other.events_handled());
    cluster_.expect("a bus that is destroyed gets no events", *events == 0);
  }

  void delay_callbacks() const {
    const auto callbacks = std::make_shared<waiting_callbacks>();
    actors::session_options options;
    options.callbacks = callbacks;
    const topic<> news{cluster_.connect(options), "news"};
    const auto heard = std::make_shared<std::string>();
    const auto hear = [heard](const topic<>::message& m) {
      *heard += m.content.value_or("?");
    };
    const subscription kept = news.subscribe(hear);
    subscription cancelled = news.subscribe(hear);
    cluster_.value_of("publish", news.publish("a"));
    news.publish("b").then([heard](const auto&) { *heard += "!"; });
    cluster_.value_of("publish", news.publish("c"));
    cluster_.context().wait(100 * millisecond);
    cluster_.expect_text("what runs while the callbacks wait", *heard, "");
    cancelled.cancel();
    callbacks->run();
    cluster_.expect_text("the order of callbacks", *heard, "a!bc");
  }

  void keep_queues_for_a_wrong_name() const {
    actors::session_options options;
    options.callbacks = std::make_shared<waiting_callbacks>();
    options.notices = std::make_shared<waiting_callbacks>();
    const auto session = cluster_.connect(options);
    const auto refusing = resources::session_for_name(session, "\xff");
    cluster_.expect(
        "a handle with a wrong name has the queues of its session, and a port",
        refusing != session && refusing->callbacks() == options.callbacks
            && refusing->notices() == options.notices && refusing->direct() != nullptr);
  }

  void spread_partitions() {
    constexpr std::size_t count = 128;
    const std::size_t copies = chance_.between(1, 2);
    const std::string leaving = absl::StrCat("m", chance_.next());
    group_partitions before{count, copies};
    group_partitions after{count, copies};
    static_cast<void>(before.assign({"a", leaving, "b"}));
    static_cast<void>(after.assign({"b", "a", leaving}));
    std::map<std::size_t, partition_move> moves;
    for (const partition_move& move : after.assign({"a", "b"}))
      moves[move.partition] = move;
    cluster_.expect("each member owns some partitions", !moves.empty() && moves.size() < count);
    std::set<std::size_t> used;
    for (std::size_t p = 0; p < count; ++p) {
      std::vector<std::string> owners = before.owners(p);
      cluster_.expect("a partition has one owner for each copy", owners.size() == copies);
      const bool has_moved = std::erase(owners, leaving) != 0;
      cluster_.expect("only the partitions of that member move", moves.contains(p) == has_moved);
      owners.insert(owners.end(), moves[p].to.begin(), moves[p].to.end());
      cluster_.expect("a move names the new owner", owners == after.owners(p));
      cluster_.expect_text(
          "the former owner", absl::StrJoin(moves[p].from, ","), has_moved ? leaving : "");
      used.insert(after.partition_of(absl::StrCat(p)));
    }
    cluster_.expect(
        "keys are spread over the partitions", used.size() > count / 4 && *used.rbegin() < count);
  }

  [[nodiscard]] std::string holders() const {
    return absl::StrJoin(cluster_.status({true}).holders, "; ", [](auto* text, const auto& h) {
      absl::StrAppend(text, h.type, " ", h.name, ": ", h.holder, " ", h.token, " ", h.count);
      for (const std::string& member : h.members)
        absl::StrAppend(text, ", ", member);
    });
  }

  /// `others`: how many clients wait behind `holder`.
  void expect_holders(
      const actors::session& holder, const std::string& name, int others, const char* members) {
    const lock_state held = cluster_.value_of("state", lock{b_, "l"}.state());
    const auto elected = cluster_.value_of("leader", election{b_, "e"}.leader());
    const group_term led = cluster_.value_of("leader", group{b_, "g"}.leader());
    const std::uint64_t epoch = elected.value_or(election_leader{}).epoch.value();
    cluster_.expect_text(
        "the list of holders",
        holders(),
        absl::StrCat(
            absl::StrCat(
                "lock l: session ", holder.id().value(), " ", held.token.value(), " ", others),
            absl::StrCat("; election e: ", std::string(200, name[0]), " ", epoch, " ", others + 1),
            absl::StrCat("; group g: ", name, " ", led.term.value(), " 2, ", members)));
  }

  void show_holders() {
    cluster_.value_of("acquire", lock{a_, "l"}.acquire());
    const future<lock_grant> waiting = lock{b_, "l"}.acquire();
    cluster_.value_of("run", election{a_, "e"}.run(std::string(201, 'y'), [](index_t) {}));
    cluster_.value_of("run", election{b_, "e"}.run(std::string(200, 'x'), [](index_t) {}));
    cluster_.value_of("join", group{a_, "g"}.join({"y", "", group_membership::always}));
    cluster_.value_of("join", group{b_, "g"}.join({"x", ""}));
    cluster_.expect("status lists holders only on request", cluster_.status().holders.empty());
    expect_holders(*a_, "y", 1, "y, x");
    const promise<void> closed;
    a_->close([closed] { closed.set({}); });
    cluster_.value_of("close", closed.get_future());
    cluster_.value_of("acquire", waiting);
    expect_holders(*b_, "x", 0, "y (away), x");
  }

  drill_cluster& cluster_;
  prng chance_;
  const std::shared_ptr<actors::session> a_ = cluster_.connect();
  const std::shared_ptr<actors::session> b_ = cluster_.connect();
};

}  // namespace

void run_handle_drill(operator_context& context, prng chance) {
  const auto with_tiny_maps = [](actors::replica_setup& setup) {
    setup.registry.add(std::string{map<>::type_name}, [] {
      return with_tiny_types({}).make(tiny_type_of("map"));
    });
  };
  drill_cluster cluster{context};
  if (cluster.found(1, with_tiny_maps)) handle_drill{cluster, chance}.play();
  if (!context.world.halted()) run_messaging_drill(context);
}

}  // namespace atomix::sim
