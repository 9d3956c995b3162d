// SPDX-License-Identifier: Apache-2.0
#include "sim/resources/resource_type.hpp"

#include "resources/queue/queue.hpp"

#include <absl/strings/str_cat.h>

namespace atomix::sim {
namespace {

using text_queue = queue<std::string>;

/// What the model of queues understands. Each element is added once, so that it is known which one
/// came back.
class producer_and_consumer final : public calls_of<text_queue> {
 public:
  using calls_of::calls_of;

  void call(prng& chance) override {
    switch (chance.below(4)) {
      case 0:
        return wait_for(it().poll());
      case 1:
        return wait_for(it().take(std::chrono::milliseconds{chance.below(500)}));
      default:
        return wait_for(it().offer(absl::StrCat(parts().client, " ", ++offered_)));
    }
  }
  void look() override { wait_for(it().size()); }

 private:
  std::uint64_t offered_ = 0;
};

class queue_calls final : public calls_of<text_queue> {
 public:
  using calls_of::calls_of;

  void call(prng& chance) override {
    const std::string element = draw_text(chance);
    const consistency level = draw_level(chance);
    switch (chance.below(12)) {
      case 0:
        return wait_for(it().poll());
      case 1:
        return wait_for(it().take(std::chrono::milliseconds{chance.below(500)}));
      case 2:
        return wait_for(it().peek(level));
      case 3:
        return wait_for(it().remove(element));
      case 4:
        return wait_for(it().contains(element, level));
      case 5:
        return wait_for(it().elements({}, chance.below(3), level));
      case 6:
        return wait_for(it().clear());
      case 7:
        return wait_for(it().configure({chance.between(1, 20)}));
      default:
        return wait_for(it().offer(element));
    }
  }
  void look() override { wait_for(it().elements()); }
  [[nodiscard]] subscription listen(prng& chance, change_listener hear) override {
    return listen_to_some(chance, [this, hear = std::move(hear)](const text_queue::event& change) {
      if (hear(change.index)) static_cast<void>(it().elements({}, 0, consistency::sequential));
    });
  }
};

}  // namespace

std::unique_ptr<call_generator> generate_queue_calls(const generator_parts& parts) {
  if (parts.calls == repertoire::everything) return std::make_unique<queue_calls>(parts);
  return std::make_unique<producer_and_consumer>(parts);
}

}  // namespace atomix::sim
