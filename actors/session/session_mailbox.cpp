// SPDX-License-Identifier: Apache-2.0
#include "actors/session/session_mailbox.hpp"

#include "actors/session/complete_call.hpp"

#include "resources/handle/callbacks/callback_guard.hpp"

#include "raft/base/check.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <iterator>
#include <utility>

namespace atomix::actors {

/// Gives one listener the states in order, each at most once. The first one comes on the user's
/// thread, while the actor may already bring the next.
class session_mailbox::watcher {
 public:
  explicit watcher(state_listener listener) : listener_(std::move(listener)) {}
  void notify(std::uint64_t version, session_state state, const callback_log* log) {
    const std::lock_guard lock{mutex_};
    if (version <= version_) return;
    version_ = version;
    resources::run_callback({"A session state listener", {}, log}, [&] { listener_(state); });
  }

 private:
  std::mutex mutex_;
  std::uint64_t version_ = 0;
  state_listener listener_;
};

void session_mailbox::unsent_calls::fail(const absl::Status& why) const {
  for (const auto& call : calls)
    complete_call(call.done, why);
  for (const auto& then : waiting_for_room)
    then(why);
}

[[gnu::flatten]] void session_mailbox::add(
    session_call&& call, waker wake, const std::function<absl::Status()>& condition) {
  std::unique_lock lock{mutex_};
  const bool is_late = is_session_open_ && deadline_->was_seen_passed();
  // A grant ends before its release is added here, and before its session's calls are taken out.
  if (condition) {
    if (absl::Status met = condition(); !met.ok()) {
      lock.unlock();
      return complete_call(call.done, std::move(met));
    }
  }
  auto& calls = is_late ? late_calls_ : calls_;
  auto& calls_bytes = is_late ? late_calls_bytes_ : calls_bytes_;
  const auto bytes = calls_bytes + call.bytes();
  // `live_session` limits the calls that it has taken; this limits those that wait for it.
  const bool fits = calls.size() < options_.outstanding_max
                    && (calls.empty() || bytes <= options_.outstanding_bytes_max);
  const bool ends = is_over_locked() || is_closing_;
  if (ends || !fits) {
    const absl::Status ended = why_over_locked();
    lock.unlock();
    return complete_call(call.done, ends ? ended : too_many_calls(options_));
  }
  if (!call.is_query && !is_late) ++commands_;
  calls.push_back(std::move(call));
  calls_bytes = bytes;
  if (!std::exchange(is_woken_, true)) wake();
}

void session_mailbox::wait_for_room(room_listener then, waker wake) {
  std::unique_lock lock{mutex_};
  if (is_over_locked() || is_closing_) {
    const absl::Status ended = why_over_locked();
    lock.unlock();
    return then(ended);
  }
  waiting_for_room_.push_back(std::move(then));
  if (!std::exchange(is_woken_, true)) wake();
}

bool session_mailbox::announce_close(const std::function<void()>& done) {
  // End the grants now: the cluster frees what the session holds before this client hears of it.
  if (const auto present = deadline()) present->end();
  const std::lock_guard lock{mutex_};
  will_close_ = true;
  if (is_over_locked()) return false;
  if (done) closers_.push_back(done);
  return true;
}

void session_mailbox::close(waker wake) {
  const std::lock_guard lock{mutex_};
  is_closing_ = true;
  if (!is_over_locked()) wake();
}

listener_id session_mailbox::listen(const std::string& resource, event_listener listener) {
  const std::lock_guard lock{mutex_};
  last_listener_ = last_listener_.next();
  listeners_[resource][last_listener_] = std::move(listener);
  resource_of_listener_[last_listener_] = resource;
  return last_listener_;
}

listener_id session_mailbox::watch_state(state_listener listener) {
  const auto added = std::make_shared<watcher>(std::move(listener));
  std::unique_lock lock{mutex_};
  const listener_id id = last_listener_ = last_listener_.next();
  const auto version = state_version_;
  const auto state = state_;
  if (!is_over_locked()) watchers_[id] = added;
  lock.unlock();
  added->notify(version, state, options_.notices.get());
  return id;
}

void session_mailbox::forget(listener_id listener) {
  // A listener may own the last copy of a handle, whose destructor calls `forget` again.
  decltype(watchers_)::node_type removed_watcher;
  decltype(listeners_)::mapped_type::node_type removed;
  const std::lock_guard lock{mutex_};
  removed_watcher = watchers_.extract(listener);
  const auto resource = resource_of_listener_.extract(listener);
  if (resource.empty()) return;
  const auto of_resource = listeners_.find(resource.mapped());
  removed = of_resource->second.extract(listener);
  if (of_resource->second.empty()) listeners_.erase(of_resource);
}

session_id session_mailbox::id() const {
  const std::lock_guard lock{mutex_};
  return id_;
}

session_state session_mailbox::state() const {
  const std::lock_guard lock{mutex_};
  const bool is_alive = state_ == session_state::connected || state_ == session_state::suspended;
  const bool is_overdue = is_alive && deadline_ != nullptr && deadline_->has_passed();
  return is_overdue ? session_state::expired : state_;
}

std::shared_ptr<grant_deadline> session_mailbox::deadline() const {
  const std::lock_guard lock{mutex_};
  return deadline_;
}

std::shared_ptr<grant_deadline> session_mailbox::begin_session(std::uint64_t until_ms) {
  if (clock_ == nullptr) return nullptr;
  const std::lock_guard lock{mutex_};
  is_session_open_ = true;
  deadline_ = std::make_shared<grant_deadline>(clock_, until_ms);
  if (will_close_) deadline_->end();
  return deadline_;
}

std::string session_mailbox::server_errors() const {
  const std::lock_guard lock{mutex_};
  return server_errors_locked();
}

// Do not use the refusal's status code, because handles retry calls that fail with it. A client
// that was used at once had no `connect` to report why the servers turn it away.
absl::Status session_mailbox::why_over_locked() const {
  if (!refusal_.ok()) return absl::FailedPreconditionError(refusal_.message());
  if (!options_.is_used_at_once || will_close_ || state_ != session_state::closed
      || server_errors_.empty())
    return session_has_ended();
  return absl::FailedPreconditionError("no session: " + server_errors_locked());
}

// Names each server once. A closing question is left out, since it would be repeated for each.
std::string session_mailbox::server_errors_locked() const {
  std::string all;
  for (const auto& [server, why] : server_errors_) {
    if (all.ends_with('.')) all.pop_back();
    if (!all.empty()) all += "; ";
    const std::string address = server.to_string();
    if (!absl::StrContains(why, address)) absl::StrAppend(&all, address, ": ");
    const std::size_t last_stop = why.ends_with('?') ? why.rfind(". ") : std::string::npos;
    all += last_stop == std::string::npos ? why : why.substr(0, last_stop + 1);
  }
  return all;
}

absl::Status session_mailbox::last_refusal() const {
  const std::lock_guard lock{mutex_};
  return refusal_;
}

void session_mailbox::record_refusal(absl::Status why) {
  const std::lock_guard lock{mutex_};
  refusal_ = std::move(why);
}

closed_session session_mailbox::last_closed() const {
  const std::lock_guard lock{mutex_};
  return closed_;
}

void session_mailbox::record_closed(closed_session which) {
  const std::lock_guard lock{mutex_};
  closed_ = std::move(which);
}

std::vector<session_call> session_mailbox::take_calls() {
  const std::lock_guard lock{mutex_};
  is_woken_ = false;
  calls_bytes_ = commands_ = 0;
  held_deadlines_ms_.clear();
  constexpr std::size_t expected_min = 8;
  constexpr std::size_t expected_max = 64;
  std::vector<session_call> next;
  next.reserve(std::clamp(2 * calls_.size(), expected_min, expected_max));
  return std::exchange(calls_, std::move(next));
}

session_mailbox::unsent_calls session_mailbox::take_unsent() {
  const std::lock_guard lock{mutex_};
  is_session_open_ = false;
  calls_bytes_ = std::exchange(late_calls_bytes_, 0);
  commands_ =
      static_cast<std::size_t>(std::ranges::count(late_calls_, false, &session_call::is_query));
  held_deadlines_ms_.clear();
  return {
      std::exchange(calls_, std::exchange(late_calls_, {})), std::exchange(waiting_for_room_, {})};
}

bool session_mailbox::has_commands() const {
  const std::lock_guard lock{mutex_};
  return commands_ != 0;
}

std::vector<session_call> session_mailbox::hold_calls(
    std::uint64_t now, const call_filter& passes) {
  const std::lock_guard lock{mutex_};
  ATOMIX_CHECK(held_deadlines_ms_.size() <= calls_.size(), "held calls are in the mailbox");
  is_woken_ = false;
  const auto first = calls_.begin() + static_cast<std::ptrdiff_t>(held_deadlines_ms_.size());
  const auto end = std::stable_partition(first, calls_.end(), [&](const session_call& call) {
    return !passes || !passes(call) || (commands_ != 0 && call.level != consistency::local);
  });
  std::vector passed(std::make_move_iterator(end), std::make_move_iterator(calls_.end()));
  calls_.erase(end, calls_.end());
  for (const session_call& call : passed)
    calls_bytes_ -= call.bytes();
  held_deadlines_ms_.resize(calls_.size(), now + options_.timeout_ms);
  return passed;
}

std::uint64_t session_mailbox::held_deadline_ms() const {
  const std::lock_guard lock{mutex_};
  return held_deadlines_ms_.empty() ? no_deadline : held_deadlines_ms_.front();
}

void session_mailbox::refuse_overdue_calls(std::uint64_t now) {
  std::unique_lock lock{mutex_};
  const auto count = std::erase_if(held_deadlines_ms_, [now](auto due) { return due <= now; });
  const auto end = calls_.begin() + static_cast<std::ptrdiff_t>(count);
  const std::vector overdue(std::make_move_iterator(calls_.begin()), std::make_move_iterator(end));
  calls_.erase(calls_.begin(), end);
  for (const auto& call : overdue) {
    calls_bytes_ -= call.bytes();
    if (!call.is_query) --commands_;
  }
  lock.unlock();
  for (const auto& call : overdue) {
    complete_call(
        call.done,
        absl::UnavailableError(
            absl::Substitute(
                "the cluster has been out of reach for $0 ms since this call, which was not sent: "
                "call again",
                options_.timeout_ms)));
  }
}

// Watches may keep most places for ever, so each free one is offered, to the oldest call. Half of
// the bytes must be free: several calls may wait, and they are small.
void session_mailbox::offer_room(std::size_t pending, std::size_t pending_bytes) {
  std::unique_lock lock{mutex_};
  if (waiting_for_room_.empty()) return;
  const auto calls = pending + calls_.size();
  const auto bytes = pending_bytes + calls_bytes_;
  const bool is_full =
      calls >= options_.outstanding_max || 2 * bytes >= options_.outstanding_bytes_max;
  if (calls != 0 && is_full) return;
  const bool is_half_free = calls == 0 || 2 * calls < options_.outstanding_max;
  auto waiting = std::exchange(waiting_for_room_, {});
  if (!is_half_free && waiting.size() > options_.outstanding_max - calls) {
    const auto end =
        waiting.end()
        - static_cast<std::ptrdiff_t>(waiting.size() + calls - options_.outstanding_max);
    waiting_for_room_.assign(std::make_move_iterator(end), std::make_move_iterator(waiting.end()));
    waiting.erase(end, waiting.end());
  }
  lock.unlock();
  for (const auto& then : waiting)
    then(absl::OkStatus());
}

void session_mailbox::publish(
    const std::string& resource, index_t index, std::string_view event) const {
  std::vector<event_listener> listeners;
  std::unique_lock lock{mutex_};
  const auto found = listeners_.find(resource);
  if (found == listeners_.end()) return;
  for (const auto& [id, listener] : found->second)
    listeners.push_back(listener);
  lock.unlock();
  const callback_site site{"A listener", resource, options_.callbacks.get()};
  for (const auto& listener : listeners)
    resources::run_callback(site, [&] { listener(index, event); });
}

void session_mailbox::set_state(session_state next, session_id id) {
  std::vector<std::shared_ptr<watcher>> watchers;
  decltype(listeners_) dropped;  // may own handles, which own the session
  std::unique_lock lock{mutex_};
  if (state_ == next || is_over_locked()) return;
  state_ = next;
  id_ = id;
  if (next == session_state::connected) refusal_ = absl::OkStatus();
  const auto version = ++state_version_;
  watchers.reserve(watchers_.size());
  for (const auto& [listener, each] : watchers_)
    watchers.push_back(each);
  if (is_over_locked()) {
    watchers_.clear();
    resource_of_listener_.clear();
    dropped.swap(listeners_);
  }
  lock.unlock();
  if (is_over()) cluster_->close(session_has_ended());
  for (const auto& each : watchers)
    each->notify(version, next, options_.notices.get());
}

void session_mailbox::record_error(const net::address& server, std::string why) {
  const std::lock_guard lock{mutex_};
  server_errors_[server] = std::move(why);
}

void session_mailbox::confirm_close() {
  std::unique_lock lock{mutex_};
  ATOMIX_CHECK(is_over_locked(), "a close is confirmed only after the end of the session");
  const auto closers = std::exchange(closers_, {});
  lock.unlock();
  for (const auto& done : closers)
    done();
}

bool session_mailbox::will_close() const {
  const std::lock_guard lock{mutex_};
  return will_close_;
}

bool session_mailbox::is_closing() const {
  const std::lock_guard lock{mutex_};
  return is_closing_;
}

bool session_mailbox::is_over() const {
  const std::lock_guard lock{mutex_};
  return is_over_locked();
}

bool session_mailbox::is_over_locked() const {
  return state_ == session_state::closed || (state_ == session_state::expired && !options_.reopen);
}

absl::Status too_many_calls(const session_options& options) {
  return too_many_at_once(
      absl::ResourceExhaustedError(
          absl::Substitute(
              "more than $0 calls or $1 bytes at once: wait for some of them",
              options.outstanding_max,
              options.outstanding_bytes_max)));
}

}  // namespace atomix::actors
