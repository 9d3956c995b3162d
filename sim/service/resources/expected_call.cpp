// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/expected_call.hpp"

#include <absl/strings/str_cat.h>

namespace atomix::sim {
namespace {

std::string text_of_operation(const expected_operation& what) {
  constexpr const char* levels[] = {"atomic ", "sequential ", "local "};
  if (what.type == nullptr) return "a deletion";
  return absl::StrCat(
      what.level ? levels[static_cast<std::size_t>(*what.level)] : "",
      what.type->name(),
      " ",
      what.fields);
}

// Returns how `call` differs from what was expected; empty if it does not.
std::string unexpected_operation(
    const call_monitor& at, const captured_call& call, const expected_operation& what) {
  if (call.resource.name != at.resource().name || call.resource.type != at.resource().type)
    return absl::StrCat("a call to the ", call.resource.type, " ", call.resource.name);
  const message_list& list = call.level ? at.messages().queries : at.messages().commands;
  const auto message = list.decode(call.operation);
  if (message == nullptr && !call.operation.empty()) return "a malformed operation";
  expected_operation sent{nullptr, {}, call.level};
  if (message != nullptr) sent = {message->GetDescriptor(), as_text(*message), call.level};
  if (sent.type == what.type && sent.fields == what.fields && sent.level == what.level) return {};
  return text_of_operation(sent);
}

}  // namespace

struct expected_call::state {
  calling_client& by;
  std::weak_ptr<call_monitor> monitor;
  std::string resource;
  expected_operation what;
  std::function<std::string(const std::string&)> result = nullptr;
  bool needs_barrier = false;
  bool is_retried = false;
  bool obeys_fence = true;
  wrapping fence = wrapping::none;
  std::shared_ptr<captured_call> sent = nullptr;
  std::shared_ptr<event_observer> observer = nullptr;
  std::string result_of_event = {};

  /// Returns the reply; null if there is none yet, or if it is an error.
  [[nodiscard]] const outcome* answer() const {
    return sent != nullptr && sent->reply && sent->reply->ok() ? &**sent->reply : nullptr;
  }

  [[nodiscard]] std::string expected_result() const {
    if (what.is_invalid) return as_text(absl::InvalidArgumentError(""));
    if (sent == nullptr || !sent->reply) return "no result before the reply";
    const outcome* const reply = answer();
    if (reply == nullptr) return as_text(sent->reply->status());
    std::string at_once = result ? result(reply->result) : "ok";
    if (!at_once.empty()) return at_once;
    if (!result_of_event.empty()) return result_of_event;
    return as_text(unknown_outcome(absl::AbortedError("the session ended")));
  }

  void check_fence() const {
    if (fence == wrapping::none || sent == nullptr || !sent->reply) return;
    const bool must_fail = fence == wrapping::lost_fence && obeys_fence && !sent->level;
    if (must_fail && answer() != nullptr) report_call(" was applied under a lost grant");
    if (!must_fail && is_fenced_off(sent->reply->status())) report_call(" was fenced off");
  }

  void report_call(const std::string& sentence) const {
    by.report(
        "handles",
        absl::StrCat("the call for ", text_of_operation(what), " of ", resource, sentence));
  }
};

expected_call::expected_call(
    calling_client& by, std::shared_ptr<call_monitor> monitor, expected_operation what)
    : by_(by),
      monitor_(std::move(monitor)),
      state_(
          std::make_shared<state>(
              state{by, monitor_, monitor_->resource().name, std::move(what)})) {
  static_cast<void>(by.wrapper().end_fence());  // of an earlier call that had no expectation
  monitor_->begin_capture();
}

expected_call& expected_call::gives_text(std::function<std::string(const std::string&)> result) {
  state_->result = std::move(result);
  return *this;
}

// A request that waits is named by the index of its entry.
expected_call& expected_call::or_ends_with(ending result) {
  state_->observer = std::make_shared<event_observer>(
      [&call = *state_, result = std::move(result)](index_t /*at*/, const any_message& event) {
        const outcome* const reply = call.answer();
        if (reply != nullptr && call.result_of_event.empty())
          call.result_of_event = result(reply->index.value(), event);
      });
  monitor_->observe_first(state_->observer);
  return *this;
}

expected_call& expected_call::after_events_are_handled() {
  state_->needs_barrier = true;
  return *this;
}

expected_call& expected_call::with_retry() {
  state_->is_retried = true;
  return *this;
}

expected_call& expected_call::ignores_fence() {
  state_->obeys_fence = false;
  return *this;
}

expected_call& expected_call::invalid_if(bool is_invalid) {
  state_->what.is_invalid = is_invalid;
  return *this;
}

void expected_call::check_operation(bool is_only_one) {
  const auto calls = monitor_->end_capture();
  state_->fence = by_.wrapper().end_fence();
  const std::size_t expected = state_->what.is_invalid ? 0 : 1;
  if (calls.size() < expected || (is_only_one && calls.size() > expected))
    return state_->report_call(absl::StrCat(" sent ", calls.size(), " operations, not ", expected));
  if (calls.empty()) return;
  state_->sent = calls.front();
  const std::string wrong = unexpected_operation(*monitor_, *state_->sent, state_->what);
  if (!wrong.empty()) state_->report_call(" sent " + wrong);
}

bool expected_call::is_given_up(bool has_inspection) const {
  const bool needs_result = has_inspection && !state_->what.level && state_->observer == nullptr;
  return by_.wrapper().chosen() >= wrapping::cancel && (!needs_result || by_.wrapper().is_last());
}

// A command that does not wait goes on, so its outcome must be unknown if it is not read.
absl::Status expected_call::check_given_up(
    state& call, const absl::Status& how, const std::string& text) {
  if (!absl::IsCancelled(how) && !absl::IsDeadlineExceeded(how)) {
    check_result(call, how, text);
    return how;
  }
  const bool goes_on = !call.what.level && std::exchange(call.observer, nullptr) == nullptr;
  if (goes_on && certainty_of(how) != certainty::unknown) call.report_call(" returned " + text);
  return absl::CancelledError("it is given up");
}

void expected_call::check_result(state& call, const absl::Status& how, const std::string& text) {
  call.observer.reset();
  call.check_fence();
  if (call.fence == wrapping::fence_lost_after && is_fenced_off(how)) return;  // at a later step
  const bool has_reply = call.sent != nullptr && call.sent->reply;
  if (call.is_retried && has_reply && is_too_many_at_once(call.sent->reply->status())) {
    if (is_too_many_at_once(how)) call.report_call(" was not repeated for a busy client");
    return;
  }
  const auto monitor = call.monitor.lock();
  if (call.needs_barrier && call.answer() != nullptr
      && (monitor == nullptr || !monitor->has_barrier_after(call.sent->replied_at))) {
    if (certainty_of(how) != certainty::unknown)
      call.report_call(absl::StrCat(" returned ", text, " before its events were handled"));
    return;
  }
  const std::string expected = call.expected_result();
  if (text != expected) call.report_call(absl::StrCat(" returned ", text, ", not ", expected));
}

}  // namespace atomix::sim
