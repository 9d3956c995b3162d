// SPDX-License-Identifier: Apache-2.0
#include "resources/queue/element_return.hpp"

#include "resources/handle/closing_permit.hpp"
#include "resources/handle/retry_when_full.hpp"
#include "resources/queue/machine.hpp"
#include "resources/queue/queue_base.hpp"
#include "resources/queue/removal_pause.hpp"

#include <absl/strings/cord.h>
#include <absl/strings/str_cat.h>

#include <chrono>
#include <mutex>

namespace atomix::resources::queue {
namespace {

// An element that a codec has refused goes back to the head, where the caller or an operator can
// remove it. If it is refused again, it goes to the end, so that later elements are served.
// No offer has this place: the log begins with a term and a session.
constexpr std::uint64_t place_of_refused = 2;
constexpr std::uint64_t place_at_end = 0;

}  // namespace

absl::Status element_return::begin_removal() {
  const auto by = session_.lock();
  if (by == nullptr) return absl::OkStatus();
  absl::StatusOr<std::shared_ptr<void>> delay = by->delay_close();
  if (!delay.ok()) return delay.status();
  const std::lock_guard lock{mutex_};
  close_delay_.swap(*delay);
  return absl::OkStatus();
}

// A result is also decoded for a coroutine that is gone. That is no reason to close before the
// element is back.
void element_return::settle() {
  if (has_started_ && !returned().is_ready()) return;
  std::shared_ptr<void> ended;  // the close may begin, so it is destroyed outside the lock
  const std::lock_guard lock{mutex_};
  close_delay_.swap(ended);
}

void element_return::start(const std::string& element) {
  if (has_started_.exchange(true)) return;
  begin_removal().IgnoreError();  // the result may have been decoded before it was dropped
  proto::GiveBack op;
  op.set_place(place_);
  op.set_value(element);
  send(encode_op<machine::commands>(op));
}

void element_return::send(const std::string& operation) {
  const auto by = session_.lock();
  if (by == nullptr) return returned_.set(absl::FailedPreconditionError("the client is closed"));
  const auto done = [self = shared_from_this(), operation](const absl::StatusOr<outcome>& reply) {
    const absl::Status& how = reply.status();
    const bool is_outage = absl::IsAborted(how) || is_without_session(how);
    if (is_outage && certainty_of(how) == certainty::not_done) return self->send(operation);
    self->returned_.set(how);
    self->settle();
  };
  const auto call = [queue = queue_, operation](invoker& session, completion ended) {
    const closing_permit permit;
    session.command({queue, std::string{machine::type_name}}, operation, std::move(ended));
  };
  call_with_retry(by, call, done);
}

absl::Status element_return::after_error(const std::string& element, const absl::Status& error) {
  const auto by = session_.lock();
  if (by != nullptr && !has_started_) {
    const bool is_second_time = place_ == place_of_refused;
    if (is_second_time) removal_pause::begin(*by, queue_);
    place_ = is_second_time ? place_at_end : place_of_refused;
  }
  start(element);
  // The caller may exit as soon as it has the error. A session without a clock has one thread.
  const bool waits = may_block() && by != nullptr && by->clock() != nullptr;
  const auto how = returned_.get_future().get_for(std::chrono::seconds{waits ? 2 : 0});
  const auto with = [&error](const std::string& fate) {
    return absl::Status{error.code(), absl::StrCat(error.message(), " (", fate, ")")};
  };
  if (how && how->ok()) return with("the element is back in the queue");
  absl::Status unsure = with(
      how ? absl::StrCat("the element was removed, and putting it back failed: ", how->message())
          : "the element is being put back; it is lost if this client's session ends first");
  unsure.SetPayload(queue_base::element_payload, absl::Cord{element});
  return unknown_outcome(unsure);
}

}  // namespace atomix::resources::queue
