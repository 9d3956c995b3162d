// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/formats/event_pairing.hpp"

#include "sim/checker/formats/dialects.hpp"
#include "sim/checker/history/brief.hpp"
#include "sim/checker/history/cat.hpp"

#include <array>
#include <utility>

namespace atomix::checker {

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

absl::Status event_pairing::add(event e) {
  notes_.has_line_for_each_event = notes_.has_line_for_each_event && e.line > line_;
  line_ = e.line;
  if (e.kind != event_kind::info) {
    if (e.time) times_.add(*e.time, e.kind == event_kind::invoke, e.line);
    if (e.number) numbers_.add(*e.number, e.kind == event_kind::invoke, e.line);
  }
  if (e.initial) notes_.initial_values[e.key.value_or(value{})] = *std::move(e.initial);
  const auto found = open_.find(e.process);
  if (e.kind == event_kind::invoke) {
    if (found != open_.end()) {
      return absl::InvalidArgumentError(
          cat("process ",
              brief(e.process),
              " calls although its last call has not returned. Give each thread its own process, "
              "and a new one after a crash."));
    }
    open_.emplace(e.process, begin(e));
    return absl::OkStatus();
  }
  if (found != open_.end()) return end(e, std::move(open_.extract(found).mapped()));
  if (takes_lone_returns_ && (e.kind != event_kind::info || e.content.items() != nullptr)) {
    open_call lone = begin(e);
    lone.op.has_call = false;
    return end(e, std::move(lone));
  }
  if (e.kind == event_kind::info) return absl::OkStatus();  // a remark, not a return
  return absl::InvalidArgumentError(
      cat("process ",
          brief(e.process),
          " returns from a ",
          brief_text(e.f),
          " that it did not call. Is the beginning of the history missing?"));
}

void event_pairing::add_fault(event e) {
  notes_.faults.push_back({std::move(e.f), std::move(e.content), position_, e.time_ns});
}

const operation* event_pairing::call_of(const value& process) const {
  const auto found = open_.find(process);
  return found == open_.end() ? nullptr : &found->second.op;
}

event_pairing::open_call event_pairing::begin(event& e) {
  open_call call{calls_++, {}};
  operation& op = call.op;
  op.process = e.process;
  op.f = e.f;
  op.key = e.key;
  op.argument = e.content;
  op.call = position_++;
  op.call_time_ns = e.time_ns;
  op.call_line = e.line;
  op.model = std::move(e.model);
  return call;
}

absl::Status event_pairing::end(event& e, open_call call) {
  operation& op = call.op;
  const auto differs = [&e](const char* what, const std::string& called, const std::string& ended) {
    return absl::InvalidArgumentError(
        cat("process ",
            brief(e.process),
            " called ",
            called,
            " and returns from ",
            ended,
            ". Write the same ",
            what,
            " at the call and at the return."));
  };
  if (op.f != e.f) return differs(":f", brief_text(op.f), brief_text(e.f));
  if (e.kind == event_kind::ok && op.key && e.key && op.key != e.key)
    return differs("key", "the key " + brief(*op.key), "the key " + brief(*e.key));
  op.index = e.index;
  op.return_time_ns = e.time_ns;
  op.return_line = e.line;
  if (e.kind == event_kind::info) return sink_(call.number, std::move(op), read_);  // it stays open
  if (!op.key) op.key = std::move(e.key);
  // A client that chooses its value during the call reports it only in the completion.
  const bool is_ok = e.kind == event_kind::ok;
  if (is_ok && op.argument.is_nil() && (op.f == "write" || op.f == "cas" || op.f == "enqueue"))
    op.argument = e.content;
  op.known = is_ok ? certainty::ok : certainty::failed;
  op.result = is_ok ? std::move(e.content) : told_by_failure(std::move(e.content), e.with_reason);
  op.ret = position_++;
  return sink_(call.number, std::move(op), read_);
}

absl::StatusOr<history_notes> event_pairing::finish() {
  for (auto& [process, call] : open_) {
    const std::size_t line = call.op.call_line;
    if (const absl::Status s = sink_(call.number, std::move(call.op), read_); !s.ok())
      return absl::InvalidArgumentError(cat("line ", line, ": ", std::string{s.message()}));
  }
  if (auto found = times_.contradiction(":time"))
    add_omission({omission::kind::times, *std::move(found)});
  if (auto found = numbers_.contradiction(":index"))
    add_omission({omission::kind::indexes, *std::move(found)});
  return std::move(notes_);
}

void take_key(event& e, bool forced) {
  const auto* tag = std::as_const(e.content).as<tagged>();
  const bool is_tuple = tag != nullptr
                        && (contains(tag->tag, "independent") || tag->tag == "tuple"
                            || contains(tag->tag, "MapEntry"));
  if (!is_tuple && !forced) return;
  const value pair = is_tuple ? tag->items.front() : e.content;
  const auto* items = pair.items();
  if (items == nullptr || items->size() != 2) return;
  e.key = items->front();
  e.content = items->back();
}

}  // namespace atomix::checker
