// SPDX-License-Identifier: Apache-2.0
#include "server/etcd/watches/watch_feed.hpp"

#include "resources/store/requests.hpp"

namespace atomix::server::etcd {

void watch_feed::add(feed_reader& reader) {
  readers_[numbers_[&reader] = ++last_number_] = &reader;
}

void watch_feed::remove(feed_reader& reader) {
  const std::uint64_t number = numbers_.extract(&reader).mapped();
  readers_.erase(number);
  awaiting_.erase(number);
}

void watch_feed::tick(std::uint64_t now_ms) {
  constexpr std::uint64_t check_interval_ms = 4'500;
  if (now_ms >= next_period_ms_) {
    next_period_ms_ =
        now_ms + static_cast<std::uint64_t>(backend_.limits().progress_interval.count());
    for (const auto& [number, reader] : readers_)
      reader->on_period();
  }
  if (now_ms < next_check_ms_) return;
  next_check_ms_ = now_ms + check_interval_ms;
  for (const auto& [number, reader] : readers_)
    reader->check_rights();
}

watch_feed::ticket watch_feed::join(
    feed_reader& reader,
    std::int64_t watcher,
    const resources::key_range& keys,
    const kv::Changed& seen) {
  if (cursor_ == nullptr) {
    auto start = resources::store::request_for<kv::Changes>(resources::key_range::all());
    start.set_from(seen.revision() + 1);
    start.set_store(seen.store());
    start.set_prev_kv(true);
    start.set_waits(true);
    cursor_ = std::make_shared<resources::store::change_cursor>(std::move(start));
    through_ = seen.revision();
    store_ = seen.store();
    ask();
  }
  if (cursor_ == nullptr || through_ > seen.revision()) return 0;
  ranges_.add(++last_number_, keys);
  followers_.emplace(last_number_, follower{&reader, watcher, keys});
  return last_number_;
}

void watch_feed::leave(ticket joined) {
  if (const auto gone = followers_.extract(joined)) ranges_.remove(joined, gone.mapped().keys);
}

void watch_feed::ask() {
  const auto receive = [this, alive = std::weak_ptr{cursor_}](absl::StatusOr<kv::Changed> answer) {
    if (!alive.expired()) on_answer(answer);
  };
  backend_.store(traffic::watches)
      .query<kv::Changed>(cursor_->next(), consistency::sequential, receive);
}

void watch_feed::on_answer(absl::StatusOr<kv::Changed>& answer) {
  if (followers_.empty()) return cursor_.reset();
  if (resources::is_outage(answer.status())) return ask();
  if (!answer.ok() || answer->compacted() != 0) {
    cursor_.reset();
    const std::int64_t reached = through_;
    for (const auto& [joined, each] : std::map{followers_})
      each.reader->on_gap(each.watcher, reached);
    return;
  }
  if (store_ != answer->store()) {
    store_ = answer->store();
    for (const auto& [joined, each] : std::map{followers_})
      each.reader->on_new_store(each.watcher);
  }
  hand_out(cursor_->advance(*answer), answer->revision());
  through_ = cursor_->through();
  for (const std::uint64_t number : std::exchange(awaiting_, {}))
    readers_.at(number)->on_progress();
  ask();
}

void watch_feed::hand_out(std::vector<kv::Event> events, std::int64_t revision) {
  std::vector<shared_event> all(
      std::make_move_iterator(events.begin()), std::make_move_iterator(events.end()));
  // Sorted, these are the events of each follower in their order.
  std::vector<std::pair<ticket, shared_event*>> matches;
  for (shared_event& event : all) {
    ranges_.find(
        event.get().kv().key(), [&](ticket joined) { matches.emplace_back(joined, &event); });
  }
  if (!std::ranges::is_sorted(matches)) std::ranges::sort(matches);
  event_refs share;
  for (auto next = matches.begin(); next != matches.end(); share.clear()) {
    const ticket joined = next->first;
    for (; next != matches.end() && next->first == joined; ++next)
      share.push_back(next->second);
    const auto to = followers_.find(joined);
    if (to != followers_.end()) to->second.reader->on_events(to->second.watcher, share, revision);
  }
}

}  // namespace atomix::server::etcd
