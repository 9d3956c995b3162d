// SPDX-License-Identifier: Apache-2.0
// What the general tests of machines do not reach: limits, and memberships that are taken over.
#include "resources/group/machine.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "tests/resources/machine_fixture.hpp"

namespace atomix::resources::group {
namespace {

struct group_machine : testing::Test {
  machine_fixture<machine> run;

  static proto::Join joining(const std::string& id, std::uint64_t stays_ms = 0) {
    proto::Join op;
    op.set_member(id);
    op.set_stays_ms(stays_ms);
    return op;
  }
  std::string leader() { return run.look<proto::Term>(1, proto::GetTerm{}).leader(); }
  int members() { return run.look<proto::Members>(1, proto::GetMembers{}).members_size(); }
};

TEST_F(group_machine, leads_by_the_member_that_is_there_longest) {
  run.command(1, joining("a"));
  run.command(2, joining("b"));
  EXPECT_EQ(leader(), "a");
  const auto term = run.look<proto::Term>(1, proto::GetTerm{}).term();
  run.close(1);
  EXPECT_EQ(leader(), "b");
  EXPECT_GT(run.look<proto::Term>(1, proto::GetTerm{}).term(), term);
}

TEST_F(group_machine, elects_a_member_that_was_away_again) {
  run.command(1, joining("a", 1'000));
  run.close(1);
  EXPECT_EQ(leader(), "");
  run.command(2, joining("a", 1'000));
  EXPECT_EQ(leader(), "a");
}

TEST_F(group_machine, removes_a_member_that_stays_away) {
  run.command(1, joining("a", 1'000));
  run.close(1);
  run.advance(999);
  EXPECT_EQ(members(), 1);
  run.advance(1);
  EXPECT_EQ(members(), 0);
}

// The client of a session that ends knows that before the cluster does.
TEST_F(group_machine, lets_a_client_take_its_own_membership_over) {
  const auto before = run.ask<proto::Joined>(1, joining("a")).joined();
  EXPECT_EQ(run.command(2, joining("a")).code, absl::StatusCode::kFailedPrecondition);
  proto::Join again = joining("a");
  again.set_joined_before(before);
  EXPECT_TRUE(run.command(2, again).ok());
  run.close(1);
  EXPECT_EQ(members(), 1) << "the session that ended has no member any more";
}

/// Answers whether the client is let in again after the answer to its second join was lost.
template <class Machine>
bool takes_third_join(machine_fixture<Machine>& run) {
  proto::Join op = group_machine::joining("a");
  op.set_joined_before(run.command(1, op).index.value());
  EXPECT_TRUE(run.command(2, op).ok());
  return run.command(3, op).ok();
}

TEST_F(group_machine, lets_a_client_join_again_whose_last_answer_was_lost) {
  EXPECT_TRUE(takes_third_join(run));
  EXPECT_EQ(run.look<proto::Term>(1, proto::GetTerm{}).term(), run.index().value()) << "a new term";
  EXPECT_FALSE(run.command(4, joining("a")).ok()) << "another client";
}

/// Sends one message to `count` members, which each answer with `bytes`. Returns how many failed.
template <class Machine>
int failed_answers(machine_fixture<Machine>& run, std::uint64_t count, std::size_t bytes) {
  for (std::uint64_t i = 1; i <= count; ++i)
    run.command(i, group_machine::joining(std::to_string(i)));
  proto::Send message;
  message.set_content(std::string(machine::message_bytes_max, 'x'));
  proto::Reply answer;
  answer.set_message(run.command(99, message).index.value());
  answer.set_content(std::string(bytes, 'x'));
  for (std::uint64_t i = 1; i <= count; ++i) {
    answer.set_member(std::to_string(i));
    if (!run.command(i, answer).ok()) return -1;
  }
  const auto events = run.template take<proto::Handled>(99);
  return static_cast<int>(std::ranges::count_if(events.at(0).members(), &proto::Handling::failed));
}

TEST_F(group_machine, takes_answers_while_it_is_full_and_fails_those_beyond_one_event) {
  EXPECT_EQ(failed_answers(run, 8, machine::answers_bytes_max / 6), 2);
  EXPECT_TRUE(run.command(99, proto::Send{}).ok());
}

struct machine_of_version_0 : machine {
  static constexpr unsigned version = 0;
};

TEST(group_machine_of_version_0, replays_old_entries_as_they_were) {
  machine_fixture<machine_of_version_0> joins;
  EXPECT_FALSE(takes_third_join(joins));
  machine_fixture<machine_of_version_0> answers;
  EXPECT_EQ(failed_answers(answers, 1, 1), -1) << "a full group refuses an answer";
}

TEST_F(group_machine, refuses_ids_that_are_no_names) {
  const std::string ids[] = {"", "\xff", std::string(machine::member_id_bytes_max + 1, 'x')};
  for (const std::string& id : ids)
    EXPECT_EQ(run.command(1, joining(id)).code, absl::StatusCode::kInvalidArgument) << id;
}

TEST_F(group_machine, refuses_more_data_and_messages_than_it_holds) {
  proto::Join large = joining("a");
  large.set_data(std::string(machine::members_bytes_max, 'x'));
  EXPECT_EQ(run.command(1, large).code, absl::StatusCode::kResourceExhausted);
  run.command(1, joining("a"));
  proto::Send message;
  message.set_content(std::string(machine::message_bytes_max / 2, 'x'));
  EXPECT_TRUE(run.command(1, message).ok());
  EXPECT_TRUE(run.command(1, message).ok());
  EXPECT_EQ(run.command(1, message).code, absl::StatusCode::kResourceExhausted);
  run.close(1);
  EXPECT_TRUE(run.command(2, message).ok()) << "nobody waits for the others any more";
}

TEST_F(group_machine, keeps_no_message_that_was_answered) {
  run.command(1, joining("a"));
  proto::Send message;
  message.set_content(std::string(machine::message_bytes_max / 2, 'x'));
  for (int i = 0; i < 5; ++i) {
    ASSERT_TRUE(run.command(2, message).ok()) << i;
    for (const auto& got : run.take<proto::Message>(1)) {
      proto::Reply done;
      done.set_member("a");
      done.set_message(got.message());
      EXPECT_TRUE(run.ask<proto::Answer>(1, done).yes());
    }
  }
}

// All at once could be more than the session takes: it would be given up, and the member join
// again, again and again.
TEST_F(group_machine, sends_a_member_that_comes_back_a_few_messages_at_a_time) {
  run.command(1, joining("a", 1'000));
  run.close(1);
  constexpr int sent = 5;
  for (int i = 0; i < sent; ++i)
    run.command(2, proto::Send{});
  run.command(3, joining("a", 1'000));
  std::set<std::uint64_t> open;
  const auto hear = [&] {
    for (const auto& message : run.take<proto::Message>(3))
      open.insert(message.message());
  };
  hear();
  for (int i = 0; i < sent; ++i) {
    ASSERT_FALSE(open.empty());
    EXPECT_LE(open.size(), machine::open_messages_max);
    proto::Reply done;
    done.set_member("a");
    done.set_message(*open.begin());
    open.erase(open.begin());
    EXPECT_TRUE(run.ask<proto::Answer>(3, done).yes());
    hear();
  }
  EXPECT_TRUE(open.empty());
}

}  // namespace
}  // namespace atomix::resources::group
