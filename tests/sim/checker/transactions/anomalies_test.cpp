// SPDX-License-Identifier: Apache-2.0
// Each anomaly of transactions: its name, the weakest level that forbids it, and its explanation.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/sim/checker/report_of.hpp"

namespace atomix::checker::anomalies_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

std::string txn(int process, const std::string& steps, const char* type = "ok") {
  return call_lines(process, "txn", "nil", "[" + steps + "]", type);
}

std::string lost(int process, const std::string& steps, const char* type) {
  return call_lines(process, "txn", "[" + steps + "]", "[" + steps + "]", type);
}

std::string write_skew() {
  return txn(0, "[:r :x []] [:append :y 1]") + txn(1, "[:r :y []] [:append :x 2]");
}

struct example {
  const char* name;
  const char* forbidden_by;
  std::string text;
};

std::vector<example> examples() {
  const std::string x1 = txn(0, "[:append :x 1]");
  return {
      {"garbage-read", "read-uncommitted", x1 + txn(1, "[:r :x [1 7]]")},
      {"duplicate-elements", "read-uncommitted", x1 + txn(1, "[:r :x [1 1]]")},
      {"internal", "read-uncommitted", txn(0, "[:append :x 1] [:r :x []]")},
      {"future-read", "read-uncommitted", txn(0, "[:r :x [1]] [:append :x 1]")},
      {"G0",
       "read-uncommitted",
       txn(0, "[:append :x 1] [:append :y 1]") + txn(1, "[:append :x 2] [:append :y 2]")
           + txn(2, "[:r :x [1 2]] [:r :y [2 1]]")},
      {"G1a", "read-committed", lost(0, "[:append :x 1]", "fail") + txn(1, "[:r :x [1]]")},
      {"G1b", "read-committed", txn(0, "[:append :x 1] [:append :x 2]") + txn(1, "[:r :x [1]]")},
      {"G1c",
       "read-committed",
       txn(0, "[:append :x 1] [:r :y [2]]") + txn(1, "[:append :y 2] [:r :x [1]]")},
      {"incompatible-order",
       "read-committed",
       x1 + txn(1, "[:append :x 2]") + txn(2, "[:r :x [1 2]]") + txn(3, "[:r :x [2]]")},
      {"lost-update",
       "snapshot-isolation",
       txn(0, "[:r :x []] [:append :x 1]") + txn(1, "[:r :x []] [:append :x 2]")},
      {"non-repeatable-read", "snapshot-isolation", x1 + txn(1, "[:r :x []] [:r :x [1]]")},
      {"G-single",
       "snapshot-isolation",
       txn(0, "[:append :x 1] [:append :y 1]") + txn(1, "[:r :x []] [:r :y [1]]")},
      {"G-nonadjacent",
       "snapshot-isolation",
       x1 + txn(1, "[:append :y 1]") + txn(2, "[:r :x [1]] [:r :y []]")
           + txn(3, "[:r :x []] [:r :y [1]]")},
      {"G2-item", "serializable", write_skew()},
      {"G-single-process", "strong-session-snapshot-isolation", x1 + txn(0, "[:r :x []]")},
      {"G-single-realtime", "strong-snapshot-isolation", x1 + txn(1, "[:r :x []]")},
  };
}

void expect_found_from(
    const std::string& forbidden_by, const std::string& name, const std::string& text) {
  const isolation weakest = parse_isolation(forbidden_by).value();
  for (const isolation& level : isolation_levels) {
    const std::string found = finding_of("list-append:" + level.name(), text);
    if (level == weakest) {
      EXPECT_THAT(found, HasSubstr(name)) << level.name();
    } else if (!level.implies(weakest) && level.order == order_basis::values) {
      EXPECT_EQ(found, "valid") << name << " at " << level.name();
    } else if (level.implies(weakest)) {
      EXPECT_EQ(report_of("list-append:" + level.name(), text)->answer, verdict::invalid) << name;
    }
  }
}

TEST(anomalies, each_is_found_at_the_levels_that_forbid_it) {
  for (const auto& [name, forbidden_by, text] : examples()) {
    expect_found_from(forbidden_by, name, text);
  }
}

