// SPDX-License-Identifier: Apache-2.0
// What a context offers to a protocol: tasks with deadlines, callbacks, datagrams, and limits.
#include <absl/cleanup/cleanup.h>
#include <absl/strings/match.h>
#include <gtest/gtest.h>

#include <set>
#include <vector>

#include "tests/sim/testing/node_programs.hpp"

namespace own_nodes::context_test {
namespace {

using namespace std::chrono_literals;
using link = std::shared_ptr<atomix::channel>;

void expect_success(const atomix::program_function& main, std::size_t count = 1) {
  int returned = 0;
  const auto counted = [&](context& c) -> main_task {
    const absl::Status result = co_await main(c);
    returned += result.ok() ? 1 : 0;
    co_return result;
  };
  const auto r = check_servers(count, counted, runs_with("none", 3));
  EXPECT_TRUE(r.ok()) << r;
  EXPECT_GT(returned, 0);
}

// Both ends of a channel within one node.
atomix::task<std::pair<link, link>> loop_back(context& c) {
  const auto listener = *c.listen("127.0.0.1:9");
  const link near = *co_await c.connect("localhost:9");
  const link far = *co_await listener->accept();
  co_return std::pair{near, far};
}

atomix::task<absl::StatusOr<std::string>> read_one(link from, bool& is_destroyed) {
  const absl::Cleanup note = [&is_destroyed] {
    is_destroyed = true;
  };
  co_return co_await from->receive();
}

TEST(within, destroys_a_late_task_first_and_loses_no_message) {
  expect_success(
      [](context& c) -> main_task {
        const auto [near, far] = co_await loop_back(c);
        bool is_destroyed = false;
        const auto late = co_await c.within(1s, read_one(far, is_destroyed));
        EXPECT_TRUE(absl::IsCancelled(late.status()) && is_destroyed);
        near->send("kept").IgnoreError();
        const auto in_time = co_await c.within(1s, read_one(far, is_destroyed));
        EXPECT_EQ(in_time.value_or(""), "kept");
        co_return absl::OkStatus();
      },
      2);  // each node has a loopback of its own
}

atomix::task<int> slow_number(context& c) {
  co_await c.sleep(5ms);
  co_return 7;
}

main_task fail() {
  co_return absl::DataLossError("torn");
}

TEST(spawn, delivers_values_and_errors) {
  expect_success([](context& c) -> main_task {
    const atomix::future<int> number = c.spawn(slow_number(c));
    const atomix::future<void> error = c.spawn(fail());
    c.spawn(slow_number(c)).cancel();
    const auto seven = co_await number;
    EXPECT_EQ(seven.value_or(0), 7);
    EXPECT_TRUE(absl::IsDataLoss(error.get()));
    co_return co_await c.within(std::chrono::hours::max(), c.sleep(1s));
  });
}

TEST(timers, end_with_their_handles) {
  expect_success([](context& c) -> main_task {
    std::vector<std::string> called;
    static_cast<void>(c.call_after(1ms, [&] { called.emplace_back("dropped"); }));
    c.call_after(2ms, [&] { called.emplace_back("detached"); }).detach();
    atomix::callback_handle ticks;
    ticks = c.call_every(100ms, [&] {
      called.emplace_back("tick");
      if (called.size() == 3) ticks.cancel();
    });
    c.call_after(2s, [] { ADD_FAILURE() << "a timer outlives its program"; }).detach();
    co_await c.sleep(1s);
    EXPECT_EQ(called, (std::vector<std::string>{"detached", "tick", "tick"}));
    co_return absl::OkStatus();
  });
}

TEST(timers, that_throw_fail_the_test) {
  const auto main = [](context& c) {
    c.call_after(1ms, [] { throw std::runtime_error("boom"); }).detach();
    return stay(c);
  };
  EXPECT_TRUE(absl::StrContains(check_servers(1, main, runs_with("none")).text(), "threw: boom"));
}

TEST(on_message, hands_over_to_another_callback_without_a_loss) {
  expect_success([](context& c) -> main_task {
    auto ends = co_await loop_back(c);
    std::string heard;
    atomix::callback_handle reading;
    const auto rest = [&](const absl::StatusOr<std::string>& got) {
      heard += got.value_or("!");
    };
    reading = c.on_message(ends.second, [&](const absl::StatusOr<std::string>& got) {
      heard += "<" + *got + ">";
      reading = c.on_message(ends.second, rest);
    });
    for (const char* text : {"a", "b", "c"})
      ends.first->send(text).IgnoreError();
    ends.first = nullptr;
    co_await c.sleep(1s);
    EXPECT_EQ(heard, "<a>bc!");
    co_return absl::OkStatus();
  });
}

TEST(channels, refuse_to_send_while_too_much_waits) {
  const auto main = [](context& c) -> main_task {
    const auto [near, far] = co_await loop_back(c);
    const std::string large(atomix::channel::message_bytes_max, 'x');
    int sent = 0;
    while (sent < 20 && near->send(large).ok())
      ++sent;
    EXPECT_EQ(sent, 8);
    co_await c.sleep(1s);
    co_return near->send(large);
  };
  const auto r = check_servers(1, main, runs_with("none", 1));
  EXPECT_TRUE(r.ok()) << r;
}

TEST(nodes, listen_only_at_their_own_addresses) {
  expect_success([](context& c) -> main_task {
    EXPECT_TRUE(absl::IsInvalidArgument(c.listen("elsewhere:1").status()));
    EXPECT_TRUE(absl::IsInvalidArgument(c.open_datagrams("elsewhere:1").status()));
    const auto socket = *c.open_datagrams(c.self().address);
    EXPECT_TRUE(absl::IsAlreadyExists(c.open_datagrams(c.self().address).status()));
    EXPECT_TRUE(absl::IsInvalidArgument(socket->send("server1:1", std::string(70'000, 'x'))));
    co_return absl::OkStatus();
  });
}

struct datagram_fates {
  int lost = 0;
  int repeated = 0;
  int overtaken = 0;
};

main_task exchange_numbers(context& c, datagram_fates& fates) {
  const auto socket = *c.open_datagrams(c.self().address);
  const std::string peer = c.hosts("server")[c.name() == "server1" ? 1 : 0].address;
  std::set<int> heard;
  const auto hearing = c.on_datagram(socket, [&](const atomix::datagram& got) {
    EXPECT_EQ(got.from, peer);
    const int number = std::stoi(got.bytes);
    fates.overtaken +=
        !heard.empty() && number < *heard.rbegin() && !heard.contains(number) ? 1 : 0;
    fates.repeated += heard.insert(number).second ? 0 : 1;
  });
  for (int number = 0; number < 1'000; ++number) {
    co_await c.sleep(5ms);
    socket->send(peer, std::to_string(number)).IgnoreError();
  }
  (co_await c.stop_requested()).IgnoreError();
  fates.lost += 1'000 - static_cast<int>(heard.size());
  co_return absl::OkStatus();
}

datagram_fates fates_with(const std::string& faults) {
  datagram_fates fates;
  const auto r = check_servers(
      2, [&fates](context& c) { return exchange_numbers(c, fates); }, runs_with(faults));
  EXPECT_TRUE(r.ok()) << r;
  return fates;
}

TEST(datagrams, are_lost_repeated_and_reordered_by_faults) {
  const datagram_fates calm = fates_with("none");
  EXPECT_EQ(calm.lost + calm.repeated, 0);
  const datagram_fates lossy = fates_with("lossy");
  EXPECT_TRUE(lossy.lost > 0 && lossy.repeated > 0 && lossy.overtaken > 0);
  EXPECT_GT(fates_with("one-way").lost, 0);
}

TEST(rarely, is_true_in_some_runs_and_never_after_the_faults) {
  std::vector<int> times;
  const auto main = [&times](context& c) -> main_task {
    times.push_back(0);
    while (!c.stopping()) {
      const bool is_rare = c.rarely("a short write");
      times.back() += is_rare ? 1 : 0;
      c.require(!is_rare || c.now() < 10'100ms, "it ends with the faults");
      co_await c.sleep(10ms);
    }
    co_return absl::OkStatus();
  };
  EXPECT_TRUE(check_servers(1, main, runs_with("none", 20)).ok());
  EXPECT_GT(std::ranges::count(times, 0), 3);
  EXPECT_GT(std::ranges::max(times), 20);
}

TEST(roles, with_mistakes_are_refused) {
  const std::pair<simulated::experiment, const char*> cases[] = {
      {servers(0, stay), "has no nodes"},
      {servers(41, stay), "at most 40 nodes"},
      {servers(1, stay).nodes("Server", 1, stay), "is there twice"},
      {servers(1, stay).nodes("my role", 1, stay), "must begin with a letter"},
      {servers(1, stay).linearizable("r", "regster"), "the model of 'r': "},
      {servers(1, stay).process("p", stay), "without a cluster"}};
  for (const auto& one : cases) {
    const auto r = simulated::check([&one] { return one.first; }, runs_with("none"));
    EXPECT_TRUE(absl::StrContains(r.text(), one.second)) << r;
  }
}

}  // namespace
}  // namespace own_nodes::context_test
