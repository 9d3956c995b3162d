// SPDX-License-Identifier: Apache-2.0
/// \file Atomix in a program on stand-alone Asio 1.22 or later. Only a header: the program provides
/// Asio. Each executor must be a strand, or belong to a context that one thread runs. Those of
/// `posting_to` and `spawn_until` must outlive the client.
#pragma once

#include "resources/handle/future.hpp"

#include <asio/associated_cancellation_slot.hpp>
#include <asio/associated_executor.hpp>
#include <asio/async_result.hpp>
#include <asio/awaitable.hpp>
#include <asio/bind_cancellation_slot.hpp>
#include <asio/cancellation_signal.hpp>
#include <asio/co_spawn.hpp>
#include <asio/execution/context.hpp>
#include <asio/execution_context.hpp>
#include <asio/executor_work_guard.hpp>
#include <asio/post.hpp>
#include <asio/query.hpp>
#include <asio/use_awaitable.hpp>

#include <exception>
#include <functional>
#include <list>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <utility>

#ifndef ASIO_HAS_CO_AWAIT
#error \
    "This Asio finds no coroutines. With Clang, define ASIO_HAS_CO_AWAIT and ASIO_HAS_STD_COROUTINE."
#endif

namespace atomix {
namespace detail {

/// Owns the handlers that wait for futures. As with Asio's own operations, the end of their context
/// destroys them, and that gives up their calls. Thread-safe.
class waiting_handlers final : public ::asio::execution_context::service {
 public:
  using key_type = waiting_handlers;

  explicit waiting_handlers(::asio::execution_context& owner) : service(owner) {}

  /// Returns a function that calls `post`, unless the context has ended. Call it at most once.
  [[nodiscard]] std::function<void()> add(std::function<void()> post) {
    const std::lock_guard lock{table_->mutex};
    const auto place = table_->posts.insert(table_->posts.end(), std::move(post));
    return [all = table_, place] {
      const std::lock_guard posting{all->mutex};  // so the context cannot end meanwhile
      if (all->has_ended) return;
      (*place)();
      all->posts.erase(place);
    };
  }

 private:
  struct table {
    std::mutex mutex;
    std::list<std::function<void()>> posts;
    bool has_ended = false;
  };

  void shutdown() override {
    std::list<std::function<void()>> dropped;  // they run users' destructors, outside the lock
    const std::lock_guard lock{table_->mutex};
    table_->has_ended = true;
    dropped.swap(table_->posts);
  }

  const std::shared_ptr<table> table_ = std::make_shared<table>();
};

template <class Executor>
std::function<void()> while_context_lives(const Executor& executor, std::function<void()> post) {
  if constexpr (::asio::can_query_v<Executor, ::asio::execution::context_t>) {
    ::asio::execution_context& context = ::asio::query(executor, ::asio::execution::context);
    return ::asio::use_service<waiting_handlers>(context).add(std::move(post));
  } else {
    return post;
  }
}

}  // namespace detail

/// Returns a value for `client_options::executor` that posts callbacks to `executor`.
template <class Executor>
[[nodiscard]] std::function<void(std::function<void()>)> posting_to(const Executor& executor) {
  return [executor](std::function<void()> job) {
    ::asio::post(executor, std::move(job));
  };
}

/// Makes a future an operation of Asio: `co_await atomix::async_wait(hits.get())`. Its handler gets
/// the result, on the handler's own executor. Cancelling the operation calls `future::cancel`.
template <class T, class Token = ::asio::use_awaitable_t<>>
auto async_wait(future<T> call, Token&& token = {}) {
  // Not in `begin`: a coroutine that is cancelled already throws without starting the operation.
  resources::begin_awaiting(call);
  const auto begin = [](auto handler, const future<T>& awaited) {
    auto slot = ::asio::get_associated_cancellation_slot(handler);
    if (slot.is_connected())
      slot.assign([awaited](::asio::cancellation_type) { awaited.cancel(); });
    auto work = ::asio::make_work_guard(::asio::get_associated_executor(handler));
    // Not `then`: a callback that takes long must not delay the operation.
    auto finish = [handler = std::move(handler), slot, awaited]() mutable {
      slot.clear();
      std::move(handler)(awaited.get());
    };
    const auto parts = std::make_shared<std::pair<decltype(work), decltype(finish)>>(
        std::move(work), std::move(finish));
    const auto post = detail::while_context_lives(parts->first.get_executor(), [parts] {
      ::asio::post(parts->first.get_executor(), std::move(parts->second));
      parts->first.reset();
    });
    resources::future_access::state(awaited).attach_at_once([post](auto& /*ready*/) { post(); });
  };
  return ::asio::async_initiate<Token, void(result_t<T>)>(begin, token, std::move(call));
}

/// Runs the coroutine `work` on `executor`, and cancels what it awaits when `stop` is requested:
/// for the function of a `leadership` or of `shards`. The future is ready when `work` has ended.
/// Errors: internal – it threw before a stop was requested.
template <class Executor>
[[nodiscard]] future<void> spawn_until(
    const std::stop_token& stop, const Executor& executor, ::asio::awaitable<void> work) {
  struct running {
    ::asio::cancellation_signal signal;
    std::optional<std::stop_callback<std::function<void()>>> hook;
  };
  const auto state = std::make_shared<running>();
  const promise<void> ended;
  const auto finish = [state, ended, stop](const std::exception_ptr& thrown) {
    state->hook.reset();
    if (thrown && !stop.stop_requested())
      ended.fail_if_throws("A coroutine of spawn_until", [&] { std::rethrow_exception(thrown); });
    ended.set(absl::OkStatus());
  };
  const auto cancel = [weak = std::weak_ptr{state}] {
    if (const auto alive = weak.lock()) alive->signal.emit(::asio::cancellation_type::terminal);
  };
  ::asio::post(executor, [=, work = std::move(work)]() mutable {
    state->hook.emplace(stop, [executor, cancel] { ::asio::post(executor, cancel); });
    ::asio::co_spawn(
        executor, std::move(work), ::asio::bind_cancellation_slot(state->signal.slot(), finish));
  });
  return ended.get_future();
}

}  // namespace atomix
