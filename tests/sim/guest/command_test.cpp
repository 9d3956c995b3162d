// SPDX-License-Identifier: Apache-2.0
// Guests in an experiment, beside other nodes and a cluster, under all faults.
#include "sim/testing/command.hpp"

#include "sim/testing/search.hpp"

#include "resources/counter/counter.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <set>
#include <string>

namespace atomix::testing::command_test {
namespace {

task<> count_once(client& c) {
  observed call = c.call("count", "add-and-get", 1);
  const auto sum = co_await c.get<counter>("count").add_and_get(1);
  call.ended(sum.status(), sum.value_or(0));
}

options few_runs(std::size_t runs) {
  return {.runs = runs, .time = std::chrono::seconds{6}, .shrink_runs = 0, .directory = ""};
}

TEST(command, runs_beside_a_cluster_and_faults_wait_until_it_is_ready) {
  std::size_t early_starts = 0;
  const auto make = [&early_starts] {
    return experiment{}
        .program("count", count_once)
        .linearizable("count", "counter")
        .nodes(
            "slow",
            1,
            command(
                "echo begins; sleep 3; echo ready; sleep 1000", {.ready = "ready", .folder = "/"}))
        .log_invariant(
            "it is only counted",
            [&early_starts, is_ready = false, starts = 0](const log_line& line) mutable {
              is_ready = is_ready || line.text == "ready";
              if (!is_ready && line.text == "begins" && ++starts > 1) ++early_starts;
              return true;
            });
  };
  const result r = check(make, few_runs(10));
  ASSERT_TRUE(r.ok()) << r;
  EXPECT_EQ(early_starts, 0U);
  EXPECT_GT(r.sums.guests.at("starts"), r.runs);
  EXPECT_GT(r.sums.checked_calls.at("count"), 100U);
}

TEST(command, faults_of_disks_and_clocks_reach_it) {
  const auto make = [] {
    const char* const script =
        "while :; do a=$(date +%s); sleep 0.2; b=$(date +%s); [ $((b - a)) -gt 2 -o $b -lt $a ] && "
        "echo Leap; "
        "dd if=/dev/zero of=/data/f bs=64k count=1 oflag=append conv=notrunc,fsync status=none; "
        "done";
    return experiment{}.without_cluster().nodes("writer", 1, command(script, {.folder = "/"}));
  };
  for (const auto& [fault, sign] :
       {std::pair{"fail-sync", "fsync failed"},
        {"fail-write", "Input/output error"},
        {"full-disk", "No space left"},
        {"clock-jump", "Leap"}}) {
    options how = few_runs(20);
    how.faults = fault;
    const auto is_quiet = [text = sign](const log_line& line) {
      return !line.text.contains(text);
    };
    const result r =
        check([&] { return make().log_invariant("nothing is noticed", is_quiet); }, how);
    EXPECT_EQ(r.found.value_or(finding{}).claim, "nothing is noticed") << fault << "\n" << r;
  }
}

// The sync of "x" fails. Then "y" is written beside it, and synced.
constexpr const char* writer_after_failed_sync = R"sh(
put() { printf $1 | dd of=/data/f bs=1 seek=$2 conv=notrunc,fsync status=none; }
[ -e /data/f ] && echo "found $(cat /data/f)" && sleep 1000
put o 0 && sync /data && sleep 2
put x 0 || put y 1
sleep 1000)sh";

TEST(command, a_write_saves_what_a_failed_sync_has_left_in_its_page) {
  using std::chrono::seconds;
  std::set<std::string> lines;
  const auto make = [&lines] {
    return experiment{}
        .without_cluster()
        .nodes("writer", 1, command(writer_after_failed_sync, {.folder = "/"}))
        .step({.fault = "fail-sync", .targets = {"writer"}, .at = seconds{1}})
        .step({.fault = "power-cut", .targets = {"writer"}, .at = seconds{4}})
        .log_invariant("it is only noted", [&lines](const log_line& line) {
          lines.emplace(line.text);
          return true;
        });
  };
  options how = few_runs(1);
  how.faults = "none";
  const result r = check(make, how);
  ASSERT_TRUE(r.ok()) << r;
  EXPECT_TRUE(lines.contains("found xy")) << ::testing::PrintToString(lines);
  EXPECT_TRUE(lines.contains("dd: fsync failed for '/data/f': Input/output error"));
}

constexpr const char* python_peer = R"sh(exec /usr/bin/python3 -c "
import socket, time
port = socket.socket(type=socket.SOCK_DGRAM)
port.bind(('', 9))
listener = socket.create_server(('', 7))
time.sleep(1)
with socket.create_connection(('program1', 7000)) as dialled:
    dialled.sendall(b'from the guest')
    print(dialled.makefile().read())
with listener.accept()[0] as accepted:
    accepted.sendall(accepted.makefile('rb').read(3000000).upper())
data, sender = port.recvfrom(99)
port.sendto(data.upper(), sender)
print('connect:', socket.socket().connect_ex(('program1', 7001)))
time.sleep(1000)")sh";

task<absl::Status> talk_to_guest(context& c) {
  const auto listener = c.listen(c.self().address).value();
  std::shared_ptr<channel> guest = (co_await listener->accept()).value();
  const std::string greeting = (co_await guest->receive()).value();
  c.require(guest->send("got: " + greeting).ok(), "it sends");
  guest.reset();
  guest = (co_await c.connect("guest1:7")).value();
  c.require(guest->send(std::string(3'000'000, 'x')).ok(), "it sends");
  std::string all;
  for (auto more = co_await guest->receive(); more.ok(); more = co_await guest->receive())
    all += *more;
  c.require(all == std::string(3'000'000, 'X'), "all bytes come back");
  const auto refused = co_await c.connect("guest1:8");
  c.require(!refused.ok(), "a closed port refuses");
  const auto port = c.open_datagrams("0.0.0.0:0").value();
  c.require(port->send("guest1:9", "datagram").ok(), "it sends");
  const datagram answer = (co_await port->receive()).value();
  c.log(answer.bytes + " from " + answer.from);
  co_return co_await c.stop_requested();
}

TEST(command, talks_to_a_program_on_a_context) {
  std::set<std::string> lines;
  const auto make = [&lines] {
    return experiment{}
        .without_cluster()
        .nodes("program", 1, talk_to_guest)
        .nodes("guest", 1, command(python_peer, {.folder = "/"}))
        .log_invariant("it is only read", [&lines](const log_line& line) {
          lines.emplace(line.text);
          return true;
        });
  };
  options how = few_runs(3);
  how.faults = "none";
  const result r = check(make, how);
  ASSERT_TRUE(r.ok()) << r;
  EXPECT_EQ(
      lines,
      (std::set<std::string>{
          "got: from the guest", "DATAGRAM from guest1:9", "connect: 111", "is ended by SIGTERM"}));
}

TEST(command, a_search_aims_a_crash_between_two_renames) {
  const auto make = [] {
    const char* const script =
        "cd /data; [ -e moved ] && echo BUG; echo ready; touch file; "
        "while :; do sleep 2; mv file moved; mv moved file; done";
    return experiment{}.without_cluster().nodes(
        "db", 1, command(script, {.ready = "^ready", .never = "^BUG", .folder = "/"}));
  };
  options how = few_runs(1);
  how.faults = "kill";
  const search_result found = search(make, how, {.budget = {}, .runs = 40});
  ASSERT_EQ(found.groups.size(), 1U) << found;
  EXPECT_FALSE(found.ok());
  EXPECT_EQ(found.groups.front().title, "output that must never come: db: BUG");
  EXPECT_NE(found.text().find("db1 was killed"), std::string::npos) << found;

  const search_result known = search(make, how, {.budget = {}, .runs = 40, .known = {"BUG"}});
  EXPECT_TRUE(known.ok()) << known;
  EXPECT_EQ(known.groups.front().runs, found.groups.front().runs);
}

// The code of docs/use/search.md.
TEST(command, a_search_passes_a_correct_system) {
  const auto my_system = [] {
    const char* const script = "echo ready; while :; do sleep 2; echo works; done";
    return experiment{}.without_cluster().nodes(
        "db", 1, command(script, {.ready = "^ready", .folder = "/"}));
  };
  const testing::search_result r = testing::search(my_system, {.jobs = 2}, {.runs = 20});
  ASSERT_TRUE(r.ok()) << r;
  EXPECT_EQ(r.overall.runs, 20U);
  EXPECT_GT(r.progress.back().hit_places, 0U);
}

TEST(command, a_mistake_is_reported) {
  const result r = check([] {
    return experiment{}.without_cluster().nodes("db", 1, command("true", {.calls = "map"}));
  });
  EXPECT_NE(
      r.text().find("the role 'db' cannot run: calls: there is no workload 'map'"),
      std::string::npos)
      << r;
}

}  // namespace
}  // namespace atomix::testing::command_test
