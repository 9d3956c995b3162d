// SPDX-License-Identifier: Apache-2.0
// What clients were told, by hand: the judge believes what can be true, and nothing else.
#include "sim/real/judgement.hpp"

#include "sim/real/member_logs.hpp"

#include "resources/counter/machine.hpp"
#include "resources/lock/machine.hpp"
#include "resources/session.pb.h"
#include "resources/value/machine.hpp"

#include <gtest/gtest.h>

#include <string>
#include <utility>

namespace atomix::sim::real {
namespace {

using resources::encode_op;

/// Clients whose calls never overlap.
struct clients {
  sim::sim_time time = 0;
  sim::client_history book{[this] { return time; }, {"c1", "c2"}};
  torture_report report;
  const std::size_t one = session(0);
  const std::size_t other = session(1);

  std::size_t session(std::size_t client) {
    const std::size_t number = book.add_session(client);
    book.session_changed(number, session_id{number + 1}, session_state::connected);
    return number;
  }
  std::size_t call(
      std::size_t session, resource_name resource, std::string operation, bool is_query) {
    time += sim::millisecond;
    sim::recorded_call c;
    c.session = session;
    c.resource = std::move(resource);
    c.operation = std::move(operation);
    c.is_query = is_query;
    return book.add_call(std::move(c));
  }
  template <class Machine, class Operation>
  std::size_t command(std::size_t session, const resource_name& resource, const Operation& op) {
    return call(session, resource, encode_op<typename Machine::commands>(op), false);
  }
  void answer(std::size_t call, const std::string& result) {
    time += sim::millisecond;
    book.add_return(call, outcome{index_t{book.calls().size()}, result});
  }
  checker::verdict judged() {
    judgement judge{book, true, report};
    sim::run_record record;
    record.lanes = {{"n1", true}, {"c1", false}, {"c2", false}};
    judge.check_calls(record);
    return report.answer();
  }
};

struct counter_story : clients {
  void add(std::size_t session, std::int64_t after) {
    namespace proto = resources::counter::proto;
    proto::Add add;
    add.set_delta(1);
    proto::Moved moved;
    moved.set_after(after);
    const auto c = command<resources::counter::machine>(session, {"counter", "counter"}, add);
    answer(c, moved.SerializeAsString());
  }
};

TEST(judgement, believes_a_counter_that_counts) {
  counter_story s;
  s.add(s.one, 1);
  s.add(s.other, 2);
  s.add(s.one, 3);
  EXPECT_EQ(s.judged(), checker::verdict::valid);
}

TEST(judgement, does_not_believe_that_two_increments_gave_the_same) {
  counter_story s;
  s.add(s.one, 1);
  s.add(s.other, 1);
  ASSERT_EQ(s.judged(), checker::verdict::invalid);
  EXPECT_EQ(s.report.violations.front().property, "linearizability");
}

struct register_story : clients {
  const resource_name name{"register 1", "value"};
  void write(std::size_t session, const std::string& number) {
    resources::value::proto::Set set;
    set.set_value(number);
    answer(command<resources::value::machine>(session, name, set), "");
  }
  void read(std::size_t session, const std::string& number) {
    resources::value::proto::Current now;
    now.set_value(number);
    const std::string get =
        encode_op<resources::value::machine::queries>(resources::value::proto::Get{});
    answer(call(session, name, get, true), now.SerializeAsString());
  }
};

TEST(judgement, does_not_believe_a_stale_read) {
  register_story s;
  s.write(s.one, "1");
  s.write(s.one, "2");
  s.read(s.other, "2");
  s.read(s.other, "1");
  EXPECT_EQ(s.judged(), checker::verdict::invalid);
}

struct lock_story : clients {
  const resource_name name{"lock", "lock"};
  std::size_t ask(std::size_t session) {
    return command<resources::lock::machine>(session, name, resources::lock::proto::Acquire{});
  }
  void acquire(std::size_t session, std::uint64_t token) {
    resources::lock::proto::Asked asked;
    asked.set_token(token);
    answer(ask(session), asked.SerializeAsString());
  }
  void wait(std::size_t session, std::uint64_t request) {
    resources::lock::proto::Asked asked;
    asked.set_request(request);
    answer(ask(session), asked.SerializeAsString());
  }
  void hear_granted(std::size_t session, std::uint64_t request, std::uint64_t token) {
    resources::lock::proto::Granted granted;
    granted.set_request(request);
    granted.set_token(token);
    const std::string event = encode_op<resources::lock::machine::events>(granted);
    book.add_event(session, {index_t{token}, "lock", event});
  }
  void release(std::size_t session) {
    resources::lock::proto::Answer yes;
    yes.set_yes(true);
    const auto c =
        command<resources::lock::machine>(session, name, resources::lock::proto::Release{});
    answer(c, yes.SerializeAsString());
  }
};

TEST(judgement, believes_a_lock_that_is_passed_on) {
  lock_story s;
  s.acquire(s.one, 10);
  s.wait(s.other, 11);
  s.release(s.one);
  s.hear_granted(s.other, 11, 12);
  s.release(s.other);
  EXPECT_EQ(s.judged(), checker::verdict::valid);
}

TEST(judgement, believes_that_a_session_lets_go_when_it_ends) {
  lock_story s;
  s.acquire(s.one, 10);
  s.time += sim::second;
  s.book.session_changed(s.one, session_id{1}, session_state::expired);
  s.acquire(s.other, 12);
  EXPECT_EQ(s.judged(), checker::verdict::valid);
}

TEST(judgement, believes_that_calls_fail_right_after_their_session) {
  lock_story s;
  const std::size_t lost = s.ask(s.one);
  s.time += sim::second;
  s.book.session_changed(s.one, session_id{1}, session_state::expired);
  s.book.add_return(lost, unknown_outcome(absl::AbortedError("the session expired")));
  s.acquire(s.other, 12);
  EXPECT_EQ(s.judged(), checker::verdict::valid);
}

TEST(judgement, does_not_believe_two_holders) {
  lock_story s;
  s.acquire(s.one, 10);
  s.acquire(s.other, 12);
  EXPECT_EQ(s.judged(), checker::verdict::invalid);
}

TEST(judgement, does_not_believe_a_token_that_shrinks) {
  lock_story s;
  s.acquire(s.one, 10);
  s.release(s.one);
  s.acquire(s.other, 9);
  EXPECT_EQ(s.judged(), checker::verdict::invalid);
}

raft::entry entry_of(std::uint64_t term, std::uint64_t index, const std::string& data) {
  return {
      {term_t{term}, index_t{index}},
      raft::entry_kind::command,
      log_time{},
      shared_bytes{std::string(data)}};
}

/// The first session opens and expires. Then the second opens, and adds to a counter.
judgement::logs log_with_an_expiry() {
  log::Entry open;
  open.mutable_open_session()->set_timeout_ms(1'000);
  log::Entry add;
  add.mutable_command()->set_session(3);
  add.mutable_command()->set_sequence(1);
  add.mutable_command()->set_resource("counter");
  add.mutable_command()->set_type("counter");
  resources::counter::proto::Add one;
  one.set_delta(1);
  add.mutable_command()->set_operation(encode_op<resources::counter::machine::commands>(one));
  std::vector<raft::entry> log{
      entry_of(1, 1, open.SerializeAsString()),
      entry_of(1, 2, ""),
      entry_of(1, 3, open.SerializeAsString()),
      entry_of(1, 4, add.SerializeAsString())};
  log[1].kind = raft::entry_kind::time;
  log[1].time = log[2].time = log[3].time = log_time{2'000};
  return {log};
}

TEST(judgement, blames_a_client_for_an_expiry_only_if_it_still_ran) {
  const auto violations = [](bool goes_on) {
    torture_report report;
    sim_time time = millisecond;
    client_history book{[&time] { return time; }, {"c1", "c2"}};
    book.session_changed(book.add_session(0), session_id{1}, session_state::connected);
    if (goes_on) {
      recorded_call add;
      add.session = book.add_session(1);
      book.session_changed(add.session, session_id{3}, session_state::connected);
      add.resource = {"counter", "counter"};
      resources::counter::proto::Add one;
      one.set_delta(1);
      add.operation = encode_op<resources::counter::machine::commands>(one);
      resources::counter::proto::Moved moved;
      moved.set_after(1);
      time = 2 * second;
      book.add_return(book.add_call(add), outcome{index_t{4}, moved.SerializeAsString()});
    }
    judgement{book, true, report}.check_log(log_with_an_expiry(), goes_on ? 4 : 2, 3 * second);
    std::vector<std::string> sentences;
    for (const violation& each : report.violations)
      sentences.push_back(each.sentence);
    return sentences;
  };
  EXPECT_EQ(violations(false), std::vector<std::string>{});
  EXPECT_EQ(
      violations(true),
      std::vector<std::string>{
          "session 1 expired at 2.000000s, but its client still considers it open"});
}

stalls one_stall(sim_time from, sim_time to) {
  stalls one;
  one.add_turn(from, to);
  return one;
}

TEST(judgement, blames_a_client_for_noticing_an_expiry_late_only_if_it_was_not_stalled) {
  const auto judged = [](const stalls& of_clients) {
    torture_report report;
    sim_time time = millisecond;
    client_history book{[&time] { return time; }, {"c1"}};
    book.know_clocks([&time](std::size_t) { return time / millisecond; });
    const std::size_t session = book.add_session(0);
    book.session_changed(session, session_id{1}, session_state::connected);
    time = 2 * second;
    book.session_changed(session, session_id{1}, session_state::expired);
    judgement::logs logs = log_with_an_expiry();
    log::Entry kept;
    kept.mutable_keep_alive()->set_session(1);
    kept.mutable_keep_alive()->set_sent_ms(1);
    logs[0][2] = logs[0][1];
    logs[0][2].id.index = index_t{3};
    logs[0][1] = entry_of(1, 2, kept.SerializeAsString());
    judgement judge{book, true, report};
    judge.allow_for(of_clients);
    judge.check_log(logs, 3, 3 * second);
    return report.answer();
  };
  EXPECT_EQ(judged(one_stall(100 * millisecond, 400 * millisecond)), checker::verdict::invalid);
  EXPECT_EQ(judged(one_stall(1'800 * millisecond, 2'100 * millisecond)), checker::verdict::valid);
}

TEST(judgement, doubts_only_liveness_on_an_overloaded_machine) {
  const auto judged = [](const char* property, sim_duration stalled) {
    clients c;
    c.report.duration = 40 * second;
    c.report.violations.push_back({property, "", 0, "cluster"});
    judgement judge{c.book, false, c.report};
    judge.allow_for(one_stall(0, stalled));
    judge.weigh();
    return c.report.answer();
  };
  EXPECT_EQ(judged("liveness", 3 * second), checker::verdict::invalid);
  EXPECT_EQ(judged("liveness", 5 * second), checker::verdict::unknown);
  EXPECT_EQ(judged("linearizability", 5 * second), checker::verdict::invalid);
}

TEST(member_logs, agree_on_what_was_committed_and_may_differ_behind_it) {
  const std::vector<raft::entry> one{entry_of(1, 1, "a"), entry_of(1, 2, "b")};
  const std::vector<raft::entry> other{entry_of(1, 1, "a"), entry_of(2, 2, "c")};
  EXPECT_EQ(committed_part({one, other}, 1)->size(), 1U);
  EXPECT_TRUE(absl::IsDataLoss(committed_part({one, other}, 2).status()));
}

TEST(member_logs, hold_what_was_committed) {
  const std::vector<raft::entry> one{entry_of(1, 1, "a")};
  EXPECT_TRUE(absl::IsDataLoss(committed_part({one, {}}, 1).status()));
}

}  // namespace
}  // namespace atomix::sim::real
