// SPDX-License-Identifier: Apache-2.0
// A session expires while its handles are in use, and the others go on. In a random run, later
// calls and expiries repair most of what a handle forgets; here nothing follows.
#include "sim/operator/drills/drill_cluster.hpp"
#include "sim/operator/drills/scripted_drills.hpp"

#include "resources/bus/bus.hpp"
#include "resources/group/group.hpp"
#include "resources/map/map.hpp"
#include "resources/tasks/tasks.hpp"

#include <functional>
#include <memory>
#include <string>

namespace atomix::sim {
namespace {

class expiry_drill {
 public:
  explicit expiry_drill(drill_cluster& cluster) : cluster_(cluster) {}

  void expire_a_member() const {
    const group member{session_, "group"};
    cluster_.value_of("join", member.join({"m", "old"}));
    cluster_.value_of("update", member.update("new"));
    expire([] {});
    const auto back = cluster_.value_of("member", group{other_, "group"}.member("m"));
    cluster_.expect_text("the data of a member that is back", back ? back->data : "none", "new");
  }

  void expire_a_busy_worker() const {
    const tasks<> list{other_, "tasks"};
    const promise<void> started;
    const promise<void> ended;
    const task_worker worker = tasks<>{session_, "tasks"}.work([started, ended](const auto&) {
      started.set(absl::OkStatus());
      return ended.get_future();
    });
    const future<void> done = list.run("task");
    cluster_.value_of("the start of a task", started.get_future());
    expire([] {});
    ended.set(absl::OkStatus());
    cluster_.value_of("the task of a worker whose session has expired", done);
  }

  void expire_a_sender() const {
    const bus sender{session_, "bus"};
    bus_consumer consumer = consume(other_, "old");
    cluster_.value_of("send", sender.send("topic", ""));
    expire([&] { consumer = consume(cluster_.connect(), "new"); });
    const std::string answer = cluster_.value_of("send after an expiry", sender.send("topic", ""));
    cluster_.expect_text("the consumer after an expiry", answer, "new");
  }

  void expire_a_writer() const {
    refused_client& reader = cluster_.start_client(with_timeout(60 * timeout_ms));
    const subscription slow = map<>{reader.shared_session(), "map"}.on_change([](const auto&) {});
    cluster_.value_of("listen", slow.ready());
    reader.filter().hold(wire::Response::kEvent);
    const map<> writer{session_, "map"};
    cluster_.value_of("set", writer.set("key", "value"));
    expire([] {});
    const future<void> handled = writer.events_handled();
    cluster_.context().wait(100 * millisecond);
    cluster_.expect("a client waits for the events of its earlier session", !handled.is_ready());
    reader.filter().release();
    cluster_.value_of("events_handled", handled);
  }

  void expire_a_cache() const {
    const map<> writer{other_, "cached map"};
    cluster_.value_of("set", writer.set("key", "value"));
    const auto cache = map<>{session_, "cached map"}.cache();
    cluster_.value_of("filling a cache", cache.ready());
    expire([&] { cluster_.value_of("remove", writer.remove("key")); });
    cluster_.expect_soon("a cache drops a key that was removed between its sessions", [&cache] {
      const auto entries = cache.entries();
      return entries.ok() && entries->empty();
    });
  }

 private:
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
    cluster_.context().wait(2 * timeout_ms * millisecond);
    meanwhile();
    client_.filter().set_muted(false);
    cluster_.expect_soon("the client opens another session", [this, before] {
      return session_->state() == session_state::connected && session_->id() != before;
    });
    cluster_.context().wait(300 * millisecond);
  }

  [[nodiscard]] bus_consumer consume(
      const std::shared_ptr<actors::session>& by, const std::string& answer) const {
    const bus handle{by, "bus"};
    cluster_.value_of("open", handle.open(cluster_.context().new_address().to_string()));
    bus_consumer made = handle.consume("topic", [answer](const std::string&) { return answer; });
    cluster_.value_of("consume", made.ready());
    return made;
  }

  drill_cluster& cluster_;
  refused_client& client_ = cluster_.start_client(with_timeout(timeout_ms));
  const std::shared_ptr<actors::session> session_ = client_.shared_session();
  const std::shared_ptr<actors::session> other_ = cluster_.connect();
};

}  // namespace

void run_expiry_drill(drill_cluster& cluster) {
  const expiry_drill drill{cluster};
  drill.expire_a_member();
  drill.expire_a_busy_worker();
  drill.expire_a_sender();
  drill.expire_a_writer();
  drill.expire_a_cache();
}

}  // namespace atomix::sim
