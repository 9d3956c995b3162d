// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/formats/read_history.hpp"

#include "sim/checker/formats/dialects.hpp"
#include "sim/checker/formats/edn.hpp"
#include "sim/checker/formats/event_pairing.hpp"
#include "sim/checker/formats/flat_history.hpp"
#include "sim/checker/history/brief.hpp"
#include "sim/checker/history/cat.hpp"
#include "sim/checker/history/utf8.hpp"

#include <array>
#include <utility>

namespace atomix::checker {
namespace {

std::optional<event_kind> kind_of(std::string_view word) {
  constexpr std::array<std::pair<std::string_view, event_kind>, 4> kinds{
      {{"invoke", event_kind::invoke},
       {"ok", event_kind::ok},
       {"fail", event_kind::fail},
       {"info", event_kind::info}}};
  for (const auto& [name, kind] : kinds)
    if (name == word) return kind;
  return std::nullopt;
}

// Returns the name of a keyword or symbol, or the content of a string.
std::string name_of(const value& v) {
  if (const auto* k = v.as<keyword>()) return k->name;
  if (const auto* s = v.as<symbol>()) return s->name;
  if (const auto* t = v.as<std::string>()) return *t;
  return {};
}

absl::Status history_error(const std::string& sentence) {
  return absl::InvalidArgumentError(sentence);
}

// Whether `process` is Jepsen's nemesis, which injects faults and is not a client.
bool is_nemesis(const value& process) {
  return name_of(process) == "nemesis";
}

// Knossos also has events as [process type f value].
bool is_event_tuple(const std::vector<value>& items) {
  return items.size() >= 3 && items[1].as<keyword>() != nullptr && kind_of(name_of(items[1]));
}

bool begins_with_tuple(std::string_view text) {
  const std::size_t kind = std::min(text.find(" :invoke "), text.find(" :info "));
  const std::string_view before = text.substr(0, std::min(kind, text.size()));
  const std::size_t open = before.rfind('[');
  return kind < text.size() && open != std::string_view::npos
         && before.find_first_of("]{\n", open) == std::string_view::npos;
}

struct edn_names {
  value process = value::word("process"), type = value::word("type"), f = value::word("f");
  value content = value::word("value"), time = value::word("time"), key = value::word("key");
  value index = value::word("log-index"), model = value::word("model");
  value error = value::word("error"), initial = value::word("init");
  value strict = value::word("strict");
};

class edn_history {
 public:
  edn_history(std::string_view text, const read_options& options, edn_reader::notation notation)
      : reader_(text, notation), whole_(text.size()), options_(options) {
    // Tuples may follow each other at the top level, or be inside a vector.
    const std::size_t first = std::min(text.find('['), text.size());
    const bool nested = text.find_first_of("[{", first + 1) < text.find(':', first);
    if (nested || !begins_with_tuple(text)) static_cast<void>(reader_.enter());
  }

  absl::Status read() {
    while (true) {
      auto next = reader_.next();
      if (!next.ok()) return next.status();
      if (!next->has_value()) return absl::OkStatus();
      if (const absl::Status s = add(**next); !s.ok())
        return history_error(cat("line ", reader_.line(), ": ", std::string{s.message()}));
    }
  }
  event_pairing& pairing() { return pairing_; }
  /// Whether an event has `:strict true`: then nil is an observed result of a read.
  [[nodiscard]] bool is_strict() const { return is_strict_; }

 private:
  absl::Status add(const value& v) {
    if (const auto* items = v.items()) {
      if (is_event_tuple(*items)) return add_tuple(*items);
      for (const value& item : *items)
        if (absl::Status s = add(item); !s.ok()) return s;
      return absl::OkStatus();
    }
    if (const auto* tag = v.as<tagged>()) return add(tag->items.front());
    if (v.as<dictionary>() == nullptr) {
      return history_error(
          cat("an event is expected, not ",
              brief(v),
              ". Write {:process 0, :type :invoke, :f :read, :value nil}."));
    }
    return add_event(v);
  }

  absl::Status add_tuple(const std::vector<value>& items) {
    if (is_nemesis(items[0])) return absl::OkStatus();
    event e;
    e.kind = *kind_of(name_of(items[1]));
    e.process = items[0];
    e.f = name_of(items[2]);
    if (items.size() > 3) e.content = items[3];
    e.with_reason = items.size() > 4 && !items[4].is_nil();
    return pair(std::move(e));
  }

  absl::Status add_event(const value& v) {
    const value* process = v.find(names_.process);
    if (process == nullptr) {
      return history_error(
          "an event has no :process. Write the number of the client, as in :process 0.");
    }
    if (is_nemesis(*process)) return absl::OkStatus();
    const value* type = v.find(names_.type);
    const auto kind = type == nullptr ? std::nullopt : kind_of(name_of(*type));
    if (!kind) return history_error("an event has no :type. Write :invoke, :ok, :fail or :info.");
    const value* f = v.find(names_.f);
    if (f == nullptr || name_of(*f).empty())
      return history_error("an event has no :f. Write what was called, as in :f :read.");
    event e;
    e.kind = *kind;
    e.process = *process;
    e.f = name_of(*f);
    if (const value* content = v.find(names_.content)) e.content = *content;
    if (const value* key = v.find(names_.key); key != nullptr && !key->is_nil()) e.key = *key;
    if (const value* model = v.find(names_.model)) e.model = name_of(*model);
    if (const value* initial = e.model.empty() ? nullptr : v.find(names_.initial))
      e.initial = *initial;
    if (const auto* time = number(v, names_.time)) e.time_ns = *time;
    if (const auto* index = number(v, names_.index); index != nullptr && *index > 0)
      e.index = static_cast<std::uint64_t>(*index);
    if (const value* strict = v.find(names_.strict)) is_strict_ |= *strict == value{true};
    const value* reason = v.find(names_.error);
    e.with_reason = reason != nullptr && !reason->is_nil();
    return pair(std::move(e));
  }

