// SPDX-License-Identifier: Apache-2.0
// One member computes something else than the others. They must notice it, and say where.
#include "actors/node/state_comparison.hpp"
#include "sim/operator/drills/drill_cluster.hpp"
#include "sim/operator/drills/scripted_drills.hpp"
#include "sim/operator/drills/skewed_counter.hpp"

#include "resources/counter/counter.hpp"
#include "resources/counter/machine.hpp"
#include "resources/host/state_difference.hpp"

#include <absl/strings/str_cat.h>

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <unordered_set>
#include <utility>
#include <vector>

namespace atomix::sim {
namespace {

/// Has a field of each kind that a difference can name.
struct sample_machine {
  static constexpr std::string_view type_name = "sample";
  using commands = resources::op_list<resources::counter::proto::Set>;

  void apply(resources::commit_context& /*c*/, const resources::counter::proto::Set& op) {
    number = op.value();
  }
  auto state() { return std::tie(number, texts, by_text, by_number, by_pair, unordered, maybe); }

  std::int64_t number = 1;
  std::vector<std::string> texts{"a", "b"};
  std::map<std::string, int> by_text{{"k", 1}};
  std::map<int, int> by_number{{-7, 1}};
  std::map<std::pair<int, int>, int> by_pair{{{1, 2}, 1}};
  std::unordered_set<int> unordered{1, 2, 3};
  std::optional<int> maybe = 1;
};

class difference_drill {
 public:
  explicit difference_drill(drill_cluster& cluster) : cluster_(cluster) {}

  /// t1 differs from t2 and t3.
  void outvote() const {
    const extra_server& odd = named("t1");
    cluster_.expect_soon("a member that differs stops", [&odd] { return !odd.is_running(); });
    cluster_.expect_error(
        "it",
        odd.failure(),
        absl::StatusCode::kFailedPrecondition,
        "the state of resource 'number' on t1 differs from that on ");
    if (!cluster_.await_leader()) return;
    const auto answers = cluster_.context().ask_all(cluster_.addresses());
    cluster_.expect("the others know of it", actors::differences_from("t1", answers).size() == 2);
    cluster_.expect_problem(cluster_.addresses(), "states_differ t1", "'number' than t2 and t3");
    cluster_.expect("the majority goes on", cluster_.value_of("get", number_.get()) == 5);
  }

  /// t1 differs from t2.
  void tie() const {
    cluster_.expect_logged(named("t2"), "resource 'number' on t2 differs from that on t1");
    cluster_.value_of("an addition", number_.add_and_get(1));
    cluster_.context().wait(1 * second);
    cluster_.expect(
        "without a majority no member stops", named("t1").is_running() && named("t2").is_running());
    cluster_.expect_problem(cluster_.addresses(), "states_differ t1", "resource 'number' than t2");
    const resource_name resource{"number", std::string{counter::type_name}};
    cluster_.expect_ok("a deletion", cluster_.call(*session_, resource, "", false).status());
    cluster_.context().wait(1 * second);
    cluster_.expect_healthy();
  }

  void differ() const {
    cluster_.value_of("an addition", number_.add_and_get(1));
    cluster_.context().wait(500 * millisecond);
    cluster_.expect_healthy();
    cluster_.value_of("set", number_.set(5));
  }

  void name_fields() const {
    using sample = sample_machine;
    expect_difference([](sample& m) { m.unordered = {3, 2, 1}; }, "");
    expect_difference([](sample& m) { m.number = -2; }, "field 1 of state(): 1 against -2");
    expect_difference(
        [](sample& m) { m.texts[1] = "c"; }, R"(field 2 of state(), element 2: "b" against "c")");
    expect_difference(
        [](sample& m) { m.by_text["k"] = 2; }, R"(field 3 of state(), key "k": 1 against 2)");
    expect_difference(
        [](sample& m) { m.by_number[-7] = 2; }, "field 4 of state(), key -7: 1 against 2");
    expect_difference(
        [](sample& m) { ++m.by_pair.begin()->second; },
        "field 5 of state(), an entry: 1 against 2");
    expect_difference(
        [](sample& m) {
          m.unordered = {1, 2, 4};
        },
        "field 6 of state(): 3 against 4");
    expect_difference([](sample& m) { m.maybe = 2; }, "field 7 of state(): 1 against 2");
  }

  /// Machines cannot cause this: only a fault of the replica itself.
  void lack_a_resource() const {
    actors::state_comparison comparison;
    const node_id other{2};
    comparison.add_own({{index_t{9}, {{1, 11}}}, {"first"}, {}, {}});
    const bool differs = !comparison.add(other, {index_t{9}, {{1, 11}, {2, 22}}}).empty();
    cluster_.expect_words(
        "the resource that differs",
        differs ? comparison.differences().at(other).name : "",
        "which this member lacks");
  }

 private:
  [[nodiscard]] const extra_server& named(const std::string& name) const {
    std::size_t i = 0;
    while (cluster_.member(i).setup().name != name)
      ++i;
    return cluster_.member(i);
  }

  void expect_difference(void (*change)(sample_machine&), const char* text) const {
    sample_machine changed;
    change(changed);
    const std::string no_timers = resources::saved(resources::timers{});
    resources::typed_machine_host<sample_machine> one;
    resources::typed_machine_host<sample_machine> other;
    cluster_.expect("a host loads a state", other.load(resources::saved(changed) + no_timers));
    cluster_.expect_text("the difference", resources::first_difference(one, other), text);
    cluster_.expect(
        "the hashes differ if the states do",
        (one.state_hash() == other.state_hash()) == (*text == 0));
  }

  drill_cluster& cluster_;
  const std::shared_ptr<actors::session> session_ = cluster_.connect();
  const counter number_{session_, "number"};
};

}  // namespace

void run_difference_drill(operator_context& context, prng chance) {
  run_copied_state_drill(context);
  const bool has_majority = chance.chance(1, 2);
  const std::size_t bytes = chance.chance(1, 2) ? 1 : 1'000;
  const auto with_one_skewed = [bytes](actors::replica_setup& setup) {
    if (setup.name == "t1") setup.registry.add<skewed_counter>();
    setup.compare_every = std::chrono::milliseconds{50};
    setup.compared_bytes = bytes;
  };
  drill_cluster cluster{context};
  if (!cluster.found(has_majority ? 3 : 2, with_one_skewed)) return;
  const difference_drill drill{cluster};
  drill.name_fields();
  drill.lack_a_resource();
  drill.differ();
  has_majority ? drill.outvote() : drill.tie();
}

}  // namespace atomix::sim
