// SPDX-License-Identifier: Apache-2.0
// A client of a cluster of guests. It answers the calls of the workloads register, lock and queue,
// or takes turns as a leader.
#include <absl/strings/str_cat.h>
#include <atomix/client.hpp>
#include <atomix/election.hpp>
#include <atomix/leadership.hpp>
#include <atomix/lock.hpp>
#include <atomix/queue.hpp>
#include <atomix/store.hpp>
#include <atomix/value.hpp>
#include <nlohmann/json.hpp>

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <iostream>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

namespace {

using nlohmann::json;

constexpr std::chrono::seconds timeout{2};

json answer_to(const absl::Status& result) {
  if (result.ok()) return {{"type", "ok"}};
  std::puts(result.ToString().c_str());
  return {{"type", atomix::certainty_of(result) == atomix::certainty::not_done ? "fail" : "info"}};
}

template <class T, class Show>
json answer_of(const atomix::future<T>& call, const Show& show) {
  const auto result = call.get_for(timeout);
  if (!result) return {{"type", "info"}};
  return result->ok() ? json{{"type", "ok"}, {"value", show(**result)}}
                      : answer_to(result->status());
}

// The values are decimal texts in etcd's store, so that clients of etcd's port share the registers.
json use_register(const atomix::store<std::string>& store, const json& call) {
  const std::string key = call["key"];
  const json& value = call["value"];
  if (call["f"] == "read") {
    return answer_of(store.get(key), [](const auto& found) {
      return found ? json::parse(found->value) : json{};
    });
  }
  if (call["f"] == "write")
    return answer_of(store.put(key, value.dump()), [](auto) { return json{}; });
  return answer_of(
      store.txn()
          .when(atomix::stored_key(key).value() == value[0].dump())
          .then()
          .put(key, value[1].dump())
          .commit(),
      [](const auto& done) { return done.succeeded; });
}

json use_lock(const atomix::lock& lock, const json& call) {
  if (call["f"] == "release")
    return answer_of(lock.release(), [](bool was_held) { return was_held; });
  return answer_of(lock.try_acquire(), [](const auto& grant) { return grant.has_value(); });
}

json use_queue(const atomix::queue<int>& queue, const json& call) {
  if (call["f"] == "enqueue") {
    const std::optional<absl::Status> added = queue.offer(call["value"]).get_for(timeout);
    return added ? answer_to(*added) : json{{"type", "info"}};
  }
  // A poll that is dropped after a timeout puts its element back, which the workload's queue never
  // does. So all are kept.
  static std::vector<atomix::future<std::optional<int>>> polls;
  return answer_of(polls.emplace_back(queue.poll()), [](std::optional<int> first) {
    return first ? json(*first) : json{};
  });
}

// Each leader writes its fencing token a few times. It ignores errors and the request to stop, so
// only the fence keeps it from replacing a later token.
void write_tokens(const atomix::value<std::uint64_t>& last, const atomix::fenced_grant& grant) {
  const std::uint64_t token = grant.token().value();
  const auto fenced = last.under(grant);
  std::mutex mutex;
  std::unique_lock lock{mutex};
  std::condition_variable pause;
  for (int round = 0; round < 10; ++round) {
    const auto before = fenced.get_and_set(token).get();
    if (before.ok() && *before > token)
      std::puts(absl::StrCat("WRONG: token ", token, " has replaced ", **before).c_str());
    pause.wait_for(lock, std::chrono::milliseconds{200}, [] { return false; });
  }
}

int lead(atomix::client& client) {
  atomix::leadership turns{
      client.get<atomix::election>("leader"),
      "a candidate",
      [last = client.get<atomix::value<std::uint64_t>>("last token")](
          const std::stop_token&, const atomix::fenced_grant& grant) {
        write_tokens(last, grant);
      }};
  std::puts(("WRONG: the leadership has ended: " + turns.ended().get().ToString()).c_str());
  return 1;
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  const std::string workload = argv[1];
  const atomix::client_options options{
      .servers = {"db1:7001", "db2:7001", "db3:7001"},
      .cluster = "",
      .session_timeout = std::chrono::seconds{3},
      .reopen_session = workload != "lock",
      .tls = {"/data/own.pem", "/data/own.key", "/data/ca.pem"}};
  absl::StatusOr<atomix::client> client = atomix::client::connect(options);
  for (; !client.ok(); client = atomix::client::connect(options))
    std::puts(client.status().ToString().c_str());
  // The workload frees a lock only when its holder has ended.
  client->on_state_change([&options](atomix::session_state state) {
    if (state == atomix::session_state::expired && !options.reopen_session) std::_Exit(0);
  });
  std::puts("ready");
  if (workload == "lead") return lead(*client);
  for (std::string line; std::getline(std::cin, line);) {
    const json call = json::parse(line);
    const std::string name = workload + "/" + call["key"].get<std::string>();
    const json answer = workload == "lock" ? use_lock(client->get<atomix::lock>(name), call)
                        : workload == "queue"
                            ? use_queue(client->get<atomix::queue<int>>(name), call)
                            : use_register(client->get<atomix::store<std::string>>("etcd"), call);
    std::puts(answer.dump().c_str());
  }
}
