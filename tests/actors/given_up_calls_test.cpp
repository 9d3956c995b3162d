// SPDX-License-Identifier: Apache-2.0
// Each call that takes something, crossed with each way to give it up after the cluster has applied
// it. The caller gets the thing, or it goes back.
#include "actors/asio_operations.hpp"
#include "actors/program/task.hpp"
#include "actors/session/session.hpp"

#include "resources/handle/forwarding_invoker.hpp"
#include "resources/handle/time_limit.hpp"
#include "resources/queue/queue.hpp"
#include "resources/semaphore/semaphore.hpp"
#include "resources/shared_lock/shared_lock.hpp"

#include <asio/detached.hpp>
#include <asio/io_context.hpp>

#include <deque>

#include "tests/actors/running_cluster.hpp"

namespace atomix::given_up_calls_test {
namespace {

/// Holds the replies to commands back. They are passed on in order, on the session's thread.
class slow_session final : public resources::forwarding_invoker {
 public:
  using forwarding_invoker::forwarding_invoker;

  void withdrawable_command(
      const resource_name& resource,
      std::string operation,
      completion done,
      const withdrawal& how) override {
    const auto hold = [line = line_, done](const absl::StatusOr<outcome>& reply) {
      if (line->is_open) return done(reply);
      line->replies.emplace_back([done, reply] { done(reply); });
      ++line->held;
    };
    inner()->withdrawable_command(resource, std::move(operation), hold, how);
  }

  [[nodiscard]] bool holds_reply() const { return line_->held != 0; }
  void pass_one() {
    --line_->held;
    call_after({}, [line = line_] { pass_first(*line); });
  }
  void pass_all_after(milliseconds delay) {
    call_after(delay, [line = line_] {
      line->is_open = true;
      while (!line->replies.empty())
        pass_first(*line);
    });
  }

 private:
  struct reply_line {
    std::deque<std::function<void()>> replies;
    bool is_open = false;
    std::atomic<int> held = 0;  // the only field for other threads
  };
  static void pass_first(reply_line& line) {
    const std::function<void()> first = std::move(line.replies.front());
    line.replies.pop_front();
    first();
  }

  std::shared_ptr<reply_line> line_ = std::make_shared<reply_line>();
};

enum class way : std::uint8_t { cancel, time_limit, get_for, coroutine, asio, asio_ends, drop };
enum class then : std::uint8_t { goes_on, closes };
/// What the manual promises for a future that is dropped without a look.
enum class dropping : std::uint8_t { gives_up, keeps };

template <class T>
task<> await_in_coroutine(future<T> call) {
  static_cast<void>(co_await call);
}

template <class T>
::asio::awaitable<void> await_in_asio(future<T> call) {
  static_cast<void>(co_await async_wait(std::move(call)));
}

/// Runs `act` on the thread of the session's callbacks, and waits for it.
void among_callbacks(invoker& session, const std::function<void()>& act) {
  const promise<void> done;
  session.callbacks()->post([&act, done] {
    act();
    done.set(absl::OkStatus());
  });
  EXPECT_TRUE(await(done.get_future()).ok());
}

/// Returns the future of the call if the caller may still get the result from it.
template <class T>
std::optional<future<T>> give_up(way how, future<T> call, invoker& session) {
  if (how == way::cancel) {
    call.cancel();
    return call;
  }
  if (how == way::time_limit) {
    const auto limited = resources::with_time_limit(session, milliseconds{1}, call);
    EXPECT_TRUE(absl::IsDeadlineExceeded(await(limited).status()));
  } else if (how == way::get_for) {
    EXPECT_FALSE(call.get_for(milliseconds{1}).has_value());
  } else if (how == way::coroutine) {
    // A task belongs to the thread that resumes it.
    among_callbacks(session, [&call] {
      task<> waiting = await_in_coroutine(std::move(call));
      waiting.start(nullptr);
      EXPECT_TRUE(waiting.withdraw());
    });
  } else if (how == way::asio) {
    // A coroutine that is cancelled already destroys the operation in this way.
    [[maybe_unused]] const auto unstarted = async_wait(std::move(call));
  } else if (how == way::asio_ends) {
    ::asio::io_context io;
    ::asio::co_spawn(io, await_in_asio(std::move(call)), ::asio::detached);
    io.poll();
  }
  return std::nullopt;
}

struct given_up_calls : testing::TestWithParam<std::tuple<way, then>> {
  template <class Handle, class Take>
  void check(dropping rule, Take take, const std::function<bool()>& is_there) {
    const auto [how, next] = GetParam();
    const auto session = std::make_shared<slow_session>(taker.session());
    const Handle handle{session, "it"};
    auto call = take(handle);
    // A `take` or `poll` needs a second command.
    for (; wait_until([&] { return session->holds_reply(); }) && is_there(); session->pass_one()) {
    }
    ASSERT_FALSE(is_there());
    const auto kept = give_up(how, std::move(call), *session);
    session->pass_all_after(milliseconds{next == then::closes ? 5 : 0});
    if (next == then::closes) taker.close();
    // A close that does not wait for the held reply leaves the future without a result.
    const bool has_result = kept && (next == then::goes_on || kept->is_ready());
    const bool is_the_callers =
        has_result ? await(*kept).ok() : how == way::drop && rule == dropping::keeps;
    if (!is_the_callers) {
      EXPECT_TRUE(wait_until(is_there));
    } else if (next == then::goes_on) {
      for (int i = 0; i < 2; ++i)
        ASSERT_TRUE(await(counter{session, "barrier"}.increment_and_get()).ok());
      EXPECT_FALSE(is_there());
    }
  }
  template <class Take>
  void check_queue(dropping rule, Take take) {
    const auto it = other.get<queue<int>>("it");
    ASSERT_TRUE(await(it.offer(7)).ok());
    check<queue<int>>(rule, take, [&it] { return await(it.size()).value() == 1; });
  }

