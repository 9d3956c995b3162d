// SPDX-License-Identifier: Apache-2.0
// A session expires while its handles are in use, and the others go on. In a random run, later
// calls and expiries repair most of what a handle forgets; here nothing follows.
#include "resources/bus/bus.hpp"
#include "resources/group/group.hpp"
#include "resources/map/map.hpp"
#include "resources/store/store.hpp"
#include "resources/tasks/tasks.hpp"

#include <functional>
#include <memory>
#include <string>

#include "tests/sim/drills/drill.hpp"

namespace atomix::sim::expiry_test {
namespace {

class expiry_drill : public drill {
 protected:
  expiry_drill() : drill(1) {}

  static constexpr std::uint64_t timeout_ms = 1'000;

  [[nodiscard]] static actors::session_options with_timeout(std::uint64_t ms) {
    actors::session_options options;
    options.timeout_ms = ms;
    return options;
  }

  /// Returns when the handles go on in the next session.
  void expire(const std::function<void()>& meanwhile) const {
    const session_id before = session_->id();
    client_.filter().set_muted(true);
    context().wait(2 * timeout_ms * millisecond);
    meanwhile();
    client_.filter().set_muted(false);
    EXPECT_TRUE(wait_until([this, before] {
      return session_->state() == session_state::connected && session_->id() != before;
    })) << "the client opens another session";
    context().wait(300 * millisecond);
  }

  [[nodiscard]] bus_consumer consume(
      const std::shared_ptr<actors::session>& by, const std::string& answer) const {
    const bus handle{by, "bus"};
    EXPECT_TRUE(succeeds(handle.open(context().new_address().to_string())));
    bus_consumer made = handle.consume("topic", [answer](const std::string&) { return answer; });
    EXPECT_TRUE(succeeds(made.ready()));
    return made;
  }

  standalone_client& client_ = start_client(with_timeout(timeout_ms));
  const std::shared_ptr<actors::session> session_ = client_.shared_session();
  const std::shared_ptr<actors::session> other_ = connect();
};

TEST_P(expiry_drill, a_member_is_back_with_its_newest_data) {
  const group member{session_, "group"};
  ASSERT_TRUE(succeeds(member.join({"m", "old"})));
  ASSERT_TRUE(succeeds(member.update("new")));
  expire([] {});
  const auto back = value_of(group{other_, "group"}.member("m"));
  EXPECT_EQ(back ? back->data : "none", "new") << "the data of a member that is back";
}

TEST_P(expiry_drill, a_busy_worker_takes_tasks_again) {
  const tasks<> list{other_, "tasks"};
  const promise<void> started;
  const promise<void> ended;
  const task_worker worker = tasks<>{session_, "tasks"}.work([started, ended](const auto&) {
    started.set(absl::OkStatus());
    return ended.get_future();
  });
  const future<void> done = list.run("task");
  ASSERT_TRUE(succeeds(started.get_future())) << "the start of a task";
  expire([] {});
  ended.set(absl::OkStatus());
  ASSERT_TRUE(succeeds(done)) << "the task of a worker whose session has expired";
}

TEST_P(expiry_drill, a_sender_knows_the_new_consumers) {
  const bus sender{session_, "bus"};
  bus_consumer consumer = consume(other_, "old");
  ASSERT_TRUE(succeeds(sender.send("topic", "")));
  expire([&] { consumer = consume(connect(), "new"); });
  const std::string answer = value_of(sender.send("topic", ""));
  EXPECT_EQ(answer, "new") << "the consumer after an expiry";
}

TEST_P(expiry_drill, events_handled_waits_for_the_writes_of_the_earlier_session) {
  standalone_client& reader = start_client(with_timeout(60 * timeout_ms));
  const subscription slow = map<>{reader.shared_session(), "map"}.on_change([](const auto&) {});
  ASSERT_TRUE(succeeds(slow.ready()));
  reader.filter().hold(wire::Response::kEvent);
  const map<> writer{session_, "map"};
  ASSERT_TRUE(succeeds(writer.set("key", "value")));
  expire([] {});
  const future<void> handled = writer.events_handled();
  context().wait(100 * millisecond);
  EXPECT_FALSE(handled.is_ready()) << "a client waits for the events of its earlier session";
  reader.filter().release();
  ASSERT_TRUE(succeeds(handled));
}

TEST_P(expiry_drill, a_mirror_gives_no_old_value_between_its_sessions) {
  const store<> writer{other_, "store"};
  ASSERT_TRUE(succeeds(writer.put("key", "old")));
  const auto mirror = store<>{session_, "store"}.mirror("key");
  ASSERT_TRUE(succeeds(mirror.ready())) << "loading a mirror";
  expire([&] {
    EXPECT_TRUE(succeeds(writer.put("key", "new")));
    EXPECT_TRUE(absl::IsUnavailable(mirror.get("key").status())) << "a read without a session";
    EXPECT_FALSE(mirror.ready().is_ready());
  });
  ASSERT_TRUE(succeeds(mirror.ready())) << "a mirror catches up";
  const auto entry = mirror.get("key").value_or(std::nullopt);
  EXPECT_EQ(entry ? entry->value : "none", "new");
  expire([] {});
  ASSERT_TRUE(succeeds(mirror.ready())) << "a mirror that has missed nothing";
  EXPECT_TRUE(is_ok(mirror.get("key").status()));
}

TEST_P(expiry_drill, a_cache_drops_a_key_that_was_removed_between_its_sessions) {
  const map<> writer{other_, "cached map"};
  ASSERT_TRUE(succeeds(writer.set("key", "value")));
  const auto cache = map<>{session_, "cached map"}.cache();
  ASSERT_TRUE(succeeds(cache.ready())) << "filling a cache";
  expire([&] { ASSERT_TRUE(succeeds(writer.remove("key"))); });
  ASSERT_TRUE(wait_until([&cache] {
    const auto entries = cache.entries();
    return entries.ok() && entries->empty();
  })) << "a cache drops a key that was removed between its sessions";
}

INSTANTIATE_TEST_SUITE_P(seeds, expiry_drill, drill_seeds());

}  // namespace
}  // namespace atomix::sim::expiry_test
