// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/formats/console_log.hpp"

#include "sim/checker/formats/edn.hpp"
#include "sim/checker/history/brief.hpp"
#include "sim/checker/history/cat.hpp"

#include "raft/base/text.hpp"

#include <absl/strings/ascii.h>

#include <algorithm>
#include <array>
#include <set>
#include <utility>
#include <vector>

namespace atomix::checker {
namespace {

// Takes the next word off a line.
std::string_view next_word_of(std::string_view& line) {
  while (const std::size_t space = first_space(line))
    line.remove_prefix(space);
  std::size_t size = 0;
  while (size < line.size() && first_space(line.substr(size)) == 0)
    ++size;
  const std::string_view word = line.substr(0, size);
  line.remove_prefix(size);
  return word;
}

// Reads the rest of a line after the operation: a value, and perhaps an error text.
absl::Status read_content(std::string_view line, event& e) {
  edn_reader rest{line};
  auto content = rest.next();
  if (!content.ok()) {
    if (e.kind == event_kind::info || e.process.is_word("nemesis")) return absl::OkStatus();
    const std::string said{content.status().message()};
    return absl::InvalidArgumentError(cat(
        "the value of ", brief_text(e.f), " cannot be read, ", said.substr(said.find(": ") + 2)));
  }
  if (content->has_value()) e.content = **std::move(content);
  if (e.kind != event_kind::fail) return absl::OkStatus();
  const auto reason = rest.next();
  e.with_reason = !reason.ok() || (reason->has_value() && !(*reason)->is_nil());
  return absl::OkStatus();
}

std::string_view without_colon(std::string_view word) {
  return word.starts_with(':') ? word.substr(1) : word;
}

bool is_number(std::string_view word) {
  return !word.empty() && word.find_first_not_of("0123456789") == std::string_view::npos;
}

std::optional<value> process_named(std::string_view word) {
  auto process = parse_value(word);
  if (!process.ok()) return std::nullopt;
  const bool fits = process->as<std::int64_t>() != nullptr || process->as<keyword>() != nullptr
                    || process->as<std::string>() != nullptr || process->as<symbol>() != nullptr;
  return fits ? std::optional{*std::move(process)} : std::nullopt;
}

// Takes the next line off a text. Leaves out the escape sequences that colour it.
std::string next_line_of(std::string_view& text) {
  std::string_view rest = text.substr(0, text.find_first_of("\r\n"));
  text.remove_prefix(rest.size());
  text.remove_prefix(text.starts_with("\r\n") ? 2 : std::min<std::size_t>(1, text.size()));
  std::string line;
  for (auto start = rest.find("\x1b["); start != std::string_view::npos;
       start = rest.find("\x1b[")) {
    line += rest.substr(0, start);
    rest.remove_prefix(
        std::min(rest.find_first_not_of("0123456789;", start + 2), rest.size() - 1) + 1);
  }
  return line += rest;
}

/// The words around the first type of an event in a line, such as `:ok`.
struct event_words {
  std::optional<event_kind> kind;  // none: the line has none, or quotes an event as a map
  std::string_view process;
  std::string_view f;
  std::string_view rest;

  explicit event_words(std::string_view line) {
    for (std::string_view word = next_word_of(line); !word.empty(); word = next_word_of(line)) {
      kind = word.front() == ':' ? kind_of(word.substr(1)) : std::nullopt;
      if (kind) break;
      process = word;
    }
    if (process.ends_with(":type")) kind.reset();
    f = next_word_of(line);
    rest = line;
  }

  [[nodiscard]] bool has_f() const { return kind && f.size() > 1 && f.front() == ':'; }
};

/// Tells the processes of a log from other words in their place, such as the name of a logger.
class log_processes {
 public:
  explicit log_processes(std::string_view text) {
    while (!text.empty()) {
      const std::string line = next_line_of(text);
      const event_words words{line};
      if (!words.has_f() || words.process.empty()) continue;
      if (is_number(words.process)) {
        has_numbers_ = true;
      } else {
        (words.kind == event_kind::invoke ? calling_ : returning_).emplace(words.process);
      }
    }
  }

  /// A name must make a call. If other processes have numbers, it must also return from one.
  [[nodiscard]] std::optional<value> find(std::string_view word) const {
    std::optional<value> process = process_named(word);
    if (!process || process->as<std::int64_t>() != nullptr || process->is_word("nemesis"))
      return process;
    const bool counts = calling_.contains(word) && (returning_.contains(word) || !has_numbers_);
    return counts ? process : std::nullopt;
  }

