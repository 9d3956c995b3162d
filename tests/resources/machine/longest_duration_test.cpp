// SPDX-License-Identifier: Apache-2.0
// `milliseconds::max()` means for ever in all machines. Each test makes its calls through a handle,
// and then lets two centuries of log time pass for the machine.
#include "resources/barrier/barrier.hpp"
#include "resources/group/group.hpp"
#include "resources/lock/lock.hpp"
#include "resources/map/map.hpp"
#include "resources/multimap/multimap.hpp"
#include "resources/queue/queue.hpp"
#include "resources/semaphore/semaphore.hpp"
#include "resources/set/set.hpp"
#include "resources/shared_lock/shared_lock.hpp"
#include "resources/store/store.hpp"
#include "resources/value/value.hpp"

#include "tests/resources/handle_fixture.hpp"

namespace atomix {
namespace {

using namespace std::chrono_literals;

constexpr auto for_ever = std::chrono::milliseconds::max();

/// A machine whose log time is ahead by `lead_ms`. Sessions do not notice.
class host_ahead final : public resources::machine_host {
 public:
  host_ahead(std::string_view type, const std::uint64_t& lead_ms)
      : host_(resources::make_machine_host(type)), lead_ms_(lead_ms) {}

  [[nodiscard]] resources::batch_results run(const resources::batch& work) override {
    auto clock = std::make_shared<std::vector<resources::clock_mark>>(*work.clock);
    for (resources::clock_mark& mark : *clock)
      mark.time = later(mark.time, lead_ms_);
    return host_->run({std::move(clock), work.tasks});
  }
  [[nodiscard]] resources::query_result query(
      session_id session, log_time now, std::string_view operation) const override {
    return host_->query(session, later(now, lead_ms_), operation);
  }
  [[nodiscard]] std::string_view type_name() const override { return host_->type_name(); }
  [[nodiscard]] bool undoes(std::string_view operation) const override {
    return host_->undoes(operation);
  }
  [[nodiscard]] std::uint64_t state_hash() const override { return host_->state_hash(); }

 private:
  std::unique_ptr<resources::machine_host> host_;
  const std::uint64_t& lead_ms_;
};

struct longest_duration : testing::Test {
  template <class T>
  static auto ok(const future<T>& f) {
    return handle_fixture::ok(f);
  }
  resources::machine_registry machines_ahead() {
    resources::machine_registry all;
    for (const std::string& type : resources::builtin_machines().type_names())
      all.add(type, [this, type] { return std::make_unique<host_ahead>(type, lead_ms); });
    return all;
  }
  void pass_centuries() {
    constexpr std::chrono::milliseconds centuries = std::chrono::years{200};
    lead_ms += static_cast<std::uint64_t>(centuries.count());
    replica.advance(1);
  }

  std::uint64_t lead_ms = 1'000;  // so that a signed sum with the time overflows
  local_replica replica{machines_ahead()};
  std::shared_ptr<local_invoker> mine = replica.connect();
  std::shared_ptr<local_invoker> yours = replica.connect();
};

TEST_F(longest_duration, a_time_to_live_never_ends) {
  const value<> v{mine, "value"};
  const value<> mortal{mine, "mortal"};
  const map<> m{mine, "map"};
  const set<> s{mine, "set"};
  const multimap<> mm{mine, "multimap"};
  ok(v.set("v", for_ever));
  ok(mortal.set("v", std::chrono::years{199}));
  ok(m.set("k", "v", for_ever));
  ok(s.add("e", for_ever));
  ok(mm.put("k", "v", for_ever));
  pass_centuries();
  EXPECT_EQ(ok(mortal.get()), std::nullopt) << "the time has passed";
  EXPECT_EQ(ok(v.get()), "v");
  EXPECT_EQ(ok(m.get("k")), "v");
  EXPECT_TRUE(ok(s.contains("e")));
  EXPECT_EQ(ok(mm.get("k")).size(), 1U);
}

TEST_F(longest_duration, a_wait_for_a_grant_ends_only_with_the_grant) {
  const lock held{yours, "lock"};
  const semaphore used{yours, "semaphore"};
  const shared_lock written{yours, "shared_lock"};
  ASSERT_TRUE(held.acquire().get().ok());
  ASSERT_TRUE(used.acquire().get().ok());
  ASSERT_TRUE(written.acquire().get().ok());
  const lock l{mine, "lock"};
  const auto locked = l.try_acquire(for_ever);
  const auto permit = semaphore{mine, "semaphore"}.try_acquire(for_ever);
  const auto reading = shared_lock{mine, "shared_lock"}.try_acquire_shared(for_ever);
  pass_centuries();
  replica.close(yours);
  EXPECT_TRUE(ok(locked).has_value());
  EXPECT_TRUE(ok(permit).has_value());
  EXPECT_TRUE(ok(reading).has_value());
}

TEST_F(longest_duration, a_wait_at_a_barrier_or_queue_ends_only_with_success) {
  const barrier b{mine, "barrier"};
  const queue<> q{mine, "queue"};
  const auto opened = b.try_wait(for_ever);
  const auto met = b.try_meet(2, for_ever);
  const auto taken = q.take(for_ever);
  pass_centuries();
  ok(b.count_down());
  EXPECT_TRUE(ok(opened));
  EXPECT_TRUE(ok(b.try_meet(2, 0ms)).has_value());
  EXPECT_TRUE(ok(met).has_value());
  ok(q.offer("e"));
  EXPECT_EQ(ok(taken), "e");
}

TEST_F(longest_duration, a_member_stays_after_its_session) {
  for (const auto stays : {for_ever, for_ever - 1ms}) {
    group_membership as;
    as.stays = stays;
    ok(group{yours, "group"}.join(as));
  }
  replica.close(yours);
  pass_centuries();
  EXPECT_EQ(ok(group{mine, "group"}.members()).size(), 2U);
}

TEST_F(longest_duration, a_lease_lasts_and_is_reported_as_it_was_asked_for) {
  const store<> s{mine, "store"};
  const lease_id id = ok(s.grant(for_ever));
  ok(s.put("k", "v", id));
  pass_centuries();
  EXPECT_TRUE(ok(s.get("k")).has_value());
  const lease_info info = ok(s.lease(id)).value_or(lease_info{});
  EXPECT_EQ(info.ttl, for_ever);
  EXPECT_EQ(info.remaining, for_ever);
  EXPECT_EQ(ok(s.leases()).at(0).ttl, for_ever);
}

TEST_F(longest_duration, other_long_leases_are_exact_or_refused) {
  const store<> s{mine, "store"};
  EXPECT_EQ(ok(s.lease(ok(s.grant(9'000'000'000s)))).value().ttl, 9'000'000'000s);
  EXPECT_TRUE(absl::IsOutOfRange(s.grant(9'000'000'001s).get().status()));
}

}  // namespace
}  // namespace atomix