  absl::Status pair(event e) {
    e.line = reader_.line();
    pairing_.note_progress(reader_.position(), whole_);
    if (!e.key) take_key(e, options_.independent);
    return pairing_.add(std::move(e));
  }

  static const std::int64_t* number(const value& v, const value& name) {
    const value* found = v.find(name);
    return found == nullptr ? nullptr : found->as<std::int64_t>();
  }

  edn_reader reader_;
  std::size_t whole_;
  const read_options& options_;
  edn_names names_;
  event_pairing pairing_;
  bool is_strict_ = false;
};

// Takes the next word off a line.
std::string_view next_word_of(std::string_view& line) {
  constexpr std::string_view spaces = " \t\r";
  line.remove_prefix(std::min(line.find_first_not_of(spaces), line.size()));
  const std::string_view word = line.substr(0, line.find_first_of(spaces));
  line.remove_prefix(word.size());
  return word;
}

// Reads the rest of a line after the operation: a value, and perhaps an error text.
absl::Status read_content(std::string_view line, event& e) {
  edn_reader rest{line};
  auto content = rest.next();
  if (!content.ok()) {
    if (e.kind == event_kind::info) return absl::OkStatus();
    const std::string said{content.status().message()};
    return history_error(cat(
        "the value of ", brief_text(e.f), " cannot be read, ", said.substr(said.find(": ") + 2)));
  }
  if (content->has_value()) e.content = **std::move(content);
  if (e.kind != event_kind::fail) return absl::OkStatus();
  const auto reason = rest.next();
  e.with_reason = !reason.ok() || (reason->has_value() && !(*reason)->is_nil());
  return absl::OkStatus();
}

// Parses a log line. Returns nothing if the line is not about a client's operation.
absl::StatusOr<std::optional<event>> event_of_line(std::string_view line) {
  std::string_view before;
  std::string_view word = next_word_of(line);
  while (!word.empty() && (word.front() != ':' || !kind_of(word.substr(1)))) {
    before = word;
    word = next_word_of(line);
  }
  if (word.empty() || before.empty()) return std::optional<event>{};
  const auto process = parse_value(before);
  if (!process.ok() || process->as<std::int64_t>() == nullptr) return std::optional<event>{};
  event e;
  e.kind = *kind_of(word.substr(1));
  e.process = *process;
  const std::string_view f = next_word_of(line);
  if (f.size() < 2 || f.front() != ':') return std::optional<event>{};
  e.f = std::string{f.substr(1)};
  if (absl::Status s = read_content(line, e); !s.ok()) return s;
  return std::optional{std::move(e)};
}

absl::Status read_console_log(
    std::string_view text, const read_options& options, event_pairing& pairing) {
  const std::size_t whole = text.size();
  std::size_t number = 0;
  while (!text.empty()) {
    ++number;
    pairing.note_progress(whole - text.size(), whole);
    const std::size_t length = std::min(text.find('\n'), text.size());
    auto e = event_of_line(text.substr(0, length));
    text.remove_prefix(std::min(length + 1, text.size()));
    absl::Status s = e.status();
    if (s.ok() && e->has_value()) {
      (*e)->line = number;
      take_key(**e, options.independent);
      s = pairing.add(**std::move(e));
    }
    if (!s.ok()) return history_error(cat("line ", number, ": ", std::string{s.message()}));
  }
  return absl::OkStatus();
}

history_format detect(std::string_view text) {
  const std::size_t first = text.find_first_not_of(" \t\r\n,");
  if (first == std::string_view::npos) return history_format::edn;
  const bool bracket = std::string_view{"{[(#;^"}.find(text[first]) != std::string_view::npos;
  if (!bracket) return history_format::console_log;
  if (is_flat_history(text)) return history_format::flat;
  const std::size_t name = text.find("\"process\"");
  if (name < text.find(":process")) return history_format::json;
  if (begins_with_tuple(text.substr(first))) return history_format::edn;
  // A log may begin with the time in brackets.
  const bool like_a_log = contains(text, "\t:invoke\t") || contains(text, " :invoke :");
  return like_a_log && !contains(text, ":process") ? history_format::console_log
                                                   : history_format::edn;
}

}  // namespace

absl::StatusOr<history> read_history(
    std::string_view text, const std::string& source, const read_options& options) {
  std::string converted;
  text = as_utf8(text, converted);
  history_format format = options.format;
  if (format == history_format::detect) format = detect(text);
  if (format == history_format::flat) return read_flat_history(text, source, options);
  const bool log = format == history_format::console_log;
  const bool json = format == history_format::json;
  event_pairing from_log;
  edn_history from_edn{
      text, options, json ? edn_reader::notation::json : edn_reader::notation::edn};
  const absl::Status done = log ? read_console_log(text, options, from_log) : from_edn.read();
  if (!done.ok()) return history_error(cat(source, ": ", std::string{done.message()}));
  history h = (log ? from_log : from_edn.pairing()).take();
  if (log && h.operations.empty() && text.find_first_not_of(" \t\r\n") != std::string_view::npos) {
    return history_error(
        cat(source,
            ": line 1: no event in the whole text. Give EDN such as {:process 0, :type :invoke, :f "
            ":read, :value nil}, or lines of Jepsen's console log."));
  }
  h.source = source;
  read_options rules = options;
  if (from_edn.is_strict() && !rules.nil) rules.nil = nil_result::observed;
  return in_common_words(std::move(h), format, rules);
}

}  // namespace atomix::checker
