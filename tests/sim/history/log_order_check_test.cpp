// SPDX-License-Identifier: Apache-2.0
// What clients saw against what the log says: told in small stories about one counter.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/sim/history/judged_history.hpp"

namespace atomix::sim::log_order_check_test {
namespace {

namespace counter = resources::counter;

TEST_F(judged_history, a_history_that_fits_the_log_passes) {
  const auto add = call_add(5);
  const index_t at = commit_add(5, 1);
  answer_add(add, at, 0, 5);
  answer_get(call_get(), at, 5);
  EXPECT_TRUE(history_violations().empty());
}

TEST_F(judged_history, another_result_than_the_log_gives_is_found) {
  const auto add = call_add(5);
  answer_add(add, commit_add(5, 1), 0, 6);
  EXPECT_FALSE(history_violations().empty());
}

TEST_F(judged_history, a_stale_read_is_found) {
  const auto add = call_add(5);
  const index_t at = commit_add(5, 1);
  answer_add(add, at, 0, 5);
  answer_get(call_get(), at.previous(), 0);
  EXPECT_EQ(history_violations().front(), "linearizability");
}

TEST_F(judged_history, a_client_must_not_go_back_in_its_next_session) {
  const auto add = call_add(5);
  const index_t at = commit_add(5, 1);
  answer_add(add, at, 0, 5);
  continue_in_next_session(true);
  answer_get(call_get(consistency::sequential), at.previous(), 0);
  EXPECT_EQ(history_violations(), std::vector<std::string>{"session"});
}

TEST_F(judged_history, a_new_client_may_see_an_older_state) {
  const auto add = call_add(5);
  const index_t at = commit_add(5, 1);
  answer_add(add, at, 0, 5);
  continue_in_next_session(false);
  answer_get(call_get(consistency::sequential), at.previous(), 0);
  EXPECT_TRUE(history_violations().empty());
}

TEST_F(judged_history, an_acknowledged_command_that_is_not_in_the_log_is_found) {
  const auto add = call_add(5);
  answer_add(add, index_t{3}, 0, 5);
  EXPECT_FALSE(history_violations().empty());
}

TEST_F(judged_history, a_refused_command_that_is_in_the_log_is_found) {
  const auto add = call_add(5);
  static_cast<void>(commit_add(5, 1));
  book.add_return(add, absl::FailedPreconditionError("refused"));
  EXPECT_FALSE(history_violations().empty());
}

TEST_F(judged_history, a_retry_in_the_log_counts_once) {
  const auto add = call_add(5);
  const index_t at = commit_add(5, 1);
  const index_t again = commit_add(5, 1);
  answer_add(add, at, 0, 5);
  answer_get(call_get(), again, 5);
  EXPECT_TRUE(history_violations().empty());
}

TEST_F(judged_history, a_replica_in_the_state_that_the_log_gives) {
  replica_has(what_the_log_gives());
  const auto add = call_add(5);
  answer_add(add, commit_add(5, 1), 0, 5);
  replica_has(what_the_log_gives());
  EXPECT_TRUE(history_violations().empty());
}

TEST_F(judged_history, a_machine_in_another_state_is_found) {
  const std::uint64_t before = what_the_log_gives();
  const auto add = call_add(5);
  answer_add(add, commit_add(5, 1), 0, 5);
  replica_has(before);
  EXPECT_EQ(history_violations(), std::vector<std::string>{"state follows from the log"});
}

TEST_F(judged_history, a_machine_that_is_wrong_on_all_replicas_alike_is_found) {
  struct forgetful : counter::machine {
    using machine::apply;
    void apply(resources::commit_context& c, const counter::proto::Add& op) {
      if (op.delta() == 5) return machine::apply(c, counter::proto::Add{});
      machine::apply(c, op);
    }
  };
  machines.add<forgetful>();
  const auto add = call_add(5);
  answer_add(add, commit_add(5, 1), 0, 0);
  EXPECT_EQ(history_violations(), std::vector<std::string>{"specification"});
}

TEST_F(judged_history, a_replica_with_another_number_of_sessions_is_found) {
  replica_has(what_the_log_gives());
  states.rbegin()->second.sessions = 2;
  EXPECT_EQ(history_violations(), std::vector<std::string>{"session"});
}

TEST_F(judged_history, a_client_that_is_answered_after_its_session_has_expired_is_found) {
  const auto add = call_add(5);
  const index_t at = commit_add(5, 1);
  book.session_changed(0, {}, session_state::expired);
  commit_expiry();
  now_ += second;
  answer_add(add, at, 0, 5);
  EXPECT_EQ(history_violations(), std::vector<std::string>{"session"});
}

// What it waited for makes no difference: a lock that it grants may be another's.
TEST_F(judged_history, an_answer_that_was_held_back_does_not_come_with_the_end_of_its_session) {
  (void)call_add(1);
  const auto add = call_add(5);
  commit_add(1, 1);
  const index_t at = commit_add(5, 2);
  commit_expiry();
  book.session_changed(0, {}, session_state::expired);
  now_ += second;
  answer_add(add, at, 1, 6);
  EXPECT_EQ(history_violations(), std::vector<std::string>{"session"});
}

// A disconnected client keeps its grants until it learns of its expiry.
TEST_F(judged_history, a_client_that_believes_in_a_session_that_has_expired_is_found) {
  book.session_changed(0, {}, session_state::suspended);
  commit_expiry();
  now_ += second;
  book.session_changed(0, {}, session_state::expired);
  EXPECT_EQ(history_violations(), std::vector<std::string>{"session"});
}

// The cluster's time begins when it hears the word, which may be much earlier than its answer
// comes.
TEST_F(judged_history, a_client_that_counts_from_the_answer_is_found) {
  commit_sign_of_life(1'000);
  commit_sign_of_life(900);  // was overtaken
  shown_ms = 1'000 + 3'600'000 / 10 * 9;
  book.session_changed(0, {}, session_state::expired);
  EXPECT_TRUE(history_violations().empty());
  shown_ms += 200;
  book.session_changed(0, {}, session_state::expired);
  EXPECT_EQ(history_violations(), std::vector<std::string>{"session"});
}

/// All is quiet from 1 s on.
class fault_free_history : public judged_history {
 protected:
  static constexpr sim_duration timeout = 3'600 * second;

  fault_free_history() { quiet = {1 * second, 2 * timeout}; }
};

TEST_F(fault_free_history, prompt_answers_pass) {
  now_ = 2 * second;
  answer_add(call_add(5), commit_add(5, 1), 0, 5);
  now_ = 10 * second;
  EXPECT_TRUE(history_violations().empty());
}

TEST_F(fault_free_history, a_call_that_is_late_without_a_reason_is_found) {
  now_ = 2 * second;
  const auto add = call_add(5);
  const index_t at = commit_add(5, 1);
  now_ = 4 * second;
  answer_add(add, at, 0, 5);
  EXPECT_EQ(history_violations(), std::vector<std::string>{"promptness"});
  quiet.begin = 3 * second;
  EXPECT_TRUE(history_violations().empty()) << "it may have been hindered when it was called";
}

TEST_F(fault_free_history, a_call_that_may_have_overtaken_its_attachment_is_sent_again) {
  now_ = 2 * second;
  const auto add = call_add(5);
  const session_id id = book.sessions().front().id;
  book.session_changed(0, id, session_state::suspended);
  book.session_changed(0, id, session_state::connected);
  const index_t at = commit_add(5, 1);
  now_ = 4 * second;
  answer_add(add, at, 0, 5);
  EXPECT_EQ(history_violations(), std::vector<std::string>{"promptness"});
  quiet.reorders_frames = true;
  EXPECT_TRUE(history_violations().empty());
}

TEST_F(fault_free_history, clients_get_time_to_reconnect_after_a_minority_is_lost) {
  quiet.blow = 10 * second;
  now_ = 9 * second;
  const auto add = call_add(5);
  const index_t at = commit_add(5, 1);
  now_ = 16 * second;
  EXPECT_TRUE(history_violations().empty());
  now_ = 17 * second;
  answer_add(add, at, 0, 5);
  EXPECT_EQ(history_violations(), std::vector<std::string>{"promptness"});
  quiet.blow = 11 * second;
  EXPECT_EQ(history_violations(), std::vector<std::string>{"promptness"})
      << "it waited before, too";
  quiet.blow = 10 * second + 400 * millisecond;
  quiet.end = 16 * second;
  EXPECT_TRUE(history_violations().empty());
}

TEST_F(fault_free_history, a_session_that_its_client_closes_is_closed) {
  now_ = 2 * second;
  book.session_left(0);
  book.session_changed(0, {}, session_state::closed);
  now_ = 4 * second;
  EXPECT_TRUE(history_violations().empty()) << "calls come before";
  now_ = 6 * second;
  EXPECT_EQ(history_violations(), std::vector<std::string>{"closed sessions end"});
  quiet.begin = 4 * second;
  EXPECT_TRUE(history_violations().empty()) << "it may have got lost";
  quiet.begin = 1 * second;
  commit_closing();
  EXPECT_TRUE(history_violations().empty());
}

class closing_history : public judged_history {
 protected:
  /// The client closes its session, attaches again, and gives up after a second.
  void close_in_vain(const std::function<void()>& meanwhile) {
    shown_ms = 100;
    book.session_left(0);
    commit_sign_of_life(200);
    meanwhile();
    now_ += second;
    book.session_changed(0, {}, session_state::closed);
    commit_time(1'000);
  }
};

TEST_F(closing_history, a_close_may_stay_behind_a_call_until_its_deadline) {
  const std::size_t large = call_get();
  close_in_vain([] {});
  book.add_return(large, absl::AbortedError("the session was closed before the answer came"));
  EXPECT_EQ(history_violations(), std::vector<std::string>{});
}

TEST_F(closing_history, a_close_must_follow_the_last_answer) {
  const std::size_t add = call_add(5);
  close_in_vain([&] { answer_add(add, commit_add(5, 1), 0, 5); });
  EXPECT_EQ(history_violations(), std::vector<std::string>{"closed sessions end"});
}

TEST_F(judged_history, a_session_that_is_taken_up_again_must_be_closed_again) {
  shown_ms = 100;
  book.session_left(0);
  commit_sign_of_life(100);
  commit_time(1'000);
  EXPECT_TRUE(history_violations().empty()) << "it was sent before";
  commit_sign_of_life(200);
  EXPECT_TRUE(history_violations().empty()) << "the next may follow";
  commit_time(1'000);
  EXPECT_EQ(history_violations(), std::vector<std::string>{"closed sessions end"});
  EXPECT_TRUE(history_violations(direction::from_client).empty());
  commit_closing();
  EXPECT_TRUE(history_violations().empty());
}

TEST_F(fault_free_history, a_session_that_nothing_hindered_does_not_expire) {
  quiet.begin = 100 * millisecond;
  now_ = timeout + 200 * millisecond;
  book.session_changed(0, {}, session_state::expired);
  EXPECT_EQ(history_violations(), std::vector<std::string>{"session"});
  quiet.begin = timeout - 10 * second;
  EXPECT_TRUE(history_violations().empty()) << "it may have had no time to say that it lives";
}

TEST_F(fault_free_history, timeouts_fire_in_time) {
  now_ = timeout + 200 * millisecond;
  EXPECT_TRUE(history_violations().empty());
  now_ = timeout + 1 * second;
  EXPECT_EQ(history_violations(), std::vector<std::string>{"deadlines"});
  book.session_changed(0, {}, session_state::closed);
  commit_expiry();
  now_ = timeout + 2 * second;
  EXPECT_EQ(history_violations(), std::vector<std::string>{"deadlines"}) << "it came late";
}

TEST_F(judged_history, time_that_runs_ahead_between_two_terms_is_found) {
  now_ = 5 * second;
  commit_term(4'900);
  EXPECT_TRUE(history_violations().empty());
  commit_term(1'000);
  EXPECT_EQ(history_violations(), std::vector<std::string>{"log time"});
}

TEST_F(fault_free_history, a_new_leader_knows_how_long_the_cluster_was_idle) {
  quiet.begin = 1 * second;
  quiet.blow = 9 * second;
  now_ = 10 * second;
  commit_term(8'000);
  EXPECT_TRUE(history_violations().empty());
  quiet.begin = 0;
  EXPECT_EQ(history_violations(), std::vector<std::string>{"log time"});
}

TEST_F(judged_history, a_session_is_closed_by_leaders_when_its_time_would_be_over_without_them) {
  now_ = 7'200 * second;
  book.session_changed(0, {}, session_state::expired);
  commit_term(0);
  commit_time(1'800'000);
  commit_term(0);
  commit_time(1'800'000);
  commit_closing();
  EXPECT_TRUE(history_violations().empty());
}

TEST_F(judged_history, a_session_that_leaders_close_too_early_is_found) {
  now_ = 7'200 * second;
  book.session_changed(0, {}, session_state::expired);
  commit_term(0);
  commit_time(1'800'000);
  commit_term(0);
  commit_time(1'799'000);
  commit_closing();
  EXPECT_EQ(history_violations(), std::vector<std::string>{"session"});
}

TEST_F(judged_history, a_session_that_is_given_up_without_end_is_found) {
  for (int i = 0; i < 100; ++i)
    commit_giving_up();
  EXPECT_TRUE(history_violations().empty()) << "whoever said so had not applied it yet";
  now_ = 2 * second;
  for (int i = 0; i < 100; ++i)
    commit_giving_up();
  EXPECT_EQ(history_violations(), std::vector<std::string>{"session"});
}

}  // namespace
}  // namespace atomix::sim::log_order_check_test
