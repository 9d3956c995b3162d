// SPDX-License-Identifier: Apache-2.0
// The two readings of a history, and which files get which.
#include "sim/checker/check.hpp"
#include "sim/checker/formats/read_history.hpp"
#include "sim/checker/suggestions.hpp"

#include <absl/strings/str_replace.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace atomix::checker::dialects_test {
namespace {

struct told {
  int process;
  std::string type, f, content;  // as EDN and JSON have it
  std::string error = "";
};
using telling = std::vector<told>;

std::string as_edn(const telling& events) {
  std::string text = "[";
  for (const told& e : events) {
    text += "{:process " + std::to_string(e.process) + ", :type :" + e.type + ", :f :" + e.f
            + ", :value " + (e.content.empty() ? "nil" : e.content)
            + (e.error.empty() ? "" : ", :error :" + e.error) + "}\n";
  }
  return text + "]";
}
std::string as_tuples(const telling& events) {
  std::string text;
  for (const told& e : events) {
    text += "[" + std::to_string(e.process) + " :" + e.type + " :" + e.f + " "
            + (e.content.empty() ? "nil" : e.content) + (e.error.empty() ? "" : " :" + e.error)
            + "]\n";
  }
  return text;
}
std::string as_json(const telling& events) {
  std::string text;
  for (const told& e : events) {
    text += R"({"process": )" + std::to_string(e.process) + R"(, "type": ")" + e.type
            + R"(", "f": ")" + e.f + R"(", "value": )" + (e.content.empty() ? "null" : e.content)
            + R"(, "error": )" + (e.error.empty() ? "null" : "\"" + e.error + "\"") + "}\n";
  }
  return text;
}
std::string as_log(const telling& events) {
  std::string text;
  for (const told& e : events) {
    text += "INFO  jepsen.util - " + std::to_string(e.process) + "\t:" + e.type + "\t:" + e.f + "\t"
            + (e.content.empty() ? "nil" : e.content) + (e.error.empty() ? "" : "\t:" + e.error)
            + "\n";
  }
  return text;
}

verdict judge(const std::string& text, const read_options& options = {}) {
  const auto h = read_history(text, "x", options);
  EXPECT_TRUE(h.ok()) << h.status() << "\n" << text;
  return check(*h, **make_model("cas-register"))->answer;
}

const telling write_1{{0, "invoke", "write", "1"}, {0, "ok", "write", "1"}};

telling after_write(const telling& events) {
  telling all = write_1;
  all.insert(all.end(), events.begin(), events.end());
  return all;
}

struct row {
  telling events;
  verdict strict;
  verdict as_knossos;
};

const row rows[] = {
    // A read that returned nil saw nil.
    {{{1, "invoke", "read", ""}, {1, "ok", "read", ""}}, verdict::valid, verdict::valid},
    {after_write({{1, "invoke", "read", ""}, {1, "ok", "read", ""}}),
     verdict::invalid,
     verdict::valid},
    {after_write({{1, "invoke", "read", ""}, {1, "ok", "read", "2"}}),
     verdict::invalid,
     verdict::invalid},
    // A compare-and-set that failed saw another value, unless it says why it failed.
    {after_write({{1, "invoke", "cas", "[1, 2]"}, {1, "fail", "cas", "[1, 2]"}}),
     verdict::invalid,
     verdict::valid},
    {after_write({{1, "invoke", "cas", "[1, 2]"}, {1, "fail", "cas", "[1, 2]", "timed-out"}}),
     verdict::valid,
     verdict::valid},
    {after_write({{1, "invoke", "cas", "[3, 2]"}, {1, "fail", "cas", "[3, 2]"}}),
     verdict::valid,
     verdict::valid},
    // Whatever else failed only did not happen.
    {after_write({{1, "invoke", "read", ""}, {1, "fail", "read", ""}}),
     verdict::valid,
     verdict::valid},
    {after_write(
         {{1, "invoke", "write", "2"},
          {1, "fail", "write", "2"},
          {1, "invoke", "read", ""},
          {1, "ok", "read", "2"}}),
     verdict::invalid,
     verdict::invalid},
};

