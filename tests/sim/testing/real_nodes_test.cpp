// SPDX-License-Identifier: Apache-2.0
// Users' nodes as real processes: faults hit their traffic, and their calls are checked.
#include "resources/counter/counter.hpp"

#include <absl/strings/match.h>

#include <cstdlib>
#include <filesystem>

#include "tests/sim/testing/node_programs.hpp"

namespace own_nodes::real_test {
namespace {

using namespace std::chrono_literals;
using link = std::shared_ptr<atomix::channel>;

// A run that fails keeps its files in the working directory.
class real_nodes : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_NE(::mkdtemp(place_.data()), nullptr);
    std::filesystem::current_path(place_);
  }
  void TearDown() override {
    std::filesystem::current_path(before_);
    if (!HasFailure()) std::filesystem::remove_all(place_);
  }

  static simulated::result run(const simulated::experiment_maker& what, const char* faults) {
    simulated::options how = runs_with(faults);
    how.time = 3s;
    how.nodes = 1;
    how.clients = 2;
    return simulated::torture(what, how);
  }

 private:
  std::filesystem::path before_ = std::filesystem::current_path();
  std::string place_ = testing::TempDir() + "atomix-real-XXXXXX";
};

// The register is only in memory. A request is a new value, "read", or "late" after a late answer.
main_task forgetful_server(context& c) {
  std::string value;
  int last_number = 0;
  bool has_gap = false;
  bool was_late = false;
  const auto answer = [&](const link& user, const absl::StatusOr<std::string>& request) {
    if (!request.ok()) return;
    was_late |= *request == "late";
    if (*request != "read" && *request != "late") value = *request;
    user->send(value).IgnoreError();
    c.tag("primary", !value.empty() && last_number != 0);
    c.tag("reconnected", has_gap && was_late);
  };
  const auto accepting = c.on_accept(*c.listen(c.self().address), [&](const link& user) {
    c.on_message(user, std::bind_front(answer, user)).detach();
  });
  const auto counting = c.on_datagram(*c.open_datagrams(c.self().address), [&](const auto& got) {
    c.require(got.from == c.hosts("user").front().address, "the source is the sender's address");
    const int before = std::exchange(last_number, std::stoi(got.bytes));
    has_gap |= before != 0 && last_number > before + 5;
    c.sometimes(has_gap, "datagrams are lost");
  });
  co_return co_await c.stop_requested();
}

atomix::task<> read_until_broken(context& c, link server) {
  for (bool was_late = false; !c.stopping(); co_await c.sleep(20ms)) {
    const auto asked = c.now();
    atomix::observed call = c.call("register", "read");
    server->send(was_late ? "late" : "read").IgnoreError();
    const auto got = co_await server->receive();
    c.sometimes(!got.ok(), "the channel breaks");
    if (!got.ok()) co_return;
    call.returned(got->empty() ? atomix::checker::value{} : *got);
    was_late = c.now() - asked > 300ms;
    c.sometimes(was_late, "the channel waits");
  }
}

main_task register_user(context& c) {
  const std::string address = c.hosts("server").front().address;
  const auto socket = *c.open_datagrams(c.self().address);
  const auto ticking = c.call_every(
      10ms, [&, n = 0]() mutable { socket->send(address, std::to_string(++n)).IgnoreError(); });
  for (bool has_written = false; !c.stopping(); co_await c.sleep(20ms)) {
    const auto server = co_await c.connect(address);
    c.sometimes(has_written && !server.ok(), "a dead node refuses channels");
    if (!server.ok()) continue;
    if (!std::exchange(has_written, true)) {
      atomix::observed call = c.call("register", "write", "seven");
      (*server)->send("seven").IgnoreError();
      if ((co_await (*server)->receive()).ok()) call.returned();
    }
    co_await read_until_broken(c, *server);
  }
  co_return absl::OkStatus();
}

