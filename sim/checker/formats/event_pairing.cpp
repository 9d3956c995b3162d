// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/formats/event_pairing.hpp"

#include "sim/checker/formats/dialects.hpp"
#include "sim/checker/formats/reserve.hpp"
#include "sim/checker/history/brief.hpp"
#include "sim/checker/history/cat.hpp"

#include <algorithm>
#include <limits>
#include <utility>
#include <vector>

namespace atomix::checker {

namespace {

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

}  // namespace

absl::Status event_pairing::add(event e) {
  lines_tell_ = lines_tell_ && e.line > line_;
  line_ = e.line;
  const auto found = open_.find(e.process);
  if (e.kind == event_kind::invoke) {
    if (found != open_.end()) {
      return absl::InvalidArgumentError(
          cat("process ",
              brief(e.process),
              " calls although its last call has not returned. Give each thread its own process, "
              "and a new one after a crash."));
    }
    if (e.key && e.initial) recorder_.present().initial_values[*e.key] = *std::move(e.initial);
    operation op;
    op.process = e.process;
    op.f = std::move(e.f);
    op.key = std::move(e.key);
    op.argument = std::move(e.content);
    op.call_time_ns = e.time_ns;
    op.call_line = e.line;
    op.model = std::move(e.model);
    open_.emplace(std::move(e.process), recorder_.begin(std::move(op)));
    return absl::OkStatus();
  }
  if (found != open_.end()) {
    const std::size_t number = found->second;
    open_.erase(found);
    return finish(std::move(e), number);
  }
  if (e.kind == event_kind::info) return absl::OkStatus();  // a remark, not a return
  return absl::InvalidArgumentError(
      cat("process ",
          brief(e.process),
          " returns from a ",
          brief_text(e.f),
          " that it did not call. Is the beginning of the history missing?"));
}

absl::Status event_pairing::finish(event e, std::size_t number) {
  operation& op = recorder_.present().operations[number];
  if (op.f != e.f) {
    return absl::InvalidArgumentError(
        cat("process ",
            brief(e.process),
            " called ",
            brief_text(op.f),
            " and returns from ",
            brief_text(e.f),
            ". Write the same :f at the call and at the return."));
  }
  op.index = e.index;
  op.return_time_ns = e.time_ns;
  op.return_line = e.line;
  if (e.kind == event_kind::info) return absl::OkStatus();  // the call stays open for ever
  if (!op.key) op.key = std::move(e.key);
  // A client that chooses its value during the call reports it only in the completion.
  const bool chosen_late = op.f == "write" || op.f == "cas" || op.f == "enqueue";
  if (chosen_late && op.argument.is_nil() && e.kind == event_kind::ok) op.argument = e.content;
  if (e.kind == event_kind::ok) {
    recorder_.end(number, certainty::ok, std::move(e.content));
  } else {
    recorder_.end(number, certainty::failed, told_by_failure(std::move(e.content), e.with_reason));
  }
  return absl::OkStatus();
}

void event_pairing::note_progress(std::size_t read, std::size_t whole) {
  reserve_ahead(recorder_.present().operations, read, whole);
}

history event_pairing::take() {
  history h = recorder_.take();
  if (!times_tell(h.operations)) {
    for (operation& op : h.operations)
      op.call_time_ns = op.return_time_ns = operation::no_time;
  }
  if (lines_tell_) return h;
  for (operation& op : h.operations)
    op.call_line = op.return_line = 0;
  return h;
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
