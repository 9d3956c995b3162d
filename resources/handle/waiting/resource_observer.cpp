// SPDX-License-Identifier: Apache-2.0
#include "resources/handle/waiting/resource_observer.hpp"

#include "resources/handle/callbacks/callback_site.hpp"
#include "resources/handle/deletion_notice.hpp"
#include "resources/handle/retry_when_full.hpp"

#include "raft/base/check.hpp"

namespace atomix::resources {

void resource_observer::start(const std::shared_ptr<invoker>& session, resource_name resource) {
  const std::weak_ptr<resource_observer> weak = weak_from_this();
  ATOMIX_CHECK(!weak.expired(), "a shared pointer owns an observer");
  session_ = session;
  resource_ = std::move(resource);
  // The session of a killed process drops its watchers without a call. The waits must end all the
  // same: their continuations may own the handle, which then would never be freed.
  const auto end_if_killed = [weak](void*) {
    const callback_site* const site = running_callback();
    const auto self = site != nullptr && site->mutes ? weak.lock() : nullptr;
    if (self != nullptr) self->on_state(session_state::closed);
  };
  const std::shared_ptr<void> when_dropped{nullptr, end_if_killed};
  const listener_id id = session->watch_state([weak, when_dropped](session_state state) {
    if (const auto self = weak.lock()) self->on_state(state);
  });
  states_ = {session, id};
  number_ = id.value();
  denials_ = listen_for_denials(session, name(), [weak](index_t, const denial_notice& notice) {
    if (const auto self = weak.lock()) self->deny(notice);
  });
}

void resource_observer::deny(const denial_notice& notice) {
  const auto on_deletion = [weak = weak_from_this()](index_t, std::string_view) {
    if (const auto self = weak.lock()) self->on_unseen_deletion();
  };
  if (const auto by = notice.may_read ? nullptr : session())
    deletions_ = {by, by->listen(deletion_notices_of(name()), on_deletion)};
  on_denied(notice);
}

void resource_observer::send_with_retry(
    const std::string& operation, const completion& done, const std::function<bool()>& is_wanted) {
  const auto by = session();
  if (by == nullptr) return;
  const auto end = [alive = shared_from_this(), done](absl::StatusOr<outcome> reply) {
    done(std::move(reply));
  };
  command_with_retry(by, resource_, operation, end, is_wanted);
}

void resource_observer::send_restoring(
    const std::string& operation, const completion& done, const std::function<bool()>& is_wanted) {
  if (session() == nullptr) return;
  ++restoring_;
  const auto end = [this, done](absl::StatusOr<outcome> reply) {
    done(std::move(reply));  // this may send the next command
    if (--restoring_ != 0) return;
    for (const auto& then : std::exchange(after_restoring_, {}))
      then();
  };
  send_with_retry(operation, end, is_wanted);
}

void resource_observer::after_restoring(std::function<void()> then) {
  if (restoring_ == 0) return then();
  after_restoring_.push_back(std::move(then));
}

void resource_observer::listen_to_events() {
  const auto pass_on = [weak = weak_from_this()](index_t at, std::string_view event) {
    if (const auto self = weak.lock()) self->on_event(at, event);
  };
  if (const auto by = session()) events_ = {by, by->listen(name(), pass_on)};
}

void resource_observer::pin() {
  const auto by = session();
  if (by == nullptr || std::exchange(is_pinned_, true)) return;
  listen_to_events();
  pinned_ = {by, by->watch_state([self = shared_from_this()](session_state) {})};
}

void resource_observer::unpin() {
  if (!std::exchange(is_pinned_, false)) return;
  events_.cancel();
  pinned_.cancel();
}

}  // namespace atomix::resources
