// SPDX-License-Identifier: Apache-2.0
#include "sim/history/session_calls.hpp"

#include "tests/sim/history/judged_history.hpp"

namespace atomix::sim {
namespace {

class session_calls : public judged_history {
 protected:
  using checks = std::vector<std::string>;

  void abort(std::size_t call) { book.add_return(call, unknown_outcome(absl::AbortedError(""))); }
  void end_session() {
    commit_closing();
    book.session_changed(0, {}, session_state::closed);
  }
};

TEST_F(session_calls, a_close_follows_earlier_commands) {
  const std::size_t call = call_add(1);
  book.session_left(0);
  commit_add(1, 1);
  end_session();
  abort(call);
  EXPECT_EQ(history_violations(), checks{});
}

TEST_F(session_calls, a_close_overtakes_a_command_only_if_frames_get_lost) {
  const std::size_t call = call_add(1);
  book.session_left(0);
  end_session();
  abort(call);
  EXPECT_EQ(history_violations(), checks{"closing keeps order"});
  EXPECT_EQ(history_violations(frame_order::may_break), checks{});
}

TEST_F(session_calls, no_command_is_carried_out_after_the_close) {
  book.session_left(0);
  answer_add(call_add(1), commit_add(1, 1), 0, 1);
  EXPECT_EQ(history_violations(), checks{"closing keeps order"});
}

TEST_F(session_calls, commands_are_answered_in_order) {
  const std::size_t first = call_add(1);
  const std::size_t second_call = call_add(1);
  const index_t at = commit_add(1, 1);
  answer_add(second_call, commit_add(1, 2), 1, 2);
  answer_add(first, at, 0, 1);
  EXPECT_EQ(history_violations(), checks{"session"});
}

TEST_F(session_calls, an_open_session_aborts_no_command) {
  abort(call_add(1));
  EXPECT_EQ(history_violations(), checks{"errors have causes"});
}

TEST_F(session_calls, a_query_has_no_unknown_outcome) {
  abort(call_get());
  EXPECT_EQ(history_violations(), checks{"errors have causes"});
}

TEST_F(session_calls, an_open_session_does_not_connect_anew) {
  book.session_changed(0, {}, session_state::connecting);
  EXPECT_EQ(history_violations(), checks{"session"});
}

}  // namespace
}  // namespace atomix::sim
