// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/call_wrapper.hpp"

namespace atomix::sim {
namespace {

task<> keep_for(context& c, std::chrono::nanoseconds time, [[maybe_unused]] listening kept) {
  co_await c.sleep(time);
}

}  // namespace

void call_wrapper::choose(wrapping how, sim_duration delay, bool is_last) {
  fence_.reset();
  is_last_ = is_last;
  how_ = how;
  delay_ = std::chrono::nanoseconds{delay};
}

// The program `leading` tests fences with real grants. These test that each call has its fence.
std::optional<fenced_grant> call_wrapper::begin_fence(const std::shared_ptr<invoker>& holder) {
  if (!has_fence() || fence_ != nullptr) return std::nullopt;
  fence_ = resources::holding::until(nullptr);
  if (how_ == wrapping::lost_fence) fence_->lose();
  return fenced_grant{std::make_shared<const resources::grant_parts>(
      resources::grant_parts{index_t{1}, fence_, holder, "fence", nullptr})};
}

wrapping call_wrapper::end_fence() {
  const auto fence = std::exchange(fence_, nullptr);
  if (fence == nullptr) return wrapping::none;
  if (how_ == wrapping::fence_lost_after) fence->lose();
  return std::exchange(how_, wrapping::none);
}

void call_wrapper::run(wrapping how, task<> reader) {
  if (how == wrapping::task_deadline) {
    const future<void> ended = program_().within(delay_, std::move(reader));
    return ended.then([open = open_](const absl::Status&) { open->give_up(); });
  }
  const auto started = std::make_shared<task<>>(std::move(reader));
  hold(started);
  started->start(nullptr);
}

void call_wrapper::hold(std::shared_ptr<void> held) {
  open_->held = std::move(held);
  context& c = program_();
  c.spawn(keep_for(c, delay_, listening{[open = open_] { open->give_up(); }}));
}

void call_wrapper::give_up() {
  if (const auto open = std::exchange(open_, nullptr)) open->give_up();
}

void call_wrapper::open_call::give_up() {
  const auto tell = std::exchange(on_given_up, nullptr);
  held.reset();
  if (tell) tell();
}

}  // namespace atomix::sim