TEST(anomalies, a_cycle_has_a_sentence_for_each_edge) {
  const anomaly cycle = report_of("list-append:serializable", write_skew())->anomalies.at(0);
  EXPECT_TRUE(cycle.is_cycle);
  ASSERT_EQ(cycle.calls.size(), 2U);
  for (const named_call& call : cycle.calls) {
    EXPECT_EQ(call.edge, "rw");
    EXPECT_THAT(
        call.sentence,
        HasSubstr(call.number == 0 ? "read key :x without 2" : "read key :y without 1"));
  }
}

TEST(anomalies, several_levels_can_be_the_strongest) {
  const std::string overlapping = event_line(0, "invoke", "txn", "nil") + txn(1, "[:append :x 1]")
                                  + txn(2, "[:r :y []]")
                                  + event_line(0, "ok", "txn", "[[:r :x []] [:append :y 1]]");
  EXPECT_THAT(
      report_of("list-append", overlapping)->strongest.value_or(std::vector<std::string>{}),
      ElementsAre("strong-session-serializable", "strong-snapshot-isolation"));
}

// Snapshot isolation allows a write skew, but not if both transactions also write one key.
TEST(anomalies, unread_appends_need_an_order_too) {
  const std::string appends = txn(0, "[:r :y []] [:append :x 1]") + txn(1, "[:append :x 2]");
  EXPECT_EQ(finding_of("list-append", appends), "valid");
  const std::string level = "list-append:snapshot-isolation";
  EXPECT_EQ(finding_of(level, write_skew() + txn(2, "[:append :x 3]")), "valid");
  const std::string skew = txn(0, "[:r :x []] [:append :y 1] [:append :z 1]")
                           + txn(1, "[:r :y []] [:append :x 2] [:append :z 2]");
  EXPECT_EQ(finding_of(level, skew), "G-single");
  EXPECT_THAT(
      report_of("list-append", skew)->strongest.value_or(std::vector<std::string>{}),
      ElementsAre("read-committed"));
}

TEST(anomalies, an_unknown_outcome_counts_only_if_it_was_read) {
  const std::string timed_out = lost(0, "[:r :x nil] [:append :x 1] [:append :y 1]", "info");
  EXPECT_EQ(finding_of("list-append", timed_out + txn(1, "[:r :x []]")), "valid");
  EXPECT_EQ(
      finding_of("list-append", timed_out + txn(1, "[:r :x []]") + txn(1, "[:r :x [1]]")), "valid");
  EXPECT_EQ(finding_of("list-append", timed_out + txn(1, "[:r :x [1]] [:r :y []]")), "G-single");
}

TEST(anomalies, writes_of_a_register_are_ordered_by_sessions_and_by_time) {
  const auto overwritten = [](int second) {
    return txn(0, "[:w :x 1]") + txn(second, "[:w :x 2]") + txn(second, "[:r :x 1]");
  };
  EXPECT_EQ(finding_of("rw-register:serializable", overwritten(0)), "valid");
  EXPECT_EQ(
      finding_of("rw-register:strong-session-serializable", overwritten(0)), "G-single-process");
  EXPECT_EQ(finding_of("rw-register:strong-session-serializable", overwritten(1)), "valid");
  EXPECT_EQ(finding_of("rw-register", overwritten(1)), "G-single-realtime");
}

TEST(anomalies, a_read_without_a_result_has_seen_nothing) {
  const std::string skew = txn(0, "[:r :x] [:append :y 1]") + txn(1, "[:r :y] [:append :x 2]");
  EXPECT_EQ(finding_of("list-append:serializable", skew), "G2-item");
  const std::string stale = txn(0, "[:w :x 1]") + txn(1, "[:r :x]");
  EXPECT_EQ(finding_of("rw-register:serializable", stale), "valid");
  EXPECT_EQ(finding_of("rw-register", stale), "G-single-realtime");
}

