// SPDX-License-Identifier: Apache-2.0
// The writes and reads of the machine of maps.
#include <sys/resource.h>

#include "tests/resources/map/map_fixture.hpp"

namespace atomix::resources::map {
namespace {

TEST_F(map_machine, starts_empty) {
  EXPECT_EQ(size(), 0U);
  EXPECT_EQ(get("a"), absent);
  EXPECT_EQ(scan(), "");
}

TEST_F(map_machine, put_answers_with_what_was_there) {
  EXPECT_EQ(put("a", "1"), absent);
  EXPECT_EQ(put("a", "2"), "1");
  EXPECT_EQ(get("a"), "2");
  EXPECT_EQ(size(), 1U);
}

TEST_F(map_machine, put_sends_what_was_there_only_if_asked) {
  put("a", "1");
  const auto answer = run.command(1, write<proto::Put>("a", "2", 0));
  EXPECT_TRUE(answer.ok());
  EXPECT_EQ(answer.result, "");
  EXPECT_EQ(get("a"), "2");
}

TEST_F(map_machine, put_if_absent_never_overwrites) {
  EXPECT_EQ(put_if_absent("a", "1"), absent);
  EXPECT_EQ(put_if_absent("a", "2"), "1");
  EXPECT_EQ(get("a"), "1");
}

TEST_F(map_machine, refuses_too_large_a_scan_before_it_copies_values) {
  const auto new_pages = [] {
    rusage usage{};
    getrusage(RUSAGE_THREAD, &usage);
    return usage.ru_minflt;
  };
  for (const char* key : {"a", "b", "c", "d", "e", "f", "g", "h", "i"})
    put(key, std::string(answer_bytes_max / 8, 'x'));
  proto::Scan all;
  all.set_values(true);
  const auto before = new_pages();
  EXPECT_EQ(run.query(1, all).code, absl::StatusCode::kResourceExhausted);
  EXPECT_LT(new_pages() - before, 500);
}

TEST_F(map_machine, removes) {
  put("a", "1");
  EXPECT_EQ(remove("b"), absent);
  EXPECT_EQ(remove("a"), "1");
  EXPECT_EQ(remove("a"), absent);
  EXPECT_FALSE(contains_key("a"));
}

TEST_F(map_machine, removes_only_the_value_expected) {
  put("a", "1");
  EXPECT_FALSE(remove_if("a", "2"));
  EXPECT_FALSE(remove_if("b", "1"));
  EXPECT_TRUE(remove_if("a", "1"));
  EXPECT_FALSE(remove_if("a", "1"));
  EXPECT_EQ(size(), 0U);
}

TEST_F(map_machine, replace_needs_something_to_replace) {
  EXPECT_EQ(replace("a", "1"), absent);
  EXPECT_FALSE(contains_key("a"));
  put("a", "1");
  EXPECT_EQ(replace("a", "2"), "1");
  EXPECT_EQ(get("a"), "2");
}

TEST_F(map_machine, replaces_only_the_value_expected) {
  EXPECT_FALSE(replace_if("a", "", "1"));
  put("a", "1");
  EXPECT_FALSE(replace_if("a", "2", "3"));
  EXPECT_TRUE(replace_if("a", "1", "3"));
  EXPECT_EQ(get("a"), "3");
}

TEST_F(map_machine, an_empty_value_is_a_value) {
  EXPECT_EQ(put("a", ""), absent);
  EXPECT_EQ(get("a"), "");
  EXPECT_TRUE(contains_value(""));
  EXPECT_TRUE(replace_if("a", "", "1"));
}

TEST_F(map_machine, finds_keys_and_values) {
  put("a", "1");
  put("", "2");
  EXPECT_TRUE(contains_key("a"));
  EXPECT_TRUE(contains_key(""));
  EXPECT_FALSE(contains_key("1"));
  EXPECT_TRUE(contains_value("2"));
  EXPECT_FALSE(contains_value("a"));
}

TEST_F(map_machine, shows_its_entries_in_the_order_of_the_keys) {
  put("b", "2");
  put("c", "3");
  put("a", "1");
  EXPECT_EQ(scan(), "a=1 b=2 c=3");
  EXPECT_EQ(scan(absent, 2), "a=1 b=2 ...");
  EXPECT_EQ(scan("b", 2), "c=3");
  EXPECT_EQ(scan("aa", 1), "b=2 ...");
  EXPECT_EQ(scan("c", 1), "");
}

TEST_F(map_machine, an_entry_never_expires_early) {
  put("a", "1", 100);
  run.advance(99);
  EXPECT_EQ(get("a"), "1");
  run.advance(1);
  EXPECT_EQ(get("a"), absent);
  EXPECT_EQ(size(), 0U);
  EXPECT_EQ(run.next_deadline(), std::nullopt);
}

// The original kept no time to live of most writes; here each write replaces that before.
TEST_F(map_machine, every_write_of_a_key_replaces_its_time_to_live) {
  const auto lives_on = [&](const char* how) {
    run.advance(1'000);
    EXPECT_TRUE(contains_key("a")) << how;
    EXPECT_EQ(run.next_deadline(), std::nullopt) << how;
    put("a", "1", 100);
  };
  const auto ends_at_200 = [&](const char* how) {
    run.advance(199);
    EXPECT_TRUE(contains_key("a")) << how;
    run.advance(1);
    EXPECT_FALSE(contains_key("a")) << how;
    put("a", "1", 100);
  };
  put("a", "1", 100);
  put("a", "2");
  lives_on("put");
  replace("a", "2");
  lives_on("replace");
  replace_if("a", "1", "2");
  lives_on("replace expected");
  remove("a");
  put("a", "2");
  lives_on("remove and put");
  clear();
  put("a", "2");
  lives_on("clear and put");
  remove_if("a", "1");
  put("a", "2");
  lives_on("remove expected and put");

  put("a", "2", 200);
  ends_at_200("put");
  replace("a", "2", 200);
  ends_at_200("replace");
  replace_if("a", "1", "2", 200);
  ends_at_200("replace expected");
  remove("a");
  put_if_absent("a", "2", 200);
  ends_at_200("put if absent");
}

TEST_F(map_machine, a_failed_condition_leaves_the_time_to_live) {
  put("a", "1", 100);
  put_if_absent("a", "2");
  replace_if("a", "2", "3");
  remove_if("a", "2");
  replace("b", "1", 50);
  run.advance(99);
  EXPECT_TRUE(contains_key("a"));
  run.advance(1);
  EXPECT_FALSE(contains_key("a"));
}

TEST_F(map_machine, a_very_long_time_to_live_does_not_wrap_around) {
  put("a", "1", ~std::uint64_t{0});
  run.advance(1'000'000);
  EXPECT_TRUE(contains_key("a"));
}

TEST_F(map_machine, entries_outlive_the_session_that_wrote_them) {
  put("a", "1");
  run.close(1);
  EXPECT_EQ(get("a"), "1");
}

TEST_F(map_machine, entries_and_their_deadlines_are_part_of_the_state) {
  machine_fixture<machine> other;
  EXPECT_EQ(run.state_hash(), other.state_hash());
  put("a", "1", 100);
  EXPECT_NE(run.state_hash(), other.state_hash());
  other.command(1, write<proto::Put>("a", "1", 0));
  EXPECT_NE(run.state_hash(), other.state_hash()) << "one of them will expire";
}

TEST_F(map_machine, refuses_what_it_cannot_read) {
  EXPECT_EQ(run.command_bytes(1, "").code, absl::StatusCode::kInvalidArgument);
  EXPECT_EQ(run.command_bytes(1, "\x7f").code, absl::StatusCode::kInvalidArgument);
}

}  // namespace
}  // namespace atomix::resources::map
