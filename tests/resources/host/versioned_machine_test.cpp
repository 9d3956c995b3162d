// SPDX-License-Identifier: Apache-2.0
// Hosts of several releases of one type, side by side.
#include "resources/host/machine_registry.hpp"
#include "resources/host/state_difference.hpp"
#include "resources/state/sliced_state.hpp"

#include <absl/strings/str_join.h>
#include <gtest/gtest.h>

#include "tests/resources/tally_versions.hpp"

namespace atomix::tally {
namespace {

template <class Release>
std::unique_ptr<machine_host> host_at(type_version version) {
  return machine_registry{}.add<Release>().make("tally", version);
}

batch_results run_task(machine_host& host, const task& one) {
  const clock_mark at{one.index, log_time{1}};
  return host.run({std::make_shared<const std::vector<clock_mark>>(1, at), {one}});
}
task_reply apply_to(machine_host& host, const std::string& operation) {
  const task one{task_kind::command, index_t{7}, session_id{1}, 1, shared_bytes{operation}};
  return run_task(host, one).replies.at(0);
}
void upgrade_to(machine_host& host, type_version version) {
  const task one{task_kind::upgraded, index_t{8}, {}, 0, {}, version};
  EXPECT_TRUE(run_task(host, one).failures.empty());
}
std::string bytes_of(const machine_host& host) {
  return host.save().value_or("cannot be saved");
}

TEST(type_versions, all_releases_are_equal_until_a_version_is_on) {
  const std::array hosts{host_at<release_0>(0), host_at<release_1>(0), host_at<release_2>(0)};
  for (const std::string& operation : {addition(5), addition(-2), setting(9), addition(5)}) {
    const task_reply first = apply_to(*hosts[0], operation);
    for (const auto* later : {&hosts[1], &hosts[2]}) {
      const task_reply reply = apply_to(**later, operation);
      EXPECT_EQ(
          std::tie(reply.code, reply.error, reply.result),
          std::tie(first.code, first.error, first.result));
      EXPECT_EQ((*later)->state_hash(), hosts[0]->state_hash());
      EXPECT_EQ((*later)->state_shape(), hosts[0]->state_shape());
      EXPECT_EQ(bytes_of(**later), bytes_of(*hosts[0]));
      EXPECT_EQ(first_difference(**later, *hosts[0]), "");
    }
  }
}

TEST(type_versions, added_fields_do_not_depend_on_when_a_snapshot_was_loaded) {
  const auto all_along = host_at<release_1>(0);
  apply_to(*all_along, addition(5));
  const auto loaded = host_at<release_1>(0);
  ASSERT_TRUE(loaded->load(bytes_of(*all_along)));
  for (machine_host* host : {all_along.get(), loaded.get()}) {
    upgrade_to(*host, 1);
    apply_to(*host, addition(6));
    const auto asked = host->query({}, {}, encode_op<release_1::queries>(messages::Listen{}));
    EXPECT_EQ(asked.result, current(101).SerializeAsString());
  }
  EXPECT_EQ(bytes_of(*all_along), bytes_of(*loaded));
}

TEST(type_versions, operations_and_behaviour_change_with_the_version) {
  const auto host = host_at<release_1>(0);
  EXPECT_EQ(host->version_with(operation_kind::command, addition(1)), 0U);
  EXPECT_EQ(host->version_with(operation_kind::command, setting(1)), 1U);
  EXPECT_EQ(host->version_with(operation_kind::command, "\x09"), 2U);
  EXPECT_EQ(apply_to(*host, setting(3)).code, absl::StatusCode::kInvalidArgument);
  EXPECT_EQ(apply_to(*host, addition(-1)).code, absl::StatusCode::kOk);
  upgrade_to(*host, 1);
  EXPECT_EQ(apply_to(*host, setting(3)).code, absl::StatusCode::kOk);
  EXPECT_EQ(apply_to(*host, addition(-1)).code, absl::StatusCode::kOutOfRange);
}

TEST(type_versions, a_migration_follows_the_versions_before_it) {
  const auto host = host_at<release_2>(0);
  apply_to(*host, addition(41));
  upgrade_to(*host, 2);
  EXPECT_EQ(apply_to(*host, addition(1)).result, current(42).SerializeAsString());
  const auto loaded = host_at<release_2>(2);
  EXPECT_EQ(loaded->state_shape(), host->state_shape());
  ASSERT_TRUE(loaded->load(bytes_of(*host)));
  EXPECT_EQ(loaded->state_hash(), host->state_hash());
}

/// Its migration fails until version 3.
template <unsigned Version>
struct failing_release : release_2 {
  static constexpr unsigned version = Version;
  void migrate(commit_context& c, const earlier& old) {
    c.schedule(1, log_time{9});
    if (c.version() < 3) throw std::range_error{"not yet"};
    release_2::migrate(c, old);
    additions = old.additions;
  }
  auto state() { return fields(sum, since<Version>(additions)); }
  std::int64_t additions = 0;
};

TEST(type_versions, a_failed_migration_changes_nothing_and_the_next_version_tries_again) {
  const auto host = host_at<failing_release<2>>(1);
  apply_to(*host, addition(41));
  const std::string before = bytes_of(*host);
  EXPECT_EQ(run_task(*host, {task_kind::upgraded, index_t{8}, {}, 0, {}, 2}).failures.size(), 1U);
  EXPECT_EQ(host->stayed_at(), 1U);
  EXPECT_EQ(bytes_of(*host), before);
  const auto later = machine_registry{}.add<failing_release<3>>().make("tally");
  later->stay_at(1);
  ASSERT_TRUE(later->load(before));
  upgrade_to(*later, 3);
  EXPECT_FALSE(later->stayed_at());
  EXPECT_EQ(dynamic_cast<typed_machine_host<failing_release<3>>&>(*later).machine().additions, 101);
  EXPECT_EQ(later->next_deadline(), log_time{9});
  EXPECT_EQ(apply_to(*later, addition(1)).result, current(42).SerializeAsString());
}

TEST(type_versions, a_snapshot_in_progress_keeps_its_version) {
  const auto host = host_at<release_1>(0);
  for (std::int64_t i = 0; i < 20; ++i)
    apply_to(*host, addition(i));
  const std::string before = bytes_of(*host);
  sliced_state frozen =
      sliced_state::of([&](state_walk& walk) { return host->walk_saved(walk); }, 1'000)
          .value_or(sliced_state{});
  frozen.encode_some(1);
  apply_to(*host, addition(15));
  upgrade_to(*host, 1);
  apply_to(*host, addition(16));
  while (!frozen.is_complete())
    frozen.encode_some(1);
  EXPECT_EQ(absl::StrJoin(frozen.take(), ""), before);
}

TEST(state_differences, name_the_first_field_and_both_values) {
  const auto one = host_at<release_1>(1);
  const auto other = host_at<release_1>(1);
  for (const std::int64_t delta : {1, 1, 2, 2, 2, 3, 3})
    apply_to(*one, addition(delta));
  for (const std::int64_t delta : {1, 1, 1, 2, 3, 3, 3})
    apply_to(*other, addition(delta));
  EXPECT_EQ(first_difference(*one, *other), "field 2 of state(), key 1, field 1: 2 against 3");
  apply_to(*other, setting(-1));
  EXPECT_EQ(first_difference(*one, *other), "field 1 of state(): 14 against -1");
}

}  // namespace
}  // namespace atomix::tally
