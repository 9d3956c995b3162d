// SPDX-License-Identifier: Apache-2.0
// One member computes something else than the others. They must notice it, and say where.
#include "actors/node/state_comparison.hpp"
#include "actors/rules/member_notes.hpp"
#include "actors/surviving_directory.hpp"

#include "resources/counter/counter.hpp"
#include "resources/counter/machine.hpp"
#include "resources/host/state_difference.hpp"

#include <absl/strings/str_cat.h>

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tests/sim/drills/drill.hpp"
#include "tests/sim/drills/skewed_counter.hpp"

namespace atomix::sim::difference_test {
namespace {

/// Has a field of each kind that a difference can name.
struct sample_machine {
  static constexpr std::string_view type_name = "sample";
  using commands = resources::op_list<resources::counter::proto::Set>;

  void apply(resources::commit_context& /*c*/, const resources::counter::proto::Set& op) {
    number = op.value();
  }
  auto state() { return std::tie(number, texts, by_text, by_number, by_pair, maybe); }

  std::int64_t number = 1;
  std::vector<std::string> texts{"a", "b"};
  std::map<std::string, int> by_text{{"k", 1}};
  std::map<int, int> by_number{{-7, 1}};
  std::map<std::pair<int, int>, int> by_pair{{{1, 2}, 1}};
  std::optional<int> maybe = 1;
};

void expect_difference(void (*change)(sample_machine&), const char* text) {
  sample_machine changed;
  change(changed);
  const std::string no_timers = resources::saved(resources::timers{});
  resources::typed_machine_host<sample_machine> one;
  resources::typed_machine_host<sample_machine> other;
  EXPECT_TRUE(other.load(resources::saved(changed) + no_timers)) << "a host loads a state";
  EXPECT_EQ(resources::first_difference(one, other), text);
  EXPECT_EQ((one.state_hash() == other.state_hash()), (*text == 0))
      << "the hashes differ if the states do";
}

class difference_drill : public drill {
 protected:
  explicit difference_drill(std::size_t size) : drill(size, with_one_skewed) {}

