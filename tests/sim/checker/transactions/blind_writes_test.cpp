// SPDX-License-Identifier: Apache-2.0
// The search for an order of blind writes: its explanations, its limits, and its parts.
#include "sim/checker/transactions/blind_writes/choice_solver.hpp"
#include "sim/checker/transactions/blind_writes/ranked_list.hpp"

#include "raft/base/prng.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <numeric>

#include "tests/sim/checker/report_of.hpp"

namespace atomix::checker::blind_writes_test {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;

std::string committed(const std::string& steps) {
  return "{:type :ok :value [" + steps + "]}\n";
}

std::string fractured_read() {
  return committed("[:w :x 1] [:w :y 1]") + committed("[:w :x 2] [:w :y 2]")
         + committed("[:r :x 1] [:r :y 2]");
}

TEST(blind_writes, an_inferred_edge_comes_with_its_proof) {
  const anomaly_report report = report_of("rw-register:serializable", fractured_read()).value();
  ASSERT_EQ(report.anomalies.size(), 1U);
  EXPECT_EQ(report.anomalies[0].name, "G-single");
  EXPECT_THAT(
      report.anomalies[0].sentences,
      ElementsAre(
          "Each of these transactions must come before the next: T1 -rw-> T2 -wr-> T1.",
          "T1 read 2 in key :y, and T2 overwrote it with 1: T3 comes before T2.",
          "T1 read 1 in key :x, which T2 wrote.",
          "T3 comes before T2, because the other order has a cycle: T1 -rw-> T3 -wr-> T1.",
          "  T1 read 1 in key :x, and T3 would overwrite it with 2.",
          "  T1 read 2 in key :y, which T3 wrote.",
          HasSubstr("T1 (line 3)"),
          HasSubstr("T2 (line 1)"),
          HasSubstr("T3 (line 2)")));
  EXPECT_THAT(report.strongest.value_or(std::vector<std::string>{}), ElementsAre("read-committed"));
}

// Each reader of x has seen both writers of y, and the reverse. No single order has a cycle.
TEST(blind_writes, a_proof_may_need_cases) {
  const std::string three_readers =
      committed("[:w :x 1] [:w :a 1]") + committed("[:w :x 2] [:w :b 1]")
      + committed("[:w :y 1] [:w :c 1]") + committed("[:w :y 2] [:w :d 1]")
      + committed("[:r :x 1] [:r :c 1] [:r :d 1]") + committed("[:r :x 2] [:r :c 1] [:r :d 1]")
      + committed("[:r :y 1] [:r :a 1] [:r :b 1]");
  EXPECT_EQ(finding_of("rw-register:serializable", three_readers), "valid");
  const std::string text = three_readers + committed("[:r :y 2] [:r :a 1] [:r :b 1]");
  const anomaly found = report_of("rw-register:serializable", text)->anomalies.at(0);
  EXPECT_EQ(found.name, "G-nonadjacent");
  EXPECT_EQ(found.sentences.front(), "Every order of the blind writes has a cycle.");
  EXPECT_EQ(
      std::ranges::count_if(found.sentences, [](const auto& s) { return s.starts_with("If "); }),
      4);
}

TEST(blind_writes, a_write_skew_with_an_inferred_edge_keeps_snapshot_isolation) {
  const std::string text = committed("[:w :x 1] [:w :y 1] [:w :z 1]")
                           + committed("[:r :z 1] [:r :x 1] [:w :y 2]")
                           + committed("[:r :z 1] [:r :y 1] [:w :x 2]");
  EXPECT_EQ(finding_of("rw-register:serializable", text), "G2-item");
  const anomaly_report weaker = report_of("rw-register:snapshot-isolation", text).value();
  EXPECT_EQ(weaker.answer, verdict::valid);
}

// Returns the lines of transactions that ran one after the other. Half of the steps are writes.
std::vector<std::string> serial_run(std::size_t transactions, std::size_t keys) {
  prng random{1};
  std::vector<std::string> held(keys, "nil");
  std::vector<std::string> lines(transactions);
  std::size_t written = 0;
  for (std::string& line : lines) {
    for (std::size_t i = 0; i < 4; ++i) {
      const std::size_t key = random.below(keys);
      const bool writes = random.chance(1, 2);
      if (writes) held[key] = std::to_string(++written);
      absl::StrAppend(&line, writes ? "[:w " : "[:r ", key, " ", held[key], "]");
    }
    line = committed(line);
  }
  return lines;
}

// Moves each line by up to `distance` places.
std::string in_disorder(std::vector<std::string> lines, std::size_t distance) {
  prng random{2};
  for (std::size_t i = 0; i < lines.size(); ++i)
    std::swap(lines[i], lines[i - random.below(std::min(i, distance) + 1)]);
  return absl::StrJoin(lines, "");
}

TEST(blind_writes, a_long_history_gets_an_exact_verdict) {
  const std::string text = in_disorder(serial_run(20'000, 20), 10);
  const anomaly_report report = report_of("rw-register:serializable", text).value();
  EXPECT_EQ(report.answer, verdict::valid);
  EXPECT_EQ(finding_of("rw-register:serializable", text + fractured_read()), "G-single");
}

TEST(blind_writes, a_search_that_does_not_end_says_so_and_can_be_extended) {
  const std::string text = in_disorder(serial_run(5'000, 200), 5'000);
  workload model = workload::make("rw-register:serializable").value();
  int questions = 0;
  model.extend_search([&questions] { return ++questions < 5; });
  text_stream stream{text};
  const anomaly_report report = model.check(stream, "h", {}).value();
  EXPECT_EQ(report.answer, verdict::unknown);
  EXPECT_THAT(report.strongest.value_or(std::vector<std::string>{}), ElementsAre("read-committed"));
  EXPECT_THAT(report.notes, Contains(HasSubstr("choices still open")));
  EXPECT_GE(questions, 5);
}

// Returns the logs of 24 clients, joined in a random order. Each of `extra` has a client of its
// own.
std::string joined_logs(const std::vector<std::string>& extra, prng& random) {
  std::vector<std::string> logs(24);
  const auto add = [&logs](std::size_t client, const std::string& line) {
    absl::StrAppend(&logs[client], "{:process ", client, " ", line.substr(1));
  };
  for (const std::string& line : serial_run(5'000, 200))
    add(random.below(logs.size()), line);
  for (const std::string& steps : extra) {
    logs.emplace_back();
    add(logs.size() - 1, committed(steps));
  }
  for (std::size_t i = 1; i < logs.size(); ++i)
    std::swap(logs[i], logs[random.below(i + 1)]);
  return absl::StrJoin(logs, "");
}

TEST(blind_writes, a_small_invalid_history_does_not_hide_among_correct_transactions) {
  const std::vector<std::vector<std::string>> small{
      {"[:w :x 1] [:w :y 1]", "[:w :x 2] [:w :y 2]", "[:r :x 1] [:r :y 2]"},
      {"[:w :x 1] [:w :y 1] [:w :z 1]",
       "[:r :z 1] [:r :x 1] [:w :y 2]",
       "[:r :z 1] [:r :y 1] [:w :x 2]"}};
  for (unsigned seed = 0; seed < 4; ++seed) {
    prng random{seed};
    std::vector<std::string> extra = small[seed % 2];
    const bool shares_a_key = seed >= 2;
    if (shares_a_key) extra.back() += " [:w 0 -1]";
    const anomaly_report report =
        report_of("rw-register:serializable", joined_logs(extra, random)).value();
    EXPECT_NE(report.answer, verdict::valid) << seed;
    EXPECT_TRUE(shares_a_key || report.answer == verdict::invalid) << seed;
    for (const std::string& level : report.strongest.value_or(std::vector<std::string>{}))
      EXPECT_FALSE(level.ends_with("serializable")) << seed;
  }
}

// The order of the lines is no help to the search, but the session of the reader shows a cycle.
TEST(blind_writes, the_cycle_of_a_stronger_level_is_tried_at_the_weaker_ones) {
  const std::string text = in_disorder(serial_run(5'000, 200), 5'000)
                           + "{:process 0 :type :ok :value [[:w :x 1] [:w :y 1]]}\n"
                             "{:process 0 :type :ok :value [[:w :x 2] [:w :y 2] [:w 0 -1]]}\n"
                             "{:process 0 :type :ok :value [[:r :x 1] [:r :y 2]]}\n";
  EXPECT_EQ(finding_of("rw-register:snapshot-isolation", text), "G-single");
}

/// Forbids some combinations of literals, and wants every choice made.
class forbidden_combinations final : public choice_rules {
 public:
  static constexpr literal choices = 10;

  explicit forbidden_combinations(prng& random) : forbidden_(35 + random.below(25)) {
    for (std::vector<literal>& one : forbidden_) {
      auto choice = static_cast<literal>(random.below(choices));
      for (int i = 0; i < 3; ++i) {
        choice = (choice + 1 + static_cast<literal>(random.below(4))) % choices;
        one.push_back(2 * choice + static_cast<literal>(random.below(2)));
      }
    }
  }

  std::optional<literal> next_choice() override {
    for (literal l = 0; l < 2 * choices; l += 2)
      if (!holds(l) && !holds(l + 1)) return l;
    return std::nullopt;
  }
  std::vector<literal> assume(literal chosen) override {
    assumed_.push_back(chosen);
    for (const std::vector<literal>& one : forbidden_)
      if (std::ranges::all_of(one, [this](literal l) { return holds(l); })) return one;
    return {};
  }
  void retract() override { assumed_.pop_back(); }

  [[nodiscard]] const std::vector<std::vector<literal>>& forbidden() const { return forbidden_; }

 private:
  [[nodiscard]] bool holds(literal l) const { return std::ranges::contains(assumed_, l); }

  std::vector<std::vector<literal>> forbidden_;
  std::vector<literal> assumed_;
};

// Bit `n` of `sides` is the side of choice `n`.
bool all_hold(unsigned sides, const std::vector<literal>& literals) {
  return std::ranges::all_of(
      literals, [sides](literal l) { return (sides >> (l / 2)) % 2 == l % 2; });
}

bool can_avoid(const std::vector<std::vector<literal>>& forbidden) {
  for (unsigned sides = 0; sides < 1U << forbidden_combinations::choices; ++sides)
    if (std::ranges::none_of(forbidden, std::bind_front(all_hold, sides))) return true;
  return false;
}

TEST(choice_solver, agrees_with_trying_all_combinations_and_its_refutation_is_complete) {
  unsigned refuted = 0;
  for (unsigned seed = 0; seed < 1'000; ++seed) {
    prng random{seed};
    forbidden_combinations rules{random};
    step_budget budget{1'000'000};
    choice_solver solver{rules, budget};
    const search_result result = solver.run();
    ASSERT_EQ(result, can_avoid(rules.forbidden()) ? search_result::solved : search_result::refuted)
        << seed;
    if (result == search_result::solved) continue;
    ASSERT_FALSE(can_avoid(solver.refutation())) << seed;
    ++refuted;
  }
  EXPECT_GT(refuted, 100U);
  EXPECT_LT(refuted, 900U);
}

TEST(ranked_list, keeps_its_order_when_many_items_go_to_one_place) {
  std::vector<ranked_list::item> expected(300);
  std::iota(expected.begin(), expected.end(), 0);
  ranked_list list{expected};
  for (std::size_t round = 0; round < 3'000; ++round) {
    const bool goes_last = round / 500 % 2 == 0;
    if (goes_last) {
      list.move_before(expected.back(), std::span{expected}.first(1));
      std::rotate(expected.begin(), expected.begin() + 1, expected.end() - 1);
    } else {
      list.move_after(expected.front(), std::span{expected}.last(2));
      std::rotate(expected.begin() + 1, expected.end() - 2, expected.end());
    }
    const auto rank = [&list](ranked_list::item one) {
      return list.rank(one);
    };
    ASSERT_EQ(std::ranges::adjacent_find(expected, std::greater_equal{}, rank), expected.end());
  }
}

}  // namespace
}  // namespace atomix::checker::blind_writes_test
