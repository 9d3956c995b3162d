// SPDX-License-Identifier: Apache-2.0
/// \file A store of numbers on one node, which forgets them in a crash, and nodes that use it.
#pragma once

#include "sim/testing/testing.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_split.h>

#include <chrono>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace atomix::testing::small_store {

/// Answers "ID KEY" and "ID KEY VALUE" with "ID VALUE", and a repeated request as before.
inline task<absl::Status> serve(context& c) {
  const std::shared_ptr<datagram_socket> socket = *c.open_datagrams(c.self().address);
  std::map<std::string, std::string> values;
  std::map<std::string, std::string> answers;
  c.tag("primary");
  c.log("serves <b>all</b> keys");
  const auto answer = [&](const datagram& got) {
    const std::vector<std::string> words = absl::StrSplit(got.bytes, ' ');
    if (words.size() < 2) return;
    std::string& held = values.try_emplace(words[1], "0").first->second;
    if (words.size() == 3 && !answers.contains(words[0])) held = words[2];
    socket->send(got.from, answers.try_emplace(words[0], words[0] + " " + held).first->second)
        .IgnoreError();
  };
  const callback_handle listening = c.on_datagram(socket, answer);
  static_cast<void>(co_await c.stop_requested());
  co_return absl::OkStatus();
}

/// Reads and writes two keys, and waits 5 ms for each answer. Each value is written once.
/// With `reads_first`, a call without an answer is followed by a read.
inline task<absl::Status> use(context& c, bool reads_first) {
  const std::shared_ptr<datagram_socket> socket = *c.open_datagrams(c.self().address);
  const std::string server = c.hosts("server").front().address;
  bool may_write = true;
  while (!c.stopping()) {
    const int number = 1 + static_cast<int>(c.random().below(1'000'000'000));
    const std::string id = absl::StrCat(number, " ");
    const std::string key = c.random().chance(1, 2) ? "key/a" : "key/b";
    const bool writes = may_write && c.random().chance(1, 2);
    const checker::value argument = writes ? number : checker::value{};
    observed call = c.call(key, writes ? "write" : "read", argument);
    socket->send(server, absl::StrCat(id, key, writes ? absl::StrCat(" ", number) : ""))
        .IgnoreError();
    absl::StatusOr<datagram> got = datagram{};
    while (got.ok() && !got->bytes.starts_with(id))
      got = co_await c.within(std::chrono::milliseconds{5}, socket->receive());
    if (got.ok())
      call.returned(writes ? checker::value{} : std::stoi(got->bytes.substr(id.size())));
    may_write = got.ok() || !reads_first;
    static_cast<void>(co_await c.after(std::chrono::milliseconds{got.ok() ? 10 : 0}));
  }
  co_return absl::OkStatus();
}

/// Without a model.
inline experiment nodes(bool reads_first = false) {
  const auto user = [reads_first](context& c) {
    return use(c, reads_first);
  };
  return experiment{}.nodes("server", 1, serve).nodes("user", 2, user);
}

/// The server is killed after 1 s.
inline experiment forgetful() {
  const std::chrono::milliseconds at{1'000};
  const fault_step kill{.fault = "kill", .targets = {"primary"}, .at = at, .length = at / 5};
  return nodes(true).without_cluster().linearizable("key/*", "register", 0).step(kill);
}

/// One run without drawn faults.
inline options one_run(int seconds = 2) {
  options how;
  how.runs = 1;
  how.time = std::chrono::seconds{seconds};
  how.faults = "none";
  how.shrink_runs = 0;
  how.directory = "";
  return how;
}

}  // namespace atomix::testing::small_store
