// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/transactions/anomaly_text.hpp"

#include "sim/checker/history/brief.hpp"
#include "sim/checker/history/cat.hpp"

#include <absl/strings/str_format.h>

#include <algorithm>

namespace atomix::checker {
namespace {

constexpr std::size_t elements_shown = 5;
constexpr std::size_t steps_shown = 8;

std::string place_of(const transaction& t) {
  const auto moment = [](std::size_t line, std::int64_t time_ns, std::size_t position) {
    if (line != 0) return cat("line ", line);
    if (time_ns == operation::no_time) return cat("event ", position);
    return absl::StrFormat("%.6f s", static_cast<double>(time_ns) / 1e9);
  };
  std::string call = moment(t.call_line, t.call_time_ns, t.call);
  if (t.ret == operation::never) return call + ", outcome unknown";
  if (t.has_call) append(call, " to ", moment(t.return_line, t.return_time_ns, t.ret));
  return t.has_committed() ? call : call + ", failed";
}

}  // namespace

std::string anomaly_text::name(txn_number t) {
  if (!std::ranges::contains(named_, t)) named_.push_back(t);
  return cat("T", std::ranges::find(named_, t) - named_.begin() + 1);
}

std::string anomaly_text::key(version_number v) {
  keys_.insert(history_.versions()[v].key);
  const txn_key& of = history_.keys()[history_.versions()[v].key];
  const bool has_others = std::ranges::any_of(
      history_.keys(), [&of](const txn_key& other) { return other.object != of.object; });
  if (of.name.is_nil() && history_.keys().size() == 1) return "the register";
  return cat("key ", brief(of.name), has_others ? " of " + brief(of.object) : "");
}

std::string anomaly_text::content(version_number v) const {
  return brief(history_.versions()[v].content);
}

std::string anomaly_text::write(version_number v) {
  const char* const verb = history_.kind() == data_kind::lists ? "appended " : "wrote ";
  return cat(verb, content(v), " to ", key(v));
}

std::string anomaly_text::result(const txn_step& read) const {
  if (history_.kind() == data_kind::registers) return content(read.version);
  return excerpt(history_.elements_of(read), read.length);
}

std::string anomaly_text::excerpt(std::span<const version_number> all, std::size_t place) const {
  const std::size_t end = std::min(all.size(), std::max(place + 2, elements_shown));
  const std::size_t begin = end - std::min(end, elements_shown);
  std::string text = begin == 0 ? "" : "...";
  for (std::size_t i = begin; i < end; ++i)
    append(text, text.empty() ? "" : " ", content(all[i]));
  return cat("[", text, end == all.size() ? "]" : " ...]");
}

std::string anomaly_text::steps_of(txn_number t) const {
  const char* const write = history_.kind() == data_kind::lists ? "[:append " : "[:w ";
  std::string text;
  std::size_t shown = 0;
  for (const txn_step& step : history_.steps_of(t)) {
    const key_number key = history_.key_of(step);
    const char* const gap = text.empty() ? "" : " ";
    if (keys_.contains(key) && ++shown <= steps_shown) {
      append(text, gap, step.is_read ? "[:r " : write, brief(history_.keys()[key].name), " ");
      append(text, step.is_read ? result(step) : content(step.version), "]");
    } else if (!text.ends_with("...")) {
      append(text, gap, "...");
    }
  }
  return cat("[", text, "]");
}

anomaly anomaly_text::finish(std::vector<std::string> sentences) const {
  anomaly found{{}, std::move(sentences), {}};
  for (const txn_number t : named_) {
    const transaction& one = history_.transactions()[t];
    const std::string label = cat("T", found.calls.size() + 1);
    const std::string by =
        one.session == no_number ? "" : " by process " + brief(history_.processes()[one.session]);
    found.sentences.push_back(cat(label, by, " (", place_of(one), "): ", steps_of(t)));
    found.calls.push_back({t, label});
  }
  return found;
}

}  // namespace atomix::checker
