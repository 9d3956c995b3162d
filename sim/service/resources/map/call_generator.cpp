// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/calls_of.hpp"
#include "sim/service/resources/picky_text.hpp"
#include "sim/service/resources/resource_type.hpp"

#include "resources/map/machine.hpp"
#include "resources/map/map.hpp"

#include <absl/strings/str_cat.h>

#include <optional>
#include <set>

namespace atomix::sim {
namespace {

namespace map_proto = resources::map::proto;
using text_map = map<std::string, std::string>;
using optional_text = std::optional<std::string>;

std::string scanned_entries(const map_proto::Scanned& reply) {
  text_map::entry_list all;
  for (int i = 0; i < reply.keys_size() && i < reply.values_size(); ++i)
    all.emplace_back(reply.keys(i), reply.values(i));
  return as_text(all);
}

optional_text new_value_of(const map_proto::Changed& e) {
  return e.has_new_value() ? optional_text{e.new_value()} : std::nullopt;
}

std::string map_change_of(
    const any_message& event, const optional_text& key, std::optional<map_change> only) {
  using enum map_change;
  if (message_as<map_proto::Cleared>(event) && listens_to(only, removed))
    return text_of_all(cleared, std::nullopt, std::nullopt, std::nullopt, false);
  const auto* e = message_as<map_proto::Changed>(event);
  if (e == nullptr || key.value_or(e->key()) != e->key()) return {};
  map_change kind = e->has_old_value() ? updated : added;
  if (!e->has_new_value()) kind = removed;
  if (!listens_to(only, kind)) return {};
  const auto old_value = e->has_old_value() ? optional_text{e->old_value()} : std::nullopt;
  return text_of_all(kind, e->key(), old_value, new_value_of(*e), e->expired());
}

class map_calls final : public calls_of<text_map, resources::map::machine> {
 public:
  using calls_of::calls_of;

