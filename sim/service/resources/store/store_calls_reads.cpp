// SPDX-License-Identifier: Apache-2.0
// Ranges, histories, watches and mirrors of the generator for stores.
#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/resources/picky_text.hpp"
#include "sim/service/resources/store/store_calls.hpp"

#include <absl/strings/match.h>

namespace atomix {

template <class V>
std::string fields_of(const store_range<V>& found) {
  return sim::text_of_all(found.entries, found.more, found.revision);
}

}  // namespace atomix

namespace atomix::sim {
namespace {

std::string text_of_range(const store_proto::RangeResult& found) {
  return text_of_all(found.kvs(), found.more(), found.header().revision());
}

std::string difference(const std::string& got, const std::string& wanted) {
  return got == wanted ? "" : absl::StrCat("returned ", got, ", not ", wanted);
}

std::vector<watch_check::change> changes_of(const std::vector<store_event<>>& events) {
  std::vector<watch_check::change> all;
  for (const store_event<>& e : events) {
    const store_entry<> entry = e.entry.value_or(store_entry<>{e.key, "", 0, e.revision});
    const bool is_sound =
        e.status.ok() && e.key == entry.key && e.is_removal != e.entry.has_value();
    all.emplace_back(
        e.revision, is_sound ? text_of_all(e.is_removal, entry, e.previous) : "garbage");
  }
  return all;
}

// A watch ends with its store, so the events of one key always follow from each other.
bool follow_each_other(
    std::map<std::string, std::optional<store_entry<>>>& last,
    const std::vector<store_event<>>& events) {
  return std::ranges::all_of(events, [&last](const store_event<>& e) {
    return std::exchange(last.try_emplace(e.key, e.previous).first->second, e.entry) == e.previous;
  });
}

fault_finder was_compacted(store_revision revision) {
  return [revision](const specified_keys& keys) {
    if (revision < std::max(keys.compacted, keys.first)) return std::string{};
    return absl::StrCat("failed at revision ", revision, ", which was never compacted");
  };
}

}  // namespace

template <class Make>
auto store_calls::reading_at(consistency level, Make make) {
  monitor()->begin_capture();
  auto made = make();
  const auto sent = monitor()->end_capture();
  expect(sent.empty() || sent.front()->level == level, "a read asked for another consistency");
  return made;
}

// A watch that has not ended must catch up, and so must a mirror.
void store_calls::look() {
  belief_.reset();
  kept_ = {};
  const auto is_final = [this](const store_range<>& now) {
    if (!goal_) goal_ = now.revision;
    const auto is_behind = [this](const checked_watch& w) {
      return w.is_behind(goal_.value_or(0));
    };
    if (!has_everything() && std::ranges::any_of(watches_, is_behind)) return false;
    const absl::StatusOr<store_range<>> copy = mirror_ ? mirror_->range() : now;
    if (copy.ok() ? copy->entries != now.entries : absl::IsUnavailable(copy.status())) return false;
    stop_all();
    return true;
  };
  look_at(
      it().range(mirrored_.range, {.level = consistency::atomic}),
      "a watch or a mirror is behind",
      is_final);
}

void store_calls::read(prng& rng) {
  const drawn_keys keys = draw_keys(rng);
  read_options how{
      rng.chance(1, 4) ? draw_revision(rng) : 0,
      rng.chance(1, 3) ? rng.below(4) : 0,
      draw_level(rng)};
  const std::uint64_t kind = rng.below(8);
  if (kind < 3 && how.revision == 0) how.revision = seen_;  // their results name no revision
  if (rng.chance(1, 64)) how.revision = -1;
  const consistency level = level_for(how.level);
  auto asked = keys.as<store_proto::Range>();
  asked.set_revision(how.revision);
  asked.set_serializable(level != consistency::atomic);
  asked.set_limit(static_cast<std::int64_t>(how.limit));
  if (kind == 0) {
    const auto call = reading_at(level, [&] { return it().count(keys.range, how); });
    check_read(call, asked, [](const auto& found) { return as_text(found.count()); });
  } else if (kind == 1) {
    asked.set_key(draw_key(rng));
    asked.clear_range_end();
    const auto call = reading_at(level, [&] { return it().get(asked.key(), how); });
    check_read(call, asked, [](const auto& found) {
      return found.kvs().empty() ? "nil" : as_text(found.kvs(0));
    });
  } else if (kind == 2) {
    const atomix::store<picky_text> typed{monitor(), parts().resource};
    const auto call = reading_at(level, [&] { return typed.with(level).range(keys.range, how); });
    check_read(call, asked, [](const store_proto::RangeResult& found) {
      const bool fails = std::ranges::contains(found.kvs(), "b", &store_proto::Entry::value);
      return fails ? as_text(absl::DataLossError("")) : text_of_range(found);
    });
  } else {
    asked.set_keys_only(kind == 3);
    const auto call = reading_at(level, [&] {
      return kind == 3 ? it().keys(keys.range, how) : it().range(keys.range, how);
    });
    check_read(call, asked, text_of_range);
  }
  if (rng.chance(1, 2)) put(rng);  // a write between the slices
}

// A read of the present starts again several times before a compaction makes it fail.
template <class T, class Show>
void store_calls::check_read(
    const future<T>& call, const store_proto::Range& asked, Show text_of_answer) {
  const bool is_atomic = !asked.serializable();
  const auto inspect =
      [=, this, known = seen_, through = std::weak_ptr{monitor()}, began = monitor()->now()](
          const absl::StatusOr<T>& found) {
        store_revision at = asked.revision();
        if (at < 0)
          return expect(absl::IsInvalidArgument(found.status()), "a negative revision was read");
        if (absl::IsOutOfRange(found.status())) {
          const auto calls = through.lock();
          expect(
              at != 0 || !calls || calls->now() >= began + 8,
              "a compaction has ended a read of the present");
          if (at != 0 && at <= known && is_atomic) claim("a read", was_compacted(at));
        }
        if (!found.ok() && !absl::IsDataLoss(found.status())) return;
        if constexpr (requires { found->revision; }) at = at == 0 ? found->revision : at;
        claim("a read of " + as_text(asked), [=, got = as_text(found)](const specified_keys& keys) {
          store_proto::RangeResult wanted = read_in(keys.at(at), asked);
          wanted.mutable_header()->set_revision(std::min(at, keys.revision()));
          return difference(got, text_of_answer(wanted));
        });
      };
  wait_for<T>(call, inspect);
}

void store_calls::read_history(prng& rng) {
  const drawn_keys keys = draw_keys(rng);
  const store_revision from = rng.chance(1, 4) ? 0 : draw_revision(rng);
  auto asked = keys.as<store_proto::Changes>();
  asked.set_from(from == 0 ? -1 : from);
  asked.set_prev_kv(true);
  const auto inspect = [=, this, known = seen_](const auto& events) {
    if (absl::IsOutOfRange(events.status())) claim("a history", was_compacted(from));
    if (!events.ok()) return;
    watch_check all{asked, {}};
    if (!events->empty()) static_cast<void>(all.on_events(changes_of(*events)));
    if (events->empty() || events->back().revision < known)
      static_cast<void>(all.on_progress(known));
    claim("a history", [all](const specified_keys& store) { return all.compare_with(store); });
  };
  wait_for<std::vector<store_event<>>>(
      reading_at(consistency::atomic, [&] { return it().history(keys.range, from); }), inspect);
  if (rng.chance(1, 2)) put(rng);
}

// Half of them have the range of another one, whose queries they may share. Each keeps one of the
// session's places for calls: those of all programs must be fewer than the eight of a tiny session.
void store_calls::watch(prng& rng) {
  checked_watch& w = watches_.at(has_everything() ? 0 : rng.below(watches_.size()));
  if (!w.running.ended().is_ready() && rng.chance(1, 2)) return transact(rng);
  const drawn_keys keys = w.keys = rng.chance(1, 2) ? watches_.front().keys : draw_keys(rng);
  watch_options how{rng.chance(1, 3) ? 0 : draw_revision(rng), rng.chance(2, 3)};
  auto asked = keys.as<store_proto::Changes>();
  asked.set_from(how.from);
  asked.set_prev_kv(how.with_previous);
  const auto check = w.check = std::make_shared<watch_check>(asked, watch_check::filters{});
  const auto report = [this, &w, check](const std::string& wrong) {
    expect(w.check == check, "a watch goes on after its end");
    expect(wrong.empty() || has_everything(), "a watch " + wrong);
  };
  w.reports_progress = rng.chance(3, 4);
  if (w.reports_progress) {
    how.on_progress = [=](store_revision at) {
      report(check->on_progress(at));
    };
  }
  const auto last = std::make_shared<std::map<std::string, std::optional<store_entry<>>>>();
  const auto on_events = [=, this](const std::vector<store_event<>>& events) {
    report(check->on_events(changes_of(events)));
    expect(
        events.empty() || events.front().revision == events.back().revision,
        "a watch gave two revisions at once");
    expect(!asked.prev_kv() || follow_each_other(*last, events), "a watch missed a change");
  };
  w.running =
      reading_at(consistency::atomic, [&] { return it().watch(keys.range, on_events, how); });
  w.running.ready().then([check, asked](const absl::StatusOr<store_revision>& now) {
    if (now.ok() && asked.from() == 0) check->begin_at(*now + 1);
  });
  w.running.ended().then([this, check](const absl::Status& why) {
    expect(
        !resources::is_outage(why) && !is_too_many_at_once(why),
        "a watch did not resume: " + why.ToString());
    if (absl::IsOutOfRange(why)) claim("a watch", was_compacted(check->through() + 1));
  });
  claim("a watch", [check](const specified_keys& store) { return check->compare_with(store); });
  transact(rng);
}

void store_calls::use_mirror(prng& rng) {
  if (!mirror_ || rng.chance(1, 6)) {
    mirror_.reset();
    mirrored_ = draw_keys(rng);
    mirrored_revision_ = 0;
    mirror_ = it().mirror(mirrored_.range);
  }
  const std::string key = draw_key(rng);
  read_mirror(rng.chance(1, 2) ? std::optional<drawn_keys>{{key, key, ""}} : std::nullopt);
  // This wait may last through several sessions, so the client does not wait for it.
  const store_revision goal = seen_ + static_cast<store_revision>(rng.below(2));
  mirror_->reached(goal).then([this, goal](const absl::Status& how) {
    if (!how.ok() || !mirror_) return;
    // The session may have expired while this callback waited for its turn.
    const bool has_expired =
        absl::StrContains(mirror_->range().status().message(), "session has expired");
    count_case(conditional::mirror_reached, has_expired);
    if (has_expired) return;
    read_mirror(std::nullopt);
    expect(mirrored_revision_ >= goal, "a mirror has not reached the revision that it reports");
  });
  put(rng);
}

void store_calls::read_mirror(const std::optional<drawn_keys>& part) {
  if (!mirror_) return;
  const auto copy = part ? mirror_->range(part->range) : mirror_->range();
  const bool is_outside = part && !is_in_range_of(mirrored_.as<store_proto::Range>(), part->key);
  expect(absl::IsOutOfRange(copy.status()) == is_outside, "a mirror is wrong about its range");
  if (!copy.ok()) return;
  const store_revision before = std::exchange(mirrored_revision_, copy->revision);
  expect(before <= copy->revision || has_everything(), "a mirror went back");
  if (part) {
    const auto one = mirror_->get(part->key);
    expect(
        as_text(one) == (copy->entries.empty() ? "nil" : as_text(copy->entries[0])),
        "a mirror has two entries for a key");
  }
  const auto asked = part.value_or(mirrored_).as<store_proto::Range>();
  claim("a mirror", [asked, found = *copy](const specified_keys& keys) {
    store_proto::RangeResult wanted = read_in(keys.at(found.revision), asked);
    wanted.mutable_header()->set_revision(std::min(found.revision, keys.revision()));
    return difference(as_text(found), text_of_range(wanted));
  });
}

}  // namespace atomix::sim
