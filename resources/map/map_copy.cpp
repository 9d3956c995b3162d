// SPDX-License-Identifier: Apache-2.0
#include "resources/map/map_copy.hpp"

#include "instrumentation/constant.hpp"
#include "instrumentation/planted.hpp"

#include <algorithm>

namespace atomix::resources {
namespace {

constexpr std::size_t entries_at_once = 1'000;

}  // namespace

void map_copy::watch(const std::shared_ptr<invoker>& session) {
  const auto on_state = [weak = weak_from_this()](session_state state) {
    const auto self = weak.lock();
    if (self == nullptr || planted(bug::expired_cache_answers)) return;
    if (state == session_state::expired) {
      self->invalidate(
          absl::UnavailableError(
              "The session has expired, so the copy of the map is out of date. "
              "It is filled again if the client opens another session."));
    } else if (state == session_state::closed) {
      self->invalidate(
          absl::FailedPreconditionError(
              "The session is closed, so the copy of the map is out of date."));
    }
  };
  states_ = {session, session->watch_state(on_state)};
}

void map_copy::invalidate(const absl::Status& why) {
  {
    const std::lock_guard lock{mutex_};
    ended_ = why;
    is_filled_ = false;
    if (std::exchange(is_reported_, false)) filled_ = promise<void>{callbacks_};
    ++reading_;
  }
  report(why);
}

absl::Status map_copy::why_not_filled() const {
  if (!ended_.ok()) return ended_;
  return absl::UnavailableError("The copy of the map is not complete yet: ask the map itself.");
}

void map_copy::begin(registration registered) {
  std::uint64_t reading = 0;
  std::shared_ptr<const void> old;
  {
    const std::lock_guard lock{mutex_};
    old = entries_.take_all();
    changed_.clear();
    last_.reset();
    has_doubtful_events_ = false;
    awaits_registration_ = registered == registration::sent;
    ended_ = absl::OkStatus();
    is_filled_ = false;
    if (std::exchange(is_reported_, false)) filled_ = promise<void>{callbacks_};
    reading = ++reading_;
  }
  run_on(callbacks_, [last = std::move(old)] {});
  read_on(reading, std::nullopt, drawn(constant::copied_entries_at_once, entries_at_once));
}

void map_copy::read_on(
    std::uint64_t reading, const std::optional<std::string>& after, std::size_t count) {
  read_(after, count)
      .then([weak = weak_from_this(), reading, count](const absl::StatusOr<page>& next) {
        if (const auto self = weak.lock()) self->take(reading, count, next);
      });
}

void map_copy::take(std::uint64_t reading, std::size_t count, const absl::StatusOr<page>& next) {
  std::optional<std::string> after;
  const absl::Status& how = next.status();
  {
    std::unique_lock lock{mutex_};
    if (reading != reading_ || is_filled_) return;
    awaits_registration_ = false;  // a read is answered after the session's earlier commands
    if (has_doubtful_events_) {
      lock.unlock();
      return begin();
    }
    if (next.ok()) {
      for (const auto& [key, value] : *next)
        if (!changed_.contains(key)) entries_.set(key, value);
      if (!next->empty()) last_ = next->back().first;
      is_filled_ = next->size() < count;
      if (is_filled_) changed_.clear();
    }
    after = last_;
  }
  // The entries are so large that the page does not fit into one answer: ask for fewer.
  const bool is_too_large = absl::IsResourceExhausted(how) && count > 1;
  if (is_too_large) return read_on(reading, after, count / 2);
  if (how.ok() && next->size() == count) return read_on(reading, after, count);
  report(how);
}

void map_copy::report(const absl::Status& how) {
  promise<void> over;
  {
    const std::lock_guard lock{mutex_};
    is_reported_ = true;
    over = filled_;
  }
  over.set(how);
}

void map_copy::change(const std::string& key, const std::optional<std::string>& value) {
  const std::lock_guard lock{mutex_};
  if (awaits_registration_) has_doubtful_events_ = true;
  if (!is_filled_) changed_.insert(key);
  entries_.set(key, value);
}

// All later entries arrive as changes: nothing is left to read.
void map_copy::clear() {
  std::shared_ptr<const void> old;
  {
    const std::lock_guard lock{mutex_};
    // Before `begin` the event is for another listener of the session, and later ones may not come.
    if (awaits_registration_) has_doubtful_events_ = true;
    if (reading_ == 0 || !ended_.ok() || awaits_registration_) return;
    old = entries_.take_all();
    changed_.clear();
    is_filled_ = true;
  }
  run_on(callbacks_, [last = std::move(old)] {});
  report(absl::OkStatus());
}

future<void> map_copy::filled() const {
  if (made_.is_inherited()) return ready_future<void>(inherited_by_fork());
  const std::lock_guard lock{mutex_};
  return filled_.get_future();
}

absl::StatusOr<std::optional<std::string>> map_copy::get(const std::string& key) const {
  if (made_.is_inherited()) return inherited_by_fork();
  const std::lock_guard lock{mutex_};
  if (!is_filled_) return why_not_filled();
  return entries_.get(key);
}

absl::StatusOr<map_copy::page> map_copy::entries() const {
  if (made_.is_inherited()) return inherited_by_fork();
  std::unique_lock lock{mutex_};
  if (!is_filled_) return why_not_filled();
  const layered_map frozen = entries_.begin_reading();
  lock.unlock();
  page all = frozen.all();
  lock.lock();
  entries_.end_reading();
  lock.unlock();
  return all;
}

}  // namespace atomix::resources
