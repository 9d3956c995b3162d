// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/formats/edn_events.hpp"

#include "sim/checker/history/brief.hpp"
#include "sim/checker/history/cat.hpp"

#include <utility>

namespace atomix::checker {
namespace {

// Returns the name of a keyword or symbol, or the content of a string.
std::string_view name_of(const value* v) {
  if (v == nullptr) return {};
  if (const auto* k = v->as<keyword>()) return k->name;
  if (const auto* s = v->as<symbol>()) return s->name;
  if (const auto* t = v->as<std::string>()) return *t;
  return {};
}

std::optional<long double> amount_in(const value* v) {
  if (v == nullptr) return std::nullopt;
  if (const auto* whole = v->as<std::int64_t>()) return static_cast<long double>(*whole);
  if (const auto* fraction = v->as<double>()) return static_cast<long double>(*fraction);
  return std::nullopt;
}

std::optional<event_kind> kind_in_tuple(const value& v) {
  return v.as<keyword>() == nullptr ? std::nullopt : kind_of(name_of(&v));
}

// Returns how many brackets open before the first tuple; 0 if the text begins otherwise.
unsigned depth_of_first_tuple(std::string_view text) {
  edn_scanner in{text, false};
  unsigned depth = 0;
  for (in.skip_space(); in.peek() == '[' || in.peek() == '('; in.skip_space(), ++depth)
    in.take();
  if (in.peek() == '{' || in.peek() == '#') return 0;
  edn_reader items{in.rest()};
  static_cast<void>(items.next());
  const auto second = items.next().value_or(std::nullopt);
  return second && kind_in_tuple(*second) ? depth : 0;
}

/// The entries of an event's map. Each is null if the map lacks it.
struct event_fields {
  const value *process = nullptr, *type = nullptr, *f = nullptr, *content = nullptr;
  const value *time = nullptr, *key = nullptr, *index = nullptr, *model = nullptr;
  const value *error = nullptr, *initial = nullptr, *strict = nullptr, *number = nullptr;

  explicit event_fields(const dictionary& map) {
    using field = std::pair<std::string_view, const value * event_fields::*>;
    static constexpr field known[] = {
        {"process", &event_fields::process},
        {"type", &event_fields::type},
        {"f", &event_fields::f},
        {"value", &event_fields::content},
        {"time", &event_fields::time},
        {"index", &event_fields::number},
        {"key", &event_fields::key},
        {"log-index", &event_fields::index},
        {"model", &event_fields::model},
        {"error", &event_fields::error},
        {"init", &event_fields::initial},
        {"strict", &event_fields::strict}};
    for (const auto& [name, given] : map.entries) {
      const auto* const word = name.as<keyword>();
      for (const auto& [text, place] : known)
        if (word != nullptr && word->name == text) this->*place = &given;
    }
  }
};

class event_reader {
 public:
  event_reader(edn_reader& in, const read_options& options, event_pairing& pairing)
      : in_(in), options_(options), pairing_(pairing) {}

  [[nodiscard]] bool is_strict() const { return is_strict_; }

  // NOLINTNEXTLINE(misc-no-recursion): `nesting_max` bounds it.
  absl::Status add(const value& v) {
    if (const auto* items = v.items()) {
      if (const auto kind = items->size() < 3 ? std::nullopt : kind_in_tuple((*items)[1]))
        return add_tuple(*kind, *items);
      for (const value& item : *items)
        if (absl::Status s = add(item); !s.ok()) return s;
      return absl::OkStatus();
    }
    if (const auto* tag = v.as<tagged>()) return add(tag->items.front());
    if (const auto* map = v.as<dictionary>()) return add_map(event_fields{*map});
    return absl::InvalidArgumentError(
        cat("an event is expected, not ",
            brief(v),
            ". Write {:process 0, :type :invoke, :f :read, :value nil}."));
  }

 private:
  // Knossos also has events as [process type f value].
  absl::Status add_tuple(event_kind kind, const std::vector<value>& items) {
    event e;
    e.kind = kind;
    e.process = items[0];
    e.f = name_of(&items[2]);
    if (items.size() > 3) e.content = items[3];
    e.with_reason = items.size() > 4 && !items[4].is_nil();
    return pair(std::move(e));
  }

  [[nodiscard]] const char* mistake_in(const event_fields& given) const {
    if (given.process == nullptr && !options_.has_transactions)
      return "an event has no :process. Write the number of the client, as in :process 0.";
    if (name_of(given.process) == "nemesis") return nullptr;
    if (!kind_of(name_of(given.type)))
      return "an event has no :type. Write :invoke, :ok, :fail or :info.";
    if (name_of(given.f).empty() && !options_.has_transactions)
      return "an event has no :f. Write what was called, as in :f :read.";
    return nullptr;
  }

  absl::Status add_map(const event_fields& given) {
    if (const char* const mistake = mistake_in(given)) return absl::InvalidArgumentError(mistake);
    const auto number_in = [](const value* v) {
      return v == nullptr ? nullptr : v->as<std::int64_t>();
    };
    event e;
    e.kind = kind_of(name_of(given.type)).value_or(event_kind::info);
    if (given.process != nullptr) e.process = *given.process;
    e.f = name_of(given.f).empty() ? "txn" : name_of(given.f);
    if (given.content != nullptr) e.content = *given.content;
    if (given.key != nullptr && !given.key->is_nil()) e.key = *given.key;
    e.model = name_of(given.model);
    if (given.initial != nullptr) e.initial = *given.initial;
    if (const auto* time = number_in(given.time)) e.time_ns = *time;
    e.time = amount_in(given.time);
    e.number = amount_in(given.number);
    if (const auto* index = number_in(given.index); index != nullptr && *index > 0)
      e.index = static_cast<std::uint64_t>(*index);
    is_strict_ = is_strict_ || (given.strict != nullptr && *given.strict == value{true});
    e.with_reason = given.error != nullptr && !given.error->is_nil();
    return pair(std::move(e));
  }

  absl::Status pair(event e) {
    if (name_of(&e.process) == "nemesis") {
      pairing_.add_fault(std::move(e));
      return absl::OkStatus();
    }
    e.line = in_.line();
    pairing_.note_progress(in_.position());
    if (!e.key) take_key(e, options_.independent);
    return pairing_.add(std::move(e));
  }

  edn_reader& in_;
  const read_options& options_;
  event_pairing& pairing_;
  bool is_strict_ = false;
};

}  // namespace

bool begins_with_tuple(std::string_view text) {
  return depth_of_first_tuple(text) != 0;
}

absl::StatusOr<bool> read_edn_events(
    text_stream& text,
    edn_reader::notation notation,
    const read_options& options,
    event_pairing& pairing) {
  edn_reader in{text, notation};
  if (options.has_transactions) in.stop_sharing();
  // Tuples may follow each other at the top level, or be inside a vector.
  if (depth_of_first_tuple(text.window()) != 1) static_cast<void>(in.enter());
  event_reader events{in, options, pairing};
  while (true) {
    const auto next = in.next_record();
    if (!next.ok()) return next.status();
    const std::optional<value>& found = *next;
    if (!found) return events.is_strict();
    if (const absl::Status s = events.add(*found); !s.ok())
      return absl::InvalidArgumentError(cat("line ", in.line(), ": ", std::string{s.message()}));
  }
}

}  // namespace atomix::checker
