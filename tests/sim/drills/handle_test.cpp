// SPDX-License-Identifier: Apache-2.0
// Public calls that the programs of a run do not make, and what status shows of them.
#include "sim/service/cluster/tiny_machines.hpp"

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

#include "instrumentation/limit.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <set>
#include <utility>

#include "tests/sim/drills/drill.hpp"

namespace atomix::sim::handle_test {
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

class handle_drill : public drill {
 protected:
  handle_drill() : drill(1, with_tiny_maps) {}

  static void with_tiny_maps(actors::replica_setup& setup) {
    setup.registry.add(std::string{map<>::type_name}, [] {
      return with_tiny_types({}).make(tiny_type_of("map"));
    });
  }

  [[nodiscard]] future<outcome> ask_for_list(const std::string& name) const {
    const promise<outcome> reply;
    a_->query({name, ""}, "", consistency::atomic, [reply](const auto& r) { reply.set(r); });
    return reply.get_future();
  }
  [[nodiscard]] std::string listing(const std::string& name) const {
    log::Catalog all;
    all.ParseFromString(value_of(ask_for_list(name)).result);
    return absl::StrJoin(all.resources(), ", ", [](std::string* text, const auto& each) {
      absl::StrAppend(text, each.type(), " ", each.name());
    });
  }

  /// Values are stored as text, and other text is refused.
  template <class T>
  void use_codec(T written, const std::string& stored, const std::string& unreadable) const {
    const value<T> typed{a_, "v"};
    const value<std::string> bytes{b_, "v"};
    EXPECT_TRUE(succeeds(typed.set(written)));
    EXPECT_EQ(value_of(bytes.get()).value_or("absent"), stored) << "the stored text";
    EXPECT_EQ(value_of(typed.get()), written) << "a value is read back";
    EXPECT_TRUE(succeeds(bytes.set(unreadable)));
    EXPECT_TRUE(fails(typed.get(), absl::StatusCode::kInvalidArgument, "stored"));
  }

  [[nodiscard]] std::string holders() const {
    return absl::StrJoin(status({true}).holders, "; ", [](auto* text, const auto& h) {
      absl::StrAppend(text, h.type, " ", h.name, ": ", h.holder, " ", h.token, " ", h.count);
      for (const std::string& member : h.members)
        absl::StrAppend(text, ", ", member);
    });
  }

  /// `others`: how many clients wait behind `holder`.
  void expect_holders(
      const actors::session& holder, const std::string& name, int others, const char* members) {
    const lock_state held = value_of(lock{b_, "l"}.state());
    const auto elected = value_of(election{b_, "e"}.leader());
    const group_term led = value_of(group{b_, "g"}.leader());
    const std::uint64_t epoch = elected.value_or(election_leader{}).epoch.value();
    EXPECT_EQ(
        holders(),
        absl::StrCat(
            absl::StrCat(
                "lock l: session ", holder.id().value(), " ", held.token.value(), " ", others),
            absl::StrCat("; election e: ", std::string(200, name[0]), " ", epoch, " ", others + 1),
            absl::StrCat("; group g: ", name, " ", led.term.value(), " 2, ", members)))
        << "the list of holders";
  }

