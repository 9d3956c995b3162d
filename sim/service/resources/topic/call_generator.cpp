// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/calls_of.hpp"
#include "sim/service/resources/resource_type.hpp"

#include "resources/topic/machine.hpp"
#include "resources/topic/topic.hpp"

namespace atomix::sim {
namespace {

namespace topic_proto = resources::topic::proto;

class topic_calls final : public calls_of<atomix::topic<std::string>, resources::topic::machine> {
 public:
  using calls_of::calls_of;

  void call(prng& rng) override {
    const std::string text = draw_text(rng);
    if (rng.chance(1, 16))
      return command<topic_proto::Prune, topic_proto::Answer>().from(it().prune());
    switch (rng.below(4)) {
      case 0:
        return count_subscribers(draw_level(rng));
      case 1:
        return publication(text).after_events_are_handled().from(it().publish_and_wait(text));
      default:
        return publication(text).from(it().publish(text));
    }
  }

  void look() override { count_subscribers(consistency::atomic); }

  [[nodiscard]] subscription listen(
      prng& /*rng*/, const std::shared_ptr<listener_check>& check) override {
    check->expect(monitor(), text_of_message);
    const auto listener = [this, check](const topic_message<std::string>& m) {
      if (check->hear(m.number, as_text(m.content)))
        static_cast<void>(it().subscribers(consistency::sequential));
    };
    return command<topic_proto::Listen>(is_temporary()).made(it().subscribe(listener));
  }

 private:
  [[nodiscard]] expected_call publication(const std::string& text) const {
    return command<topic_proto::Publish, topic_proto::Subscribers>(text, is_temporary());
  }

  void count_subscribers(freshness level) {
    query<topic_proto::GetSubscribers, topic_proto::Subscribers>(level).from(
        it().subscribers(level));
  }
};

}  // namespace

std::unique_ptr<call_generator> generate_topic_calls(const generator_parts& parts) {
  return std::make_unique<topic_calls>(parts);
}

}  // namespace atomix::sim
