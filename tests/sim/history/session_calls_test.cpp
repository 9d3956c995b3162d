// SPDX-License-Identifier: Apache-2.0
#include "sim/service/history/session_checks.hpp"

#include "resources/queue/machine.hpp"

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
  EXPECT_EQ(history_violations(direction::to_client), checks{"closing keeps order"});
  EXPECT_EQ(history_violations(direction::from_client), checks{});
}

TEST_F(session_calls, a_close_may_overtake_a_command_that_followed_a_late_one) {
  now_ = 2 * second;
  const std::size_t late = call_add(1);
  now_ = 3 * second;
  const std::size_t dropped = call_add(1);
  answer_add(late, commit_add(1, 1), 0, 1);
  book.session_left(0);
  end_session();
  abort(dropped);
  EXPECT_EQ(history_violations(direction::from_client, 2 * second), checks{});
  EXPECT_EQ(history_violations(direction::from_client, second), checks{"closing keeps order"});
}

TEST_F(session_calls, no_command_is_carried_out_after_the_close) {
  book.session_left(0);
  answer_add(call_add(1), commit_add(1, 1), 0, 1);
  EXPECT_EQ(history_violations(), checks{"closing keeps order"});
}

class queue_at_close : public session_calls {
 protected:
  void poll(const std::string& element) {
    resources::queue::proto::Found reply;
    reply.set_value(element);
    carry_out(resources::queue::proto::Poll{}, reply.SerializeAsString());
  }
  void give_back(const std::string& element) {
    resources::queue::proto::GiveBack command;
    command.set_value(element);
    carry_out(command, {});
  }
  [[nodiscard]] bool keeps_order() const {
    return judge_session_calls({book, book.sessions()[0], {}, {}, {}}, places_).empty();
  }

 private:
  template <class Command>
  void carry_out(const Command& command, const std::string& reply) {
    recorded_call call;
    call.resource = {"q", "queue"};
    call.operation = resources::encode_op<resources::queue::machine::commands>(command);
    const index_t at{places_.calls.size() + 1};
    book.add_return(book.add_call(call), outcome{at, reply});
    places_.calls.push_back(at);
  }

  call_places places_;
};

TEST_F(queue_at_close, gets_back_a_removed_element_once) {
  poll("a");
  book.session_left(0);
  give_back("a");
  EXPECT_TRUE(keeps_order());
  give_back("a");
  EXPECT_FALSE(keeps_order());
}

TEST_F(queue_at_close, gets_back_no_other_element) {
  poll("a");
  book.session_left(0);
  give_back("b");
  EXPECT_FALSE(keeps_order());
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
