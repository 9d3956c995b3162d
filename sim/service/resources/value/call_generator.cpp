// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/calls_of.hpp"
#include "sim/service/resources/picky_text.hpp"
#include "sim/service/resources/resource_type.hpp"

#include "resources/value/machine.hpp"
#include "resources/value/value.hpp"

namespace atomix {

template <class T>
std::string fields_of(const versioned<T>& read) {
  return sim::text_of_all(read.value, read.version);
}

}  // namespace atomix

namespace atomix::sim {
namespace {

namespace value_proto = resources::value::proto;

std::string value_without_version(const value_proto::Current& reply) {
  return reply.has_value() ? as_text(reply.value()) : "nil";
}

class value_calls final : public calls_of<value<std::string>, resources::value::machine> {
 public:
  using calls_of::calls_of;

  void call(prng& rng) override {
    const std::uint64_t kind = rng.below(has_everything() ? 8 : 6);
    const auto to = draw_optional_text(rng);
    const auto expect = draw_optional_text(rng);
    const auto ttl = draw_time_to_live(rng);
    const freshness level = draw_level(rng);
    const std::string text = to.value_or("a");
    if (has_everything() && rng.chance(1, 6)) return use_codec(kind % 3);
    switch (kind) {
      case 0:
      case 1:
        return command<value_proto::Set>(text, ttl).from(it().set(text, ttl));
      case 2:
        return command<value_proto::CompareAndSet, value_proto::Swapped>(expect, to, ttl)
            .from(it().compare_and_set(expect, to, ttl));
      case 3:
        return command<value_proto::Set>(std::nullopt, 0).from(it().unset());
      case 4:
        return query<value_proto::Get, value_proto::Current>(level).from(it().get_versioned(level));
      case 5:
        return get(has_everything() ? level : std::nullopt);
      default:
        return command<value_proto::GetAndSet>(to, ttl)
            .gives<value_proto::Current>(value_without_version)
            .from(it().get_and_set(to, ttl));
    }
  }

  void look() override { get(consistency::atomic); }

  [[nodiscard]] subscription listen(
      prng& rng, const std::shared_ptr<listener_check>& check) override {
    if (rng.chance(1, 3)) return listen_with_codec(check);
    check->expect(monitor(), text_of_message);
    const auto listener = [this, check](const value_change<std::string>& e) {
      if (check->hear(e.index, text_of_all(e.old_value, e.new_value), e.status))
        static_cast<void>(it().get(consistency::sequential));
    };
    return command<value_proto::Listen>().made(it().on_change(listener));
  }

 private:
  [[nodiscard]] value<picky_text> typed() const { return {monitor(), parts().resource}; }

  void use_codec(std::uint64_t kind) {
    using value_proto::Current;
    if (kind == 0) {
      auto call = command<value_proto::GetAndSet>("b", 0);
      call.gives<Current>(
          [](const auto& r) { return after_decoding_reply(value_without_version(r)); });
      return wait_for_decoding(by(), call.checked(typed().get_and_set(picky_text{"b"})));
    }
    auto call = query<value_proto::Get>(consistency::atomic);
    call.gives<Current>([kind](const Current& r) {
      return after_decoding(kind == 1 ? value_without_version(r) : as_text(r));
    });
    kind == 1 ? call.from(typed().get()) : call.from(typed().get_versioned());
  }

  [[nodiscard]] subscription listen_with_codec(const std::shared_ptr<listener_check>& check) {
    check->expect(monitor(), [](const any_message& e) { return after_decoding_event(as_text(e)); });
    return typed().on_change([check](const value_change<picky_text>& e) {
      static_cast<void>(
          check->hear(e.index, text_of_all(e.old_value, e.new_value) + as_text(e.status)));
    });
  }

  void get(freshness level) {
    query<value_proto::Get>(level)
        .gives<value_proto::Current>(value_without_version)
        .from(it().get(level));
  }
};

}  // namespace

std::unique_ptr<call_generator> generate_value_calls(const generator_parts& parts) {
  return std::make_unique<value_calls>(parts);
}

}  // namespace atomix::sim
