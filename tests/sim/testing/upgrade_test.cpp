// SPDX-License-Identifier: Apache-2.0
// Upgrades of a user's type: correct ones are clean, and the usual mistakes are found.
#include "sim/testing/testing.hpp"

#include <absl/strings/match.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <tuple>

#include "tests/resources/tally_versions.hpp"

namespace atomix::tally {
namespace {

testing::options upgrade_runs(std::size_t count, std::size_t shrink_runs = 0) {
  testing::options how;
  how.runs = count;
  how.time = std::chrono::seconds{10};
  how.shrink_runs = shrink_runs;
  how.directory = "";
  return how;
}

testing::task<> add_a_number(testing::client& c) {
  const auto number = static_cast<std::int64_t>(c.random().below(12)) - 2;
  static_cast<void>(co_await c.get<client_handle>("tally").add(number));
}

template <class New>
testing::experiment upgrade_to() {
  testing::experiment e;
  e.upgrade<release_0, New>().program("add", add_a_number);
  return e;
}

template <class New>
testing::experiment upgrade_with_new_calls() {
  return upgrade_to<New>().program("set", [](testing::client& c) -> testing::task<> {
    static_cast<void>(co_await c.get<client_handle>("tally").set(3));
  });
}

TEST(upgrade, with_added_fields_and_operations_is_clean) {
  int asked_old = 0;
  int asked_new = 0;
  const auto what = [&] {
    return upgrade_with_new_calls<release_1>()
        .invariant<release_0>("is asked", [&](const release_0&) { return ++asked_old > 0; })
        .invariant<release_1>("is asked too", [&](const release_1&) { return ++asked_new > 0; });
  };
  const auto r = testing::check(what, upgrade_runs(20));
  EXPECT_TRUE(r.ok()) << r;
  EXPECT_GT(asked_old, 100);
  EXPECT_GT(asked_new, 100);
}

/// Its sum is empty until it is migrated.
struct migrated_release : release_2 {
  migrated_release() { sum.clear(); }
  void apply(commit_context& c, const messages::Add& op) {
    set(c, (sum.empty() ? 0 : std::stoll(sum)) + op.delta());
  }
  void apply(commit_context& c, const messages::Set& op) { set(c, op.value()); }
};

TEST(upgrade, with_a_migration_is_clean_and_invariants_wait_for_it) {
  int asked = 0;
  const auto what = [&asked] {
    return upgrade_with_new_calls<migrated_release>().invariant<migrated_release>(
        "it has a sum",
        [&asked](const migrated_release& m) { return ++asked > 0 && !m.sum.empty(); });
  };
  const auto r = testing::check(what, upgrade_runs(20));
  EXPECT_TRUE(r.ok()) << r;
  EXPECT_GT(asked, 100);
}

TEST(upgrade, refuses_an_invariant_of_a_class_that_no_replica_runs) {
  const auto what = [] {
    return upgrade_to<migrated_release>().invariant<release_1>(
        "never asked", [](const release_1&) { return true; });
  };
  const auto r = testing::check(what, upgrade_runs(1));
  EXPECT_EQ(r.found.value_or(testing::finding{}).claim, "options") << r;
}

void expect_found(const testing::result& r, const char* claim, const char* words) {
  const testing::finding found = r.found.value_or(testing::finding{});
  EXPECT_EQ(found.claim, claim) << r;
  EXPECT_TRUE(absl::StrContains(found.sentence, words)) << r;
}

/// Doubles all numbers, whichever version is in force.
struct changed_behaviour : release_0 {
  static constexpr unsigned version = 1;
  void apply(commit_context& c, const messages::Add& op) {
    ++entries[op.delta()].times;
    c.reply(current(sum += 2 * op.delta()));
  }
};

TEST(upgrade, finds_a_behaviour_that_ignores_the_version) {
  const auto r = testing::check(upgrade_to<changed_behaviour>, upgrade_runs(10, 200));
  expect_found(r, "equal state at equal index", "resource 'tally' differs from that on ");
  expect_found(r, "equal state at equal index", "in field 1 of state(): ");
  EXPECT_EQ(r.shown.value_or(testing::finding{}).claim, "equal state at equal index");
  expect_found(
      testing::replay(upgrade_to<changed_behaviour>, r.repro),
      "equal state at equal index",
      "field 1");
}

struct undeclared_operation : release_0 {
  static constexpr unsigned version = 1;
  using commands = release_1::commands;
  using release_0::apply;
  void apply(commit_context& c, const messages::Set& op) { c.reply(current(sum = op.value())); }
};

TEST(upgrade, finds_an_operation_that_is_not_declared_as_added) {
  const auto r = testing::check(upgrade_with_new_calls<undeclared_operation>, upgrade_runs(10));
  expect_found(r, "equal state at equal index", "field 1 of state()");
}

struct undeclared_field : release_0 {
  static constexpr unsigned version = 1;
  auto state() { return std::tie(sum, entries, spare); }
  std::int64_t spare = 0;
};

// Whichever comes first: the states are compared, or a snapshot of the old class is loaded.
TEST(upgrade, finds_a_field_that_is_added_without_since) {
  const auto r = testing::check(upgrade_to<undeclared_field>, upgrade_runs(10));
  EXPECT_TRUE(absl::StrContains(r.found.value_or(testing::finding{}).sentence, "since<N>()")) << r;
}

/// Its replies depend on an added field, whichever version is in force.
struct early_field : release_0 {
  static constexpr unsigned version = 1;
  void apply(commit_context& c, const messages::Add& op) {
    ++entries[op.delta()].times;
    sum += op.delta();
    c.reply(current(++additions > 20 ? 0 : sum));
  }
  auto state() { return fields(sum, entries, since<1>(additions)); }
  std::int64_t additions = 0;
};

TEST(upgrade, finds_a_field_that_changes_replies_before_its_version) {
  const auto r = testing::check(upgrade_to<early_field>, upgrade_runs(10));
  expect_found(r, "equal state at equal index", "the replies or events of its sessions differ");
}

}  // namespace
}  // namespace atomix::tally
