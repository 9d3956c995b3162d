// SPDX-License-Identifier: Apache-2.0
// The leader copies the snapshot of a faulty follower before their states are compared.
#include "sim/operator/drills/drill_cluster.hpp"
#include "sim/operator/drills/scripted_drills.hpp"
#include "sim/operator/drills/skewed_counter.hpp"

#include "resources/counter/counter.hpp"

#include <absl/strings/match.h>

#include <chrono>
#include <set>
#include <string>

namespace atomix::sim {
namespace {

class copied_state_drill {
 public:
  explicit copied_state_drill(drill_cluster& cluster) : cluster_(cluster) {}

  static void adjust(actors::replica_setup& setup) {
    setup.compare_every = std::chrono::milliseconds{50};
    setup.snapshot_bytes = 1'000;
  }

  /// False after a violation.
  [[nodiscard]] bool copy_faulty_snapshot() const {
    restart_faulty({actors::feature_compares});
    cluster_.value_of("set", number_.set(5));
    const std::size_t before = copier_.log().size();
    const auto is_copied = [&] {
      return absl::StrContains(copier_.log().substr(before), "from " + faulty_.setup().name + ".");
    };
    for (int i = 0; i < 200 && !is_copied(); ++i) {
      cluster_.value_of("an addition", number_.add_and_get(0));
      cluster_.context().wait(50 * millisecond);
    }
    cluster_.expect("the leader copies the snapshots of each follower", is_copied());
    return !cluster_.context().world.halted();
  }

  void restart_before_it_is_noticed() const {
    copier_.end(ending::killed);
    copier_.start_or_report();
    restart_faulty({});
    cluster_.expect_logged(healthy_, "This member goes on");
    cluster_.expect("a copy does not outvote the healthy member", healthy_.is_running());
  }

  void restart_after_it_is_noticed() const {
    restart_faulty({});
    cluster_.expect_soon("the faulty member stops", [this] { return !faulty_.is_running(); });
    cluster_.context().wait(1 * second);
    copier_.end(ending::killed);
    copier_.start_or_report();
    cluster_.expect("the cluster goes on", cluster_.value_of("add", number_.add_and_get(0)) == 5);
    cluster_.context().wait(1 * second);
    cluster_.expect(
        "the copy is not used at a start",
        !absl::StrContains(healthy_.log(), "differs from that on " + copier_.setup().name));
  }

 private:
  void restart_faulty(const std::set<std::string>& withheld) const {
    faulty_.end(ending::killed);
    faulty_.install(resources::builtin_machines().add<skewed_counter>(), withheld);
    faulty_.start_or_report();
    cluster_.context().wait(500 * millisecond);
  }

  drill_cluster& cluster_;
  extra_server& copier_ = cluster_.leader();
  extra_server& faulty_ = cluster_.member(1);
  const extra_server& healthy_ = cluster_.member(2);
  const counter number_{cluster_.connect(), "number"};
};

}  // namespace

void run_copied_state_drill(operator_context& context) {
  for (const bool is_noticed : {false, true}) {
    drill_cluster cluster{context};
    if (!cluster.found(3, copied_state_drill::adjust)) return;
    const copied_state_drill drill{cluster};
    if (!drill.copy_faulty_snapshot()) return;
    is_noticed ? drill.restart_after_it_is_noticed() : drill.restart_before_it_is_noticed();
  }
}

}  // namespace atomix::sim
