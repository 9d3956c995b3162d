// SPDX-License-Identifier: Apache-2.0
// One response is lost or late, or a query comes while another one is confirmed: a client still
// sees everything, in the order of the log.
#include "sim/operator/drills/drill_cluster.hpp"
#include "sim/operator/drills/scripted_drills.hpp"

#include "resources/lock/lock.hpp"
#include "resources/map/map.hpp"

#include <memory>
#include <string>

namespace atomix::sim {
namespace {

class delivery_drill {
 public:
  explicit delivery_drill(drill_cluster& cluster) : cluster_(cluster) {}

  void lose_a_grant(wire::Response::BodyCase kind) const {
    const lock holder{other_, "lock"};
    const lock waiter{session_, "lock"};
    cluster_.value_of("acquire", holder.acquire());
    filter_.hold(kind);
    const future<lock_grant> granted = waiter.acquire();
    let_messages_arrive();
    cluster_.value_of("release", holder.release());
    let_messages_arrive();
    cluster_.expect("a response is lost", filter_.has_held());
    filter_.drop();
    cluster_.value_of("a grant after a lost response", granted);
    cluster_.value_of("release", waiter.release());
  }

  /// The event waits for the late reply, so the answer must wait too.
  void delay_a_reply() const {
    const map<> own{session_, "ordered"};
    const auto heard = std::make_shared<bool>(false);
    const subscription listener = own.on_change("key", [heard](const auto&) { *heard = true; });
    cluster_.value_of("listen", listener.ready());
    filter_.hold(wire::Response::kReply);
    const future<void> written = own.set("own key", "value");
    let_messages_arrive();
    cluster_.value_of("set", map<>{other_, "ordered"}.set("key", "value"));
    const future<bool> read = own.contains_key("key");
    let_messages_arrive();
    cluster_.expect("an event comes before a query that shows it", *heard || !read.is_ready());
    filter_.release();
    cluster_.value_of("a late reply", written);
    cluster_.expect("a query sees an earlier write", cluster_.value_of("a query", read));
  }

  void delay_the_entries_of_a_cache() const {
    const map<> writer{other_, "cached"};
    for (const char* key : {"changed", "removed"})
      cluster_.value_of("set", writer.set(key, "old"));
    filter_.hold(wire::Response::kQueryReply);
    const auto cache = map<>{session_, "cached"}.cache();
    cluster_.expect_soon("a cache reads its entries", [this] { return filter_.has_held(); });
    cluster_.value_of("set", writer.set("changed", "new"));
    cluster_.value_of("remove", writer.remove("removed"));
    let_messages_arrive();
    filter_.release();
    cluster_.value_of("a cache whose entries are late", cache.ready());
    const auto wanted = cluster_.value_of("entries", writer.entries());
    const auto cached = cache.entries();
    cluster_.expect("late entries undo no change of a cache", cached.ok() && *cached == wanted);
  }

  void delay_the_events_of_another_client() const {
    const subscription slow = map<>{session_, "slow"}.on_change([](const auto&) {});
    cluster_.value_of("listen", slow.ready());
    const map<> writer{cluster_.connect(), "slow"};
    filter_.hold(wire::Response::kEvent);
    cluster_.value_of("set", writer.set("key", "value"));
    const map<> stranger{other_, "unheard"};
    cluster_.value_of("set", stranger.set("key", "value"));
    const future<void> own = writer.events_handled();
    const future<void> none = stranger.events_handled();
    let_messages_arrive();
    cluster_.expect("a client waits for its own events", !own.is_ready());
    cluster_.expect("a client does not wait for the events of others", none.is_ready());
    filter_.release();
    cluster_.value_of("events_handled", own);
  }

  /// Only heartbeats that leave after a query has arrived show that its leader is not deposed.
  void query_during_a_confirmation() const {
    constexpr sim_duration one_way = 20 * millisecond;
    world& clock = cluster_.context().world;
    cluster_.set_delay(one_way);
    const future<bool> first = map<>{other_, "ordered"}.contains_key("key");
    clock.run_until(clock.now() + one_way);
    const sim_time asked = clock.now();
    const auto took = std::make_shared<sim_duration>(0);
    const future<bool> next = map<>{session_, "ordered"}.contains_key("key");
    next.then([&clock, asked, took](const auto&) { *took = clock.now() - asked; });
    cluster_.value_of("a query", first);
    cluster_.value_of("a later query", next);
    cluster_.expect("an atomic query waits for heartbeats of its own", *took >= 4 * one_way);
    cluster_.set_delay(link_quality{}.base);
  }

 private:
  void let_messages_arrive() const { cluster_.context().wait(150 * millisecond); }

  drill_cluster& cluster_;
  refused_client& client_ = cluster_.start_client({});
  response_filter& filter_ = client_.filter();
  const std::shared_ptr<actors::session> session_ = client_.shared_session();
  const std::shared_ptr<actors::session> other_ = cluster_.connect();
};

}  // namespace

void run_delivery_drill(operator_context& context) {
  drill_cluster cluster{context};
  if (!cluster.found(3)) return;
  const delivery_drill drill{cluster};
  drill.lose_a_grant(wire::Response::kEvent);
  drill.lose_a_grant(wire::Response::kReply);
  drill.delay_a_reply();
  drill.delay_the_entries_of_a_cache();
  drill.delay_the_events_of_another_client();
  drill.query_during_a_confirmation();
}

}  // namespace atomix::sim
