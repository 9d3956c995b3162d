// SPDX-License-Identifier: Apache-2.0
// Users' code that blocks: it cannot hang the client, and no grant is believed for too long.
#include "actors/admin/server_requests.hpp"

#include "resources/group/group.hpp"
#include "resources/queue/queue.hpp"
#include "resources/semaphore/semaphore.hpp"
#include "resources/store/store.hpp"

#include <atomic>
#include <future>
#include <stdexcept>

#include "tests/actors/running_cluster.hpp"

namespace atomix::stalled_client_test {

/// Its codec calls `while_decoding`.
struct looked_up {
  static inline std::function<void()> while_decoding;
};

}  // namespace atomix::stalled_client_test

template <>
struct atomix::codec<atomix::stalled_client_test::looked_up> {
  using type = stalled_client_test::looked_up;
  static std::string encode(const type& /*value*/) { return "x"; }
  static absl::StatusOr<type> decode(std::string_view /*bytes*/) {
    type::while_decoding();
    return type{};
  }
};

namespace atomix::stalled_client_test {
namespace {

/// Blocks other threads in a way that the library cannot see, until the end of its scope.
class gate {
 public:
  gate() = default;
  gate(const gate&) = delete;
  gate& operator=(const gate&) = delete;
  ~gate() { opened_.set_value(); }
  [[nodiscard]] std::function<void()> blocker() const {
    return [until = until_] {
      until.wait();
    };
  }

