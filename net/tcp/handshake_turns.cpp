// SPDX-License-Identifier: Apache-2.0
#include "net/tcp/handshake_turns.hpp"

#include <asio/post.hpp>

#include <chrono>
#include <utility>

namespace atomix::net {

handshake_turns::handshake_turns(asio::io_context& loop, std::function<void(task)> at_end_of_turn)
    : loop_(loop), at_end_of_turn_(std::move(at_end_of_turn)) {}

void handshake_turns::add(handshake_rank rank, task step) {
  waiting_.at(static_cast<std::size_t>(rank)).push_back(std::move(step));
  if (!std::exchange(is_scheduled_, true)) schedule();
}

std::size_t handshake_turns::size() const {
  std::size_t count = 0;
  for (const auto& rank : waiting_)
    count += rank.size();
  return count;
}

bool handshake_turns::claim_warning() {
  return !std::exchange(has_warned_, true);
}

// Posted first: a task that is added at the end of a turn would run in that same turn.
void handshake_turns::schedule() {
  asio::post(loop_, [weak = weak_from_this(), at_end_of_turn = at_end_of_turn_] {
    const auto run = [weak] {
      if (const auto self = weak.lock()) self->run_for_a_moment();
    };
    if (weak.expired() || !at_end_of_turn) return run();
    at_end_of_turn(run);
  });
}

void handshake_turns::run_for_a_moment() {
  const auto until = std::chrono::steady_clock::now() + std::chrono::milliseconds{1};
  while (const task step = take_next()) {
    step();
    if (std::chrono::steady_clock::now() >= until) break;
  }
  if (size() != 0) return schedule();
  is_scheduled_ = has_warned_ = false;
}

handshake_turns::task handshake_turns::take_next() {
  for (auto& rank : waiting_) {
    if (rank.empty()) continue;
    task next = std::move(rank.front());
    rank.pop_front();
    return next;
  }
  return nullptr;
}

}  // namespace atomix::net
