// SPDX-License-Identifier: Apache-2.0
// Every kind of fault reaches users' nodes, and tests can aim faults at roles and tags.
#include "resources/counter/counter.hpp"

#include <absl/strings/match.h>
#include <gtest/gtest.h>

#include <map>

#include "tests/sim/testing/node_programs.hpp"

namespace own_nodes::faults_test {
namespace {

using namespace std::chrono_literals;
using sightings = std::map<std::string, int>;

atomix::task<> echo(std::shared_ptr<atomix::channel> with) {
  for (;;) {
    const auto got = co_await with->receive();
    if (!got.ok() || !with->send(*got).ok()) co_return;
  }
}

atomix::task<> ping(context& c, std::string address, sightings& seen) {
  std::shared_ptr<atomix::channel> peer;
  for (int n = 0; !c.stopping(); ++n) {
    co_await c.sleep(20ms);
    if (!peer) peer = (co_await c.within(1s, c.connect(address))).value_or(nullptr);
    if (!peer || !peer->send(std::to_string(n)).ok()) {
      seen["trouble"] += c.stopping() || c.now() < 200ms ? 0 : 1;
      peer = nullptr;
      continue;
    }
    const auto got = co_await c.within(100ms, peer->receive());
    if (got.ok()) c.require(*got == std::to_string(n), "a channel alters nothing");
    if (got.ok() || c.stopping()) continue;
    ++seen["trouble"];
    peer = nullptr;
  }
}

main_task ping_peers(context& c, sightings& seen) {
  const auto accepting =
      c.on_accept(*c.listen(c.self().address), [&c](auto with) { c.spawn(echo(std::move(with))); });
  c.tag("first", c.name().ends_with('1'));
  for (const atomix::node_address& peer : c.hosts(c.self().role))
    if (peer != c.self()) c.spawn(ping(c, peer.address, seen));
  co_return co_await c.stop_requested();
}

int trouble_with(const std::string& kind, bool are_nodes) {
  sightings seen;
  const auto main = [&seen](context& c) {
    return ping_peers(c, seen);
  };
  simulated::options how = runs_with(kind, 3);
  how.nodes = 1;
  how.clients = 4;
  const auto r = simulated::check(
      [&] { return are_nodes ? servers(4, main) : simulated::experiment{}.process("p", main); },
      how);
  EXPECT_TRUE(r.ok()) << r;
  EXPECT_EQ(r.sums.faults.contains(kind), kind != "none") << r;
  return seen["trouble"];
}

class network_fault : public testing::TestWithParam<const char*> {};

TEST_P(network_fault, hits_the_channels_of_nodes_and_processes) {
  EXPECT_GT(trouble_with(GetParam(), true), 0);
  EXPECT_GT(trouble_with(GetParam(), false), 0);
}

// clang-format off
INSTANTIATE_TEST_SUITE_P(each, network_fault, testing::Values(
    "halves", "isolate", "isolated-leader", "one-way", "bridge", "ring", "chain", "star",
    "leader-sees-few", "partial", "half-open", "clogged", "lossy", "corrupting", "slow-link",
    "firewall"));
// clang-format on

TEST(nodes, have_no_trouble_without_faults) {
  EXPECT_EQ(trouble_with("none", true), 0);
}

TEST(nodes, that_do_nothing_are_hit_by_no_fault_of_network_or_disk) {
  const auto r = check_servers(3, stay, runs_with("halves,lossy,slow-link,fail-sync,slow-disk"));
  EXPECT_TRUE(r.sums.faults.empty()) << r;
}

main_task compare_clocks(context& c, sightings& seen) {
  for (auto last = c.now(); !c.stopping(); last = c.now()) {
    co_await c.sleep(10ms);
    c.require(c.now() >= last, "the clock never goes back");
    seen["leap"] += c.now() - last > 30ms ? 1 : 0;
    ++seen[c.name()];
  }
  co_return absl::OkStatus();
}

TEST(nodes, have_clocks_that_jump_and_run_at_other_speeds) {
  for (const std::string kind : {"none", "clock-jump", "clock-rate", "pause"}) {
    sightings seen;
    const auto r = check_servers(
        2, [&seen](context& c) { return compare_clocks(c, seen); }, runs_with(kind, 3));
    EXPECT_TRUE(r.ok()) << r;
    EXPECT_EQ(seen["leap"] > 0, kind == "clock-jump" || kind == "pause") << kind;
    const int apart = std::abs(seen["server1"] - seen["server2"]);
    EXPECT_TRUE(kind != "none" || apart < 30) << apart;
    EXPECT_TRUE(kind != "clock-rate" || apart > 100) << apart;
  }
}

// Counts in a file, and reports each count. `is_synced`: only after it is durable.
main_task count_in_file(context& c, bool is_synced, std::map<std::string, char>& reported) {
  const std::string path = c.directory() + "/count";
  auto file = c.files().open(path, atomix::raft::open_mode::existing);
  if (!file.ok()) file = c.files().open(path, atomix::raft::open_mode::create);
  if (absl::Status s = c.files().sync_directory(c.directory()); !s.ok()) co_return s;
  const auto stored = (*file)->read(0, 1);
  if (!stored.ok()) co_return stored.status();
  char count = stored->empty() ? '\0' : stored->front();
  c.require(count >= reported[c.name()], "a reported count is durable");
  while (!c.stopping() && count < 120) {
    if (absl::Status s = (*file)->write(0, std::string(1, ++count)); !s.ok()) co_return s;
    if (!is_synced) c.log(std::string(1, count));
    if (absl::Status s = (*file)->sync(); !s.ok()) co_return s;
    c.log(std::string(1, count));
    co_await c.sleep(100ms);
  }
  co_return absl::OkStatus();
}

simulated::experiment_maker counting(bool is_synced, const simulated::node_options& how = {}) {
  return [=] {
    const auto reported = std::make_shared<std::map<std::string, char>>();
    const auto main = [=](context& c) {
      return count_in_file(c, is_synced, *reported);
    };
    const auto note = [reported](const simulated::log_line& line) {
      (*reported)[line.process] = line.text.front();
      return true;
    };
    return simulated::experiment{}
        .without_cluster()
        .nodes("server", 2, main, how)
        .log_invariant("noted", note);
  };
}

TEST(nodes, lose_power_between_two_blocking_calls) {
  const auto right = simulated::check(counting(true), runs_with("all", 200));
  EXPECT_TRUE(right.ok()) << right;
  for (const char* kind : {"struck", "fail-sync", "fail-write", "slow-disk", "blackout"})
    EXPECT_TRUE(right.sums.faults.contains(kind)) << kind;
  EXPECT_TRUE(simulated::check(counting(false), runs_with("kill,stop")).ok());

  simulated::options how = runs_with("struck,halves,kill", 50);
  how.shrink_runs = 500;
  const auto wrong = simulated::check(counting(false), how);
  ASSERT_TRUE(wrong.smallest) << wrong;
  EXPECT_EQ(wrong.found->claim, "a reported count is durable");
  EXPECT_TRUE(absl::StrContains(wrong.smallest->to_string(), "struck          server")) << wrong;
  EXPECT_EQ(simulated::replay(counting(false), wrong.repro).found->at, wrong.shown->at);
}

TEST(nodes, lose_synced_data_only_if_their_role_allows_it) {
  for (const char* kind : {"emptied-disk", "bit-rot", "stray-write"}) {
    const auto refused = simulated::check(counting(true), runs_with(kind));
    EXPECT_TRUE(absl::StrContains(refused.text(), "no role allows it")) << refused;
    const auto hit = simulated::check(counting(true, {.disk_damage = true}), runs_with(kind, 50));
    EXPECT_EQ(hit.found.value_or(simulated::finding{}).claim, "a reported count is durable")
        << kind;
  }
}

TEST(nodes, are_lost_once_and_only_as_a_minority) {
  const auto what = [] {
    return simulated::experiment{}.without_cluster().nodes(
        "server", 3, stay, {.disk_damage = true});
  };
  auto r = simulated::check(what, runs_with("lost-disk", 5));
  EXPECT_EQ(r.sums.faults["lost-disk"], 5U) << r;
}

// Writes from 2.5 s on, while a step harms the disk, until one write and sync succeed.
main_task write_until_done(context& c) {
  const auto file = *c.files().open(c.directory() + "/f", atomix::raft::open_mode::create);
  co_await c.sleep(2500ms);
  atomix::observed write = c.call("r", "write", 1);
  while (!file->write(0, "x").ok()) {
  }
  for (const auto until = c.now() + 500ms; c.now() < until;)
    file->sync().IgnoreError();
  write.returned();
  c.log("written");
  co_return absl::OkStatus();
}

TEST(blocking_calls, delay_outcomes_and_log_lines_and_outlast_faults) {
  const auto read = [](context& c) -> main_task {
    co_await c.sleep(2800ms);
    c.call("r", "read").returned(0);
    c.log("read");
    co_return absl::OkStatus();
  };
  const auto in_order = [is_read = false](const simulated::log_line& line) mutable {
    is_read = is_read || line.text == "read";
    return is_read;
  };
  for (const char* fault : {"slow-disk", "full-disk"}) {
    const auto what = [&] {
      return servers(1, write_until_done)
          .nodes("user", 1, read)
          .step({.fault = fault, .targets = {"server1"}, .length = 1s})
          .linearizable("r", "register", 0)
          .log_invariant("the read comes first", in_order);
    };
    const auto r = simulated::check(what, runs_with("none", 1));
    EXPECT_TRUE(r.ok()) << r;
    EXPECT_TRUE(absl::StrContains(r.text(), "2 acknowledged")) << r;
  }
}

TEST(nodes, that_serve_almost_nothing_or_keep_failing_are_named) {
  const auto stuck = [](context& c) -> main_task {
    for (c.call("r", "write", 1).returned(); !c.stopping(); c.call("r", "write", 2).failed())
      co_await c.sleep(100ms);
    co_return absl::OkStatus();
  };
  const auto idle = simulated::check(
      [&] { return servers(1, stuck).linearizable("r", "register"); }, runs_with("none", 2));
  EXPECT_EQ(idle.found.value_or(simulated::finding{}).claim, simulated::inconclusive_claim) << idle;
  const auto failing = [](context& c) -> main_task {
    co_await c.sleep(1500ms);
    co_return c.stopping() ? absl::OkStatus() : absl::InternalError("again");
  };
  const auto r = check_servers(1, failing, runs_with("none", 1));
  EXPECT_TRUE(absl::StrContains(r.text(), "returned an error after the faults had ended")) << r;
}

TEST(nodes, are_hunted_when_they_get_a_tag) {
  const auto main = [](context& c) -> main_task {
    co_await c.sleep(500ms);
    for (bool leads = c.name() == "server1"; !c.stopping(); co_await c.sleep(300ms)) {
      c.tag("primary", false);
      c.tag("primary", leads);
    }
    co_return absl::OkStatus();
  };
  const auto r = check_servers(3, main, runs_with("hunted-leader"));
  EXPECT_TRUE(r.sums.faults.contains("hunted-leader") && r.sums.faults.contains("kill")) << r;
}

// server2 is elected a second after each of its starts.
main_task take_turns(context& c) {
  c.log("starts");
  co_await c.sleep(1s);
  c.tag("Primary", c.name() == "server2");
  co_await c.sleep(1ms);
  c.log("serves");
  co_return co_await c.stop_requested();
}

std::pair<simulated::result, sightings> run_step(const simulated::fault_step& step) {
  sightings seen;
  const auto what = [&] {
    seen.clear();
    return servers(3, take_turns).step(step).log_invariant("noted", [&](const auto& line) {
      return ++seen[line.process + " " + line.text] > 0;
    });
  };
  return {simulated::check(what, runs_with("none", 1)), seen};
}

TEST(steps, hit_the_node_that_has_just_got_a_tag) {
  auto [r, seen] =
      run_step({.fault = "kill", .targets = {"primary"}, .when = "primary", .times = 2});
  ASSERT_TRUE(r.ok()) << r;
  EXPECT_EQ(seen["server2 starts"], 3);
  EXPECT_EQ(seen["server2 serves"], 1);
  EXPECT_EQ(seen["server1 starts"], 1);
}

TEST(steps, aim_at_tags_roles_and_nodes) {
  EXPECT_EQ(run_step({"stop", {"primary"}}).second["server2 starts"], 2);
  EXPECT_EQ(run_step({"power-cut", {"server3"}}).second["server3 starts"], 2);
  auto each = run_step({.fault = "kill", .targets = {"each-server"}, .length = 100ms, .every = 1s});
  EXPECT_EQ(each.first.sums.faults["kill"], 3U) << each.first;
}

TEST(steps, that_hit_no_node_are_named) {
  const std::pair<simulated::fault_step, const char*> cases[] = {
      {{"kill", {"primery"}}, "no node had the tag 'primery'"},
      {{"kill", {"server7"}}, "step number 1: nobody is called 'server7'; there are server, "},
      {{"kill", {"n1"}}, "nobody is called 'n1'"},
      {{"kil", {"server1"}}, "a step has no key 'kil'"},
      {{"random", {"twin"}}, "it is a fault of a cluster"}};
  for (const auto& [step, words] : cases) {
    const simulated::result r = run_step(step).first;
    EXPECT_TRUE(!r.ok() && absl::StrContains(r.text(), words)) << r;
  }
}

TEST(steps, cut_a_tag_from_the_rest_of_its_role) {
  sightings seen;
  const auto what = [&] {
    return servers(3, [&seen](context& c) { return ping_peers(c, seen); })
        .step({"partition", {"first"}, {"servers"}});
  };
  const auto r = simulated::check(what, runs_with("none", 1));
  EXPECT_TRUE(r.ok() && r.sums.faults.contains("cut") && seen["trouble"] > 0) << r;
}

TEST(nodes, without_faults_never_restart_and_late_ones_must_succeed) {
  int starts = 0;
  bool has_recovered = true;
  const auto what = [&] {
    starts = 0;
    const auto user = [&starts](context& c) {
      c.require(++starts == 1, "it starts once");
      return stay(c);
    };
    const auto late = [&has_recovered](context&) -> main_task {
      co_return has_recovered ? absl::OkStatus() : absl::UnavailableError("no primary");
    };
    return servers(2, stay)
        .nodes("user", 1, user, {.faults = false})
        .nodes("probe", 1, late, {.after_faults = true});
  };
  EXPECT_TRUE(simulated::check(what, runs_with("all", 50)).ok());
  has_recovered = false;
  EXPECT_TRUE(absl::StrContains(simulated::check(what, runs_with("all")).text(), "no primary"));
}

TEST(nodes, use_a_cluster_if_there_is_one) {
  const auto main = [](context& c) -> main_task {
    const auto hits = c.get<atomix::counter>("hits");
    while (!c.stopping()) {
      const auto sum = co_await c.within(2s, hits.increment_and_get());
      if (absl::IsFailedPrecondition(sum.status()))
        c.require(false, "refused", sum.status().ToString());
      co_await c.sleep(100ms);
    }
    co_return absl::OkStatus();
  };
  const auto r = simulated::check(
      [&] { return simulated::experiment{}.nodes("server", 2, main); }, runs_with("all", 30));
  EXPECT_TRUE(r.ok() && r.sums.acknowledged > 1'000) << r;
  EXPECT_TRUE(
      absl::StrContains(check_servers(1, main, runs_with("none")).text(), "needs a cluster"));
}

TEST(kinds_of_faults, can_be_left_out) {
  const auto r = check_servers(3, stay, runs_with("all, -kill,-clock-jump", 50));
  EXPECT_TRUE(r.sums.faults.contains("power-cut")) << r;
  EXPECT_FALSE(r.sums.faults.contains("kill") || r.sums.faults.contains("clock-jump")) << r;
}

}  // namespace
}  // namespace own_nodes::faults_test
