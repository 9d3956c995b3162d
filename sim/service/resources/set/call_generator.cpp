// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/calls_of.hpp"
#include "sim/service/resources/picky_text.hpp"
#include "sim/service/resources/resource_type.hpp"

#include "resources/set/machine.hpp"
#include "resources/set/set.hpp"

namespace atomix::sim {
namespace {

namespace set_proto = resources::set::proto;

std::string set_change_of(const any_message& event, std::optional<set_change> only) {
  using enum set_change;
  if (const auto* e = message_as<set_proto::Added>(event))
    return listens_to(only, added) ? text_of_all(added, e->element(), false) : "";
  if (!listens_to(only, removed)) return {};
  if (const auto* e = message_as<set_proto::Removed>(event))
    return text_of_all(removed, e->element(), e->expired());
  return text_of_all(cleared, std::nullopt, false);
}

class set_calls final : public calls_of<set<std::string>, resources::set::machine> {
 public:
  using calls_of::calls_of;

  void call(prng& rng) override {
    const std::string element = draw_text(rng);
    const auto ttl = draw_time_to_live(rng);
    if (rng.chance(2, 5)) return read(rng, element);
    if (rng.chance(1, 6)) return command<set_proto::Clear>().from(it().clear());
    if (rng.chance(2, 5))
      return command<set_proto::Remove, set_proto::Answer>(element).from(it().remove(element));
    command<set_proto::Add, set_proto::Answer>(element, ttl).from(it().add(element, ttl));
  }

  void look() override { wait_for(it().values(consistency::atomic)); }

  [[nodiscard]] subscription listen(
      prng& rng, const std::shared_ptr<listener_check>& check) override {
    const auto only = draw_kind<set_change>(rng);
    if (!only && rng.chance(1, 2)) return listen_with_codec(check);
    check->expect(monitor(), [only](const any_message& e) { return set_change_of(e, only); });
    const auto listener = [this, check](const set_event<std::string>& e) {
      if (check->hear(e.index, text_of_all(e.kind, e.element, e.expired), e.status))
        static_cast<void>(it().values(consistency::sequential));
    };
    return command<set_proto::Listen>().made(listen_to(only, listener));
  }

 private:
  [[nodiscard]] set<picky_text> typed() const { return {monitor(), parts().resource}; }

  [[nodiscard]] subscription listen_with_codec(const std::shared_ptr<listener_check>& check) {
    check->expect(monitor(), [](const any_message& e) {
      return after_decoding_event(set_change_of(e, std::nullopt));
    });
    // NOLINTNEXTLINE(clang-analyzer-cplusplus.NewDeleteLeaks): the subscription owns the listener.
    return typed().on_change([check](const set_event<picky_text>& e) {
      static_cast<void>(
          check->hear(e.index, text_of_all(e.kind, e.element, e.expired) + as_text(e.status)));
    });
  }

  void read(prng& rng, const std::string& element) {
    const freshness level = draw_level(rng);
    const auto after = draw_optional_text(rng);
    const std::size_t count = rng.below(3);
    if (has_everything() && rng.chance(1, 8)) {
      return query<set_proto::Scan>(consistency::atomic, std::nullopt, 0)
          .gives<set_proto::Scanned>([](const auto& r) { return after_decoding(as_text(r)); })
          .from(typed().values());
    }
    switch (rng.below(5)) {
      case 0:
        return query<set_proto::Contains, set_proto::Answer>(level, element)
            .from(it().contains(element, level));
      case 1:
        return query<set_proto::Scan, set_proto::Scanned>(level, std::nullopt, 0)
            .from(it().values(level));
      case 2:
        return query<set_proto::Scan, set_proto::Scanned>(level, after, count)
            .from(it().values_after(after, count, level));
      case 3:
        return query<set_proto::GetSize, set_proto::Size>(level).from(it().size(level));
      default:
        return query<set_proto::GetSize>(level)
            .gives<set_proto::Size>([](const auto& r) { return as_text(r.elements() == 0); })
            .from(it().is_empty(level));
    }
  }
};

}  // namespace

std::unique_ptr<call_generator> generate_set_calls(const generator_parts& parts) {
  return std::make_unique<set_calls>(parts);
}

}  // namespace atomix::sim