  void call(prng& rng) override {
    if (rng.chance(1, 2'000)) return use_long_value(rng);
    const std::string key = draw_key(rng);
    if (rng.chance(1, 2))
      return has_everything() ? look_around(rng, key) : get(key, draw_level(rng));
    const std::string content = draw_content(rng);
    const auto ttl = draw_time_to_live(rng);
    if (has_everything() && rng.chance(1, 6)) return use_codec(rng, key, content);
    if (has_everything() && rng.chance(1, 2)) return change(rng, key, content, ttl);
    if (rng.chance(1, 6)) return command<map_proto::Remove, found>(key).from(it().remove(key));
    if (rng.chance(1, 2)) return set(key, content, ttl);
    command<map_proto::Put, found>(key, content, ttl, true).from(it().put(key, content, ttl));
  }

  void bind(const std::shared_ptr<invoker>& session) override {
    drop_cache();
    calls_of::bind(session);
    if (has_everything() && noise().chance(1, 2)) static_cast<void>(make_cache());
  }
  void unbind() override {
    drop_cache();
    calls_of::unbind();
  }
  void session_over() override {
    if (!cache_) return;
    const future<void> ready = cache_->ready();
    if (cache_->get("a").ok() || cache_->entries().ok() || !ready.is_ready() || ready.get().ok())
      by().report("handles", "a cache does not report that its session has ended");
  }
  // Some caches are created during an outage.
  void next_session() override {
    heard_keys_.clear();
    ++sessions_;
    if (has_everything() && noise().chance(1, 4)) static_cast<void>(make_cache());
  }

  // In the end, a cache must equal the map.
  void look() override {
    if (!cache_ || monitor()->registered().is_refused(cache_listener_))
      return get("a", consistency::atomic);
    look_at(it().entries(consistency::atomic), "the cache is behind", [this](const auto& now) {
      if (!cache_) return true;
      const auto cached = cache_->entries();
      return cached.ok() && now == *cached && cache_->ready().is_ready();
    });
  }

  [[nodiscard]] subscription listen(
      prng& rng, const std::shared_ptr<listener_check>& check) override {
    constexpr map_change kinds[] = {map_change::added, map_change::updated, map_change::removed};
    const auto key = rng.chance(1, 2) ? optional_text{draw_key(rng)} : std::nullopt;
    const auto only = rng.chance(1, 2) ? std::optional{kinds[rng.below(3)]} : std::nullopt;
    if (!key && !only && rng.chance(1, 2)) return listen_with_codec(check);
    check->expect(monitor(), [=](const any_message& e) { return map_change_of(e, key, only); });
    const text_map::listener listener = [this, check](const text_map::event& e) {
      const std::string text = text_of_all(e.kind, e.key, e.old_value, e.new_value, e.expired);
      if (check->hear(e.index, text, e.status))
        static_cast<void>(it().entries(consistency::sequential));
    };
    return command<map_proto::Listen>(key).made(subscribe(key, only, listener));
  }

 private:
  using found = map_proto::Found;
  using answer = map_proto::Answer;

  [[nodiscard]] map<picky_text, picky_text> typed() const { return {monitor(), parts().resource}; }

  void use_codec(prng& rng, const std::string& key, const std::string& content) {
    const std::uint64_t kind = rng.below(3);
    if (kind == 0) {
      return query<map_proto::Get>(consistency::atomic, key)
          .gives<found>([](const found& r) { return after_decoding(as_text(r)); })
          .from(typed().get({key}));
    }
    if (kind == 1) {
      return query<map_proto::Scan>(consistency::atomic, true, true, std::nullopt, 0)
          .gives<map_proto::Scanned>(
              [](const auto& r) { return after_decoding(scanned_entries(r)); })
          .from(typed().entries());
    }
    auto call = command<map_proto::Put>(key, content, 0, true);
    call.gives<found>([](const found& r) { return after_decoding_reply(as_text(r)); });
    wait_for_decoding(by(), call.checked(typed().put({key}, {content})));
  }

  [[nodiscard]] subscription listen_with_codec(const std::shared_ptr<listener_check>& check) {
    check->expect(monitor(), [](const any_message& e) {
      return after_decoding_event(map_change_of(e, std::nullopt, std::nullopt));
    });
    return typed().on_change([check](const map_event<picky_text, picky_text>& e) {
      const std::string text = text_of_all(e.kind, e.key, e.old_value, e.new_value, e.expired);
      static_cast<void>(check->hear(e.index, text + as_text(e.status)));
    });
  }

  [[nodiscard]] subscription subscribe(
      const optional_text& key, std::optional<map_change> only, const text_map::listener& l) const {
    if (!only) return key ? it().on_change(*key, l) : it().on_change(l);
    if (only == map_change::added) return key ? it().on_add(*key, l) : it().on_add(l);
    if (only == map_change::updated) return key ? it().on_update(*key, l) : it().on_update(l);
    return key ? it().on_remove(*key, l) : it().on_remove(l);
  }

  [[nodiscard]] static std::string draw_key(prng& rng) {
    return std::string(1, static_cast<char>('a' + rng.below(4)));
  }

  // Some values are longer than a page of the log, or than a segment.
  [[nodiscard]] std::string draw_content(prng& rng) {
    std::string text = draw_text(rng);
    if (rng.chance(1, 24)) text.append(rng.below(6'000), '.');
    return text;
  }

  // Rarely, a value is longer than one read of the log. It gets its own key, because every read of
  // it takes that much memory.
  void use_long_value(prng& rng) {
    const std::string key = absl::StrCat("long value of ", parts().client);
    if (rng.chance(1, 2)) return get(key, {});
    set(key, std::string((1U << 20U) + rng.below(1'000), '.'), {});
  }

  void get(const std::string& key, freshness level) {
    query<map_proto::Get, found>(level, key).from(it().get(key, level));
  }

  void set(const std::string& key, const std::string& content, time_to_live ttl) {
    command<map_proto::Put>(key, content, ttl, false).from(it().set(key, content, ttl));
  }

  void change(prng& rng, const std::string& key, const std::string& content, time_to_live ttl) {
    const std::string to = draw_text(rng);
    switch (rng.below(5)) {
      case 0:
        return command<map_proto::PutIfAbsent, found>(key, content, ttl)
            .from(it().put_if_absent(key, content, ttl));
      case 1:
        return command<map_proto::RemoveIf, answer>(key, content).from(it().remove(key, content));
      case 2:
        return command<map_proto::Replace, found>(key, content, ttl)
            .from(it().replace(key, content, ttl));
      case 3:
        return command<map_proto::ReplaceIf, answer>(key, content, to, ttl)
            .from(it().replace(key, content, to, ttl));
      default:
        return command<map_proto::Clear>().from(it().clear());
    }
  }

  void look_around(prng& rng, const std::string& key) {
    const std::string content = draw_text(rng);
    const freshness level = draw_level(rng);
    switch (rng.below(11)) {
      case 0:
        return query<map_proto::ContainsKey, answer>(level, key)
            .from(it().contains_key(key, level));
      case 1:
        return query<map_proto::ContainsValue, answer>(level, content)
            .from(it().contains_value(content, level));
      case 2:
        return query<map_proto::GetSize>(level)
            .gives<map_proto::Size>([](const auto& r) { return as_text(r.entries() == 0); })
            .from(it().is_empty(level));
      case 3:
        return query<map_proto::GetSize, map_proto::Size>(level).from(it().size(level));
      case 4:
        return query<map_proto::Get>(level, key)
            .gives<found>([](const found& r) { return as_text(r.has_value() ? r.value() : "-"); })
            .from(it().get_or_default(key, "-", level));
      case 5:
        return get(key, level);
      case 6:
      case 7:
        return wait_for(make_cache());
      default:
        return scan(rng, key, level);
    }
  }

  void scan(prng& rng, const std::string& key, freshness level) {
    const auto after = rng.chance(3, 4) ? optional_text{key} : std::nullopt;
    const std::size_t count = rng.below(3);
    switch (rng.below(4)) {
      case 0:
        return query<map_proto::Scan>(level, true, false, std::nullopt, 0)
            .gives<map_proto::Scanned>([](const auto& r) { return as_text(r.keys()); })
            .from(it().keys(level));
      case 1:
        return query<map_proto::Scan>(level, false, true, std::nullopt, 0)
            .gives<map_proto::Scanned>([](const auto& r) { return as_text(r.values()); })
            .from(it().values(level));
      case 2:
        return query<map_proto::Scan>(level, true, true, std::nullopt, 0)
            .gives<map_proto::Scanned>(scanned_entries)
            .from(it().entries(level));
      default:
        return query<map_proto::Scan>(level, true, true, after, count)
            .gives<map_proto::Scanned>(scanned_entries)
            .from(it().entries_after(after, count, level));
    }
  }

  /// Creates a cache. The future is ready when the cache is filled.
  [[nodiscard]] future<void> make_cache() {
    drop_cache();
    const auto& cache = cache_.emplace(command<map_proto::Follow>().made(it().cache()));
    cache_listener_ = monitor()->registered().newest();
    cache_events_ = monitor()->observe([this](index_t, const any_message& e) { check_cache(e); });
    monitor()->observe_answers([this](const outcome& read) { note_page(read); });
    return cache.ready();
  }

  void drop_cache() {
    if (is_bound()) monitor()->observe_answers(nullptr);
    cache_events_.cancel();
    cache_.reset();
  }

  // A cache that is filled shows each change as soon as its event has come.
  void check_cache(const any_message& event) {
    if (!cache_) return;
    if (const auto* e = message_as<map_proto::Changed>(event)) {
      heard_keys_.insert(e->key());
      const auto cached = cache_->get(e->key());
      if (cached.ok() && *cached != new_value_of(*e)) {
        by().report(
            "handles", absl::StrCat("a cache has ", as_text(cached), " after ", as_text(*e)));
      }
    }
    if (!message_as<map_proto::Cleared>(event)) return;
    if (const auto all = cache_->entries(); all.ok() && !all->empty())
      by().report("handles", absl::StrCat("a cache has ", as_text(all), " after a clear"));
  }

  // A cache that is refilled must keep nothing from an earlier session.
  void note_page(const outcome& read) {
    const auto page = parsed<map_proto::Scanned>(read.result);
    heard_keys_.insert(page.keys().begin(), page.keys().end());
    if (!cache_ || cache_->entries().ok()) return;
    by().after(0, [this, session = sessions_] {
      if (!cache_ || session != sessions_) return;
      for (const auto& [key, value] : cache_->entries().value_or(text_map::entry_list{}))
        if (!heard_keys_.contains(key)) report_stale(key);
    });
  }
  void report_stale(const std::string& key) {
    by().report("handles", absl::StrCat("a cache keeps the removed key ", as_text(key)));
  }

  std::set<std::string> heard_keys_;  // keys in answers and events of this session
  std::uint64_t sessions_ = 0;
  std::optional<map_cache<std::string, std::string>> cache_;
  std::uint64_t cache_listener_ = 0;
  listening cache_events_;
};

}  // namespace

std::unique_ptr<call_generator> generate_map_calls(const generator_parts& parts) {
  return std::make_unique<map_calls>(parts);
}

}  // namespace atomix::sim