  started_cluster servers{1};
  client taker = servers.connect();
  client other = servers.connect();
};

TEST_P(given_up_calls, poll) {
  check_queue(dropping::gives_up, [](const queue<int>& it) { return it.poll(); });
}

TEST_P(given_up_calls, take) {
  check_queue(dropping::gives_up, [](const queue<int>& it) { return it.take(); });
}

TEST_P(given_up_calls, acquire_of_a_lock) {
  check<lock>(
      dropping::gives_up,
      [](const lock& it) { return it.acquire(); },
      [this] { return await(other.get<lock>("it").state()).value().holder.is_none(); });
}

TEST_P(given_up_calls, acquire_of_a_semaphore) {
  ASSERT_TRUE(await(other.get<semaphore>("it").set_permits(1)).ok());
  check<semaphore>(
      dropping::gives_up,
      [](const semaphore& it) { return it.acquire(); },
      [this] { return await(other.get<semaphore>("it").state()).value().held == 0; });
}

TEST_P(given_up_calls, acquire_of_a_shared_lock) {
  check<shared_lock>(
      dropping::gives_up,
      [](const shared_lock& it) { return it.acquire(); },
      [this] { return !await(other.get<shared_lock>("it").state()).value().has_writer; });
}

std::string name_of(const testing::TestParamInfo<std::tuple<way, then>>& row) {
  constexpr std::array ways{
      "cancel", "time_limit", "get_for", "coroutine", "asio", "asio_ends", "drop"};
  return absl::StrCat(
      ways.at(static_cast<std::size_t>(std::get<way>(row.param))),
      std::get<then>(row.param) == then::closes ? "_and_close" : "");
}

INSTANTIATE_TEST_SUITE_P(
    by,
    given_up_calls,
    testing::Combine(
        testing::Values(
            way::cancel,
            way::time_limit,
            way::get_for,
            way::coroutine,
            way::asio,
            way::asio_ends,
            way::drop),
        testing::Values(then::goes_on, then::closes)),
    name_of);

struct undecodable_element : testing::Test {
  void SetUp() override { ASSERT_TRUE(await(raw.offer("no number")).ok()); }

  started_cluster servers{1};
  client consumer = servers.connect();
  client other = servers.connect();
  queue<std::string> raw = other.get<queue<std::string>>("it");
  queue<int> numbers = consumer.get<queue<int>>("it");
};

TEST_F(undecodable_element, survives_a_close_that_begins_before_it_is_read) {
  const auto taken = numbers.take();
  ASSERT_TRUE(wait_until([&] { return taken.is_ready(); }));
  // The close waits only briefly, but its timer cannot fire while this runs on the session's
  // thread.
  const promise<void> closed;
  const auto session = std::dynamic_pointer_cast<actors::session>(consumer.session());
  ASSERT_NE(session, nullptr);
  session->call_after({}, [&, closed] {
    session->close([closed] { closed.set(absl::OkStatus()); });
    EXPECT_TRUE(absl::IsFailedPrecondition(numbers.offer(1).get()));
    EXPECT_TRUE(absl::IsInvalidArgument(taken.get().status()));
  });
  ASSERT_TRUE(await(closed.get_future()).ok());
  EXPECT_EQ(await(raw.size()).value(), 1U);
}

TEST_F(undecodable_element, does_not_make_its_consumer_spin) {
  const stopwatch watch;
  for (int i = 0; i < 3; ++i) {
    EXPECT_TRUE(absl::IsInvalidArgument(await(numbers.take()).status()));
    EXPECT_TRUE(absl::IsInvalidArgument(await(numbers.take()).status()));
  }
  EXPECT_GE(watch.elapsed(), milliseconds{400});
  EXPECT_EQ(await(raw.size()).value(), 1U);
}

}  // namespace
}  // namespace atomix::given_up_calls_test
