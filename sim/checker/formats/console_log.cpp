// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/formats/console_log.hpp"

#include "sim/checker/formats/edn.hpp"
#include "sim/checker/history/brief.hpp"
#include "sim/checker/history/cat.hpp"
#include "sim/checker/history/utf8.hpp"

#include <algorithm>
#include <utility>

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

// Parses a log line. Returns nothing if the line is not about an operation.
absl::StatusOr<std::optional<event>> event_of_line(std::string_view line) {
  std::string_view before;
  std::string_view word = next_word_of(line);
  while (!word.empty() && (word.front() != ':' || !kind_of(word.substr(1)))) {
    before = word;
    word = next_word_of(line);
  }
  if (word.empty() || before.empty()) return std::optional<event>{};
  const auto process = parse_value(before);
  if (!process.ok() || (process->as<std::int64_t>() == nullptr && !process->is_word("nemesis")))
    return std::optional<event>{};
  event e;
  e.kind = *kind_of(word.substr(1));
  e.process = *process;
  const std::string_view f = next_word_of(line);
  if (f.size() < 2 || f.front() != ':') return std::optional<event>{};
  e.f = std::string{f.substr(1)};
  if (absl::Status s = read_content(line, e); !s.ok()) return s;
  return std::optional{std::move(e)};
}

}  // namespace

absl::Status read_console_log(
    std::string_view text, const read_options& options, event_pairing& pairing) {
  const std::size_t whole = text.size();
  bool has_call = text.find_first_not_of(" \t\r\n") == std::string_view::npos;
  for (std::size_t number = 1; !text.empty(); ++number) {
    pairing.note_progress(whole - text.size());
    const std::size_t length = std::min(text.find_first_of("\r\n"), text.size());
    auto found = event_of_line(text.substr(0, length));
    text.remove_prefix(length);
    text.remove_prefix(text.starts_with("\r\n") ? 2 : std::min<std::size_t>(1, text.size()));
    absl::Status s = found.status();
    if (std::optional<event> e = std::move(found).value_or(std::nullopt)) {
      const bool is_fault = e->process.is_word("nemesis");
      has_call = has_call || (!is_fault && e->kind == event_kind::invoke);
      e->line = number;
      if (!is_fault) take_key(*e, options.independent);
      is_fault ? pairing.add_fault(*std::move(e)) : s.Update(pairing.add(*std::move(e)));
    }
    if (!s.ok())
      return absl::InvalidArgumentError(cat("line ", number, ": ", std::string{s.message()}));
  }
  if (has_call) return absl::OkStatus();
  return absl::InvalidArgumentError(
      "line 1: no event in the whole text. Give EDN such as {:process 0, :type :invoke, :f :read, "
      ":value nil}, or lines of Jepsen's console log.");
}

}  // namespace atomix::checker
