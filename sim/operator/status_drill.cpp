// SPDX-License-Identifier: Apache-2.0
// Something is wrong with one of three members. Status must name it and the cause, and count it
// no more.
#include "sim/operator/drill_cluster.hpp"
#include "sim/operator/scripted_drills.hpp"

#include "resources/counter/counter.hpp"

#include <absl/strings/match.h>

#include <chrono>

namespace atomix::sim {
namespace {

class status_drill {
 public:
  explicit status_drill(drill_cluster& cluster) : cluster_(cluster) {}

  void lose_directory() const {
    if (!victim().is_running()) return;
    victim().note_directory(true);
    expect_problem("directory_gone " + name(), "has lost its data directory");
    victim().note_directory(false);
    cluster_.expect_healthy();
  }

  /// Only the last three syncs together count.
  void slow_down_disk() const {
    victim().manner().sync_takes = 1'500 * millisecond;
    for (int syncs = 0; syncs < 3; ++syncs) {
      cluster_.expect_healthy();
      cluster_.value_of("a write", number_.add_and_get(1));
      cluster_.context().wait(1'600 * millisecond);
    }
    expect_problem("slow_disk " + name(), "ms for a sync");
  }

  /// A snapshot of the leader does not explain it, as long as the member fetches none.
  void stall_disk(bool with_snapshot) const {
    victim().manner().sync_takes = stall;
    cluster_.value_of("a write", number_.add_and_get(1));
    if (with_snapshot)
      cluster_.expect("a snapshot is taken", cluster_.ask_for_snapshot().index() != 0);
    expect_problem("takes_no_entries " + name(), "takes no entries");
  }

  void stall_majority() const {
    victim().manner().sync_takes = cluster_.member(2).manner().sync_takes = stall;
    static_cast<void>(number_.add_and_get(1));
    cluster_.context().wait(100 * millisecond);
    expect_problem("not_committing " + cluster_.leader().setup().name, "commits nothing");
  }

  void miss_member() const {
    const std::vector<net::address> others{
        cluster_.leader().setup().listen, cluster_.member(2).setup().listen};
    cluster_.expect_problem(others, "silent " + name(), "The leader has just heard it");
    victim().end(ending::killed);
    actors::replica_setup setup = cluster_.setup_for("t4");
    setup.listen = victim().setup().listen;
    setup.no_new_cluster = true;
    cluster_.start(setup);
    expect_problem("silent " + name(), "Another server runs there");
    cluster_.expect_problem(
        {setup.listen}, "no_leader ", "t4 says: t4 has an empty data directory");
  }

  /// The log names the member that completed the majority.
  void delay_requests() const {
    cluster_.value_of("a write", number_.add_and_get(1));
    cluster_.value_of("a read", number_.get());
    const extra_server& leader = cluster_.leader();
    cluster_.expect("fast requests are not logged", !absl::StrContains(leader.log(), "slow "));
    cluster_.member(2).end(ending::killed);
    cluster_.set_delay(80 * millisecond);
    cluster_.value_of("a write", number_.add_and_get(1));
    cluster_.expect_logged(leader, "ms until " + name() + " completed the majority (local disk: ");
    cluster_.value_of("a read", number_.get());
    cluster_.expect_logged(leader, "ms until " + name() + " completed the majority.");
  }

 private:
  static constexpr sim_duration stall = 5 * second;

  [[nodiscard]] extra_server& victim() const { return cluster_.member(1); }
  [[nodiscard]] const std::string& name() const { return victim().setup().name; }
  void expect_problem(const std::string& problem, const char* words) const {
    cluster_.expect_problem(cluster_.addresses(), problem, words);
  }

  drill_cluster& cluster_;
  const counter number_{cluster_.connect(), "number"};
};

}  // namespace

void run_status_drill(operator_context& context, prng chance) {
  const auto with_slow_log = [](actors::replica_setup& setup) {
    setup.slow_request = std::chrono::milliseconds{140};
  };
  drill_cluster cluster{context};
  if (!cluster.found(3, with_slow_log)) return;
  const status_drill drill{cluster};
  cluster.expect_healthy();
  switch (chance.below(6)) {
    case 0:
      return drill.lose_directory();
    case 1:
      return drill.slow_down_disk();
    case 2:
      return drill.stall_disk(chance.chance(1, 2));
    case 3:
      return drill.stall_majority();
    case 4:
      return drill.miss_member();
    default:
      return drill.delay_requests();
  }
}

}  // namespace atomix::sim
