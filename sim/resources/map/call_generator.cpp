// SPDX-License-Identifier: Apache-2.0
#include "sim/resources/resource_type.hpp"

#include "resources/map/map.hpp"

#include <absl/strings/str_cat.h>

#include <optional>

namespace atomix::sim {
namespace {

using text_map = map<std::string, std::string>;

class map_calls final : public calls_of<text_map> {
 public:
  using calls_of::calls_of;

  void call(prng& chance) override {
    if (chance.chance(1, 2'000)) return use_long_value(chance);
    const std::string key = draw_key(chance);
    if (chance.chance(1, 2)) return has_everything() ? look_around(chance, key) : get(chance, key);
    const std::string content = draw_content(chance);
    const auto ttl = draw_time_to_live(chance);
    if (has_everything() && chance.chance(3, 4)) return change(chance, key, content, ttl);
    if (chance.chance(1, 6)) return wait_for(it().remove(key));
    // The second one also answers with the value before, as of the moment of the write.
    return chance.chance(1, 2) ? wait_for(it().set(key, content, ttl))
                               : wait_for(it().put(key, content, ttl));
  }
  void bind(const std::shared_ptr<invoker>& session) override {
    cache_.reset();
    calls_of::bind(session);
  }
  void unbind() override {
    cache_.reset();
    calls_of::unbind();
  }
  // In the end a cache shows what is there.
  void look() override {
    if (!cache_) return wait_for(it().get("a"));
    look_at(it().entries(), "the cache is behind", [this](const text_map::entry_list& now) {
      if (!cache_) return true;
      const auto cached = cache_->entries();
      return cached.ok() && now == *cached;
    });
  }
  [[nodiscard]] subscription listen(prng& chance, change_listener hear) override {
    const auto listener = [this, hear = std::move(hear)](const text_map::event& change) {
      if (hear(change.index)) static_cast<void>(it().entries(consistency::sequential));
    };
    const std::string key = draw_key(chance);
    const bool one = chance.chance(1, 2);
    switch (chance.below(6)) {
      case 0:
        return one ? it().on_add(key, listener) : it().on_add(listener);
      case 1:
        return one ? it().on_update(key, listener) : it().on_update(listener);
      case 2:
        return one ? it().on_remove(key, listener) : it().on_remove(listener);
      default:
        return one ? it().on_change(key, listener) : it().on_change(listener);
    }
  }

 private:
  [[nodiscard]] static std::string draw_key(prng& chance) {
    return std::string(1, static_cast<char>('a' + chance.below(4)));
  }
  // Now and then it is longer than a page of a log, or than a segment.
  [[nodiscard]] std::string draw_content(prng& chance) {
    std::string text = draw_text(chance);
    if (chance.chance(1, 24)) text.append(chance.below(6'000), '.');
    return text;
  }
  // Once in many runs it is longer than what is read at once: under a key of its own, as every read
  // of it takes as much memory.
  void use_long_value(prng& chance) {
    const std::string key = absl::StrCat("long value of ", parts().client);
    if (chance.chance(1, 2)) return wait_for(it().get(key));
    wait_for(it().set(key, std::string((1U << 20U) + chance.below(1'000), '.')));
  }
  void get(prng& chance, const std::string& key) { wait_for(it().get(key, draw_level(chance))); }

  void change(prng& chance, const std::string& key, const std::string& content, time_to_live ttl) {
    const std::string to = draw_text(chance);
    switch (chance.below(6)) {
      case 0:
        return wait_for(it().put_if_absent(key, content, ttl));
      case 1:
        return wait_for(it().remove(key, content));
      case 2:
        return wait_for(it().replace(key, content, ttl));
      case 3:
        return wait_for(it().replace(key, content, to, ttl));
      case 4:
        return wait_for(it().remove(key));
      default:
        return wait_for(it().clear());
    }
  }

  void use_cache() {
    cache_.emplace(it().cache());
    wait_for(cache_->ready(), [this](const absl::Status& filled) {
      if (!filled.ok()) cache_.reset();  // the cluster was out of reach
    });
  }

  void look_around(prng& chance, const std::string& key) {
    const std::string content = draw_text(chance);
    const consistency level = draw_level(chance);
    switch (chance.below(7)) {
      case 6:
        return use_cache();
      case 0:
        return wait_for(it().contains_key(key, level));
      case 1:
        return wait_for(it().contains_value(content, level));
      case 2:
        return wait_for(it().is_empty(level));
      case 3:
        return wait_for(it().entries_after(key, 1, level));
      case 4:
        return wait_for(it().entries(level));
      default:
        return wait_for(it().get(key, level));
    }
  }

  std::optional<map_cache<std::string, std::string>> cache_;
};

}  // namespace

std::unique_ptr<call_generator> generate_map_calls(const generator_parts& parts) {
  return std::make_unique<map_calls>(parts);
}

}  // namespace atomix::sim