  const std::shared_ptr<actors::session> a_ = connect();
  const std::shared_ptr<actors::session> b_ = connect();
};

TEST_P(handle_drill, resources_are_listed_up_to_the_limit_of_an_answer) {
  ASSERT_TRUE(succeeds(value<std::string>{a_, "v"}.set("1")));
  ASSERT_TRUE(succeeds(map<>{a_, "m"}.set("k", "1")));
  EXPECT_EQ(listing(""), "map m, value v") << "the list of resources";
  EXPECT_EQ(listing("v"), "value v") << "the list for one name";
  ASSERT_TRUE(succeeds(value<std::string>{a_, "third"}.set("1")));
  const tiny_limits limits;  // an answer has room for two of the three
  EXPECT_TRUE(fails(ask_for_list(""), kResourceExhausted, "in parts")) << "a list beyond the limit";
  EXPECT_EQ(listing("third"), "value third") << "a list within the limit";
}

TEST_P(handle_drill, numbers_are_stored_as_text) {
  const auto number = static_cast<std::int64_t>(rng_.next() >> 1U);
  use_codec(number, absl::StrCat(number), "1x");
  use_codec(-number, absl::StrCat(-number), "9223372036854775808");
}

TEST_P(handle_drill, flags_are_stored_as_text) {
  use_codec(true, "true", "1");
  use_codec(false, "false", "1");
}

TEST_P(handle_drill, an_assigned_hold_releases_the_old_lock_and_keeps_the_new_one) {
  const lock first{a_, "first"};
  const lock other{a_, "other"};
  {
    lock_hold hold{first, value_of(first.acquire())};
    const lock_grant grant = value_of(other.acquire());
    hold = lock_hold{other, grant};
    EXPECT_EQ(hold.token(), grant.token) << "an assigned hold has the new grant";
    EXPECT_TRUE(value_of(first.state()).holder.is_none()) << "an assignment releases the old lock";
    EXPECT_TRUE(value_of(other.check(grant.token))) << "an assignment keeps the new lock";
  }
  EXPECT_TRUE(value_of(other.state()).holder.is_none()) << "a hold releases its lock";
}

// Only two of these entries fit into an answer of the tiny map.
TEST_P(handle_drill, a_cache_is_filled_from_several_answers) {
  const map<> large{a_, "large"};
  map<>::entry_list written;
  while (written.size() < 7) {
    written.emplace_back(absl::StrCat(written.size()), std::string(15, 'v'));
    ASSERT_TRUE(succeeds(large.set(written.back().first, written.back().second)));
    const auto cache = large.cache();
    ASSERT_TRUE(succeeds(cache.ready())) << "filling a cache";
    EXPECT_EQ(cache.entries().value_or(map<>::entry_list{}), written) << "a cache has all entries";
  }
}

TEST_P(handle_drill, a_cache_is_filled_while_callbacks_wait) {
  ASSERT_TRUE(succeeds(map<>{a_, "m"}.set("k", "1")));
  actors::session_options options;
  options.callbacks = std::make_shared<waiting_callbacks>();
  const auto cache = map<>{connect(options), "m"}.cache();
  ASSERT_TRUE(succeeds(cache.ready())) << "filling a cache while the callbacks wait";
  EXPECT_EQ(cache.get("k").value_or(std::nullopt), "1") << "that cache has the entry";
}

TEST_P(handle_drill, a_destroyed_bus_gets_no_events) {
  EXPECT_TRUE(fails(bus{a_, "bus"}.send("topic", ""), kNotFound, "topic"))
      << "a message without a consumer";
  context().wait(100 * millisecond);
  const auto events = std::make_shared<int>(0);
  a_->listen("bus", [events](index_t, std::string_view) { ++*events; });
  const bus other{b_, "bus"};
  ASSERT_TRUE(succeeds(other.open(context().new_address().to_string())));
  const bus_consumer consumer = other.consume("topic", [](const auto& text) { return text; });
  ASSERT_TRUE(succeeds(consumer.ready()));
  ASSERT_TRUE(succeeds(other.events_handled()));
  EXPECT_EQ(*events, 0) << "a bus that is destroyed gets no events";
}

TEST_P(handle_drill, callbacks_that_wait_keep_their_order) {
  const auto callbacks = std::make_shared<waiting_callbacks>();
  actors::session_options options;
  options.callbacks = callbacks;
  const topic<> news{connect(options), "news"};
  const auto heard = std::make_shared<std::string>();
  const auto hear = [heard](const topic<>::message& m) {
    *heard += m.content.value_or("?");
  };
  const subscription kept = news.subscribe(hear);
  subscription cancelled = news.subscribe(hear);
  ASSERT_TRUE(succeeds(news.publish("a")));
  news.publish("b").then([heard](const auto&) { *heard += "!"; });
  ASSERT_TRUE(succeeds(news.publish("c")));
  context().wait(100 * millisecond);
  EXPECT_EQ(*heard, "") << "what runs while the callbacks wait";
  cancelled.cancel();
  callbacks->run();
  EXPECT_EQ(*heard, "a!bc") << "the order of callbacks";
}

TEST_P(handle_drill, a_handle_with_a_wrong_name_has_the_queues_of_its_session) {
  actors::session_options options;
  options.callbacks = std::make_shared<waiting_callbacks>();
  options.notices = std::make_shared<waiting_callbacks>();
  const auto session = connect(options);
  const auto refusing = resources::session_for_name(session, "\xff");
  EXPECT_NE(refusing, session);
  EXPECT_EQ(refusing->callbacks(), options.callbacks);
  EXPECT_EQ(refusing->notices(), options.notices);
  EXPECT_NE(refusing->direct(), nullptr);
}

TEST_P(handle_drill, status_shows_holders_on_request) {
  ASSERT_TRUE(succeeds(lock{a_, "l"}.acquire()));
  const future<lock_grant> waiting = lock{b_, "l"}.acquire();
  ASSERT_TRUE(succeeds(election{a_, "e"}.run(std::string(201, 'y'), [](index_t) {})));
  ASSERT_TRUE(succeeds(election{b_, "e"}.run(std::string(200, 'x'), [](index_t) {})));
  ASSERT_TRUE(succeeds(group{a_, "g"}.join({"y", "", group_membership::always})));
  ASSERT_TRUE(succeeds(group{b_, "g"}.join({"x", ""})));
  EXPECT_TRUE(status().holders.empty()) << "status lists holders only on request";
  expect_holders(*a_, "y", 1, "y, x");
  const promise<void> closed;
  a_->close([closed] { closed.set({}); });
  ASSERT_TRUE(succeeds(closed.get_future()));
  ASSERT_TRUE(succeeds(waiting));
  expect_holders(*b_, "x", 0, "y (away), x");
}

TEST(partition_of, keys_are_spread_over_the_partitions) {
  constexpr std::size_t count = 128;
  const group_partitions partitions{count, 1};
  std::set<std::size_t> used;
  for (std::size_t key = 0; key < count; ++key)
    used.insert(partitions.partition_of(absl::StrCat(key)));
  EXPECT_GT(used.size(), count / 4);
  EXPECT_LT(*used.rbegin(), count);
}

INSTANTIATE_TEST_SUITE_P(seeds, handle_drill, drill_seeds());

}  // namespace
}  // namespace atomix::sim::handle_test
