// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/bench/failover.hpp"

#include "actors/config/quantities.hpp"

#include "resources/counter/counter.hpp"

#include "raft/base/prng.hpp"

#include <absl/strings/str_cat.h>

#include <csignal>
#include <thread>

namespace atomix::tools {
namespace {

using std::chrono::microseconds;
using std::chrono::milliseconds;

constexpr milliseconds trial_timeout{30'000};

absl::Status write_once(const counter& c) {
  const auto sum = c.increment_and_get().get_for(trial_timeout);
  return sum ? sum->status() : absl::DeadlineExceededError("A write was not answered in 30 s.");
}

absl::StatusOr<microseconds> measure_one(
    launch::local_cluster& cluster, int signal, const counter& c, prng& rng) {
  const absl::StatusOr<std::size_t> leader = cluster.wait_until_in_sync(trial_timeout);
  if (!leader.ok()) return leader.status();
  for (int i = 0; i < 20; ++i)
    if (absl::Status written = write_once(c); !written.ok()) return written;
  // Wait a second, because members delay dialling one that has restarted twice within a second. The
  // random part makes every moment between two heartbeats equally likely.
  std::this_thread::sleep_for(microseconds{1'000'000 + rng.below(100'000)});
  const auto signalled = std::chrono::steady_clock::now();
  cluster.signal(*leader, signal);
  absl::Status written = write_once(c);
  const auto back = std::chrono::steady_clock::now();
  if (signal == SIGSTOP) cluster.signal(*leader, SIGCONT);
  if (!written.ok()) return written;
  if (signal != SIGSTOP)
    if (absl::Status restarted = cluster.restart(*leader); !restarted.ok()) return restarted;
  return std::chrono::duration_cast<microseconds>(back - signalled);
}

}  // namespace

absl::StatusOr<std::vector<microseconds>> measure_failover(
    launch::local_cluster& cluster, int signal, std::size_t trials) {
  if (const auto leader = cluster.wait_until_in_sync(trial_timeout); !leader.ok())
    return leader.status();
  client_options options;
  options.servers = split_list(cluster.servers());
  options.session_timeout = milliseconds{60'000};
  const absl::StatusOr<client> c = client::connect(options);
  if (!c.ok()) return c.status();
  const auto number = c->get<counter>("failover");
  prng rng{static_cast<std::uint64_t>(signal)};
  std::vector<microseconds> durations;
  for (std::size_t i = 0; i < trials; ++i) {
    const absl::StatusOr<microseconds> one = measure_one(cluster, signal, number, rng);
    if (!one.ok()) {
      return absl::Status(
          one.status().code(),
          absl::StrCat("Trial ", i + 1, ": ", std::string(one.status().message())));
    }
    durations.push_back(*one);
  }
  return durations;
}

}  // namespace atomix::tools
