// SPDX-License-Identifier: Apache-2.0
#include "resources/store/store_mirror.hpp"

#include "resources/handle/listening.hpp"
#include "resources/store/change_cursor.hpp"
#include "resources/store/conversions.hpp"
#include "resources/store/range_read.hpp"
#include "resources/store/requests.hpp"

#include <map>
#include <mutex>

namespace atomix {

namespace stores = resources::store;

// The data of a mirror. It changes on the session's thread, so a callback may wait for it.
class store_mirror_base::copy : public std::enable_shared_from_this<copy> {
 public:
  copy(const stores::remote& from, key_range keys)
      : from_(from.patient()), keys_(std::move(keys)) {}

  copy(const copy&) = delete;
  copy& operator=(const copy&) = delete;
  ~copy() {  // NOLINT(bugprone-exception-escape): an exception ends the process
    for (const auto& [revision, each] : waiting_)
      each.set(absl::CancelledError("The mirror was destroyed."));
  }

  // The end of the session bounds how far the copy can be behind, as for a cache of a map.
  void watch(const std::shared_ptr<invoker>& session) {
    const auto on_state = [weak = weak_from_this()](session_state state) {
      const auto self = weak.lock();
      if (self == nullptr || state != session_state::expired) return;
      const std::lock_guard lock{self->mutex_};
      self->is_stale_ = true;
    };
    states_ = {session, session->watch_state(on_state)};
  }

  void load() {
    read_range(
        from_,
        {stores::request_for<stores::proto::Range>(keys_)},
        [weak = weak_from_this()](absl::StatusOr<stores::range_answer> all) {
          if (const auto self = weak.lock())
            all.ok() ? self->replace(*all) : self->on_error(all.status());
        });
  }

  absl::StatusOr<store_range<>> read(const std::optional<key_range>& part) const {
    if (made_.is_inherited()) return inherited_by_fork();
    const key_range& keys = part ? *part : keys_;
    if (!keys_.covers(keys)) return absl::OutOfRangeError("The mirror does not follow these keys.");
    const std::lock_guard lock{mutex_};
    if (!end_.ok()) return end_;
    if (revision_ == 0)
      return absl::UnavailableError("The mirror is not loaded: wait for ready().");
    if (is_stale_) {
      return absl::UnavailableError(
          "The session has expired, so the mirror is out of date: wait for ready().");
    }
    store_range<> found{{}, revision_};
    for (auto i = entries_.lower_bound(keys.begin());
         i != entries_.end() && keys.contains(i->first);
         ++i)
      found.entries.push_back(i->second);
    return found;
  }

  void await(store_revision revision, const promise<void>& reached) {
    if (made_.is_inherited()) return reached.set(inherited_by_fork());
    std::unique_lock lock{mutex_};
    waiting_.emplace(revision, reached);
    release(std::move(lock));
  }

 private:
  void replace(stores::range_answer& all) {
    decltype(entries_) loaded;
    for (stores::proto::Entry& each : *all.result.mutable_kvs()) {
      const std::string key = each.key();
      loaded.emplace_hint(loaded.end(), key, stores::take_entry(each));
    }
    auto start = stores::request_for<stores::proto::Changes>(keys_);
    start.set_from(all.result.header().revision() + 1);
    start.set_store(all.store);
    start.set_waits(true);
    cursor_.emplace(std::move(start));
    std::unique_lock lock{mutex_};
    entries_.swap(loaded);
    revision_ = all.result.header().revision();
    is_stale_ = false;
    release(std::move(lock));
    follow();
  }

  void follow(bool waits = true) {
    stores::proto::Changes next = cursor_->next();
    next.set_waits(waits);
    from_.query<stores::proto::Changed>(
        next,
        consistency::sequential,
        [weak = weak_from_this()](absl::StatusOr<stores::proto::Changed> answer) {
          if (const auto self = weak.lock())
            answer.ok() ? self->apply(*answer) : self->on_error(answer.status());
        });
  }

  void apply(stores::proto::Changed& answer) {
    if (answer.compacted() != 0) return on_error(stores::compacted_at(answer.compacted()));
    std::unique_lock lock{mutex_};
    for (stores::proto::Event& each : cursor_->advance(answer)) {
      store_event<> event = stores::take_event(each);
      if (event.entry) entries_.insert_or_assign(event.key, *std::move(event.entry));
      if (event.is_removal) entries_.erase(event.key);
    }
    revision_ = cursor_->through();
    if (revision_ >= answer.revision()) is_stale_ = false;
    release(std::move(lock));
    follow();
  }

  void on_error(const absl::Status& why) {
    const bool has_gap = is_error_for(stores::refusal::compacted, why)
                         || is_error_for(stores::refusal::deleted, why);
    if (has_gap) cursor_.reset();
    // After an outage, even an answer without changes is needed at once: it ends the staleness.
    if (has_gap || resources::is_outage(why)) return cursor_ ? follow(false) : load();
    std::unique_lock lock{mutex_};
    end_ = why;
    release(std::move(lock));
  }

  // Continuations may read the mirror, so they run outside the lock.
  void release(std::unique_lock<std::mutex> lock) {
    const absl::Status result = end_;
    std::vector<promise<void>> due;
    const auto is_reached = [this](store_revision goal) {
      return !is_stale_ && goal <= revision_;
    };
    while (!waiting_.empty() && (!result.ok() || is_reached(waiting_.begin()->first)))
      due.push_back(waiting_.extract(waiting_.begin()).mapped());
    lock.unlock();
    for (const promise<void>& each : due)
      each.set(result);
  }

  const stores::remote from_;
  const key_range keys_;
  const fork_mark made_;
  listening states_;
  std::optional<stores::change_cursor> cursor_;  // none while it loads
  mutable std::mutex mutex_;                     // guards all below
  std::map<std::string, store_entry<>> entries_;
  store_revision revision_ = 0;
  bool is_stale_ = false;  // a session has expired, and the copy has not caught up since
  absl::Status end_;
  std::multimap<store_revision, promise<void>> waiting_;
};

store_mirror_base::store_mirror_base(
    std::shared_ptr<invoker> session, const std::string& name, const key_range& keys)
    : session_(std::move(session)),
      copy_(std::make_shared<copy>(stores::remote{session_, name}, keys)) {
  copy_->watch(session_);
  copy_->load();
}

future<void> store_mirror_base::reached(store_revision revision) const {
  const promise<void> result{session_->callbacks()};
  copy_->await(revision, result);
  return result.get_future();
}

absl::StatusOr<store_range<>> store_mirror_base::read(const std::optional<key_range>& keys) const {
  return copy_->read(keys);
}

}  // namespace atomix
