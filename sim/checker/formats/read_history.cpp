// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/formats/read_history.hpp"

#include "sim/checker/formats/console_log.hpp"
#include "sim/checker/formats/dialects.hpp"
#include "sim/checker/formats/edn_events.hpp"
#include "sim/checker/formats/flat_history.hpp"
#include "sim/checker/formats/reserve.hpp"
#include "sim/checker/history/cat.hpp"

#include "raft/base/text.hpp"

#include <algorithm>
#include <limits>
#include <utility>

namespace atomix::checker {
namespace {

history_format format_of(std::string_view text, const read_options& options) {
  if (options.format != history_format::detect) return options.format;
  while (text.starts_with(',') || first_space(text) != 0)
    text.remove_prefix(std::max<std::size_t>(1, first_space(text)));
  if (text.empty()) return history_format::edn;
  if (!contains("{[(#;^", text.substr(0, 1)) || text.starts_with("# "))
    return history_format::console_log;
  if (is_flat_history(text)) return history_format::flat;
  const std::size_t name = std::min(text.find("\"process\""), text.find("\"type\""));
  if (name < std::min(text.find(":process"), text.find(":type"))) return history_format::json;
  if (begins_with_tuple(text)) return history_format::edn;
  // A log may begin with the time in brackets.
  const bool like_a_log = contains(text, "\t:invoke\t") || contains(text, " :invoke :");
  return like_a_log && !contains(text, ":type") && !contains(text, ":process")
             ? history_format::console_log
             : history_format::edn;
}

// Whether the times are worth printing. If they only count events, or use another unit, they would
// all show as 0.000 s.
bool times_tell(const std::vector<operation>& operations) {
  constexpr std::int64_t printed_ns = 1'000'000;
  std::int64_t first = std::numeric_limits<std::int64_t>::max();
  std::int64_t last = std::numeric_limits<std::int64_t>::min();
  for (const operation& op : operations) {
    if (op.call_time_ns == operation::no_time) continue;
    first = std::min(first, op.call_time_ns);
    last = std::max(last, std::max(op.call_time_ns, op.return_time_ns));
  }
  return last >= first && last / printed_ns != first / printed_ns;
}

absl::StatusOr<history_notes> read_events(
    text_stream& text, history_format format, const read_options& options, event_pairing pairing) {
  using notation = edn_reader::notation;
  absl::StatusOr<bool> is_strict = false;
  if (format != history_format::console_log) {
    const notation written = format == history_format::json ? notation::json : notation::edn;
    is_strict = read_edn_events(text, written, options, pairing);
  } else if (absl::Status read = read_console_log(text.rest(), options, pairing); !read.ok()) {
    return read;
  }
  if (!is_strict.ok()) return is_strict.status();
  absl::StatusOr<history_notes> notes = pairing.finish();
  if (notes.ok()) notes->format = format;
  if (notes.ok()) notes->is_strict = *is_strict;
  return notes;
}

// This error comes before those of the readers, which see only the text before the invalid bytes.
absl::Status encoding_error(const text_stream& text, const std::string& source) {
  return absl::InvalidArgumentError(cat(source, ": ", std::string{text.status().message()}, "."));
}

absl::StatusOr<history> read_flat(
    text_stream& text, const std::string& source, const read_options& options) {
  const std::string_view whole = text.rest();
  if (!text.status().ok()) return encoding_error(text, source);
  if (options.independent) {
    return absl::InvalidArgumentError(
        cat(source, R"(: this format has its keys in "k". Leave out --independent.)"));
  }
  return read_flat_history(whole, source, options);
}

// Refuses an operation to which the option `independent` could not be applied.
operation_sink only_with_keys(const operation_sink& sink) {
  return [&sink](std::size_t number, operation op, std::size_t read) {
    if (op.key || op.known != certainty::ok) return sink(number, std::move(op), read);
    return absl::InvalidArgumentError(
        "the value is no pair of a key and a value. Write [key value], or leave out "
        "--independent.");
  };
}

}  // namespace

absl::StatusOr<history_notes> read_operations(
    text_stream& text,
    const std::string& source,
    const read_options& options,
    const operation_sink& sink) {
  const auto at = [&source](const std::string& place, const absl::Status& error) {
    return absl::InvalidArgumentError(cat(source, ": ", place, std::string{error.message()}));
  };
  const history_format format = format_of(text.window(), options);
  if (format != history_format::flat) {
    auto notes = read_events(
        text,
        format,
        options,
        {options.independent ? only_with_keys(sink) : sink, options.has_transactions});
    if (!text.status().ok()) return encoding_error(text, source);
    if (!notes.ok()) return at("", notes.status());
    for (const omission& each : notes->omissions) {
      if (!options.on_omission) return absl::InvalidArgumentError(cat(source, ": ", each.sentence));
      options.on_omission(each);
    }
    return notes;
  }
  auto whole = read_flat(text, source, options);
  if (!whole.ok()) return whole.status();
  for (operation& op : whole->operations) {
    const std::size_t line = op.call_line;
    const std::size_t number = whole->number_of(op);
    if (const absl::Status s = sink(number, std::move(op), text.size()); !s.ok())
      return at(cat("line ", line, ": "), s);
  }
  return history_notes{format};
}

absl::StatusOr<history> read_history(
    text_stream& text, const std::string& source, const read_options& options) {
  if (format_of(text.window(), options) == history_format::flat)
    return read_flat(text, source, options);
  history h;
  const auto keep = [&all = h.operations, &text](
                        std::size_t number, operation op, std::size_t read) {
    while (all.size() <= number) {
      reserve_ahead(all, read, text.size());
      all.emplace_back();
    }
    all[number] = std::move(op);
    return absl::OkStatus();
  };
  auto notes = read_operations(text, source, options, keep);
  if (!notes.ok()) return notes.status();
  const bool has_times = times_tell(h.operations);
  for (operation& op : h.operations) {
    if (!has_times) op.call_time_ns = op.return_time_ns = operation::no_time;
    if (!notes->has_line_for_each_event) op.call_line = op.return_line = 0;
  }
  h.source = source;
  h.initial_values = std::move(notes->initial_values);
  h.faults = std::move(notes->faults);
  read_options rules = options;
  if (notes->is_strict && !rules.nil) rules.nil = nil_result::observed;
  return in_common_words(std::move(h), notes->format, rules);
}

absl::StatusOr<history> read_history(
    std::string_view text, const std::string& source, const read_options& options) {
  text_stream whole{text};
  return read_history(whole, source, options);
}

}  // namespace atomix::checker
