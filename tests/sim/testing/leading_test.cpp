// SPDX-License-Identifier: Apache-2.0
// Leaders and shards under faults: their functions do not overlap, and fenced writes stay inside
// their grants. Each claim has a control that must fail.
#include "resources/leadership/shards.hpp"

#include <absl/cleanup/cleanup.h>
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <gtest/gtest.h>

#include "tests/sim/testing/failures.hpp"

namespace bank::leading_test {
namespace {

using atomix::context;
using atomix::fenced_grant;
using std::chrono::milliseconds;

constexpr const char* no_overlap = "no two functions run at once";
constexpr const char* inside_grants = "writes stay inside their grants";

/// Takes each deposit as a write for a role, with the token of its grant as the amount. A token is
/// the log index of its grant.
struct write_log {
  static constexpr std::string_view type_name = machine::type_name;
  using commands = op_list<proto::Deposit>;

  void apply(commit_context& c, const proto::Deposit& op) {
    auto& [token, index] = last_writes[op.account()];
    const auto now = static_cast<std::uint64_t>(op.cents());
    has_stray_write = has_stray_write || now < token || (now > token && index >= now);
    token = now;
    index = c.index().value();
  }
  auto state() { return std::tie(last_writes, has_stray_write); }

  std::map<std::string, std::pair<std::uint64_t, std::uint64_t>> last_writes;
  bool has_stray_write = false;
};

struct conduct {
  bool is_fenced = true;
  milliseconds lingers{0};  ///< how long a function goes on after the stop request
  bool forbids_overlap = true;
  bool is_one_run = false;  ///< so it need not meet each case
};

using running_roles = std::map<std::string, int>;

// A step is shorter than a tenth of the shortest session timeout.
atomix::task<> work(
    context& c,
    conduct how,
    std::shared_ptr<running_roles> running,
    std::string role,
    std::pair<std::stop_token, fenced_grant> turn) {
  constexpr milliseconds step{40};
  const auto& [stop, grant] = turn;
  c.require(++(*running)[role] == 1 || !how.forbids_overlap, no_overlap, role);
  const absl::Cleanup ends = [&] {
    --(*running)[role];
  };
  const auto plain = c.get<handle>("writes");
  const handle writes = how.is_fenced ? atomix::fenced(plain, grant) : plain;
  const auto token = static_cast<std::int64_t>(grant.token().value());
  const auto ignore = [](const auto&) {
  };
  for (milliseconds late{0}; late <= how.lingers && !c.stopping() && !c.random().chance(1, 200);) {
    if (c.random().chance(1, 8)) writes.deposit(role, token).then(ignore);
    co_await c.sleep(step);
    if (stop.stop_requested()) late += step;
  }
  if (how.is_one_run) co_return;
  c.sometimes(stop.stop_requested() && !grant.is_held(), "a leader loses its grant");
  c.sometimes(stop.stop_requested() && grant.is_held() && !c.stopping(), "a shard is handed over");
}

atomix::task<absl::Status> lead(context& c, conduct how, std::shared_ptr<running_roles> running) {
  const auto as = [&](const std::string& role) {
    return [&c, how, running, role](const std::stop_token& stop, const fenced_grant& grant) {
      return c.spawn(work(c, how, running, role, {stop, grant}));
    };
  };
  atomix::group_membership member;
  member.id = c.name();
  const atomix::leadership by_lock{c.get<atomix::lock>("lock"), as("lock")};
  const atomix::leadership by_vote{c.get<atomix::election>("election"), c.name(), as("election")};
  const atomix::leadership by_group{c.get<atomix::group>("group"), member, as("group")};
  const auto own = [as](std::size_t shard, const std::stop_token& stop, const fenced_grant& grant) {
    return as(absl::StrCat("shard ", shard))(stop, grant);
  };
  const atomix::shards part{c.get<atomix::group>("workers"), {4, c.name()}, own};
  const std::vector ends{by_lock.ended(), by_vote.ended(), by_group.ended(), part.ended()};
  // In some runs a member never starts, so the cluster never gets groups, or their version 1.
  const auto note_refusal = [&] {
    const absl::Status why = by_group.last_error();
    if (absl::StrContains(why.message(), "cannot use 'type group'")) (*running)["no groups"] = 1;
    if (absl::StrContains(why.message(), "version 1 of group")) (*running)["refusal"] = 1;
  };
  const auto notes = c.call_every(milliseconds{500}, note_refusal);
  static_cast<void>(co_await c.stop_requested());
  for (const atomix::leadership* each : {&by_lock, &by_vote, &by_group})
    each->stop();
  part.stop();
  for (const atomix::future<void>& each : ends)
    if (const absl::Status ended = co_await each; !ended.ok()) co_return ended;
  co_return absl::OkStatus();
}

// However the faults have left them, all roles get a function again.
simulated::task<absl::Status> all_roles_run(std::shared_ptr<running_roles> running) {
  const bool is_group_refused = std::exchange((*running)["refusal"], 0) != 0;
  std::vector<std::string> roles{"lock", "election"};
  if (std::exchange((*running)["no groups"], 0) == 0) {
    roles.insert(roles.end(), {"shard 0", "shard 1", "shard 2", "shard 3"});
    if (!is_group_refused) roles.emplace_back("group");
  }
  for (const std::string& role : roles)
    if ((*running)[role] == 0) co_return absl::UnavailableError(role + " is idle");
  co_return absl::OkStatus();
}

simulated::result check(
    conduct how, const std::string& faults, simulated::options options = seeds(30)) {
  options.faults = faults;
  options.shrink_runs = 0;
  std::vector<std::weak_ptr<running_roles>> captured;
  const auto what = [how, &captured] {
    const auto running = std::make_shared<running_roles>();
    captured.push_back(running);
    return simulated::experiment{}
        .invariant<write_log>(inside_grants, [](const write_log& m) { return !m.has_stray_write; })
        .process("leader", [=](context& c) { return lead(c, how, running); })
        .in_the_end([running](simulated::client&) { return all_roles_run(running); });
  };
  simulated::result r = simulated::check(what, options);
  std::erase_if(captured, [](const auto& each) { return each.expired(); });
  EXPECT_EQ(captured.size(), 0U) << "runs have left their functions behind";
  return r;
}

constexpr const char* faults_without_pauses =
    "all,-pause,-client-paused,-stall,-hunted-newcomer,-clock-jump,-clock-rate";

TEST(leading, functions_that_stop_in_time_do_not_overlap) {
  const simulated::result r = check({}, faults_without_pauses);
  EXPECT_TRUE(r.ok()) << r;
}

// The cluster turns the type of groups on only after the first calls were refused.
TEST(leading, members_stand_again_when_their_feature_is_on) {
  simulated::options one = seeds(1);
  one.seed = 483;
  const simulated::result r = check({.is_one_run = true}, faults_without_pauses, one);
  EXPECT_TRUE(r.ok()) << r;
}

TEST(leading, functions_that_stop_late_overlap) {
  const simulated::result r = check({.lingers = milliseconds{8'000}}, "client-cut");
  EXPECT_EQ(r.found.value_or(simulated::finding{}).claim, no_overlap) << r;
}

TEST(leading, fenced_writes_stay_inside_their_grants) {
  simulated::options longer = seeds(15);
  longer.time = std::chrono::seconds{20};  // faults can fill a shorter run
  const simulated::result r = check({true, milliseconds{3'000}, false}, "all", longer);
  EXPECT_TRUE(r.ok()) << r;
}

TEST(leading, plain_writes_leave_their_grants) {
  const simulated::result r = check({false, milliseconds{3'000}, false}, "client-paused");
  EXPECT_EQ(r.found.value_or(simulated::finding{}).claim, inside_grants) << r;
}

}  // namespace
}  // namespace bank::leading_test