TEST(anomalies, a_return_without_the_process_of_its_call_is_named) {
  const std::string call = event_line(0, "invoke", "txn", "[[:append :x 1]]");
  EXPECT_THAT(
      finding_of("list-append", call + "{:process nil :type :ok :value [[:append :x 1]]}"),
      HasSubstr("a call has the process 0, but its return in line 2 has no process"));
}

TEST(anomalies, an_initial_value_is_no_lost_update) {
  const std::string text = txn(0, "[:r :x 0]") + txn(1, "[:r :x 0] [:w :x 1]");
  EXPECT_EQ(finding_of("rw-register", text), "garbage-read");
  EXPECT_EQ(finding_of("rw-register", text, "0"), "valid");
}

TEST(anomalies, a_level_that_needs_a_missing_order_is_refused) {
  const std::string bare = "{:type :ok :value [[:append 1 1]]} {:type :ok :value [[:r 1 [1]]]}";
  EXPECT_EQ(finding_of("list-append:serializable", bare), "valid");
  EXPECT_THAT(
      finding_of("list-append:strong-session-serializable", bare),
      HasSubstr("no event has a :process"));
  EXPECT_THAT(finding_of("list-append", bare), HasSubstr("has an :invoke"));
}

TEST(anomalies, a_transaction_without_a_place_in_the_order_makes_the_verdict_unknown) {
  const std::string stale =
      txn(0, "[:append :x 1]") + txn(1, "[:r :x [1]]") + "{:type :ok :value [[:r :x []]]}";
  EXPECT_EQ(finding_of("list-append", stale), "unknown");
  EXPECT_EQ(finding_of("list-append:strong-session-serializable", stale), "unknown");
  const anomaly_report weaker = report_of("list-append:serializable", stale).value();
  EXPECT_EQ(weaker.answer, verdict::valid);
  EXPECT_THAT(weaker.strongest.value_or(std::vector<std::string>{}), ElementsAre("serializable"));
}

TEST(anomalies, an_undecidable_history_is_not_valid) {
  EXPECT_EQ(finding_of("list-append", lost(0, "[:append :x 1]", "info")), "unknown");
  EXPECT_EQ(finding_of("list-append", txn(0, "[:append :x 1]")), "unknown");
  EXPECT_THAT(
      finding_of("list-append", txn(0, "[:append :x 1]") + txn(1, "[:append :x 1]")),
      HasSubstr("a second time"));
  EXPECT_THAT(finding_of("list-append", txn(0, "[:r :x #{1}]")), HasSubstr("needs a list"));
  EXPECT_THAT(finding_of("list-append", txn(0, "[:w :x 1]")), HasSubstr("Is rw-register meant?"));
  EXPECT_THAT(
      finding_of("list-append", call_lines(0, "txn", "[[:r :x nil]]", "[[:r :y []]]")),
      HasSubstr("Repeat its steps"));
}

TEST(anomalies, a_cycle_of_many_transactions_needs_no_deep_stack_and_few_sentences) {
  constexpr int length = 100'000;
  std::string text;
  for (int i = 0; i < length; ++i) {
    absl::StrAppend(
        &text, "{:type :ok :value [[:append ", i, " 1] [:r ", (i + 1) % length, " [1]]]}\n");
  }
  const anomaly cycle = report_of("list-append:serializable", text)->anomalies.at(0);
  EXPECT_EQ(cycle.name, "G1c");
  EXPECT_LT(cycle.sentences.size(), 100U);
}

// With a direct edge from each reader to each writer, this would need 900 million of them.
TEST(anomalies, many_readers_before_many_writers_cost_linear_work) {
  std::string text;
  for (int i = 0; i < 30'000; ++i)
    text += txn(i, "[:r :x []]");
  for (int i = 0; i < 30'000; ++i)
    text += txn(i, absl::StrCat("[:append :x ", i, "]"));
  EXPECT_EQ(finding_of("list-append", text), "valid");
  EXPECT_EQ(finding_of("list-append", text + txn(0, "[:r :x []]")), "G-single-process");
}

}  // namespace
}  // namespace atomix::checker::anomalies_test