  static void with_one_skewed(actors::replica_setup& setup) {
    if (setup.name == "t1") setup.registry.add<skewed_counter>();
    setup.compare_every = std::chrono::milliseconds{50};
    setup.compared_bytes = variant<std::size_t>({1, 1'000});
  }

  void differ() const {
    EXPECT_TRUE(succeeds(number_.add_and_get(1)));
    context().wait(500 * millisecond);
    EXPECT_TRUE(is_healthy());
    EXPECT_TRUE(succeeds(number_.set(5)));
  }

  [[nodiscard]] extra_server& named(const std::string& name) const {
    std::size_t i = 0;
    while (member(i).setup().name != name)
      ++i;
    return member(i);
  }

  const std::shared_ptr<actors::session> session_ = connect();
  const counter number_{session_, "number"};
};

class outvote_drill : public difference_drill {
 protected:
  outvote_drill() : difference_drill(3) {}
};

class tie_drill : public difference_drill {
 protected:
  tie_drill() : difference_drill(2) {}
};

// t1 differs from t2 and t3.
TEST_P(outvote_drill, a_member_that_differs_from_the_majority_stops) {
  differ();
  const extra_server& odd = named("t1");
  ASSERT_TRUE(wait_until([&odd] { return !odd.is_running(); })) << "a member that differs stops";
  EXPECT_TRUE(is_error(
      odd.failure(),
      kFailedPrecondition,
      "the state of resource 'number' on t1 differs from that on "));
  ASSERT_TRUE(await_leader());
  const auto answers = context().ask_all(addresses());
  EXPECT_EQ(actors::differences_from("t1", answers).size(), 2) << "the others know of it";
  EXPECT_TRUE(has_problem(addresses(), "states_differ t1", "'number' than t2 and t3"));
  EXPECT_EQ(value_of(number_.get()), 5) << "the majority goes on";
}

TEST_P(outvote_drill, a_member_with_a_wrong_state_stays_out_until_that_is_replaced) {
  differ();
  extra_server& odd = named("t1");
  ASSERT_TRUE(wait_until([&odd] { return !odd.is_running(); }));
  odd.end(ending::power_loss);
  odd.install(resources::builtin_machines(), {});
  const absl::Status refusal = odd.start();
  EXPECT_TRUE(is_error(refusal, kFailedPrecondition, "resource 'number' on t1 differs"));
  EXPECT_TRUE(is_error(refusal, kFailedPrecondition, "move its data directory away"));
  EXPECT_TRUE(is_error(
      actors::surviving_directory::open(odd.media(), odd.setup().directory, odd.setup().registry)
          .status(),
      kFailedPrecondition,
      "Recover another member"));
  odd.empty_disk();
  ASSERT_TRUE(odd.start_or_report());
  context().wait(8 * second);
  ASSERT_TRUE(await_leader());
  EXPECT_TRUE(is_healthy());
}

TEST_P(outvote_drill, a_member_with_a_wrong_state_stays_out_if_its_disk_was_full) {
  disk& media = named("t1").media();
  const actors::member_notes notes{media, named("t1").setup().directory, "uuid"};
  named("t1").end(ending::killed);
  media.space_bytes(0);
  ASSERT_TRUE(is_ok(notes.write(actors::note::wrong_state, {"it differs"})));
  media.space_bytes(~std::uint64_t{0});
  EXPECT_TRUE(is_error(named("t1").start(), kFailedPrecondition, "known to be wrong"));
}

TEST_P(outvote_drill, a_member_that_is_away_during_a_difference_keeps_its_own_state) {
  extra_server& away = named("t3");
  EXPECT_TRUE(succeeds(number_.add_and_get(1)));
  context().wait(500 * millisecond);
  away.end(ending::killed);
  EXPECT_TRUE(succeeds(number_.set(5)));
  ASSERT_TRUE(await_leader());
  ASSERT_TRUE(logs(named("t2"), "differs from that on t1"));
  for (int round = 0; round < 3; ++round) {
    for (int i = 0; i < 400; ++i)
      ASSERT_TRUE(succeeds(number_.add_and_get(0)));
    static_cast<void>(ask_for_snapshot());
  }
  away.start_or_report();
  ASSERT_TRUE(logs(away, "differs from that on"));
  EXPECT_FALSE(contains(away.log(), "installed snapshot"));
}

// t1 differs from t2.
TEST_P(tie_drill, without_a_majority_no_member_stops) {
  differ();
  EXPECT_TRUE(logs(named("t2"), "resource 'number' on t2 differs from that on t1"));
  ASSERT_TRUE(succeeds(number_.add_and_get(1)));
  context().wait(1 * second);
  EXPECT_TRUE(named("t1").is_running() && named("t2").is_running())
      << "without a majority no member stops";
  EXPECT_TRUE(has_problem(addresses(), "states_differ t1", "resource 'number' than t2"));
  const resource_name resource{"number", std::string{counter::type_name}};
  EXPECT_TRUE(is_ok(call(*session_, resource, "", false).status()));
  context().wait(1 * second);
  EXPECT_TRUE(is_healthy());
}

TEST(a_difference, names_the_field) {
  using sample = sample_machine;
  expect_difference([](sample& /*m*/) {}, "");
  expect_difference([](sample& m) { m.number = -2; }, "field 1 of state(): 1 against -2");
  expect_difference(
      [](sample& m) { m.texts[1] = "c"; }, R"(field 2 of state(), element 2: "b" against "c")");
  expect_difference(
      [](sample& m) { m.by_text["k"] = 2; }, R"(field 3 of state(), key "k": 1 against 2)");
  expect_difference(
      [](sample& m) { m.by_number[-7] = 2; }, "field 4 of state(), key -7: 1 against 2");
  expect_difference(
      [](sample& m) { ++m.by_pair.begin()->second; }, "field 5 of state(), an entry: 1 against 2");
  expect_difference([](sample& m) { m.maybe = 2; }, "field 6 of state(): 1 against 2");
}

// Machines cannot cause this: only a fault of the replica itself.
TEST(a_difference, names_a_resource_that_a_member_lacks) {
  actors::state_comparison comparison;
  const node_id other{2};
  comparison.add_own({{index_t{9}, {{1, 11}}}, {"first"}, {}, {}});
  const bool differs = !comparison.add(other, {index_t{9}, {{1, 11}, {2, 22}}}).empty();
  EXPECT_TRUE(
      contains(differs ? comparison.differences().at(other).name : "", "which this member lacks"))
      << "the resource that differs";
}

INSTANTIATE_TEST_SUITE_P(seeds, outvote_drill, drill_seeds());
INSTANTIATE_TEST_SUITE_P(seeds, tie_drill, drill_seeds());

}  // namespace
}  // namespace atomix::sim::difference_test
