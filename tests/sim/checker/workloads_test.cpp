// SPDX-License-Identifier: Apache-2.0
// The models sequential, set-full, total-queue, counter-bounds, bank, unique-ids and log.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/sim/checker/report_of.hpp"

namespace atomix::checker::workloads_test {
namespace {

using testing::Contains;
using testing::HasSubstr;

std::string read(int process, const std::string& result) {
  return call_lines(process, "read", "nil", result);
}

std::string change(
    int process, const char* f, const std::string& argument, const char* type = "ok") {
  return call_lines(process, f, argument, argument, type);
}

TEST(sequential, processes_may_lag_but_never_go_back) {
  const std::string writes = change(0, "write", "1") + change(0, "cas", "[1 2]");
  EXPECT_EQ(
      finding_of("sequential", writes + read(1, "nil") + read(1, "1") + read(1, "2")), "valid");
  EXPECT_EQ(finding_of("sequential", writes + read(1, "2") + read(1, "1")), "G-single-process");
  EXPECT_EQ(finding_of("sequential", writes + read(0, "nil")), "G-single-process");
  EXPECT_THAT(
      finding_of("sequential", writes + change(1, "write", "1")), HasSubstr("a second time"));
}

TEST(sequential, a_lost_cas_whose_value_was_seen_has_read_what_it_expected) {
  const std::string first = change(0, "cas", "[0 1]");
  const std::string lost = change(1, "cas", "[0 2]", "info") + change(2, "cas", "[2 3]", "info");
  EXPECT_EQ(finding_of("sequential", first + lost, "0"), "valid");
  EXPECT_EQ(finding_of("sequential", lost + read(1, "0") + read(1, "3"), "0"), "valid");
  EXPECT_THAT(finding_of("sequential", first + lost + read(3, "3"), "0"), HasSubstr("lost-update"));
}

TEST(sequential, keys_are_judged_together) {
  const auto of_key = [](int process, const char* f, const char* key, const char* content) {
    std::string text;
    for (const char* type : {"invoke", "ok"})
      text += event_line(process, type, f, absl::StrCat(content, " :key ", key));
    return text;
  };
  const std::string text = of_key(0, "write", ":x", "1") + of_key(0, "read", ":y", "nil")
                           + of_key(1, "write", ":y", "1");
  EXPECT_EQ(finding_of("sequential", text + of_key(1, "read", ":x", "1")), "valid");
  EXPECT_EQ(
      report_of("sequential", text + of_key(1, "read", ":x", "nil"))->answer, verdict::invalid);
}

TEST(set_full, lost_stale_and_unread_elements_differ) {
  const std::string adds =
      change(0, "add", "1") + change(1, "add", "2", "info") + change(2, "add", "3", "fail");
  EXPECT_EQ(finding_of("set-full", adds + read(0, "#{1}")), "valid");
  EXPECT_EQ(finding_of("set-full", adds + read(0, "[2 1]")), "valid");
  EXPECT_EQ(finding_of("set-full", adds + read(0, "[2]")), "lost-element");
  EXPECT_EQ(finding_of("set-full", adds + read(0, "[1 2]") + read(0, "[1]")), "lost-element");
  EXPECT_EQ(finding_of("set-full", adds + read(0, "[1 3]")), "unexpected-element");
  EXPECT_EQ(finding_of("set-full", adds + read(0, "[1 1]")), "duplicate-elements");
  EXPECT_EQ(finding_of("set-full", adds), "unknown");
  EXPECT_EQ(finding_of("set-full", read(0, "[]") + adds), "unknown");
  EXPECT_THAT(finding_of("set-full", adds + read(0, "1")), HasSubstr("a list or a set"));
  EXPECT_THAT(
      finding_of("set-full", call_lines(0, "add", "1", ":timeout")), HasSubstr("not :timeout"));
  const auto stale = report_of("set-full", adds + read(0, "[]") + read(0, "[1]"));
  EXPECT_EQ(stale->answer, verdict::valid);
  EXPECT_THAT(stale->notes, Contains(HasSubstr("1 of 2 elements were stale")));
}

TEST(bank, each_read_shows_all_accounts_and_the_total) {
  const std::string start = read(0, "{0 5, 1 5}")
                            + change(0, "transfer", "{:from 0 :to 1 :amount 2}")
                            + read(0, "{0 3, 1 7}");
  EXPECT_EQ(finding_of("bank", start), "valid");
  EXPECT_EQ(finding_of("bank", start, "10"), "valid");
  EXPECT_EQ(finding_of("bank", start, R"({"0" 5, "1" 5})"), "valid");
  EXPECT_EQ(finding_of("bank", start, "10M"), "valid");
  EXPECT_EQ(finding_of("bank", read(0, "{}")), "unknown");
  EXPECT_THAT(
      finding_of("bank", start + call_lines(0, "transfer", "{}", "false")), HasSubstr("not false"));
  EXPECT_EQ(finding_of("bank", start, "11"), "wrong-total");
  EXPECT_EQ(finding_of("bank", start + read(1, "{0 3, 1 5}")), "wrong-total");
  EXPECT_EQ(finding_of("bank", start + read(1, "{0 10}")), "wrong-accounts");
  EXPECT_EQ(finding_of("bank", start + read(1, "{0 10, 1 nil}")), "nil-balance");
  EXPECT_EQ(finding_of("bank", start + read(1, "{0 -1, 1 11}")), "negative-balance");
  EXPECT_EQ(
      finding_of("bank:overdraft", start + read(1, "{0 -1, 1 11}") + read(1, "{0 3, 1 7}")),
      "valid");
  EXPECT_THAT(finding_of("bank", start + read(1, R"({0 "3", 1 "7"})")), HasSubstr("whole numbers"));
  EXPECT_EQ(finding_of("bank", change(0, "transfer", "{:from 0 :to 1 :amount 2}")), "unknown");
}

TEST(bank, the_last_read_must_fit_the_transfers) {
  const std::string first = read(0, "[50 50]");
  const std::string transfers =
      change(0, "transfer", "[0 1 2]") + change(1, "transfer", "[1 0 5]", "info")
      + change(2, "transfer", "[0 1 9]", "info") + change(3, "transfer", "[0 1 20]", "fail");
  for (int balance = 20; balance < 60; ++balance) {
    const std::string last = read(0, absl::StrCat("[", balance, " ", 100 - balance, "]"));
    const bool fits = balance == 48 || balance == 53 || balance == 39 || balance == 44;
    const char* const expected = fits ? "valid" : "wrong-balance";
    EXPECT_EQ(finding_of("bank", absl::StrCat(first, transfers, last)), expected) << balance;
    EXPECT_EQ(finding_of("bank", transfers + last, "[50 50]"), expected) << balance;
  }
  EXPECT_EQ(finding_of("bank", first + transfers), "unknown");
  EXPECT_EQ(finding_of("bank", transfers + first + first), "unknown");
  EXPECT_THAT(finding_of("bank", first + change(0, "transfer", "7")), HasSubstr(":amount"));
}

TEST(bank, a_read_may_be_stale_or_overlap_a_transfer) {
  const std::string stale = change(0, "transfer", "[0 1 1]") + read(1, "[5 5]")
                            + change(0, "transfer", "[0 1 1]") + read(1, "[5 5]")
                            + event_line(0, "invoke", "transfer", "[0 1 2]");
  const std::string end = event_line(0, "ok", "transfer", "[0 1 2]");
  EXPECT_EQ(finding_of("bank", stale + read(1, "[3 7]") + end), "valid");
  EXPECT_EQ(finding_of("bank", stale + read(1, "[1 9]") + end), "valid");
  EXPECT_EQ(finding_of("bank", stale + read(1, "[5 5]") + end), "wrong-balance");
}

TEST(bank, a_read_may_name_the_accounts_of_its_list) {
  const std::string transfer = change(0, "transfer", R"({:from "b" :to "a" :amount 7})");
  const auto finding = [&](const char* asked, const char* told) {
    return finding_of("bank:overdraft", transfer + call_lines(0, "read", asked, told), "0");
  };
  EXPECT_EQ(finding(R"(["a" "b"])", "[7 -7]"), "valid");
  EXPECT_EQ(finding(R"(["a" "b"])", "[0 0]"), "wrong-balance");
  EXPECT_EQ(finding("nil", "[7 -7]"), "unknown");
}

TEST(bank, thousands_of_transfers_may_have_no_answer) {
  std::string text = change(0, "transfer", "[0 1 1]");
  for (int i = 1; i <= 3'000; ++i) {
    text += change(
        i, "transfer", absl::StrCat("[", i % 2, " ", 1 - i % 2, " ", 1 + i % 97, "]"), "info");
  }
  EXPECT_EQ(finding_of("bank:overdraft", text + read(0, "[-1234 1234]"), "0"), "valid");
}

TEST(bank, may_not_lose_all_accounts) {
  const std::string empty = read(1, "{}") + read(1, "{}");
  EXPECT_EQ(finding_of("bank", read(0, "{0 5, 1 5}") + empty), "wrong-accounts");
  EXPECT_EQ(finding_of("bank", change(0, "transfer", "[0 1 2]") + empty), "wrong-accounts");
  EXPECT_EQ(finding_of("bank", empty, "10"), "wrong-accounts");
  EXPECT_EQ(finding_of("bank", empty, "{0 5, 1 5}"), "wrong-accounts");
}

TEST(total_queue, delivers_each_acknowledged_element_at_least_once) {
  const auto take = [](const char* element, const char* type = "ok") {
    return call_lines(1, "dequeue", "nil", element, type);
  };
  const std::string both = change(0, "enqueue", "1") + change(0, "enqueue", "2");
  const auto finding = [&both](const std::string& rest) {
    return finding_of("total-queue", both + rest);
  };
  EXPECT_EQ(finding(take("2") + take("1") + take("2") + take("nil")), "valid");
  EXPECT_EQ(finding(take("2") + take("nil")), "lost-element");
  EXPECT_EQ(finding(take("2")), "unknown") << "the queue may still hold 1";
  EXPECT_EQ(finding(take("2") + take("nil") + take("nil", "info")), "valid");
  EXPECT_EQ(finding(take("nil") + take("nil", "info")), "lost-element");
  EXPECT_EQ(finding(take("3")), "unexpected-element");
}

TEST(counter_bounds, a_read_lies_between_the_certain_and_the_possible_sum) {
  const std::string adds = change(0, "add", "5") + call_lines(2, "add", "3", "3", "info")
                           + call_lines(3, "add", "-2", "-2", "info")
                           + call_lines(0, "add", "100", "100", "fail");
  EXPECT_EQ(
      finding_of("counter-bounds", adds + read(1, "8") + read(1, "3") + read(1, "7")), "valid");
  EXPECT_EQ(finding_of("counter-bounds", adds + read(1, "2")), "read-too-low");
  EXPECT_EQ(finding_of("counter-bounds", adds + read(1, "9")), "read-too-high");
}

TEST(unique_ids, an_id_is_given_once) {
  const auto generate = [](const char* id, const char* type = "ok") {
    return call_lines(0, "generate", "nil", id, type);
  };
  EXPECT_EQ(
      finding_of("unique-ids", generate("1") + generate("2") + generate("1", "fail")), "valid");
  EXPECT_EQ(finding_of("unique-ids", generate("[1 :a]") + generate("[1 :a]")), "duplicate-id");
  EXPECT_THAT(finding_of("unique-ids", generate("nil")), HasSubstr("an id"));
  EXPECT_EQ(finding_of("unique-ids", generate("1", "fail")), "unknown");
}

std::string append(int record, const char* position, const char* type = "ok") {
  return call_lines(record, "append", absl::StrCat(record), position, type);
}

std::string read_from(int position, const char* result) {
  return call_lines(0, "read", absl::StrCat(position), result);
}

TEST(log, may_have_gaps_short_reads_stale_reads_and_compactions) {
  const std::string appends = append(1, "3") + append(2, "7") + append(3, "nil", "info");
  const std::string end = read_from(10, "[]");
  EXPECT_EQ(finding_of("log", appends + read_from(0, "[[3 1] [7 2] [9 3]]") + end), "valid");
  EXPECT_EQ(
      finding_of(
          "log", appends + read_from(0, "[]") + read_from(0, "[[3 1]]") + read_from(4, "[[7 2]]")),
      "valid");
  EXPECT_EQ(
      finding_of("log", appends + read_from(0, "{:compacted 7}") + read_from(7, "[[7 2]]")),
      "valid");
  EXPECT_EQ(finding_of("log", appends + read_from(0, "[[3 1]]")), "unknown");
  EXPECT_EQ(finding_of("log", appends + read_from(0, "{:compacted 99}")), "unknown");
}

TEST(log, each_anomaly_has_its_name) {
  const std::string appends = append(1, "3") + append(2, "7");
  const std::string whole = read_from(0, "[[3 1] [7 2]]");
  const auto finding = [&](const std::string& more) {
    return finding_of("log", appends + whole + more);
  };
  EXPECT_EQ(finding(read_from(4, "[]")), "lost-record");
  EXPECT_EQ(finding(read_from(3, "[[7 2]]")), "skipped-record");
  EXPECT_EQ(finding(read_from(4, "[[3 1] [7 2]]")), "backward-read");
  EXPECT_EQ(finding(read_from(7, "[[7 2] [7 2]]")), "backward-read");
  EXPECT_EQ(finding(read_from(7, "[[7 2] [8 2]]")), "duplicate-record");
  EXPECT_EQ(finding(append(3, "7")), "conflicting-records");
  EXPECT_EQ(finding(append(3, "nil", "fail") + read_from(8, "[[8 3]]")), "unexpected-record");
  EXPECT_EQ(finding(read_from(8, "[[8 3]]") + append(3, "nil", "info")), "unexpected-record");
  EXPECT_EQ(finding(read_from(7, "{:compacted 7}")), "needless-refusal");
  EXPECT_EQ(finding(read_from(0, "{:compacted 9}") + append(3, "8")), "impossible-compaction");
}

TEST(log, a_record_that_was_only_read_must_stay) {
  const std::string seen = append(1, "nil", "info") + read_from(0, "[[0 1]]");
  EXPECT_EQ(finding_of("log", seen + read_from(0, "[]")), "lost-record");
}

TEST(log, refuses_what_it_cannot_judge) {
  EXPECT_THAT(finding_of("log", append(1, "-1")), HasSubstr("a position"));
  EXPECT_THAT(finding_of("log", append(1, "1") + append(1, "2")), HasSubstr("no other append"));
  EXPECT_THAT(finding_of("log", read_from(0, "[1 2]")), HasSubstr("[position record]"));
  EXPECT_THAT(finding_of("log", read(0, "[]")), HasSubstr("a position"));
}

}  // namespace
}  // namespace atomix::checker::workloads_test
