// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/calls_of.hpp"
#include "sim/service/resources/picky_text.hpp"
#include "sim/service/resources/resource_type.hpp"

#include "resources/multimap/machine.hpp"
#include "resources/multimap/multimap.hpp"

#include <absl/strings/str_cat.h>

namespace atomix {

inline std::string fields_of(const multimap_config& config) {
  return sim::as_text(config.order);
}

}  // namespace atomix

namespace atomix::sim {
namespace {

namespace multimap_proto = resources::multimap::proto;
using text_multimap = multimap<std::string, std::string>;

std::string multimap_change_of(const any_message& event) {
  using enum multimap_change;
  if (const auto* e = message_as<multimap_proto::Added>(event))
    return text_of_all(added, *e, false);
  if (const auto* e = message_as<multimap_proto::Removed>(event))
    return text_of_all(removed, std::pair{e->key(), e->value()}, e->expired());
  return text_of_all(cleared, std::nullopt, false);
}

std::deque<std::string> multimap_changes_of(const any_message& event) {
  const auto* const many = message_as<multimap_proto::RemovedMany>(event);
  if (many == nullptr) return {multimap_change_of(event)};
  std::deque<std::string> all;
  for (const std::string& key : many->keys()) {
    for (const std::string& value : many->values())
      all.push_back(text_of_all(multimap_change::removed, std::pair{key, value}, false));
  }
  return all;
}

class multimap_calls final : public calls_of<text_multimap, resources::multimap::machine> {
 public:
  using calls_of::calls_of;

  void call(prng& rng) override {
    const std::string key = absl::StrCat(rng.below(3));
    const std::string value = draw_text(rng);
    if (rng.chance(1, 2)) return read(rng, key, value);
    const auto ttl = draw_time_to_live(rng);
    const auto order = rng.chance(1, 2) ? value_order::natural : value_order::insertion;
    if (has_everything() && rng.chance(1, 8)) return use_codec(rng, key);
    switch (rng.below(10)) {
      case 0:
        return command<multimap_proto::RemoveKey, multimap_proto::Values>(key).from(
            it().remove(key));
      case 1:
        return command<multimap_proto::RemoveEntry, answer>(key, value)
            .from(it().remove(key, value));
      case 2:
        return command<multimap_proto::RemoveValue, multimap_proto::Size>(value).from(
            it().remove_value(value));
      case 3:
        return command<multimap_proto::Clear>().from(it().clear());
      case 4:
        return command<multimap_proto::Configure, multimap_proto::Configuration>(order).from(
            it().configure({order}));
      default:
        return command<multimap_proto::Put, answer>(key, value, ttl)
            .from(it().put(key, value, ttl));
    }
  }

  void look() override { wait_for(it().entries({}, 0, consistency::atomic)); }

  [[nodiscard]] subscription listen(
      prng& /*rng*/, const std::shared_ptr<listener_check>& check) override {
    check->expect_several(monitor(), multimap_changes_of);
    const auto listener = [this, check](const text_multimap::event& e) {
      if (check->hear(e.index, text_of_all(e.kind, e.entry, e.expired), e.status))
        static_cast<void>(it().entries({}, 0, consistency::sequential));
    };
    return command<multimap_proto::Listen>(true).made(it().on_change(listener));
  }

 private:
  using answer = multimap_proto::Answer;

  void use_codec(prng& rng, const std::string& key) {
    const multimap<picky_text, picky_text> typed{monitor(), parts().resource};
    if (rng.chance(1, 2)) {
      return query<multimap_proto::Scan>(consistency::atomic, std::nullopt, "", 0)
          .gives<multimap_proto::Scanned>([](const auto& r) { return after_decoding(as_text(r)); })
          .from(typed.entries());
    }
    auto call = command<multimap_proto::RemoveKey>(key);
    call.gives<multimap_proto::Values>(
        [](const auto& r) { return after_decoding_reply(as_text(r)); });
    wait_for_decoding(by(), call.checked(typed.remove(picky_text{key})));
  }

  void read(prng& rng, const std::string& key, const std::string& value) {
    const freshness level = draw_level(rng);
    const std::size_t count = rng.below(3);
    switch (rng.below(10)) {
      case 0:
        return query<multimap_proto::ContainsKey, answer>(level, key)
            .from(it().contains_key(key, level));
      case 1:
        return query<multimap_proto::ContainsEntry, answer>(level, key, value)
            .from(it().contains_entry(key, value, level));
      case 2:
        return query<multimap_proto::ContainsValue, answer>(level, value)
            .from(it().contains_value(value, level));
      case 3:
        return query<multimap_proto::GetSize, multimap_proto::Size>(level, key)
            .from(it().count(key, level));
      case 4:
        return query<multimap_proto::GetSize, multimap_proto::Size>(level, std::nullopt)
            .from(it().size(level));
      case 5:
        return query<multimap_proto::GetSize>(level, std::nullopt)
            .gives<multimap_proto::Size>([](const auto& r) { return as_text(r.entries() == 0); })
            .from(it().is_empty(level));
      case 6:
        return query<multimap_proto::Scan, multimap_proto::Scanned>(level, key, value, count)
            .from(it().entries(text_multimap::entry{key, value}, count, level));
      case 7:
        return query<multimap_proto::Scan, multimap_proto::Scanned>(level, std::nullopt, "", count)
            .from(it().entries({}, count, level));
      default:
        return query<multimap_proto::Get, multimap_proto::Values>(level, key)
            .from(it().get(key, level));
    }
  }
};

}  // namespace

std::unique_ptr<call_generator> generate_multimap_calls(const generator_parts& parts) {
  return std::make_unique<multimap_calls>(parts);
}

}  // namespace atomix::sim