read_options reading(bool strict) {
  read_options options;
  options.nil = strict ? nil_result::observed : nil_result::unobserved;
  options.failed_cas_observes = strict;
  return options;
}

// With `field` in each event, as our programs write them.
std::string as_edn_with(const std::string& field, const telling& events) {
  return absl::StrReplaceAll(as_edn(events), {{"}", ", " + field + "}"}});
}

TEST(Dialects, WithOptionsAllFormatsGetTheSameVerdict) {
  for (const row& r : rows) {
    for (const std::string& text :
         {as_edn(r.events),
          as_tuples(r.events),
          as_json(r.events),
          as_log(r.events),
          as_edn_with(":model :cas-register", r.events)}) {
      EXPECT_EQ(judge(text, reading(true)), r.strict) << text;
      EXPECT_EQ(judge(text, reading(false)), r.as_knossos) << text;
    }
  }
}

TEST(Dialects, JepsensFilesAreReadByTheRulesOfKnossos) {
  for (const row& r : rows) {
    for (const std::string& text : {as_edn(r.events), as_tuples(r.events), as_json(r.events)})
      EXPECT_EQ(judge(text), r.as_knossos) << text;
  }
}

TEST(Dialects, OurFilesAndConsoleLogsAreReadStrictly) {
  for (const row& r : rows) {
    for (const std::string& text :
         {as_edn_with(":model :cas-register", r.events),
          as_edn_with(":log-index 1", r.events),
          as_log(r.events)})
      EXPECT_EQ(judge(text), r.strict) << text;
  }
}

TEST(Dialects, FlatHistoriesAreReadStrictly) {
  EXPECT_EQ(
      judge(R"({"p":0,"f":"write","a":[1],"call":0,"ret":1}
               {"p":1,"f":"read","a":[],"r":null,"call":2,"ret":3})"),
      verdict::invalid);
}

TEST(Dialects, InEllesTransactionsNilWasSeen) {
  const auto nil_in = [](const std::string& txn) {
    return read_history(as_edn({{1, "invoke", "txn", txn}, {1, "ok", "txn", txn}}), "x")->nil;
  };
  EXPECT_EQ(nil_in("[[:r :x nil]]"), nil_result::observed);
  EXPECT_EQ(nil_in("[[:read :x nil]]"), nil_result::unobserved);
}

TEST(Dialects, TheOtherReadingIsNamedIfItsVerdictDiffers) {
  for (const row& r : rows) {
    for (const bool strict : {false, true}) {
      const std::string text = as_edn(r.events);
      const auto other = verdict_of_other_reading(
          *read_history(text, "x", reading(strict)),
          strict ? r.strict : r.as_knossos,
          **make_model("cas-register"),
          {});
      ASSERT_EQ(other.has_value(), r.strict != r.as_knossos) << text;
      if (!other) continue;
      EXPECT_EQ(other->answer, strict ? r.as_knossos : r.strict) << text;
      EXPECT_EQ(other->explanation.empty(), strict) << text;
    }
  }
}

TEST(Dialects, SuggestedInitialValuesAreQuoted) {
  EXPECT_EQ(for_shell("it's"), "'it'\\''s'");
  const auto h =
      read_history(as_edn({{1, "invoke", "read", ""}, {1, "ok", "read", "\"it's\""}}), "x");
  const auto report = check(*h, **make_model("register"));
  EXPECT_EQ(
      sentence_about(suggest_initial_value(*h, *report, "register", {}).value_or(value{})),
      "It is valid if \"it's\" was there at first: --init '\"it'\\''s\"'");
}

}  // namespace
}  // namespace atomix::checker::dialects_test
