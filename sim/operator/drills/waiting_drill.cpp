// SPDX-License-Identifier: Apache-2.0
// Calls that wait are given up, and temporary resources are used at once by several clients.
#include "sim/operator/drills/drill_cluster.hpp"
#include "sim/operator/drills/scripted_drills.hpp"

#include "resources/lock/lock.hpp"
#include "resources/queue/queue.hpp"

#include <optional>
#include <string>

namespace atomix::sim {
namespace {

class waiting_drill {
 public:
  explicit waiting_drill(drill_cluster& cluster) : cluster_(cluster) {}

  /// `is_late`: the element has come, and nobody has read it.
  void drop_a_take(bool is_late) const {
    std::optional<future<std::string>> taken = waiter_.take();
    let_messages_arrive();
    if (is_late) offer_and_wait();
    taken.reset();
    if (!is_late) offer_and_wait();
    let_messages_arrive();
    expect_element("a take that is dropped loses no element");
  }

  void cancel_a_take() const {
    const future<std::string> taken = waiter_.take();
    taken.cancel();
    cluster_.expect_error(
        "a take", cluster_.finish(taken).status(), absl::StatusCode::kCancelled, "");
    offer_and_wait();
    expect_element("a take that is cancelled loses no element");
  }

  void lose_a_waiting_client() const {
    actors::session_options brief;
    brief.timeout_ms = 1'000;
    refused_client& client = cluster_.start_client(brief);
    const future<std::string> taken = queue<>{client.shared_session(), "waiting"}.take();
    let_messages_arrive();
    const future<std::string> next = waiter_.take();
    client.filter().set_muted(true);
    offer_and_wait();
    cluster_.expect_text(
        "the element of a lost client", cluster_.value_of("take", next), "element");
  }

  /// The commands are in one run. The lock is removed between them, and is then not temporary.
  void reuse_a_temporary_lock() const {
    const lock lasting{other_, "temporary"};
    const lock brief = lasting.temporary();
    for (int round = 0; round < 2; ++round) {
      cluster_.value_of("acquire", brief.acquire());
      cluster_.value_of("release", brief.release());
      cluster_.expect("a temporary lock is removed", !exists("temporary"));
    }
    cluster_.value_of("acquire", brief.acquire());
    const future<bool> released = brief.release();
    cluster_.value_of("acquire", lasting.acquire());
    cluster_.value_of("release", lasting.release());
    cluster_.expect("a lock that is made again stays", exists("temporary"));
    cluster_.expect("a free lock is pruned", cluster_.value_of("prune", lasting.prune()));
    cluster_.expect("a pruned lock is removed", !exists("temporary"));
  }

 private:
  void let_messages_arrive() const { cluster_.context().wait(150 * millisecond); }
  void offer_and_wait() const {
    cluster_.value_of("offer", producer_.offer("element"));
    let_messages_arrive();
  }
  void expect_element(const char* rule) const {
    cluster_.expect(rule, cluster_.value_of("poll", producer_.poll()) == "element");
  }
  [[nodiscard]] bool exists(const std::string& name) const {
    return !cluster_.call(*other_, {name, ""}, "", true).value_or(outcome{}).result.empty();
  }

  drill_cluster& cluster_;
  const std::shared_ptr<actors::session> other_ = cluster_.connect();
  const queue<> producer_{other_, "waiting"};
  const queue<> waiter_{cluster_.connect(), "waiting"};
};

}  // namespace

void run_waiting_drill(drill_cluster& cluster) {
  const waiting_drill drill{cluster};
  drill.drop_a_take(false);
  drill.drop_a_take(true);
  drill.cancel_a_take();
  drill.lose_a_waiting_client();
  drill.reuse_a_temporary_lock();
}

}  // namespace atomix::sim
