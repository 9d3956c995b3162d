// SPDX-License-Identifier: Apache-2.0
#include "sim/report/history.hpp"

#include <gtest/gtest.h>

namespace atomix::sim {
namespace {

using checker::certainty;

/// Without an outcome, the call stays open.
call_bar a_call(int process, sim_time call, sim_time ret, std::optional<certainty> outcome) {
  call_bar c;
  c.op.process = process;
  c.op.key = "lock";
  c.op.f = "acquire";
  c.op.argument = "x";
  c.op.result = 7;
  c.op.call_time_ns = static_cast<std::int64_t>(call);
  if (outcome) c.end(*outcome, ret, 0);
  return c;
}

std::string history_of(std::vector<call_bar> calls) {
  run_record record;
  record.calls = std::move(calls);
  string_sink out;
  write_history(record, out);
  return out.text();
}

TEST(history_test, a_line_for_the_call_and_one_for_its_end) {
  EXPECT_EQ(
      history_of({a_call(3, 10, 25, certainty::ok)}),
      "{:process 3, :type :invoke, :f :acquire, :value \"x\", :time 10, :index 0, "
      ":key \"lock\"}\n"
      "{:process 3, :type :ok, :f :acquire, :value 7, :time 25, :index 1, "
      ":key \"lock\"}\n");
}

TEST(history_test, without_a_value_it_is_nil) {
  call_bar c = a_call(1, 1, 2, certainty::failed);
  c.op.argument = c.op.result = {};
  const std::string text = history_of({c});
  EXPECT_NE(text.find(":type :invoke, :f :acquire, :value nil,"), std::string::npos) << text;
  EXPECT_NE(text.find(":type :fail, :f :acquire, :value nil,"), std::string::npos) << text;
}

TEST(history_test, an_unanswered_call_shows_its_request_and_error) {
  call_bar c = a_call(3, 10, 25, certainty::unknown);
  c.error = "no answer";
  c.op.model = "lock";
  const std::string text = history_of({c});
  EXPECT_NE(
      text.find(
          ":type :info, :f :acquire, :value \"x\", :time 25, :index 1, :key \"lock\", "
          ":model :lock, :error \"no answer\"}"),
      std::string::npos)
      << text;
}

TEST(history_test, the_known_order_breaks_ties_in_time) {
  call_bar first = a_call(1, 10, 20, certainty::ok);
  call_bar second = a_call(2, 20, 30, certainty::ok);
  first.op.ret = 3;
  second.op.call = 2;
  const std::string text = history_of({first, second});
  EXPECT_LT(text.find(":process 2, :type :invoke"), text.find(":process 1, :type :ok")) << text;
}

TEST(history_test, faults_are_operations_of_the_nemesis) {
  run_record record;
  record.duration = 100;
  record.lanes = {{"n1", true}, {"n2", true}};
  record.faults = {{"kill", 10, 20, {1}, ""}, {"lossy", 15, 100, {}, ""}};
  string_sink out;
  write_history(record, out);
  EXPECT_EQ(
      out.text(),
      "{:process :nemesis, :type :info, :f :start-kill, :value [\"n2\"], :time 10, :index 0}\n"
      "{:process :nemesis, :type :info, :f :start-lossy, :value :everybody, :time 15, :index 1}\n"
      "{:process :nemesis, :type :info, :f :stop-kill, :value [\"n2\"], :time 20, :index 2}\n");
}

TEST(history_test, a_call_that_never_returned_has_no_end) {
  EXPECT_EQ(history_of({a_call(1, 5, 0, std::nullopt)}).find(":info"), std::string::npos);
  EXPECT_NE(history_of({a_call(1, 5, 9, certainty::unknown)}).find(":info"), std::string::npos);
}

TEST(history_test, by_time_and_at_one_moment_ends_come_first) {
  const std::string text = history_of(
      {a_call(1, 20, 20, certainty::ok),
       a_call(1, 10, 20, certainty::ok),
       a_call(2, 20, 30, certainty::ok)});
  std::vector<std::string> lines;
  for (std::size_t at = 0; (at = text.find(":type", at)) != std::string::npos; ++at)
    lines.push_back(text.substr(at + 6, 4) + text.substr(text.rfind('\n', at) + 10, 2));
  EXPECT_EQ(
      lines,
      (std::vector<std::string>{":inv 1", ":ok, 1", ":inv 1", ":ok, 1", ":inv 2", ":ok, 2"}));
}

TEST(history_test, results_by_check) {
  run_record record;
  record.seed = 42;
  record.valid = false;
  record.findings = {{"election safety", "two \"leaders\"", "n1", 7}, {"counter", "lost", "c1", 9}};
  record.statistics = {{"elections", "3"}};
  string_sink out;
  write_results(record, out);
  EXPECT_EQ(
      out.text(),
      "{:valid? false,\n :seed 42,\n :title \"\",\n :command \"\",\n :build \"\",\n"
      " :trace-hash \"0000000000000000\",\n :duration 0,\n"
      " :checks {:counter {:valid? false, :findings [{:sentence \"lost\", :where \"c1\", :time "
      "9}]},\n"
      "          :election-safety {:valid? false, :findings [{:sentence \"two \\\"leaders\\\"\", "
      ":where \"n1\", :time 7}]}},\n"
      " :statistics {\"elections\" \"3\"}}\n");
}

TEST(history_test, the_key_of_a_check_is_its_name) {
  run_record record;
  record.findings = {{"leader stickiness", "no reason", "n1", 7}};
  string_sink out;
  write_results(record, out);
  const std::string key = "{:leader-stickiness {:valid? false, :findings [";
  EXPECT_NE(out.text().find(key), std::string::npos) << out.text();
}

}  // namespace
}  // namespace atomix::sim
