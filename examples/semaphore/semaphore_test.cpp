// SPDX-License-Identifier: Apache-2.0
// The semaphore without a cluster, and in the simulated one.
#include <atomix/local_replica.hpp>
#include <atomix/of.hpp>
#include <atomix/testing_rapidcheck.hpp>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "machine.hpp"

namespace semaphore {
namespace {

namespace simulated = atomix::testing;

proto::Acquire leasing(std::uint64_t lease_ms) {
  proto::Acquire op;
  op.set_job("build");
  op.set_lease_ms(lease_ms);
  return op;
}

TEST(semaphore, permits_end_with_their_lease_or_session) {
  atomix::local_replica replica{builtin_machines().add<machine>()};
  const auto ann = replica.connect();
  const atomix::of<machine> of_ann{ann, "pool"}, of_bob{replica.connect(), "pool"};
  int freed = 0;
  const auto listening = of_bob.on<proto::Freed>([&freed](const proto::Freed&) { ++freed; });
  for (const std::uint64_t lease_ms : {0U, 0U, 500U})
    ASSERT_TRUE(of_ann.call(leasing(lease_ms)).get().ok());
  EXPECT_FALSE(of_bob.call(leasing(0)).get().ok());
  replica.advance(500);
  EXPECT_EQ(freed, 1);
  replica.expire(ann);
  EXPECT_EQ(freed, 3);
}

/// The specification: it keeps every permit that was ever granted, and counts when it is asked.
struct ledger {
  static constexpr std::string_view type_name = machine::type_name;
  using commands = machine::commands;
  using queries = machine::queries;
  using events = machine::events;
  struct grant {
    proto::Permit permit;
    std::string job;
    atomix::session_id holder;
    bool is_held = true;
    auto state() { return std::tie(permit, job, holder, is_held); }
  };

  absl::StatusOr<proto::Permit> apply(commit_context& c, const proto::Acquire& op) {
    if (std::ranges::count(grants, true, &grant::is_held) == 3)
      return absl::FailedPreconditionError("full");
    proto::Permit permit;
    permit.set_token(c.index().value());
    grants.push_back({permit, op.job(), c.session()});
    if (op.lease_ms() > 0) c.schedule(permit.token(), atomix::later(c.now(), op.lease_ms()));
    return permit;
  }
  void apply(commit_context& c, const proto::Release& op) { on_timer(c, op.token()); }
  proto::Usage query(query_context&, const proto::GetUsage& op) const {
    proto::Usage reply;
    reply.set_count(static_cast<std::uint64_t>(std::ranges::count(grants, op.job(), &grant::job)));
    reply.set_of_all_jobs(grants.size());
    return reply;
  }
  void on_timer(commit_context& c, timer_key token) {
    end_those(c, [token](const grant& g) { return g.permit.token() == token; });
  }
  void on_session_closed(commit_context& c, atomix::session_id session) {
    end_those(c, [session](const grant& g) { return g.holder == session; });
  }
  void end_those(commit_context& c, const auto& ends) {
    for (grant& g : grants) {
      if (!g.is_held || !ends(g)) continue;
      g.is_held = false;
      proto::Freed event;
      event.set_token(g.permit.token());
      c.publish(event);
    }
  }
  auto state() { return std::tie(grants); }

  std::vector<grant> grants;
};

TEST(semaphore, follows_its_specification) {
  const simulated::result r =
      simulated::check(simulated::linearizability_of<machine>(simulated::specified_by<ledger>{}));
  ASSERT_TRUE(r.ok()) << r;
}

simulated::task<> build(simulated::client& c) {
  const auto pool = c.get<atomix::of<machine>>("pool");
  const auto permit = co_await pool.call(leasing(200));
  if (!permit.ok()) co_return;
  proto::GetUsage question;
  question.set_job("build");
  const auto usage = co_await pool.call(question);
  c.require(!usage.ok() || usage->count() > 0, "a permit is counted");
}

TEST(semaphore, counts_a_permit_whatever_fails) {
  const auto builds = [] {
    return simulated::experiment{}.machine<machine>().program("build", build);
  };
  const simulated::result r = simulated::check(builds, {.runs = 10});
  ASSERT_TRUE(r.ok()) << r;
}

}  // namespace
}  // namespace semaphore
