// SPDX-License-Identifier: Apache-2.0
// What is said about a failure.
#include "sim/checker/check.hpp"
#include "sim/checker/drawing.hpp"
#include "sim/checker/formats/read_history.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>

namespace atomix::checker {
namespace {

check_report check_text(const std::string& model_name, const std::string& text) {
  const auto m = *make_model(model_name);
  return *check(*read_history(text, "test"), *m);
}

TEST(Explanation, ALostWrite) {
  const check_report report = check_text(
      "register",
      "{:process 0 :type :invoke :f :write :value 1 :time 10000000000}"
      "{:process 0 :type :ok :f :write :value 1 :time 10200000000}"
      "{:process 1 :type :invoke :f :write :value 7 :time 12100000000}"
      "{:process 1 :type :ok :f :write :value 7 :time 12300000000}"
      "{:process 3 :type :invoke :f :read :value nil :time 12900000000}"
      "{:process 3 :type :ok :f :read :value 1 :time 12950000000}");
  ASSERT_EQ(report.answer, verdict::invalid);
  EXPECT_EQ(report.parts[0].failing, 2U);
  EXPECT_EQ(
      report.explanation(),
      "The read by process 3 that returned 1 (12.900 s to 12.950 s) cannot have seen 1: write 7 by "
      "process 1 (12.100 s to 12.300 s) was acknowledged before it began, and nobody wrote 1 after "
      "that.");
}

TEST(Explanation, OfTheSearch) {
  const check_report report = check_text(
      "register",
      "{:process 0 :type :invoke :f :write :value 1}"
      "{:process 1 :type :invoke :f :write :value 2}"
      "{:process 2 :type :invoke :f :read :value nil}"
      "{:process 2 :type :ok :f :read :value 1}"
      "{:process 2 :type :invoke :f :read :value nil}"
      "{:process 2 :type :ok :f :read :value 2}"
      "{:process 2 :type :invoke :f :read :value nil}"
      "{:process 2 :type :ok :f :read :value 1}"
      "{:process 0 :type :ok :f :write :value 1}"
      "{:process 1 :type :ok :f :write :value 2}");
  ASSERT_EQ(report.answer, verdict::invalid);
  EXPECT_EQ(report.parts[0].failing, 4U);
  EXPECT_EQ(
      report.explanation(),
      "The read by process 2 that returned 1 (event 6 to event 7) cannot be explained: after all "
      "that "
      "returned before it, the register holds 2, and the calls open then are needed for earlier "
      "results or do not help.");
  EXPECT_EQ(report.parts[0].order, (std::vector<std::size_t>{0, 2, 1, 3}));
  EXPECT_EQ(report.parts[0].concurrent, (std::vector<std::size_t>{0, 1}));
}

TEST(Explanation, NamesTheKey) {
  const check_report report = check_text(
      "register",
      "{:process 0 :type :invoke :f :write :key \"a\" :value 1}"
      "{:process 0 :type :ok :f :write :key \"a\" :value 1}"
      "{:process 0 :type :invoke :f :read :key \"b\"}"
      "{:process 0 :type :ok :f :read :key \"b\" :value 1}");
  ASSERT_EQ(report.answer, verdict::invalid);
  EXPECT_EQ(report.first(verdict::invalid)->key, value{"b"});
  EXPECT_EQ(
      report.explanation(),
      "The read on \"b\" by process 0 that returned 1 (event 2 to event 3) cannot have seen 1: "
      "nobody ever wrote it.");
}

// What is drawn is what the sentence speaks of and what came before; where no time was noted, lines
// of the file are named; and what seems to help is said to be needed already.
TEST(Explanation, IsDrawn) {
  const std::string text =
      "0\t:invoke\t:write\t4\n"
      "something else\n"
      "0\t:info\t:write\t:timed-out\n"
      "1\t:invoke\t:read\tnil\n"
      "1\t:ok\t:read\t4\n"
      "2\t:invoke\t:write\t1\n"
      "2\t:ok\t:write\t1\n"
      "3\t:invoke\t:read\tnil\n"
      "3\t:ok\t:read\t4\n";
  const auto m = *make_model("cas-register");
  const history h = *read_history(text, "test");
  const check_report report = *check(h, *m);
  ASSERT_EQ(report.answer, verdict::invalid);
  EXPECT_EQ(
      report.explanation(),
      "The read by process 3 that returned 4 (line 8 to line 9) cannot be explained: after all "
      "that "
      "returned before it, the cas-register holds 1, and the calls open then are needed for "
      "earlier "
      "results or do not help.");
  const std::string needed =
      "  write 4 (unknown) by process 0   needed for the read by process 1 that returned 4 (line 4 "
      "to line 5)\n";
  const std::string drawn = draw(h, *report.first(verdict::invalid));
  EXPECT_NE(drawn.find(needed), std::string::npos) << drawn;
  EXPECT_NE(drawn.find("  write 1 by process 2\n"), std::string::npos) << drawn;
  EXPECT_NE(drawn.find("  read -> 4 by process 3   <- impossible\n"), std::string::npos) << drawn;
}

TEST(Explanation, DrawsWhatItNames) {
  const auto m = *make_model("register");
  std::string text =
      "0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n0\t:invoke\t:write\t2\n0\t:ok\t:write\t2\n";
  for (int i = 0; i < 9; ++i)
    text += "0\t:invoke\t:read\tnil\n0\t:ok\t:read\t2\n";
  const history h = *read_history(text + "1\t:invoke\t:read\tnil\n1\t:ok\t:read\t1\n", "test");
  const check_report report = *check(h, *m);
  ASSERT_EQ(report.answer, verdict::invalid);
  EXPECT_EQ(report.parts[0].named, (std::vector<std::size_t>{1, 0}));
  const std::string drawn = draw(h, report.parts[0]);
  EXPECT_NE(drawn.find("  write 1 by process 0\n"), std::string::npos) << drawn;
  EXPECT_NE(drawn.find("  write 2 by process 0\n"), std::string::npos) << drawn;
}

// Values that begin alike are shown whole, each.
TEST(Explanation, ShowsValuesWhole) {
  const check_report report = check_text(
      "register",
      "{:process 0 :type :invoke :f :write :value \"a d\"}"
      "{:process 3 :type :invoke :f :read :value nil}"
      "{:process 3 :type :ok :f :read :value \"a d\"}"
      "{:process 1 :type :invoke :f :write :value \"a b\"}"
      "{:process 2 :type :invoke :f :write :value \"a c\"}"
      "{:process 1 :type :ok :f :write :value \"a b\"}"
      "{:process 2 :type :ok :f :write :value \"a c\"}"
      "{:process 3 :type :invoke :f :read :value nil}"
      "{:process 3 :type :ok :f :read :value \"a d\"}");
  ASSERT_EQ(report.answer, verdict::invalid);
  EXPECT_NE(
      report.explanation().find("the register holds \"a b\" or \"a c\", and"), std::string::npos)
      << report.explanation();
}

// What can always happen is not to blame for a result that comes later, nor is a result that comes
// later for one that was wrong before.
TEST(Explanation, BlamesTheResultThatIsImpossible) {
  struct row {
    std::string model, log, blamed;
  };
  const row rows[] = {
      {"queue",
       "0 :invoke :enqueue 1\n0 :ok :enqueue 1\n0 :invoke :enqueue 2\n0 :ok :enqueue 2\n"
       "2 :invoke :dequeue nil\n2 :ok :dequeue 2\n",
       "dequeue -> 2"},
      {"queue",
       "0 :invoke :enqueue 1\n0 :ok :enqueue 1\n0 :invoke :dequeue nil\n0 :ok :dequeue nil\n"
       "0 :invoke :enqueue 3\n0 :ok :enqueue 3\n",
       "dequeue -> nil"},
      {"map",
       "0 :invoke :append [0 \"a\"]\n0 :ok :append [0 \"a\"]\n"
       "1 :invoke :append [0 \"b\"]\n1 :ok :append [0 \"b\"]\n2 :invoke :get 0\n2 :ok :get "
       "\"ba\"\n",
       "get 0 -> \"ba\""},
      {"register",
       "2 :invoke :read nil\n1 :invoke :write 0\n2 :ok :read 0\n2 :invoke :write 2\n"
       "1 :ok :write 0\n2 :ok :write 2\n1 :invoke :write 2\n2 :invoke :read nil\n"
       "1 :ok :write 2\n2 :ok :read 0\n",
       "read -> 0"},
  };
  for (const row& r : rows) {
    const auto m = *make_model(r.model);
    const history h = *read_history(r.log, "test");
    const check_report report = *check(h, *m);
    ASSERT_EQ(report.answer, verdict::invalid);
    const part_report& bad = *report.first(verdict::invalid);
    EXPECT_EQ(short_text(h.operations[*bad.failing]), r.blamed) << report.explanation();
    EXPECT_EQ(report.explanation().find(" :un"), std::string::npos) << report.explanation();
    EXPECT_NE(draw(h, bad).find(r.blamed), std::string::npos);
  }
}

TEST(Explanation, AQueueNamesWhatWasSkipped) {
  const auto said = [](const std::string& more) {
    return check_text(
               "queue",
               "{:process 0 :type :invoke :f :enqueue :value 1}"
               "{:process 0 :type :ok :f :enqueue :value 1}"
                   + more)
        .explanation();
  };
  EXPECT_EQ(
      said(
          "{:process 0 :type :invoke :f :enqueue :value 2}"
          "{:process 0 :type :ok :f :enqueue :value 2}"
          "{:process 2 :type :invoke :f :dequeue}{:process 2 :type :ok :f :dequeue :value 2}"),
      "The dequeue by process 2 that returned 2 (event 4 to event 5) is out of order: 1 was in "
      "before 2 and nobody took it out: enqueue 1 by process 0 (event 0 to event 1).");
  EXPECT_EQ(
      said(
          "{:process 2 :type :invoke :f :dequeue}{:process 2 :type :ok :f :dequeue :value nil}"
          "{:process 2 :type :invoke :f :dequeue}{:process 2 :type :ok :f :dequeue :value 1}"),
      "The dequeue by process 2 that returned nil (event 2 to event 3) found nothing, although 1 "
      "was in and left only later: enqueue 1 by process 0 (event 0 to event 1), dequeue by process "
      "2 that returned 1 (event 4 to event 5).");
}

// A reader of the history finds the write that failed, and wonders.
TEST(Explanation, ACallThatFailedDoesNotCount) {
  EXPECT_EQ(
      check_text(
          "register",
          "{:process 0 :type :invoke :f :write :value 1}"
          "{:process 0 :type :fail :f :write :value 1}"
          "{:process 1 :type :invoke :f :read}{:process 1 :type :ok :f :read :value 1}")
          .explanation(),
      "The read by process 1 that returned 1 (event 2 to event 3) cannot have seen 1: nobody ever "
      "wrote it; the write 1 by process 0 that failed (event 0 to event 1) does not count.");
}

// It may have had its reason: the register held something else.
TEST(Explanation, AWriteThatFailedIsNamedBeforeACompareAndSet) {
  EXPECT_EQ(
      check_text(
          "cas-register",
          "0 :invoke :write 4\n0 :fail :write 4 :timeout\n"
          "1 :invoke :cas [1 4]\n1 :fail :cas [1 4]\n"
          "2 :invoke :read nil\n2 :ok :read 4\n")
          .explanation(),
      "The read by process 2 that returned 4 (line 5 to line 6) cannot have seen 4: nobody ever "
      "wrote it; the write 4 by process 0 that failed (line 1 to line 2) does not count.");
}

// As etcd's locks did when a lease was over.
TEST(Explanation, ASecondHolderWhileTheFirstOneFailsToGiveBack) {
  for (const char* model : {"mutex", "lock"}) {
    EXPECT_EQ(
        check_text(
            model,
            "3 :invoke :acquire nil\n3 :ok :acquire nil\n"
            "0 :invoke :acquire nil\n3 :invoke :release nil\n"
            "0 :ok :acquire nil\n3 :fail :release nil\n")
            .explanation(),
        "There are two holders: the acquire by process 0 (line 3 to line 5) succeeded before the "
        "release that must follow the acquire by process 3 (line 1 to line 2) was called; the "
        "release by process 3 that failed (line 4 to line 6) does not count.")
        << model;
  }
}

TEST(Explanation, WhatAMachineHoldsIsToldInItsOwnWords) {
  const std::string said = check_text(
                               "machine:lock",
                               "1 :invoke :acquire {:wait-forever true}\n1 :ok :acquire 7\n"
                               "2 :invoke :acquire nil\n2 :ok :acquire 9\n")
                               .explanation();
  EXPECT_NE(said.find("answers get-state with {:session process 1, :token 7"), std::string::npos)
      << said;
}

// Its client heard of the token by an event.
TEST(Explanation, ATokenThatNoAnswerShowedIsGivenBack) {
  EXPECT_EQ(
      check_text(
          "machine:lock",
          "0 :invoke :acquire nil\n0 :ok :acquire 5\n"
          "1 :invoke :acquire {:wait-forever true}\n1 :ok :acquire {:token 0 :request 6}\n"
          "0 :invoke :release 5\n0 :ok :release 5\n"
          "1 :invoke :release 8\n1 :ok :release 8\n"
          "2 :invoke :acquire nil\n2 :ok :acquire 9\n")
          .answer,
      verdict::valid);
}

TEST(Explanation, ALostAddIsDrawnAlone) {
  std::string text;
  for (int i = 0; i < 8; ++i) {
    const std::string item = std::to_string(i);
    text += "0\t:invoke\t:add\t" + item + "\n0\t:ok\t:add\t" + item + "\n";
  }
  text += "1\t:invoke\t:read\tnil\n1\t:ok\t:read\t#{1 2 3 4 5 6 7}\n";
  const auto m = *make_model("set");
  const history h = *read_history(text, "test");
  const check_report report = *check(h, *m);
  ASSERT_EQ(report.answer, verdict::invalid);
  const std::string drawn = draw(h, report.parts[0]);
  EXPECT_NE(drawn.find("  add 0 by process 0\n"), std::string::npos) << drawn;
  EXPECT_EQ(std::count(drawn.begin(), drawn.end(), '\n'), 2) << drawn;
}

TEST(Explanation, TimesThatOnlyCountAreNotTold) {
  EXPECT_EQ(
      check_text(
          "register",
          "{:process 1 :type :invoke :f :read :time 0}\n"
          "{:process 1 :type :ok :f :read :value 1 :time 10}")
          .explanation(),
      "The read by process 1 that returned 1 (line 1 to line 2) cannot have seen 1: nobody ever "
      "wrote it.");
}

// Events that share a line are told apart by their numbers.
TEST(Explanation, NamesNoLineThatHoldsSeveralEvents) {
  const history h = *read_history("0 :invoke :read nil\n0 :ok :read nil\n", "test");
  EXPECT_EQ(called_at(h.operations[0]), "line 1");
  const history in_one = *read_history(
      "[{:process 0 :type :invoke :f :read} {:process 0 :type :ok :f :read :value 1}]", "test");
  EXPECT_EQ(called_at(in_one.operations[0]), "event 0");
}

}  // namespace
}  // namespace atomix::checker