TEST_F(real_nodes, a_partition_and_a_kill_by_tag_expose_a_wrong_register) {
  const auto what = [] {
    return servers(1, forgetful_server)
        .nodes("user", 1, register_user)
        .linearizable("register", "register")
        .step({"partition", {"primary"}, {"user"}, "primary", {}, {}, 500ms})
        .step({"kill", {"reconnected"}, {}, "reconnected", {}, {}, 300ms});
  };
  simulated::result r = run(what, "none");
  ASSERT_TRUE(r.found) << r;
  EXPECT_EQ(r.found->claim, "linearizability of register") << r;
  EXPECT_EQ(r.sums.faults, (std::map<std::string, std::uint64_t>{{"cut", 1}, {"kill", 1}}));
  EXPECT_EQ(r.sums.sometimes.size(), 4U);
  for (const auto& [claim, count] : r.sums.sometimes)
    EXPECT_GT(count, 0U) << claim;
  EXPECT_TRUE(std::filesystem::exists(r.report)) << r;
}

// It answers on a second port.
main_task counting_node(context& c) {
  const auto socket = *c.open_datagrams(c.name() + ":0");
  const auto first = *c.open_datagrams(c.self().address);
  const auto answering = c.on_datagram(
      first, [&](const auto& got) { socket->send(got.from, got.bytes).IgnoreError(); });
  for (const auto total = c.get<atomix::counter>("total"); !c.stopping(); co_await c.sleep(20ms)) {
    const auto asked = c.now();
    atomix::observed call = c.call("total", "add", 1);
    call.ended((co_await total.increment_and_get()).status());
    c.tag("counting");
    c.sometimes(c.now() - asked > 300ms, "the session of a node waits");
  }
  co_return absl::OkStatus();
}

main_task asking_process(context& c) {
  const auto socket = *c.open_datagrams(c.self().address);
  const std::string largest(atomix::datagram_socket::bytes_max, c.name().back());
  for (; !c.stopping(); co_await c.sleep(20ms)) {
    socket->send(c.hosts("node").front().address, largest).IgnoreError();
    const auto got = co_await c.within(100ms, socket->receive());
    c.require(!got.ok() || got->bytes == largest, "datagrams arrive whole");
    c.sometimes(got.ok() && got->from.starts_with("node1:"), "a second port answers");
  }
  co_return absl::OkStatus();
}

main_task last_reader(context& c) {
  atomix::observed call = c.call("total", "read");
  const auto total = co_await c.get<atomix::counter>("total").get();
  call.ended(total.status(), total.value_or(0));
  c.sometimes(total.value_or(0) > 0, "the last reader sees the additions");
  co_return total.status();
}

TEST_F(real_nodes, share_a_run_with_a_cluster_and_processes) {
  const auto what = [] {
    return simulated::experiment{}
        .nodes("node", 1, counting_node)
        .nodes("reader", 1, last_reader, {.after_faults = true})
        .process("asking", asking_process)
        .linearizable("total", "counter")
        .step({"partition", {"node"}, {"n1"}, "counting", {}, {}, 500ms})
        .step({"isolate", {"c2"}, {}, {}, {}, 1s, 500ms})
        .step({"partition", {"c1"}, {"c2"}, {}, {}, 2s, 500ms})  // they exchange nothing
        .step({"stop", {"node"}, {}, {}, {}, 2500ms, 100ms});
  };
  const simulated::result r = run(what, "none");
  ASSERT_TRUE(r.ok()) << r;
  EXPECT_EQ(
      r.sums.faults,
      (std::map<std::string, std::uint64_t>{{"client-cut", 1}, {"cut", 1}, {"stop", 1}}));
  EXPECT_EQ(r.sums.sometimes.size(), 3U);
  for (const auto& [claim, count] : r.sums.sometimes)
    EXPECT_GT(count, 0U) << claim;
  EXPECT_GT(r.sums.checked_calls.at("total"), 1U);
}

TEST_F(real_nodes, a_node_that_exits_by_itself_is_a_finding) {
  const auto exiting = [](context& c) -> main_task {
    if (c.name() == "server2") std::_Exit(3);
    co_return co_await c.stop_requested();
  };
  const simulated::result r = run([&] { return servers(2, exiting); }, "none");
  ASSERT_TRUE(r.found) << r;
  EXPECT_EQ(r.found->where, "server2");
  EXPECT_TRUE(absl::StrContains(r.found->sentence, "exited unexpectedly, with 3")) << r;
}

TEST_F(real_nodes, faults_of_the_simulator_are_refused_by_name) {
  const simulated::result r = run([] { return servers(2, stay); }, "kill,clock-jump");
  ASSERT_TRUE(r.found) << r;
  EXPECT_EQ(r.found->sentence, "only the simulator can inject clock-jump");
}

}  // namespace
}  // namespace own_nodes::real_test
