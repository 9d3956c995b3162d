// SPDX-License-Identifier: Apache-2.0
// `atomix::run` for a node of a user's system: no cluster, a list of hosts, datagrams, a history.
#include "actors/run.hpp"
#include "sim/checker/check.hpp"
#include "sim/checker/formats/read_history.hpp"

#include <absl/strings/match.h>

#include <fstream>

#include "tests/actors/running_cluster.hpp"

namespace atomix::production_node_test {
namespace {

using main_task = task<absl::Status>;

run_options alone() {
  return {.name = "b", .handle_signals = false, .without_cluster = true};
}

main_task do_nothing(context&) {
  co_return absl::OkStatus();
}

TEST(ProductionNode, KnowsItsHostsAndSendsDatagrams) {
  run_options options = alone();
  options.hosts = {{"a", "server", "a:1"}, {"b", "user", "b:1"}, {"c", "server", "c:1"}};
  const absl::Status result = run(options, [&](context& c) -> main_task {
    EXPECT_EQ(c.self(), options.hosts[1]);
    EXPECT_EQ(c.hosts("server"), (std::vector{options.hosts[0], options.hosts[2]}));
    const auto socket = c.open_datagrams("127.0.0.1:0").value();
    EXPECT_TRUE(socket->send(socket->address(), "hello").ok());
    const auto got = co_await c.within(long_enough, socket->receive());
    if (!got.ok()) co_return got.status();
    EXPECT_EQ(got->from, socket->address());
    EXPECT_EQ(got->bytes, "hello");
    co_return absl::OkStatus();
  });
  EXPECT_TRUE(result.ok()) << result;
}

TEST(ProductionNode, WrongOptionsAreRefused) {
  const auto expect_refusal = [](const run_options& options, const std::string& cause) {
    const absl::Status result = run(options, do_nothing);
    EXPECT_TRUE(absl::IsInvalidArgument(result) && absl::StrContains(result.message(), cause))
        << result;
  };
  const std::pair<node_address, std::string> wrong[] = {
      {{"a", "server", "b:1"}, "the name of an earlier entry"},
      {{"b", "server", "a:1"}, "the address of 'a'"},
      {{"b", "", "b:1"}, "needs a name and a role"},
      {{"b", "server", "b"}, "has no address"},
      {{"b", "server", "b:0"}, "port 0"}};
  for (const auto& [entry, cause] : wrong) {
    run_options options = alone();
    options.hosts = {{"a", "server", "a:1"}, entry};
    expect_refusal(options, cause);
  }
  const temporary_directory directory;
  run_options options = alone();
  options.history = directory / "missing/history.edn";
  expect_refusal(options, "run_options::history");
  options = alone();
  options.client.servers = {"localhost:1"};
  expect_refusal(options, "without_cluster");
}

// Each call of `life` is one life of the same node.
class production_history : public testing::Test {
 protected:
  void life(const std::function<void(context&)>& calls) {
    run_options options = alone();
    options.history = directory_ / "history.edn";
    const absl::Status result = run(options, [&](context& c) {
      calls(c);
      return do_nothing(c);
    });
    EXPECT_TRUE(result.ok()) << result;
  }

  [[nodiscard]] checker::verdict verdict() const {
    std::ifstream file{directory_ / "history.edn"};
    const std::string text{std::istreambuf_iterator<char>{file}, {}};
    const checker::history calls = checker::read_history(text, "history.edn").value();
    return checker::check(calls, *checker::make_model("cas-register").value()).value().answer;
  }

 private:
  temporary_directory directory_;
};

TEST_F(production_history, KeepsBytesThatAreNotText) {
  life([](context& c) {
    c.call("a", "write", std::string{"\xff"}).returned();
    c.call("a", "read").returned(std::string{"\xff"});
  });
  EXPECT_EQ(verdict(), checker::verdict::valid);
  life([](context& c) { c.call("a", "read").returned(std::string{"\xfe"}); });
  EXPECT_EQ(verdict(), checker::verdict::invalid);
}

TEST_F(production_history, SpansRestartsAndKeepsCallsWithoutAnOutcomeOpen) {
  life([](context& c) {
    observed first = c.call("a", "write", 1);
    const observed unknown = c.call("a", "write", 2);
    first.returned();
    c.call("a", "cas", checker::value::of({1, 5})).failed();
    c.call("a", "read").returned(1);
  });
  life([](context& c) {
    c.call("a", "read").returned(2);
    c.call("another \"key\"", "read").returned();
  });
  EXPECT_EQ(verdict(), checker::verdict::valid);
  life([](context& c) { c.call("a", "read").returned(); });
  EXPECT_EQ(verdict(), checker::verdict::invalid);
}

TEST(ProductionNode, AHistoryThatCannotBeWrittenIsAnError) {
  std::vector<std::string> lines;
  run_options options = alone();
  options.history = "/dev/full";
  options.log = [&lines](std::string_view line) {
    lines.emplace_back(line);
  };
  const absl::Status result = run(options, [](context& c) {
    c.call("a", "write", 1).returned();
    return do_nothing(c);
  });
  EXPECT_TRUE(absl::IsDataLoss(result)) << result;
  EXPECT_EQ(lines, std::vector{std::string{result.message()}});
}

}  // namespace
}  // namespace atomix::production_node_test