 private:
  std::promise<void> opened_;
  std::shared_future<void> until_ = opened_.get_future();
};

struct stalled_client : testing::Test {
  [[nodiscard]] client connect_briefly(bool has_callback_threads = true) const {
    client_options options = cluster.how_to_connect();
    options.session_timeout = milliseconds{2'000};
    options.callback_threads = has_callback_threads;
    return running_cluster::connect(options);
  }
  /// Runs `act` on the event loop of `of`, in a function of `transform`.
  [[nodiscard]] future<void> on_loop(const client& of, const std::function<void()>& act) const {
    auto held = rival.get<lock>("trigger").hold();  // so that the answer comes after `transform`
    return transform<void>(of.get<lock>("trigger").acquire(), [act](const auto&) {
      act();
      return absl::OkStatus();
    });
  }
  void expect_losses_during_a_stall(bool has_callback_threads) const;

  started_cluster cluster{1};
  client rival = cluster.connect();
};

void stalled_client::expect_losses_during_a_stall(bool has_callback_threads) const {
  log_of<std::string> told;
  const client holder = connect_briefly(has_callback_threads);
  auto held = *holder.get<lock>("lock").hold();
  const auto permit = *holder.get<semaphore>("semaphore").hold();
  const auto lease = *await(holder.get<store<>>("store").keep_lease(milliseconds{2'000}));
  held.on_lost([&] { told.add("lock"); });
  permit.on_lost([&] { told.add("permit"); });
  lease.lost().then([&](const absl::Status&) { told.add("lease"); });
  holder.on_state_change([&](session_state now) { told.add(std::string{to_string(now)}); });
  const gate stall;
  const future<void> stalled = on_loop(holder, stall.blocker());

  ASSERT_TRUE(rival.get<lock>("lock").hold(long_enough).ok());
  EXPECT_FALSE(held.is_held() || permit.is_held());
  EXPECT_EQ(holder.state(), session_state::expired);
  for (const char* what : {"lock", "permit", "lease", "expired"})
    EXPECT_TRUE(told.await(what)) << what;
  EXPECT_FALSE(stalled.is_ready());
}

TEST_F(stalled_client, believes_in_nothing_that_a_rival_holds) {
  expect_losses_during_a_stall(true);
}

TEST_F(stalled_client, is_told_also_without_callback_threads) {
  expect_losses_during_a_stall(false);
}

TEST_F(stalled_client, sends_the_calls_of_its_listener_in_the_next_session) {
  const promise<bool> regained;
  const client holder = connect_briefly();
  const lock mine = holder.get<lock>("lock");
  ASSERT_TRUE(await(mine.acquire()).ok());
  const promise<void> asked;
  const listening again = mine.on_lost([&](lock_grant) {
    mine.acquire().then([regained](const auto& grant) { regained.set(grant.ok()); });
    asked.set(absl::OkStatus());
  });
  {
    const gate stall;
    static_cast<void>(on_loop(holder, stall.blocker()));
    ASSERT_TRUE(await(asked.get_future()).ok());
  }
  EXPECT_TRUE(await(regained.get_future()).value_or(false));
}

TEST_F(stalled_client, has_no_listener_hidden_by_one_that_blocks) {
  constexpr int count = 700;  // one after the other, they would need more than `long_enough`
  std::atomic<int> told = 0;
  const client holder = cluster.connect();
  const lock mine = holder.get<lock>("lock");
  ASSERT_TRUE(await(mine.acquire()).ok());
  const gate all_block;
  std::vector<listening> listeners(count);
  for (listening& each : listeners) {
    each = mine.on_lost([&told, block = all_block.blocker()](lock_grant) {
      ++told;
      block();
    });
  }
  ASSERT_TRUE(await(rival.get<lock>("lock").force_destroy()).ok());
  EXPECT_TRUE(wait_until([&] { return told == count; })) << told;
}

TEST_F(stalled_client, is_not_hindered_by_the_calls_that_it_gave_up) {
  const client mine = cluster.connect();
  ASSERT_TRUE(await(mine.get<queue<>>("queue").offer("element")).ok());
  std::optional<future<lock_grant>> last;
  {
    const gate stall;
    const promise<void> has_begun;
    static_cast<void>(on_loop(mine, [has_begun, block = stall.blocker()] {
      has_begun.set(absl::OkStatus());
      block();
    }));
    ASSERT_TRUE(await(has_begun.get_future()).ok());
    EXPECT_FALSE(mine.get<queue<>>("queue").poll().get_for({}));
    for (int i = 0; i < 3; ++i)
      EXPECT_FALSE(mine.get<lock>("lock").acquire().get_for({}));
    last = mine.get<lock>("lock").acquire();
  }
  EXPECT_EQ(await(*last).status(), absl::OkStatus());
  EXPECT_EQ(await(rival.get<queue<>>("queue").take()).value_or(""), "element");
}

TEST_F(stalled_client, has_put_an_element_back_when_it_reports_that_it_cannot_decode_it) {
  ASSERT_TRUE(await(rival.get<queue<>>("queue").offer("no number")).ok());
  const client mine = cluster.connect();
  EXPECT_EQ(
      certainty_of(await(mine.get<queue<int>>("queue").take()).status()), certainty::not_done);
  EXPECT_EQ(await(rival.get<queue<>>("queue").size()).value_or(0), 1U);
}

TEST_F(stalled_client, throws_for_a_wait_on_its_loop) {
  const client mine = cluster.connect();
  const counter count = mine.get<counter>("count");
  const absl::Status result = await(on_loop(mine, [count] { count.get().get().IgnoreError(); }));
  EXPECT_TRUE(absl::IsInternal(result));
  EXPECT_NE(result.message().find("logic_error"), std::string::npos) << result;
  EXPECT_TRUE(await(count.increment_and_get()).ok());
}

TEST_F(stalled_client, lets_a_codec_wait) {
  const client mine = cluster.connect();
  const auto stored = mine.get<value<looked_up>>("value");
  std::atomic<int> lookups = 0;
  looked_up::while_decoding = [&] {
    lookups += await(mine.get<counter>("schema").get()).ok() ? 1 : 0;
  };
  ASSERT_TRUE(await(stored.set({})).ok());
  EXPECT_TRUE(await(stored.get()).ok());
  const promise<bool> continued;
  stored.get().then([continued](const auto& read) { continued.set(read.ok()); });
  EXPECT_TRUE(await(continued.get_future()).value_or(false));
  EXPECT_EQ(lookups, 2);
}

TEST_F(stalled_client, lets_the_destructor_of_a_capture_wait) {
  log_of<std::string> ended;
  const client mine = cluster.connect();
  const auto capture = [&](const std::string& of) {
    return std::shared_ptr<void>{nullptr, [&, of](void*) {
                                   if (await(mine.get<counter>("count").get()).ok()) ended.add(of);
                                 }};
  };
  const election vote = mine.get<election>("election");
  ASSERT_TRUE(await(vote.run("me", [kept = capture("elected")](index_t) {})).ok());
  ASSERT_TRUE(await(vote.resign()).ok());
  const group members = mine.get<group>("group");
  group_membership me;
  me.on_message = [kept = capture("on_message")](const group_message&) {
    return std::string{};
  };
  ASSERT_TRUE(await(members.join(std::move(me))).ok());
  ASSERT_TRUE(await(members.leave()).ok());
  static_cast<void>(on_loop(mine, [kept = capture("transform")] {}));
  for (const char* of : {"elected", "on_message", "transform"})
    EXPECT_TRUE(ended.await(of)) << of;
}

TEST_F(stalled_client, waits_for_the_longest_duration) {
  client_options options = cluster.how_to_connect();
  options.connect_timeout = options.task_grace = milliseconds::max();
  const client mine = running_cluster::connect(options);
  EXPECT_TRUE(mine.get<counter>("count").increment_and_get().get_for(milliseconds::max()));
  const auto lease = await(mine.get<store<>>("store").keep_lease(std::chrono::years{9}));
  EXPECT_TRUE(lease.ok() && lease->is_held()) << lease.status();
  EXPECT_TRUE(actors::status_of(cluster.server(0), milliseconds::max()).ok());
}

}  // namespace
}  // namespace atomix::stalled_client_test
