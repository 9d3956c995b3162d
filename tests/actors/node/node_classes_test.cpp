// SPDX-License-Identifier: Apache-2.0
// The classes that hold the state of a node, each alone.
#include "actors/node/node.hpp"

#include <absl/strings/match.h>
#include <gtest/gtest.h>

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "tests/actors/broken_check.hpp"

namespace atomix::actors::node_classes_test {
namespace {

using std::chrono::milliseconds;

std::chrono::steady_clock::time_point at_ms(std::int64_t ms) {
  return std::chrono::steady_clock::time_point{milliseconds{ms}};
}

raft::status status_in(std::uint64_t term, std::uint64_t commit = 0) {
  raft::status s;
  s.state.term = term_t{term};
  s.commit = index_t{commit};
  return s;
}

TEST(save_queue, releases_messages_in_the_order_of_their_saves) {
  save_queue saves;
  saves.push({{{node_id{2}, raft::heartbeat{}}}, at_ms(1), {}});
  saves.push({{{node_id{3}, raft::heartbeat{}}}, at_ms(2), index_t{7}});
  EXPECT_EQ(saves.oldest()->since, at_ms(1));
  EXPECT_EQ(saves.oldest_with_entries()->last, index_t{7});
  EXPECT_EQ(saves.pop().at(0).to, node_id{2});
  EXPECT_EQ(check_broken_by([&] { saves.push({{}, at_ms(1), {}}); }), "saves are in order");
  EXPECT_EQ(saves.take_messages([](const auto&) { return true; }).size(), 1U);
  EXPECT_TRUE(saves.pop().empty());
  EXPECT_NE(check_broken_by([&] { (void)saves.pop(); }), "");
  EXPECT_TRUE(saves.note_log());
  EXPECT_FALSE(saves.note_log());
}

TEST(tick_counter, keeps_the_rest_of_a_tick_and_drops_a_long_pause) {
  tick_counter ticks{at_ms(0), milliseconds{10}};
  EXPECT_FALSE(ticks.is_due(at_ms(9)));
  EXPECT_EQ(ticks.take(at_ms(25), 8), 2U);
  EXPECT_EQ(ticks.after(1), at_ms(30));
  EXPECT_EQ(ticks.take(at_ms(5'005), 8), 8U);
  EXPECT_EQ(ticks.after(1), at_ms(5'015));
  EXPECT_NE(check_broken_by([&] { (void)ticks.take(at_ms(5'005), 8); }), "");
}

TEST(slow_disk_watch, needs_three_late_wakes_in_a_row) {
  slow_disk_watch watch;
  const auto look = [&watch](std::int64_t ms) {
    return watch.look(
        at_ms(ms), {{}, at_ms(0), index_t{5}}, milliseconds{400}, {{node_id{2}, {index_t{5}}}});
  };
  for (const std::int64_t ms : {80, 400, 480})
    EXPECT_FALSE(look(ms));
  EXPECT_TRUE(look(560));
  EXPECT_EQ(watch.faster(), std::vector{node_id{2}});
  watch.pause_until(at_ms(1'000));
  EXPECT_FALSE(look(999));
  EXPECT_TRUE(look(1'000));
  watch.on_saved();
  EXPECT_FALSE(look(1'080));
}

TEST(operator_requests, each_request_gets_one_answer) {
  operator_requests requests;
  std::vector<absl::StatusCode> answers;
  const auto done = [&answers](const absl::Status& s) {
    answers.push_back(s.code());
  };
  requests.add(removal{"a", done});
  requests.add({"b", member_kind::reserve, done}, {});
  requests.add({"b", member_kind::passive, done}, {});
  requests.add({"b", member_kind::passive, done}, {});
  requests.answer_removals([](const removal&) { return operator_requests::outcome{}; });
  EXPECT_EQ(answers, std::vector{absl::StatusCode::kAborted});
  const auto succeed = [](const auto&...) {
    return operator_requests::outcome{absl::OkStatus()};
  };
  requests.answer_kind_changes(succeed);
  EXPECT_TRUE(requests.has_changes());
  requests.answer_removals(succeed);
  EXPECT_FALSE(requests.has_changes());
  EXPECT_EQ(answers.size(), 4U);
  requests.begin_hand_over({{}, done});
  EXPECT_NE(check_broken_by([&] { requests.begin_hand_over({{}, done}); }), "");
  requests.end_hand_over(absl::OkStatus());
  EXPECT_NE(check_broken_by([&] { requests.end_hand_over(absl::OkStatus()); }), "");
  EXPECT_NE(check_broken_by([&] { requests.end_retirement(); }), "");
  EXPECT_EQ(answers.size(), 5U);
}

TEST(old_sessions, stay_open_until_the_closings_of_this_term_are_committed) {
  old_sessions restored{{session_id{4}}};
  restored.on_proposed({term_t{2}, index_t{9}});
  restored.on_commit(status_in(2, 8));
  EXPECT_FALSE(restored.open().empty());
  EXPECT_NE(check_broken_by([&] { restored.on_commit(status_in(3, 9)); }), "");
  restored.on_commit(status_in(2, 9));
  EXPECT_TRUE(restored.open().empty());
}

TEST(own_standing, reports_changes_and_forgets_membership_with_a_new_number) {
  own_standing standing;
  EXPECT_TRUE(standing.look({}));
  EXPECT_FALSE(standing.look({}));
  standing.look_again_after(at_ms(0), milliseconds{100});
  EXPECT_TRUE(standing.look({}));
  standing.look_again_after(at_ms(99), milliseconds{100});
  EXPECT_FALSE(standing.look({}));
  standing.note_membership();
  EXPECT_NE(check_broken_by([&] { standing.finish_renewal(); }), "");
  EXPECT_TRUE(standing.begin_renewal());
  EXPECT_FALSE(standing.begin_renewal());
  standing.finish_renewal();
  EXPECT_FALSE(standing.was_member());
}

TEST(feature_news, says_each_thing_once) {
  feature_news news;
  const pending_features ready{{"a", {}}, {"b", {}}};
  EXPECT_EQ(news.take_ready({{"a", {}}, {"b", {"n3"}}}, true), "");
  EXPECT_EQ(news.take_ready(ready, false), "");
  EXPECT_EQ(news.take_ready(ready, true), "a', 'b");
  EXPECT_EQ(news.take_ready(ready, true), "");
  EXPECT_EQ(news.take_turned_on({"old"}, ready), "");
  EXPECT_EQ(news.take_turned_on({"old", "a"}, {}), "a");
  EXPECT_EQ(news.take_turned_on({"old", "a"}, {}), "");
}

TEST(published_state, tells_news_from_repetitions) {
  published_state told;
  EXPECT_TRUE(told.update_leadership(status_in(2)));
  EXPECT_FALSE(told.update_leadership(status_in(2)));
  EXPECT_EQ(
      check_broken_by([&] { (void)told.update_leadership(status_in(1)); }), "terms only grow");
  roster now;
  now.quota_bytes = 1;
  EXPECT_TRUE(told.update_roster(now));
  EXPECT_FALSE(told.update_roster(now));
  EXPECT_TRUE(told.update_absent({node_id{2}}));
  EXPECT_FALSE(told.update_difference(false));
}

TEST(peer_reads, uses_no_id_twice) {
  peer_reads reads;
  const std::uint64_t first = reads.add({node_id{2}, 7, 1});
  reads.forget_all();
  const std::uint64_t later = reads.add({node_id{3}, 7, 1});
  EXPECT_TRUE(peer_reads::is_of_peer(first));
  EXPECT_FALSE(reads.take(first));
  EXPECT_EQ(reads.take(later).value_or(peer_reads::request{}).peer, node_id{3});
  EXPECT_FALSE(reads.take(later));
  EXPECT_NE(check_broken_by([&] { (void)reads.take(later + 1); }), "");
}

TEST(comparison_timer, the_first_verdict_stands) {
  comparison_timer timer;
  EXPECT_TRUE(timer.take_turn(at_ms(0), milliseconds{50}));
  EXPECT_FALSE(timer.take_turn(at_ms(49), milliseconds{50}));
  const auto noted = std::make_shared<comparison_timer::note_outcome>();
  timer.on_outvoted(at_ms(100), "first", noted);
  EXPECT_NE(check_broken_by([&] { timer.on_outvoted(at_ms(200), "second", noted); }), "");
  EXPECT_TRUE(timer.reason_to_stop(at_ms(2'099)).ok()) << "it waits for its note";
  EXPECT_TRUE(absl::StrContains(timer.reason_to_stop(at_ms(2'100)).message(), "could not note"));
  *noted = absl::OkStatus();
  EXPECT_TRUE(timer.reason_to_stop(at_ms(299)).ok());
  EXPECT_EQ(timer.reason_to_stop(at_ms(300)).message(), "first");
}

TEST(comparison_timer, slow_hashing_delays_the_next_quiet_round_by_up_to_a_minute) {
  comparison_timer timer;
  timer.rest_after(at_ms(0), milliseconds{50});
  EXPECT_FALSE(timer.has_rested(at_ms(4'999)));
  EXPECT_TRUE(timer.has_rested(at_ms(5'000)));
  timer.rest_after(at_ms(5'000), milliseconds{3'600'000});
  EXPECT_TRUE(timer.has_rested(at_ms(65'000)));
}

TEST(time_of_day_pace, writes_one_entry_at_a_time) {
  time_of_day_pace pace;
  EXPECT_NE(check_broken_by([&] { pace.on_written({}, at_ms(0)); }), "");
  EXPECT_TRUE(pace.await(5));
  EXPECT_FALSE(pace.await(5));
  pace.on_written({term_t{1}, index_t{4}}, at_ms(10));
  EXPECT_FALSE(pace.may_write(term_t{1}, index_t{3}, at_ms(10)));
  EXPECT_FALSE(pace.may_write(term_t{1}, index_t{4}, at_ms(9)));
  EXPECT_TRUE(pace.may_write(term_t{1}, index_t{4}, at_ms(10)));
  EXPECT_TRUE(pace.may_write(term_t{2}, index_t{3}, at_ms(10)));
}

member_room room_in_quota(std::uint64_t quota) {
  return {node_id{1}, {}, {.room = {quota}, .quota_bytes = quota}};
}

TEST(own_room, holds_data_until_a_small_quota_is_measured) {
  own_room room;
  EXPECT_TRUE(room.update({.quota = 1'000}));
  EXPECT_EQ(room.report(node_id{1}).member, node_id{1});
  EXPECT_EQ(room.report(node_id{1}).in_quota.room.bytes, 0U);
  room.note(room_in_quota(1'000), 1'000);
  EXPECT_TRUE(room.update({.quota = 1'000}));
  EXPECT_EQ(room.report(node_id{1}).in_quota.room.bytes, 1'000U);
}

TEST(own_room, holds_data_until_an_installed_state_is_measured_if_that_may_be_near_the_quota) {
  constexpr std::uint64_t quota = 2ULL << 30U;
  own_room room;
  room.note(room_in_quota(quota), quota);
  room.note_installed(quota / 4);
  EXPECT_FALSE(room.update({.quota = quota}));
  room.note_installed(quota);
  EXPECT_TRUE(room.update({.quota = quota}));
  EXPECT_TRUE(room.holds_data());
}

}  // namespace
}  // namespace atomix::actors::node_classes_test
