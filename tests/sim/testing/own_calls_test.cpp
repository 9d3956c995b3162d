// SPDX-License-Identifier: Apache-2.0
// The calls that users' programs record: their models, their verdicts, and their reports.
#include "sim/checker/check.hpp"
#include "sim/checker/formats/edn.hpp"
#include "sim/checker/formats/read_history.hpp"
#include "sim/checker/self_described.hpp"
#include "sim/report/history.hpp"
#include "sim/run/run.hpp"
#include "sim/testing/campaign/chosen_faults.hpp"
#include "sim/testing/cluster/experiment_system.hpp"

#include "resources/counter/counter.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <stdexcept>

#include "tests/sim/testing/small_store.hpp"

namespace atomix::testing::own_calls_test {
namespace {

using checker::value;
using checker::verdict;
using small_store::one_run;
using std::chrono::milliseconds;

#define EXPECT_HAS(text, part) EXPECT_NE(std::string(text).find(part), std::string::npos) << (text)

/// One node, which runs `script` after 100 ms.
experiment scripted(const std::function<void(context&)>& script) {
  const auto main = [script](context& c) -> task<absl::Status> {
    static_cast<void>(co_await c.after(milliseconds{100}));
    script(c);
    static_cast<void>(co_await c.stop_requested());
    co_return absl::OkStatus();
  };
  return experiment{}.without_cluster().nodes("user", 1, main);
}

result run_once(const experiment& what, int seconds = 1) {
  return run([what] { return what; }, one_run(seconds));
}

sim::run_report recorded(const experiment& what, int seconds = 2) {
  sim::run_options how;
  how.about = system_of([what] { return what; }).about;
  how.steps = choose_faults(*how.about, one_run(seconds), false).value().steps;
  how.time = static_cast<sim::sim_duration>(seconds) * sim::second;
  how.faults.clear();
  how.record = true;
  return sim::run(how);
}

/// What `atomix check` says of the history.edn of the run.
verdict verdict_of_file(const sim::run_report& report) {
  sim::string_sink file;
  write_history(*report.record, file);
  const auto parts = split_by_model(checker::read_history(file.text(), "history.edn").value());
  EXPECT_FALSE(parts.empty());
  for (const checker::modelled_part& part : parts) {
    const auto model = checker::make_model(part.model, part.initial).value();
    const verdict answer = checker::check(part.operations, *model).value().answer;
    if (answer != verdict::valid) return answer;
  }
  return verdict::valid;
}

void write_and_lose(context& c) {
  c.call("key/a/x", "write", 1).returned();
  c.call("key/a/x", "read").returned(2);
}

TEST(own_calls, each_object_of_a_pattern_is_checked_by_itself) {
  const auto script = [](context& c) {
    c.call("key/a", "write", 1).returned();
    c.call("key/b", "read").returned({});
    c.call("key/b", "write", 2).failed();
    static_cast<void>(c.call("key/a", "write", 3));
    c.call("key/count", "add", 1).returned();
    c.call("key/set/1/x", "add", 1).returned();
    c.sometimes(true, "it runs");
    c.sometimes(false, "it rains");
  };
  const result r = run_once(scripted(script)
                                .linearizable("key/*", "register")
                                .linearizable("key/count", "counter")
                                .linearizable("key/set/*/x", "set")
                                .linearizable("unused", "queue")
                                .sometimes("it snows"));
  ASSERT_TRUE(r.ok()) << r;
  using counts = std::map<std::string, std::uint64_t>;
  EXPECT_EQ(
      r.sums.checked_calls,
      (counts{{"key/*", 2}, {"key/count", 1}, {"key/set/*/x", 1}, {"unused", 0}}));
  EXPECT_EQ(r.sums.sometimes, (counts{{"it rains", 0}, {"it runs", 1}, {"it snows", 0}}));
  EXPECT_EQ(r.sums.calls, 6U);
  EXPECT_EQ(r.sums.acknowledged, 4U);
  EXPECT_EQ(r.sums.failed, 1U);
  EXPECT_EQ(r.sums.unknown, 1U);
}

TEST(own_calls, a_violation_has_the_moment_and_the_node_of_its_call) {
  const result r = run_once(scripted(write_and_lose).linearizable("key/*/x", "register"));
  ASSERT_FALSE(r.ok());
  EXPECT_EQ(r.found->claim, "linearizability of key/*/x");
  EXPECT_EQ(r.found->where, "user1");
  EXPECT_LT(r.found->at, milliseconds{200});
  EXPECT_HAS(r.found->sentence, "key/a/x: The read by user1 that returned 2");
}

TEST(own_calls, calls_without_a_model_make_the_verdict_unknown_unless_they_are_named) {
  const auto script = [](context& c) {
    for (int i = 0; i < 100; ++i)
      c.call(absl::StrCat("kye/", i), "write", i).returned();
    c.call("key/a", "write", 1).returned();
  };
  const experiment what = scripted(script).linearizable("key/*", "register");
  const result r = run_once(what);
  ASSERT_TRUE(r.is_unknown()) << r;
  EXPECT_EQ(r.sums.objects_without_model.size(), 5U);
  EXPECT_HAS(r.text(), "no model checks the calls on 'kye/0', ");
  EXPECT_HAS(recorded(what).record->statistics.at("history"), "100 calls have no model");
  EXPECT_TRUE(run_once(experiment{what}.unchecked("kye/*")).ok());
}

TEST(own_calls, a_wrong_shape_is_reported_as_such) {
  struct mistake {
    const char* model;
    const char* f;
    value argument, returned;
    const char* expected;
  };
  const std::vector<mistake> mistakes{
      {"register", "put", 1, {}, "which has read and write."},
      {"cas-register", "cas", 1, true, "needs [from to], not 1."},
      {"cas-register", "cas", value::of({1, 2}), 0, "needs true or false as its result, not 0."},
      {"map", "put", 1, {}, "[key content]"},
      {"counter", "read", {}, "0", "needs a number as its result"},
      {"set", "contains", 1, 1, "needs true or false as its result"},
      {"lock", "acquire", {}, "yes", "needs a token"}};
  for (const mistake& m : mistakes) {
    const auto script = [m](context& c) {
      c.call("it", m.f, m.argument).returned(m.returned);
    };
    const result r = run_once(scripted(script).linearizable("it", m.model));
    ASSERT_FALSE(r.ok()) << m.expected;
    EXPECT_EQ(r.found->claim, "calls fit their model");
    EXPECT_HAS(r.found->sentence, absl::StrCat("it: the ", m.f));
    EXPECT_HAS(r.found->sentence, m.expected);
    EXPECT_EQ(r.found->sentence.find("--model"), std::string::npos);
  }
}

/// Holds the sum of all that was added.
class sum_model final : public checker::model {
 public:
  [[nodiscard]] std::string_view name() const override { return "sum"; }
  [[nodiscard]] absl::Status accepts(const checker::operation& op) const override {
    if (op.f == "throw") throw std::runtime_error("as asked");
    return absl::OkStatus();
  }
  [[nodiscard]] value initial() const override { return 0; }
  [[nodiscard]] bool observes(const checker::operation& op) const override {
    return op.f == "read";
  }
  [[nodiscard]] std::optional<value> step(
      const value& state, const checker::operation& op) override {
    if (op.f == "add") return *state.as<std::int64_t>() + *op.argument.as<std::int64_t>();
    return op.result == state ? std::optional{state} : std::nullopt;
  }
};

experiment summed(const std::function<void(context&)>& script) {
  return scripted(script).linearizable("sum", [] { return std::make_unique<sum_model>(); });
}

TEST(own_calls, a_model_of_the_user_decides_the_verdict_of_the_report) {
  for (const int read : {3, 4}) {
    const sim::run_report report = recorded(summed([read](context& c) {
      c.call("sum", "add", 3).returned();
      c.call("sum", "read").returned(read);
    }));
    EXPECT_EQ(report.ok(), read == 3);
    EXPECT_EQ(
        report.record->statistics.at("history"),
        absl::StrCat(read == 3 ? "" : "not ", "linearizable, 2 calls of 1 object"));
  }
}

TEST(own_calls, a_model_that_throws_is_a_finding) {
  const result r = run_once(summed([](context& c) { c.call("sum", "throw").returned(); }));
  ASSERT_FALSE(r.ok());
  EXPECT_EQ(r.found->sentence, "The model of sum failed: as asked");
}

// No set of even numbers has an odd sum, but a search must try them all.
TEST(own_calls, an_undecided_history_is_no_violation) {
  const sim::run_report report = recorded(summed([](context& c) {
    for (int i = 1; i <= 400; ++i)
      static_cast<void>(c.call("sum", "add", 2 * i));
    c.call("sum", "read").returned(1);
  }));
  EXPECT_TRUE(report.ok());
  EXPECT_HAS(report.doubt, "the linearizability of sum was not decided");
  EXPECT_HAS(report.record->statistics.at("history"), "too large to decide");
}

TEST(own_calls, a_long_history_with_many_unknown_outcomes_is_decided) {
  const auto what = [] {
    const fault_step cut{.fault = "isolate", .targets = {"server"}, .every = milliseconds{4'000}};
    return small_store::nodes().without_cluster().linearizable("key/*", "register", 0).step(cut);
  };
  const result r = run(what, one_run(20));
  ASSERT_TRUE(r.ok()) << r;
  EXPECT_EQ(r.inconclusive, 0U);
  EXPECT_GT(r.sums.unknown, 2'000U);
  EXPECT_GT(r.sums.acknowledged, 1'000U);
}

TEST(own_calls, a_run_without_a_success_is_inconclusive) {
  const auto script = [](context& c) {
    static_cast<void>(c.call("it", "write", 1));
  };
  const sim::run_report report = recorded(scripted(script).linearizable("it", "register"));
  EXPECT_TRUE(report.ok());
  EXPECT_HAS(report.doubt, "none of the 1 calls of the nodes succeeded");
}

TEST(own_calls, arguments_and_results_enter_the_trace_hash) {
  const auto hash_with = [](int argument, int returned) {
    const auto script = [=](context& c) {
      c.call("it", "f", argument).returned(returned);
    };
    return run_once(scripted(script)).trace_hash;
  };
  EXPECT_EQ(hash_with(1, 1), hash_with(1, 1));
  EXPECT_NE(hash_with(1, 1), hash_with(2, 1));
  EXPECT_NE(hash_with(1, 1), hash_with(1, 2));
}

TEST(own_calls, the_file_has_the_verdict_of_the_run) {
  const auto script = [](context& c) {
    c.call("starts at 5", "read").returned(5);
    c.call("starts at 5", "cas", value::of({5, 6})).failed();
    c.call("starts empty", "read").returned({});
    c.call("map", "put", value::of({"a", 1})).returned();
    c.call("map", "put", value::of({"b", 2})).returned();
    c.call("map", "get", "a").returned(1);
  };
  const sim::run_report right = recorded(scripted(script)
                                             .linearizable("starts at 5", "cas-register", 5)
                                             .linearizable("starts empty", "cas-register")
                                             .linearizable("map", "map"));
  ASSERT_TRUE(right.ok()) << right.violations.front().sentence;
  EXPECT_EQ(verdict_of_file(right), verdict::valid);
  const sim::run_report wrong = recorded(small_store::forgetful());
  ASSERT_FALSE(wrong.ok());
  EXPECT_EQ(verdict_of_file(wrong), verdict::invalid);
}

TEST(own_calls, are_checked_after_another_claim_has_failed) {
  const auto script = [](context& c) {
    write_and_lose(c);
    c.require(false, "all is well");
  };
  const sim::run_report report = recorded(scripted(script).linearizable("*", "register"));
  ASSERT_EQ(report.violations.size(), 2U);
  EXPECT_EQ(report.violations.front().property, "all is well");
  EXPECT_EQ(report.violations.back().property, "linearizability of *");
  EXPECT_HAS(report.record->statistics.at("history"), "not linearizable");
}

void skew_writes(context& c) {
  const auto steps = [](const char* text) {
    return checker::parse_value(text).value();
  };
  observed first = c.call("db", "txn", steps("[[:r :x nil] [:append :y 1]]"));
  c.call("db", "txn", steps("[[:r :y nil] [:append :x 2]]"))
      .returned(steps("[[:r :y []] [:append :x 2]]"));
  first.returned(steps("[[:r :x []] [:append :y 1]]"));
}

TEST(own_calls, transactions_are_checked_at_their_level) {
  const result allowed =
      run_once(scripted(skew_writes).consistent("db", "list-append", "snapshot-isolation"));
  EXPECT_TRUE(allowed.ok()) << allowed;
  const sim::run_report report = recorded(scripted(skew_writes).consistent("db", "list-append"));
  ASSERT_EQ(report.violations.size(), 1U);
  EXPECT_EQ(report.violations.front().property, "consistency of db");
  EXPECT_HAS(report.violations.front().sentence, "G2-item");
  EXPECT_HAS(report.violations.front().sentence, "T1 by user1");
  EXPECT_HAS(
      run_once(scripted(skew_writes).consistent("db", "list-append", "eventual")).text(),
      "no isolation level");
  EXPECT_HAS(
      run_once(scripted(skew_writes).consistent("db", "rw-register")).text(),
      "calls fit their model");
}

TEST(own_calls, sequential_consistency_joins_the_objects_of_a_pattern) {
  const auto script = [](context& c) {
    c.call("key/a", "write", 1).returned();
    c.call("key/b", "read").returned({});
    c.call("key/a", "read").returned({});
  };
  EXPECT_HAS(
      run_once(scripted(script).consistent("key/*", "sequential")).text(),
      "key/* is not sequential");
}

template <class Caller>
task<> visit(Caller& c) {
  observed call = c.call("visitors", "add-and-get", 1);
  const auto now = co_await c.template get<counter>("visitors").add_and_get(1);
  call.ended(now.status(), now.value_or(0));
}

task<absl::Status> visit_often(context& c) {
  while (!c.stopping()) {
    co_await visit(c);
    static_cast<void>(co_await c.after(milliseconds{200}));
  }
  co_return absl::OkStatus();
}

// Each caller alone would see gaps in the count.
TEST(own_calls, of_nodes_processes_and_clients_are_one_history) {
  const sim::run_report report = recorded(
      experiment{}
          .nodes("user", 1, visit_often)
          .process("visitor", visit_often)
          .program("visit", visit<client>)
          .linearizable("visitors", "counter"));
  ASSERT_TRUE(report.ok()) << report.violations.front().sentence;
  std::set<std::pair<std::string, std::string>> seen;
  for (const sim::call_bar& call : report.record->calls)
    seen.emplace(call.caller, call.object());
  for (const char* caller : {"user1", "c1"}) {
    for (const char* object : {"visitors", "visitors (own)"})
      EXPECT_TRUE(seen.contains({caller, object})) << caller << " " << object;
  }
  EXPECT_EQ(verdict_of_file(report), verdict::valid);
}

TEST(own_calls, a_long_record_keeps_the_time_of_its_violation) {
  const auto chatter = [](context& c) -> task<absl::Status> {
    static_cast<void>(co_await c.after(milliseconds{500}));
    for (int i = 0; i < 70'000; ++i)
      c.log("more");
    static_cast<void>(co_await c.stop_requested());
    co_return absl::OkStatus();
  };
  const sim::run_report report =
      recorded(scripted(write_and_lose).nodes("other", 1, chatter).linearizable("*", "register"));
  EXPECT_EQ(std::ranges::count(report.record->log, "calls key/a/x read", &sim::log_line::text), 1);
}

}  // namespace
}  // namespace atomix::testing::own_calls_test
