// SPDX-License-Identifier: Apache-2.0
// For each model, a small correct system passes, and none of its broken twins does.
#include "sim/checker/workload.hpp"
#include "sim/testing/testing.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace atomix::testing::broken_systems_test {
namespace {

using checker::value;

struct store {
  std::int64_t number = 0;
  value last;
  std::vector<value> items;
  bool is_held = false;
};

/// Absent: the system has refused the call.
using reply = std::optional<value>;

/// A kind of call. Each round makes all calls of its system, with the round's number.
struct request {
  const char* f;
  std::function<value(std::int64_t round)> argument;
  std::function<reply(store&, const value& argument)> serve;
};

struct small_system {
  std::string model;
  std::vector<request> round;
  std::optional<value> initial = {};
};

value nothing(std::int64_t /*round*/) {
  return {};
}
value number(std::int64_t round) {
  return round;
}
value step(const char* f, const value& content) {
  return value::of({value::of({value::word(f), "x", content})});
}
std::function<value(std::int64_t)> step_with(const char* f, value (*content)(std::int64_t)) {
  return [=](std::int64_t round) {
    return step(f, content(round));
  };
}
const value& content_of(const value& steps) {
  return steps.items()->front().items()->back();
}

// clang-format off
std::vector<request> of_register() {
  return {{"write", number, [](store& s, const value& v) { s.last = v; return value{}; }},
          {"read", nothing, [](store& s, const value&) { return s.last; }}};
}

std::vector<request> of_transactions(const char* write, const char* read) {
  return {{"txn", step_with(write, number), [](store& s, const value& v) { s.last = content_of(v); return v; }},
          {"txn", step_with(read, nothing), [read](store& s, const value&) { return step(read, s.last); }}};
}

std::vector<request> of_lists() {
  return {{"txn", step_with("append", number), [](store& s, const value& v) { s.items.push_back(content_of(v)); return v; }},
          {"txn", step_with("r", nothing), [](store& s, const value&) { return step("r", value::of(s.items)); }}};
}

std::vector<request> of_counter(const char* read) {
  return {{"add", number, [](store& s, const value& v) { s.number += *v.as<std::int64_t>(); return value{}; }},
          {read, nothing, [](store& s, const value&) { return value{s.number}; }}};
}

std::vector<request> of_map() {
  const auto key_and_content = [](std::int64_t round) { return value::of({"k", round}); };
  return {{"put", key_and_content, [](store& s, const value& v) { s.last = v.items()->back(); return value{}; }},
          {"get", [](std::int64_t) { return value{"k"}; }, [](store& s, const value&) { return s.last; }}};
}

reply insert(store& s, const value& v) {
  s.items.push_back(v);
  return value{};
}

std::vector<request> of_set() {
  return {{"add", number, insert},
          {"read", nothing, [](store& s, const value&) { return value::set_of(s.items); }}};
}

std::vector<request> of_queue() {
  const auto take = [](store& s, const value&) {
    if (s.items.empty()) return value{};
    value first = s.items.front();
    s.items.erase(s.items.begin());
    return first;
  };
  return {{"enqueue", number, insert}, {"dequeue", nothing, take}};
}

std::vector<request> of_lock(const char* acquire, const char* release, bool has_tokens) {
  const auto grant = [has_tokens](store& s, const value&) -> reply {
    if (std::exchange(s.is_held, true)) return std::nullopt;
    return has_tokens ? value{++s.number} : value{};
  };
  const auto give_back = [](store& s, const value&) { s.is_held = false; return value{}; };
  return {{acquire, nothing, grant}, {acquire, nothing, grant},
          {release, has_tokens ? number : nothing, give_back}};
}

std::vector<request> of_bank() {
  const auto order = [](std::int64_t) {
    return value::map_of({{value::word("from"), 0}, {value::word("to"), 1}, {value::word("amount"), 1}});
  };
  return {{"transfer", order, [](store& s, const value&) { ++s.number; return value{}; }},
          {"read", nothing, [](store& s, const value&) { return value::map_of({{0, 1'000 - s.number}, {1, s.number}}); }}};
}

std::vector<request> of_log() {
  const auto append = [](store& s, const value& v) {
    s.items.push_back(value::of({s.items.size(), v}));
    return value{s.items.size() - 1};
  };
  return {{"append", number, append},
          {"read", [](std::int64_t) { return value{0}; }, [](store& s, const value&) { return value::of(s.items); }}};
}

std::vector<small_system> all_systems() {
  const value balances = value::map_of({{0, 1'000}, {1, 0}});
  return {
      {"register", of_register()},
      {"cas-register", of_register()},
      {"multi-register", of_transactions("write", "read")},
      {"mutex", of_lock("acquire", "release", false)},
      {"lock", of_lock("acquire", "release", true)},
      {"election", of_lock("run", "resign", true)},
      {"counter", of_counter("read")},
      {"machine:counter", of_counter("get")},
      {"map", of_map()},
      {"set", of_set()},
      {"queue", of_queue()},
      {"unordered-queue", of_queue()},
      {"list-append", of_lists()},
      {"rw-register", of_transactions("w", "r")},
      {"sequential", of_register()},
      {"set-full", of_set()},
      {"total-queue", {{"enqueue", number, insert},
                       {"drain", nothing, [](store& s, const value&) { return value::of(std::exchange(s.items, {})); }}}},
      {"counter-bounds", of_counter("read")},
      {"bank", of_bank(), balances},
      {"bank:overdraft", of_bank(), balances},
      {"unique-ids", {{"generate", nothing, [](store& s, const value&) { return value{++s.number}; }}}},
      {"log", of_log()}};
}
// clang-format on

enum class flaw : std::uint8_t {
  none,
  stores_nothing,
  answers_a_constant,
  never_answers,
  refuses_all,
  dies_at_once,
};

void end_call(observed& call, const reply& answer, flaw has) {
  if (has == flaw::never_answers) return;
  if (answer && has != flaw::refuses_all) {
    call.returned(*answer);
  } else {
    call.failed();
  }
}

task<absl::Status> serve_own_calls(context& c, const small_system& system, flaw has) {
  if (has == flaw::dies_at_once) co_return absl::InternalError("it cannot start");
  store stored;
  std::map<std::string, reply> first_replies;
  for (std::int64_t round = 1; round <= 5; ++round) {
    for (const request& each : system.round) {
      const value argument = each.argument(round);
      observed call = c.call("it", each.f, argument);
      co_await c.sleep(std::chrono::milliseconds{10});
      if (has == flaw::stores_nothing) stored = {};
      reply answer = each.serve(stored, argument);
      // A transaction that writes must repeat its steps, or its reply would be malformed.
      const bool repeats_steps = argument.items() != nullptr && answer == argument;
      if (has == flaw::answers_a_constant && !repeats_steps)
        answer = first_replies.try_emplace(each.f, answer).first->second;
      end_call(call, answer, has);
    }
  }
  co_return co_await c.stop_requested();
}

result check_system(const small_system& system, flaw has) {
  const auto make = [&] {
    experiment e;
    e.without_cluster().nodes("db", 1, [&](context& c) { return serve_own_calls(c, system, has); });
    return checker::workload::knows(system.model)
               ? e.consistent("it", system.model, {}, system.initial)
               : e.linearizable("it", system.model, system.initial);
  };
  return check(
      make, {.runs = 2, .time = std::chrono::seconds{1}, .faults = "none", .shrink_runs = 0});
}

// All models of machines share one implementation, so one of them stands for the others.
TEST(broken_systems, cover_every_model) {
  std::set<std::string> covered;
  for (const small_system& each : all_systems())
    covered.insert(each.model);
  for (const auto* names : {&checker::model_names(), &checker::workload::names()}) {
    for (const std::string& name : *names)
      EXPECT_TRUE(covered.contains(name) || name.starts_with("machine:")) << name;
  }
}

TEST(broken_systems, have_a_correct_twin_that_passes) {
  for (const small_system& each : all_systems()) {
    const result r = check_system(each, flaw::none);
    EXPECT_TRUE(r.ok()) << each.model << ": " << r;
  }
}

TEST(broken_systems, that_give_wrong_answers_violate_their_model) {
  for (const small_system& each : all_systems()) {
    for (const flaw has : {flaw::stores_nothing, flaw::answers_a_constant}) {
      const result r = check_system(each, has);
      const std::string claim = r.found.value_or(finding{}).claim;
      EXPECT_TRUE(claim.ends_with(" of it"))
          << each.model << ", flaw " << static_cast<int>(has) << ": " << r;
    }
  }
}

TEST(broken_systems, that_give_no_answers_do_not_pass) {
  for (const small_system& each : all_systems()) {
    for (const flaw has : {flaw::never_answers, flaw::refuses_all, flaw::dies_at_once}) {
      const result r = check_system(each, has);
      EXPECT_FALSE(r.ok()) << each.model << ", flaw " << static_cast<int>(has) << ": " << r;
    }
  }
}

}  // namespace
}  // namespace atomix::testing::broken_systems_test
