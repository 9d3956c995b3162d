// SPDX-License-Identifier: Apache-2.0
// One history means the same in every format.
#include "sim/checker/check.hpp"
#include "sim/checker/read_history.hpp"
#include "sim/checker/suggestions.hpp"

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

TEST(Dialects, AllFormatsGetTheSameVerdict) {
  read_options knossos;
  knossos.nil = nil_result::unobserved;
  knossos.failed_cas_observes = false;
  for (const row& r : rows) {
    for (const std::string& text :
         {as_edn(r.events), as_tuples(r.events), as_json(r.events), as_log(r.events)}) {
      EXPECT_EQ(judge(text), r.strict) << text;
      EXPECT_EQ(judge(text, knossos), r.as_knossos) << text;
    }
  }
}

TEST(Dialects, AVerdictSaysIfOnlyTheRulesMakeTheDifference) {
  for (const row& r : rows) {
    if (r.strict == verdict::valid) continue;
    const auto h = read_history(as_edn(r.events), "x");
    const std::string options = options_that_excuse(*h, **make_model("cas-register"), {});
    EXPECT_EQ(options.empty(), r.as_knossos == verdict::invalid) << as_edn(r.events);
  }
}

TEST(Dialects, SuggestedInitialValuesAreQuoted) {
  EXPECT_EQ(for_shell("it's"), "'it'\\''s'");
  const auto h =
      read_history(as_edn({{1, "invoke", "read", ""}, {1, "ok", "read", "\"it's\""}}), "x");
  const auto report = check(*h, **make_model("register"));
  EXPECT_EQ(
      suggest_initial_value(*h, *report, "register", {}),
      "It is valid if \"it's\" was there at first: --init '\"it'\\''s\"'");
}

}  // namespace
}  // namespace atomix::checker::dialects_test
