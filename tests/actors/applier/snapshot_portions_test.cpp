// SPDX-License-Identifier: Apache-2.0
// A large state leaves the applier in portions, which become one snapshot.
#include "actors/applier/snapshot_capture.hpp"
#include "actors/assembly/log_replay.hpp"
#include "actors/state/snapshot_writing.hpp"
#include "sim/world/disk/disk.hpp"

#include "instrumentation/constant.hpp"

#include <absl/strings/str_cat.h>
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tests/actors/applier/log_builder.hpp"

namespace atomix::actors::snapshot_portions_test {
namespace {

constexpr std::size_t counters = 300;
constexpr std::size_t slice_bytes = 512;
constexpr std::size_t portion_bytes = 512;

constant_values small_portions() {
  constant_values values{};
  values.at(static_cast<std::size_t>(constant::snapshot_portion_bytes)) = portion_bytes;
  return values;
}

struct snapshot_portions : testing::Test, log_builder {
  snapshot_portions() {
    apply({opening(), snapshots_on()});
    for (std::size_t i = 0; i < counters; ++i)
      add_to(i);
    capture.request({});
  }

  void add_to(std::size_t counter) { apply({addition(absl::StrCat("counter ", counter))}); }
  void apply(std::vector<raft::entry> entries) {
    state.add(std::move(entries));
    state.plan_run();
    EXPECT_FALSE(capture.before_run(state).encode);
    std::vector<resource_results> all;
    state.dispatch([&](resource_number number, const resources::batch& work) {
      all.push_back({number, state.table().slots().at(number).host->run(work)});
    });
    for (resource_results& one : all)
      state.add_results(std::move(one));
    static_cast<void>(state.finish_run({node_id{1}, true}));
  }
  /// Returns null if the capture has nothing to do.
  std::shared_ptr<encoded_snapshot> next_portion() {
    for (;; capture.allow_slice()) {
      capture_step step = capture.between_runs(state);
      if (step.encode) capture.add(step.encode());
      if (!step.encode && !step.wants_slice) return step.result;
    }
  }

  drawn_constants constants{small_portions()};
  log_applier state{resources::builtin_machines()};
  snapshot_capture capture{slice_bytes};
};

/// Returns whether the snapshot is complete.
bool write_portion(snapshot_writing& file) {
  while (!file.needs_portion())
    if (file.write_next().value()) return true;
  return false;
}

TEST_F(snapshot_portions, make_the_state_of_one_index_while_it_changes) {
  const std::string expected = state.table().slots().begin()->second.host->save().value_or("");
  const index_t index = state.applied();
  sim::disk media{prng{1}};
  ASSERT_TRUE(media.make_directory("d").ok());
  snapshot_writing file{media, "d", *next_portion(), true};
  std::size_t portions = 1;
  bool has_divided_part = false;
  for (; !write_portion(file); ++portions) {
    add_to(counters - (portions % counters));
    capture.on_portion_taken(true, state);
    const std::shared_ptr<encoded_snapshot> next = next_portion();
    has_divided_part = has_divided_part || next->ends_within_part;
    file.add(*next);
  }
  EXPECT_GT(portions, 10U);
  EXPECT_TRUE(has_divided_part);

  const auto loaded =
      load_state(media, "d/" + raft::snapshot_name(index), resources::builtin_machines());
  ASSERT_TRUE(loaded.ok()) << loaded.status();
  ASSERT_EQ((*loaded)->machines.size(), counters);
  for (const auto& [number, host] : (*loaded)->machines)
    EXPECT_EQ(host->save(), expected) << number;
}

TEST_F(snapshot_portions, can_be_joined_in_memory) {
  encoded_snapshot all = *next_portion();
  while (!all.is_last) {
    capture.on_portion_taken(true, state);
    all.append(*next_portion());
  }
  EXPECT_EQ(all.parts.size(), 2 * (1 + counters)) << "a label and a state for each, and the tables";
}

TEST_F(snapshot_portions, wait_for_their_taker_also_after_a_restart) {
  ASSERT_FALSE(next_portion()->is_last);
  EXPECT_EQ(next_portion(), nullptr);
  capture.on_portion_taken(true, state);
  EXPECT_FALSE(next_portion()->is_first);
  capture.restart();
  EXPECT_EQ(next_portion(), nullptr);
  capture.on_portion_taken(true, state);
  EXPECT_TRUE(next_portion()->is_first);
}

TEST_F(snapshot_portions, end_if_nobody_wants_the_rest) {
  ASSERT_FALSE(next_portion()->is_last);
  capture.on_portion_taken(false, state);
  EXPECT_EQ(next_portion(), nullptr);
  capture.request({});
  EXPECT_TRUE(next_portion()->is_first);
}

TEST_F(snapshot_portions, may_end_while_a_part_is_encoded) {
  ASSERT_FALSE(next_portion()->is_last);
  capture.on_portion_taken(false, state);
  capture.add({"a label", "a state"});
  capture.request({});
  EXPECT_TRUE(next_portion()->is_first);
}

TEST(log_replay, returns_a_large_state_in_one_piece) {
  constexpr std::size_t long_names = 10'000;
  log_builder log;
  std::vector<raft::entry> entries{log.opening(), log.snapshots_on()};
  for (std::size_t i = 0; i < long_names; ++i)
    entries.push_back(log.addition(absl::StrCat(std::string(200, 'n'), i)));
  const auto all = replay_log(resources::builtin_machines(), nullptr, std::move(entries));
  ASSERT_TRUE(all.ok()) << all.status();
  EXPECT_TRUE(all->is_last);
  EXPECT_EQ(all->parts.size(), 2 * (1 + long_names));
}

}  // namespace
}  // namespace atomix::actors::snapshot_portions_test
