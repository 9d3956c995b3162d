// SPDX-License-Identifier: Apache-2.0
#include "actors/program/stop_signal_set.hpp"

#include "raft/base/check.hpp"

#include <array>
#include <atomic>
#include <chrono>
#include <csignal>
#include <mutex>
#include <optional>
#include <utility>

// The handler of the user's Asio; null if the program has no signal set. It only writes the number
// into a pipe, so it does no harm while no set has that signal.
extern "C" [[gnu::weak]] void atomix_users_asio_handler(int) __asm__("asio_signal_handler");

namespace atomix::actors {
namespace {

// The user's Asio changes a handler when its first set adds the signal and when its last set
// removes it. Nothing reports such a change, so a timer looks for it.
constexpr std::chrono::milliseconds handler_check_period{20};

std::atomic<void (*)(int)> our_asio_handler = nullptr;

bool user_has_signal_sets() {
  return atomix_users_asio_handler != nullptr;
}

void call_both_asio_handlers(int signal) {
  our_asio_handler.load()(signal);
  atomix_users_asio_handler(signal);
}

/// The action of one signal, which both copies of Asio want to set.
class shared_action {
 public:
  constexpr explicit shared_action(int signal) : signal_(signal) {}

  void add_to(asio::signal_set& ours) {
    const std::scoped_lock lock{mutex_};
    const struct sigaction before = current();
    ours.add(signal_);
    if (!user_has_signal_sets()) return;
    if (listeners_++ > 0) return;
    note_users_action(before);
    shared_ = current();
    our_asio_handler = std::exchange(shared_.sa_handler, call_both_asio_handlers);
    ::sigaction(signal_, &shared_, nullptr);
  }

  /// Installs the shared handler again if the user's Asio has replaced it.
  void reclaim() {
    const std::scoped_lock lock{mutex_};
    const auto handler = current().sa_handler;
    if (handler != atomix_users_asio_handler && handler != SIG_DFL) return;
    struct sigaction replaced{};
    ::sigaction(signal_, &shared_, &replaced);
    note_users_action(replaced);
  }

  void remove_from(asio::signal_set& ours) {
    const std::scoped_lock lock{mutex_};
    const struct sigaction before = current();
    ours.remove(signal_);
    if (!user_has_signal_sets()) return;
    if (--listeners_ > 0) return;
    if (before.sa_handler != call_both_asio_handlers) note_users_action(before);
    if (users_action_) ::sigaction(signal_, &*users_action_, nullptr);
  }

 private:
  [[nodiscard]] struct sigaction current() const {
    struct sigaction action{};
    ::sigaction(signal_, nullptr, &action);
    return action;
  }

  void note_users_action(const struct sigaction& action) {
    users_action_.reset();
    if (action.sa_handler == atomix_users_asio_handler) users_action_ = action;
  }

  int signal_;
  std::mutex mutex_;
  int listeners_ = 0;
  struct sigaction shared_{};
  std::optional<struct sigaction> users_action_;  // while a set of the user's has the signal
};

constinit std::array<shared_action, 2> shared_actions{
    shared_action{SIGINT}, shared_action{SIGTERM}};

}  // namespace

void stop_signal_set::listen(std::function<void(int)> on_signal) {
  ATOMIX_CHECK(!is_listening_, "a signal set listens only once at a time");
  on_signal_ = std::move(on_signal);
  for (shared_action& action : shared_actions)
    action.add_to(signals_);
  is_listening_ = true;
  await_signal();
  if (user_has_signal_sets()) check_handlers_later();
}

void stop_signal_set::stop_listening() {
  if (!std::exchange(is_listening_, false)) return;
  for (shared_action& action : shared_actions)
    action.remove_from(signals_);
}

void stop_signal_set::await_signal() {
  signals_.async_wait([this](const std::error_code& error, int signal) {
    if (error || !is_listening_) return;
    await_signal();
    on_signal_(signal);
  });
}

void stop_signal_set::check_handlers_later() {
  next_check_.expires_after(handler_check_period);
  next_check_.async_wait([this](const std::error_code& error) {
    if (error || !is_listening_) return;
    for (shared_action& action : shared_actions)
      action.reclaim();
    check_handlers_later();
  });
}

}  // namespace atomix::actors
