// SPDX-License-Identifier: Apache-2.0
// The semaphore without a cluster, and in the simulated one.
#include <atomix/local_replica.hpp>
#include <atomix/testing.hpp>
#include <gtest/gtest.h>

#include <cstdint>
#include <iostream>
#include <string>

#include "handle.hpp"

namespace semaphore {
namespace {

namespace simulated = atomix::testing;

TEST(semaphore, permits_end_with_their_lease_or_session) {
  atomix::local_replica replica{builtin_machines().add<machine>()};
  const auto ann = replica.connect();
  const handle of_ann{ann, "pool"}, of_bob{replica.connect(), "pool"};
  int freed = 0;
  const auto listening = of_bob.on_freed([&freed](std::uint64_t) { ++freed; });
  for (const std::uint64_t lease_ms : {0U, 0U, 500U})
    ASSERT_TRUE(of_ann.acquire("build", lease_ms).get().ok());
  EXPECT_FALSE(of_bob.acquire("build").get().ok());
  replica.advance(500);
  EXPECT_EQ(freed, 1);
  replica.expire(ann);
  EXPECT_EQ(freed, 3);
}

/// What `usage` must answer, whatever happens to permits, sessions and timers.
struct usage_model {
  static constexpr std::string_view type_name = "usage";
  using commands = op_list<proto::Acquire>;
  using queries = op_list<proto::GetUsage>;
  void apply(commit_context&, const proto::Acquire&) { ++count; }
  void query(query_context& c, const proto::GetUsage&) const {
    proto::Usage reply;
    reply.set_count(count);
    c.reply(reply);
  }
  auto state() { return std::tie(count); }
  std::uint64_t count = 0;
};

simulated::task<> build(simulated::client& c) {
  const auto pool = c.get<handle>("pool");
  auto acquiring = c.call("builds", "acquire");
  acquiring.ended((co_await pool.acquire("build", 200)).status());
  auto reading = c.call("builds", "get-usage");
  const auto usage = co_await pool.usage("build");
  reading.ended(usage.status(), usage.ok() ? static_cast<std::int64_t>(usage->count()) : 0);
}

TEST(semaphore, counts_each_permit_once) {
  const auto builds = [] {
    return simulated::experiment{}
        .machine<machine>()
        .program("build", build)
        .linearizable_as<usage_model>("builds");
  };
  const simulated::result r = simulated::check(builds, {.runs = 10});
  ASSERT_TRUE(r.ok()) << r;
  std::cout << r;
}

}  // namespace
}  // namespace semaphore
