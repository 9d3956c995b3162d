// SPDX-License-Identifier: Apache-2.0
#include "resources/queue/removal_pause.hpp"

#include <absl/strings/str_cat.h>

#include <chrono>
#include <memory>
#include <utility>

namespace atomix::resources::queue {
namespace {

std::string key_of_pause(const std::string& queue) {
  return absl::StrCat("pause of the queue ", queue);
}

}  // namespace

void removal_pause::begin(invoker& session, const std::string& queue) {
  constexpr std::chrono::milliseconds length{250};
  if (session.clock() == nullptr) return;
  std::shared_ptr<void> made;
  const auto found = session.observers().find_or_add(
      key_of_pause(queue), [&made] { return made = std::make_shared<removal_pause>(); });
  if (made) session.call_after(length, [made] {});
}

void removal_pause::after(invoker& session, const std::string& queue, std::function<void()> send) {
  const auto pause = std::static_pointer_cast<removal_pause>(
      session.observers().find_or_add(key_of_pause(queue), [] { return nullptr; }));
  if (pause == nullptr) return send();
  const std::lock_guard lock{pause->mutex_};
  pause->waiting_.push_back(std::move(send));
}

removal_pause::~removal_pause() {
  for (const auto& send : waiting_)
    send();
}

}  // namespace atomix::resources::queue
