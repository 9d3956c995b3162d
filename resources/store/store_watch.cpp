// SPDX-License-Identifier: Apache-2.0
// Watches and reads of the history: a cursor, and one query at a time.
#include "resources/store/change_cursor.hpp"
#include "resources/store/conversions.hpp"
#include "resources/store/remote.hpp"
#include "resources/store/requests.hpp"
#include "resources/store/shared_waits.hpp"
#include "resources/store/store_base.hpp"

namespace atomix {
namespace resources::store {
namespace {

using event_list = std::vector<store_event<>>;

proto::Changes changes_of(const key_range& keys, store_revision from, bool with_previous) {
  auto start = request_for<proto::Changes>(keys);
  start.set_from(from);
  start.set_prev_kv(with_previous);
  return start;
}

// A running watch. The session's thread and the callback thread use it in turn. Other threads only
// call `end`.
class running_watch : public std::enable_shared_from_this<running_watch> {
 public:
  struct listeners {
    std::shared_ptr<callback_queue> queue;
    std::function<void(const event_list&)> on_events;
    std::function<void(store_revision)> on_progress;
  };

  running_watch(
      const remote& from, std::shared_ptr<shared_waits> waits, proto::Changes start, listeners to)
      : from_(from.patient()),
        waits_(std::move(waits)),
        place_(std::make_shared<const watch_place>(change_cursor{std::move(start)})),
        to_(std::move(to)) {}

  [[nodiscard]] future<store_revision> ready() const { return ready_.get_future(); }
  [[nodiscard]] future<void> ended() const { return ended_.get_future(); }
  void end(const absl::Status& why) const {
    ended_.set(why);
    ready_.set(why);
  }

  void ask() {
    if (has_ended_.is_ready()) return;
    waits_->ask(from_, place_, [weak = weak_from_this()](absl::StatusOr<shared_step> step) {
      if (const auto self = weak.lock()) self->on_answer(std::move(step));
    });
  }

 private:
  void on_answer(absl::StatusOr<shared_step> step) {
    if (is_outage(step.status())) return ask();
    if (!step.ok()) return end(step.status());
    const watch_step& taken = **step;
    if (!place_->cursor.next().waits()) ready_.set(taken.present);  // the first answer
    place_ = taken.reached;
    if (taken.revisions.empty() && !to_.on_progress) return ask();
    undelivered_ = *std::move(step);
    run_on(to_.queue, [self = shared_from_this()] { self->deliver(); });
  }

  void deliver() {
    const shared_step step = std::move(undelivered_);
    for (const event_list& events : step->revisions)
      tell(to_.on_events, events);
    const store_revision through = place_->cursor.through();
    if (std::exchange(reported_, through) != through) tell(to_.on_progress, reported_);
    ask();
  }

  template <class Listener, class News>
  void tell(const Listener& listener, const News& news) const {
    if (!listener || has_ended_.is_ready()) return;
    run_callback({"A listener", from_.name(), to_.queue.get()}, [&] { listener(news); });
  }

  const remote from_;
  const std::shared_ptr<shared_waits> waits_;
  std::shared_ptr<const watch_place> place_;
  const listeners to_;
  const promise<store_revision> ready_{to_.queue};
  const promise<void> ended_{to_.queue};
  const future<void> has_ended_ = ended_.get_future();
  shared_step undelivered_;
  store_revision reported_ = 0;
};

struct history_read {
  remote from;
  change_cursor cursor;
  promise<event_list> result;
  event_list events = {};
  std::optional<store_revision> until = {};  // the store's revision when the read began
};

void read_history(const std::shared_ptr<history_read>& read) {
  read->from.query<proto::Changed>(
      read->cursor.next(), consistency::atomic, [read](absl::StatusOr<proto::Changed> answer) {
        if (const absl::Status error = error_in(answer); !error.ok())
          return read->result.set(error);
        if (!read->until) read->until = answer->revision();
        for (proto::Event& each : read->cursor.advance(*answer))
          read->events.push_back(take_event(each));
        if (read->cursor.through() >= *read->until)
          return read->result.set(std::move(read->events));
        read_history(read);
      });
}

}  // namespace
}  // namespace resources::store

store_watch store_base::watch_bytes(
    const key_range& keys, raw_listener listener, const watch_options& options) const {
  using resources::store::running_watch;
  const auto start = resources::store::changes_of(keys, options.from, options.with_previous);
  const auto waits = unfenced_session()->observers().find_or_add(
      "watches " + name(), [] { return std::make_shared<resources::store::shared_waits>(); });
  const auto running = std::make_shared<running_watch>(
      resources::store::remote{unfenced_session(), name()},
      std::static_pointer_cast<resources::store::shared_waits>(waits),
      start,
      running_watch::listeners{
          callbacks(),
          resources::kept_off_loop(callbacks(), std::move(listener)),
          resources::kept_off_loop(callbacks(), options.on_progress)});
  store_watch made;
  made.session_ = unfenced_session();
  made.ready_ = running->ready();
  made.ended_ = running->ended();
  made.running_ =
      listening{[running] { running->end(absl::CancelledError("The watch was cancelled.")); }};
  if (start.key().empty()) running->end(error_for(resources::store::refusal::no_key));
  if (options.from < 0) running->end(negative_revision());
  running->ask();
  return made;
}

future<std::vector<store_event<>>> store_base::history_bytes(
    const key_range& keys, store_revision from) const {
  using resources::store::history_read;
  if (from < 0) return ready_future<std::vector<store_event<>>>(negative_revision());
  const promise<std::vector<store_event<>>> result{callbacks()};
  const resources::store::change_cursor start{
      resources::store::changes_of(keys, from == 0 ? -1 : from, true)};
  read_history(
      std::make_shared<history_read>(history_read{{unfenced_session(), name()}, start, result}));
  return result.get_future();
}

}  // namespace atomix
