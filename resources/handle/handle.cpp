// SPDX-License-Identifier: Apache-2.0
#include "resources/handle/handle.hpp"

#include "resources/handle/callbacks/callback_guard.hpp"
#include "resources/handle/denial_notice.hpp"
#include "resources/handle/fencing/fenced_session.hpp"
#include "resources/handle/retry_when_full.hpp"

namespace atomix {
namespace {

void tell_denial(
    const std::function<void(const absl::Status&)>& listener,
    const absl::Status& why,
    const std::string& resource,
    const callback_log* log) {
  resources::run_callback({"An on_denied listener", resource, log}, [&] { listener(why); });
}

// A conditional deletion makes the servers wait for earlier commands, so other types do not send
// it.
bool has_holders(std::string_view type) {
  return type == "lock" || type == "election" || type == "group" || type == "atomix.semaphore"
         || type == "atomix.shared_lock";
}

}  // namespace

void handle::add_fence(const fenced_grant& grant) {
  if (unfenced_ == nullptr) unfenced_ = session_;
  session_ = resources::fence_session(std::move(session_), *unfenced_, grant);
}

future<void> handle::destroy() const {
  if (!has_holders(type())) return force_destroy();
  withdrawal how;
  how.unless_held = true;
  how.condition = [this] {
    return session_->guards().check();
  };
  const promise<void> deleted{callbacks()};
  const auto done = [deleted](const absl::StatusOr<outcome>& reply) {
    deleted.set(reply.status());
  };
  session_->withdrawable_command(resource_, {}, done, how);
  return deleted.get_future();
}

future<void> handle::force_destroy() const {
  // An empty operation deletes the resource, whatever its machine.
  return command<void>({}, [](const absl::StatusOr<outcome>& reply) { return reply.status(); });
}

listening handle::on_denied(std::function<void(const absl::Status&)> listener) const {
  const auto shared =
      resources::owned_off_loop(callbacks(), resources::with_signal_mask(std::move(listener)));
  const auto tell = [shared, queue = callbacks(), of = name()](index_t, const auto& notice) {
    run_on(queue, [weak = std::weak_ptr{shared}, queue, of, why = notice.error()] {
      if (const auto wanted = weak.lock()) tell_denial(*wanted, why, of, queue.get());
    });
  };
  return resources::listen_for_denials(unfenced_session(), name(), tell).keeping(session_);
}

future<void> handle::events_handled() const {
  const promise<void> handled{callbacks()};
  // Retry instead of failing: the caller's changes are already done, and a refusal would leave it
  // unsure.
  resources::call_with_retry(
      unfenced_session(),
      [](invoker& by, completion done) {
        by.query(
            {}, std::string(until_events_are_handled), consistency::sequential, std::move(done));
      },
      [handled](const absl::StatusOr<outcome>& reply) { handled.set(reply.status()); });
  return handled.get_future();
}

}  // namespace atomix
