// SPDX-License-Identifier: Apache-2.0
// One response is lost or late, or a query comes while another one is confirmed: a client still
// sees everything, in the order of the log.
#include "resources/lock/lock.hpp"
#include "resources/map/map.hpp"

#include <memory>
#include <string>

#include "tests/sim/drills/drill.hpp"

namespace atomix::sim::delivery_test {
namespace {

class delivery_drill : public drill {
 protected:
  delivery_drill() : drill(3) {}

  void lose_a_grant(wire::Response::BodyCase kind) const {
    const lock holder{other_, "lock"};
    const lock waiter{session_, "lock"};
    EXPECT_TRUE(succeeds(holder.acquire()));
    filter_.hold(kind);
    const future<lock_grant> granted = waiter.acquire();
    let_messages_arrive();
    EXPECT_TRUE(succeeds(holder.release()));
    let_messages_arrive();
    EXPECT_TRUE(filter_.has_held()) << "a response is lost";
    filter_.drop();
    EXPECT_TRUE(succeeds(granted)) << "a grant after a lost response";
    EXPECT_TRUE(succeeds(waiter.release()));
  }

  void let_messages_arrive() const { context().wait(150 * millisecond); }

  standalone_client& client_ = start_client({});
  response_filter& filter_ = client_.filter();
  const std::shared_ptr<actors::session> session_ = client_.shared_session();
  const std::shared_ptr<actors::session> other_ = connect();
};

TEST_P(delivery_drill, a_lost_last_event_is_sent_again) {
  lose_a_grant(wire::Response::kEvent);
}

TEST_P(delivery_drill, a_lost_reply_is_sent_again) {
  lose_a_grant(wire::Response::kReply);
}

// The event waits for the late reply, so the answer must wait too.
TEST_P(delivery_drill, a_query_does_not_overtake_an_event) {
  const map<> own{session_, "ordered"};
  const auto heard = std::make_shared<bool>(false);
  const subscription listener = own.on_change("key", [heard](const auto&) { *heard = true; });
  ASSERT_TRUE(succeeds(listener.ready()));
  filter_.hold(wire::Response::kReply);
  const future<void> written = own.set("own key", "value");
  let_messages_arrive();
  ASSERT_TRUE(succeeds(map<>{other_, "ordered"}.set("key", "value")));
  const future<bool> read = own.contains_key("key");
  let_messages_arrive();
  EXPECT_TRUE(*heard || !read.is_ready()) << "an event comes before a query that shows it";
  filter_.release();
  ASSERT_TRUE(succeeds(written)) << "a late reply";
  EXPECT_TRUE(value_of(read)) << "a query sees an earlier write";
}

TEST_P(delivery_drill, late_entries_undo_no_change_of_a_cache) {
  const map<> writer{other_, "cached"};
  for (const char* key : {"changed", "removed"})
    ASSERT_TRUE(succeeds(writer.set(key, "old")));
  filter_.hold(wire::Response::kQueryReply);
  const auto cache = map<>{session_, "cached"}.cache();
  ASSERT_TRUE(wait_until([this] { return filter_.has_held(); })) << "a cache reads its entries";
  ASSERT_TRUE(succeeds(writer.set("changed", "new")));
  ASSERT_TRUE(succeeds(writer.remove("removed")));
  let_messages_arrive();
  filter_.release();
  ASSERT_TRUE(succeeds(cache.ready())) << "a cache whose entries are late";
  const auto wanted = value_of(writer.entries());
  const auto cached = cache.entries();
  EXPECT_TRUE(cached.ok() && *cached == wanted) << "late entries undo no change of a cache";
}

// The cache registers again after the deletion. Before that, it hears the events of a listener that
// leaves changes out.
TEST_P(delivery_drill, events_for_another_listener_do_not_fill_a_cache) {
  for (const bool clears : {false, true}) {
    const std::string name = clears ? "cleared" : "added";
    const map<> writer{other_, name};
    const map<> own{session_, name};
    const auto cache = own.cache();
    ASSERT_TRUE(succeeds(cache.ready()));
    filter_.hold(wire::Response::kEvent);
    ASSERT_TRUE(succeeds(writer.destroy()));
    const subscription other = own.on_add("key", [](const auto&) {});
    let_messages_arrive();
    ASSERT_TRUE(succeeds(writer.set("key", "old")));
    ASSERT_TRUE(succeeds(clears ? writer.clear() : writer.set("key", "new")));
    ASSERT_TRUE(succeeds(writer.set("unheard", "value")));
    let_messages_arrive();
    filter_.release();
    let_messages_arrive();
    ASSERT_TRUE(succeeds(cache.ready()));
    EXPECT_EQ(cache.entries().value(), value_of(writer.entries())) << name;
  }
}

TEST_P(delivery_drill, events_handled_ignores_the_events_of_others) {
  const subscription slow = map<>{session_, "slow"}.on_change([](const auto&) {});
  ASSERT_TRUE(succeeds(slow.ready()));
  const map<> writer{connect(), "slow"};
  filter_.hold(wire::Response::kEvent);
  ASSERT_TRUE(succeeds(writer.set("key", "value")));
  const map<> stranger{other_, "unheard"};
  ASSERT_TRUE(succeeds(stranger.set("key", "value")));
  const future<void> own = writer.events_handled();
  const future<void> none = stranger.events_handled();
  let_messages_arrive();
  EXPECT_FALSE(own.is_ready()) << "a client waits for its own events";
  EXPECT_TRUE(none.is_ready()) << "a client does not wait for the events of others";
  filter_.release();
  ASSERT_TRUE(succeeds(own));
}

// Only heartbeats that leave after a query has arrived show that its leader is not deposed.
TEST_P(delivery_drill, an_atomic_query_waits_for_heartbeats_of_its_own) {
  ASSERT_TRUE(succeeds(map<>{other_, "ordered"}.set("key", "value")));
  let_messages_arrive();
  constexpr sim_duration one_way = 20 * millisecond;
  world& clock = context().world;
  set_delay(one_way);
  const future<bool> first = map<>{other_, "ordered"}.contains_key("key");
  clock.run_until(clock.now() + one_way);
  const sim_time asked = clock.now();
  const auto took = std::make_shared<sim_duration>(0);
  const future<bool> next = map<>{session_, "ordered"}.contains_key("key");
  next.then([&clock, asked, took](const auto&) { *took = clock.now() - asked; });
  ASSERT_TRUE(succeeds(first));
  ASSERT_TRUE(succeeds(next)) << "a later query";
  EXPECT_GE(*took, 4 * one_way) << "an atomic query waits for heartbeats of its own";
  set_delay(link_quality{}.base);
}

INSTANTIATE_TEST_SUITE_P(seeds, delivery_drill, drill_seeds());

}  // namespace
}  // namespace atomix::sim::delivery_test