 private:
  bool has_numbers_ = false;
  std::set<std::string, std::less<>> calling_;
  std::set<std::string, std::less<>> returning_;
};

absl::Status add_event(
    const event_words& words,
    const value& process,
    std::size_t line,
    const read_options& options,
    event_pairing& pairing) {
  event e;
  e.kind = words.kind.value_or(event_kind::info);
  e.process = process;
  e.f = std::string{words.f.substr(1)};
  e.line = line;
  if (absl::Status s = read_content(words.rest, e); !s.ok()) return s;
  if (process.is_word("nemesis")) {
    pairing.add_fault(std::move(e));
    return absl::OkStatus();
  }
  take_key(e, options.independent);
  return pairing.add(std::move(e));
}

// Refuses a line that is no event, but has a process, one word, and the open call of that process.
// If it were skipped, the call would count as one that never returned.
absl::Status check_skipped(std::string_view line, const event_pairing& pairing) {
  std::array<std::string_view, 3> words{next_word_of(line), next_word_of(line), next_word_of(line)};
  for (; !words[1].empty(); words = {words[1], words[2], next_word_of(line)}) {
    const bool has_kind = kind_of(without_colon(words[1])).has_value();
    const bool has_keywords = words[1].starts_with(':') && words[2].starts_with(':');
    if (!has_kind && (!has_keywords || words[1] == ":f")) continue;
    const std::optional<value> process = process_named(words[0]);
    const operation* const call = process ? pairing.call_of(*process) : nullptr;
    if (call == nullptr || (without_colon(words[2]) != call->f && !words[2].empty())) continue;
    return absl::InvalidArgumentError(
        cat("process ",
            brief(call->process),
            " has '",
            brief_text(words[1]),
            words[2].empty() ? "" : " ",
            brief_text(words[2]),
            "' after its call. Write :ok, :fail or :info, and then :",
            brief_text(call->f),
            "."));
  }
  return absl::OkStatus();
}

// Splits a line at white space, and before each colon.
std::vector<std::string_view> pieces_of(std::string_view line) {
  std::vector<std::string_view> pieces;
  for (std::string_view word = next_word_of(line); !word.empty(); word = next_word_of(line)) {
    for (; !word.empty(); word.remove_prefix(pieces.back().size()))
      pieces.push_back(word.substr(0, word.find(':', 1)));
  }
  return pieces;
}

bool is_keyword(std::string_view word) {
  return word.size() > 1 && word.front() == ':'
         && absl::ascii_isalpha(static_cast<unsigned char>(word[1]));
}

// Whether a line that is no event may be a mistyped one. Jepsen ends its log with maps that quote
// events and count them: there, a keyword stands before each value.
bool resembles_event(std::string_view line, const event_pairing& pairing) {
  const std::vector<std::string_view> pieces = pieces_of(line);
  for (std::size_t i = 1; i < pieces.size(); ++i) {
    const std::string_view before = pieces[i - 1];
    if (before == ":type" || before == ":nemesis" || (i > 1 && is_keyword(pieces[i - 2]))) continue;
    const auto kind = kind_of(absl::AsciiStrToLower(std::string{without_colon(pieces[i])}));
    if (kind == event_kind::invoke && (is_number(before) || is_keyword(pieces[i]))) return true;
    if (!is_keyword(pieces[i])) continue;
    if (kind && (is_number(before) || (i + 1 < pieces.size() && is_keyword(pieces[i + 1]))))
      return true;
    const std::optional<value> process = process_named(before);
    if (process && pairing.call_of(*process) != nullptr) return true;
  }
  return false;
}

// A text counts as a console log if its first line is neither EDN nor JSON.
absl::Status lack_of_events(std::string_view text) {
  std::size_t first = 0;  // the first line that is not empty
  for (std::size_t number = 1; !text.empty(); ++number) {
    const std::string line = next_line_of(text);
    std::string_view rest = line;
    const std::string_view word = next_word_of(rest);
    const bool begins_data = word.starts_with('{') || word.starts_with("[{") || word == "[";
    if (begins_data && first != 0) {
      return absl::InvalidArgumentError(cat(
          "line ",
          first,
          ": this line is neither JSON nor EDN, which begins in line ",
          number,
          ". Remove the lines above that. JSON has no comments, and those of EDN begin with ;"));
    }
    if (first == 0 && !word.empty()) first = number;
  }
  return absl::InvalidArgumentError(
      "line 1: no event in the whole text. Give EDN such as {:process 0, :type :invoke, :f :read, "
      ":value nil}, or lines of Jepsen's console log.");
}

}  // namespace

absl::Status read_console_log(
    std::string_view text, const read_options& options, event_pairing& pairing) {
  const std::string_view whole = text;
  const log_processes processes{text};
  bool has_call = text.find_first_not_of(" \t\r\n") == std::string_view::npos;
  std::vector<std::size_t> doubtful;  // lines that look like events, but are none
  for (std::size_t number = 1; !text.empty(); ++number) {
    pairing.note_progress(whole.size() - text.size());
    const std::string line = next_line_of(text);
    const event_words words{line};
    const auto process = words.has_f() ? processes.find(words.process) : std::nullopt;
    const bool is_fault = words.process == ":nemesis";
    has_call = has_call || (process && !is_fault && words.kind == event_kind::invoke);
    if (!process && !is_fault && (words.has_f() || resembles_event(line, pairing)))
      doubtful.push_back(number);
    const absl::Status s = process ? add_event(words, *process, number, options, pairing)
                                   : check_skipped(line, pairing);
    if (!s.ok())
      return absl::InvalidArgumentError(cat("line ", number, ": ", std::string{s.message()}));
  }
  if (!has_call) return lack_of_events(whole);
  if (!doubtful.empty()) {
    pairing.add_omission(
        {omission::kind::stray_lines,
         cat("line ",
             doubtful.front(),
             ": this line was skipped, although it looks like an event",
             doubtful.size() == 1 ? "" : cat(" (the first of ", doubtful.size(), ")"),
             ". An event needs a process that calls and returns, as in 4 :invoke :write 3.")});
  }
  return absl::OkStatus();
}

}  // namespace atomix::checker
