// SPDX-License-Identifier: Apache-2.0
#include "actors/program/scheduled_calls.hpp"

#include <algorithm>

namespace atomix::actors {

scheduled_calls::scheduled_calls(std::unique_ptr<loop_alarm> alarm) : alarm_(std::move(alarm)) {
  alarm_->on_ring([this] { on_ring(); });
}

void scheduled_calls::soon(std::function<void()> call) {
  soon_.push_back(std::move(call));
  if (soon_.size() == 1) set_alarm();
}

scheduled_calls::ticket scheduled_calls::after(duration wait, std::function<void()> call) {
  return add(wait, {std::move(call), false});
}

scheduled_calls::ticket scheduled_calls::timeout(duration wait, std::function<void()> call) {
  return add(wait, {std::move(call), true});
}

scheduled_calls::ticket scheduled_calls::add(duration wait, timed_call what) {
  // Virtual time must pass in a loop of sleeps, and no clock may overflow.
  constexpr duration shortest = std::chrono::microseconds{1};
  constexpr duration longest = std::chrono::years{50};
  const ticket made{now() + std::clamp(wait, shortest, longest), ++count_};
  timed_.emplace(made, std::move(what));
  set_alarm();
  return made;
}

void scheduled_calls::end_timeouts() {
  std::vector<ticket> pending;
  for (const auto& [which, what] : timed_)
    if (what.is_timeout) pending.push_back(which);
  for (const ticket& which : pending)
    if (const auto due = timed_.extract(which)) due.mapped().call();
}

void scheduled_calls::set_alarm() {
  if (is_ringing_ || is_stopped_) return;
  if (!soon_.empty()) return alarm_->set(duration::zero());
  if (timed_.empty()) return;
  alarm_->set(std::min<duration>(timed_.begin()->first.first, now() + std::chrono::hours{1}));
}

void scheduled_calls::on_ring() {
  const duration present = timed_.empty() ? duration::min() : now();
  is_ringing_ = true;
  running_.swap(soon_);
  for (const auto& call : running_)
    if (!is_stopped_) call();
  running_.clear();
  while (!is_stopped_ && !timed_.empty() && timed_.begin()->first.first <= present)
    timed_.extract(timed_.begin()).mapped().call();
  is_ringing_ = false;
  set_alarm();
}

}  // namespace atomix::actors
