// SPDX-License-Identifier: Apache-2.0
#include "server/etcd/watches/watch_stream.hpp"

#include "server/etcd/watches/watch_queries.hpp"

#include "resources/store/requests.hpp"

#include <absl/container/inlined_vector.h>

#include <list>

namespace atomix::server::etcd {
namespace {

using creation = api::WatchRequest::Create;

constexpr std::int64_t all_watchers = -1;
constexpr std::size_t watchers_max = 100'000;  // including requests that wait

std::ptrdiff_t memory_for(const creation& request) {
  return static_cast<std::ptrdiff_t>(1'024 + 8 * request.ByteSizeLong());
}

// Each event is compared with the filters, so a long list must not stay.
void drop_needless_filters(creation& request) {
  const auto given = std::exchange(*request.mutable_filters(), {});
  for (const auto filter : {creation::NOPUT, creation::NODELETE})
    if (std::ranges::contains(given, filter)) request.add_filters(filter);
}

void refuse_watcher(backend& cluster, call& c, const std::string& reason) {
  api::WatchResponse response;
  response.set_watch_id(all_watchers);
  response.set_created(true);
  response.set_canceled(true);
  response.set_cancel_reason(reason);
  cluster.respond(c, response, cluster.reported());
}

class refused_stream final : public call_handler {
 public:
  refused_stream(backend& cluster, call& c) : backend_(cluster), call_(c) {}

  [[nodiscard]] message& request() override { return request_; }
  void on_request() override {
    if (!request_.has_create_request()) return;
    refuse_watcher(
        backend_, call_, "rpc error: code = Unauthenticated desc = etcdserver: invalid auth token");
  }

 private:
  backend& backend_;
  call& call_;
  api::WatchRequest request_;
};

// A watcher that starts in the past, or whose client reads slowly, has its own cursor until it has
// caught up. Then it follows the feed.
struct watcher {
  creation request;
  std::int64_t next = 0;  // the first revision that the watcher needs
  std::uint64_t store = 0;
  watch_feed::ticket joined = 0;
  // Null once it has joined the feed.
  std::shared_ptr<resources::store::change_cursor> cursor = nullptr;
  bool is_idle = false;        // no event since the last progress period
  bool has_caught_up = false;  // it has caught up at least once

  [[nodiscard]] kv::Changes changes_from(std::int64_t revision) const {
    auto query = resources::store::request_for<kv::Changes>(resources::store::range_of(request));
    query.set_from(revision);
    query.set_store(store);
    query.set_prev_kv(request.prev_kv());
    query.set_follows(has_caught_up);
    return query;
  }
  [[nodiscard]] bool wants(const kv::Event& event) const {
    const auto filter = event.type() == kv::Event::PUT ? creation::NOPUT : creation::NODELETE;
    return event.kv().mod_revision() >= next
           && std::count(request.filters().begin(), request.filters().end(), filter) == 0;
  }
};

// Requests are served one after the other, because clients match the answers by their order.
class watch_stream final : public call_handler, private feed_reader {
 public:
  watch_stream(backend& cluster, watch_feed& feed, call& c)
      : backend_(cluster), feed_(feed), call_(c) {
    feed_.add(*this);
  }
  ~watch_stream() override {
    for (const auto& [id, each] : watchers_)
      feed_.leave(each.joined);
    feed_.remove(*this);
  }

  [[nodiscard]] message& request() override { return request_; }
  void on_request() override {
    if (requests_.size() + watchers_.size() >= watchers_max)
      return call_.finish(too_many_requests());
    request_.DiscardUnknownFields();
    if (request_.has_create_request()) drop_needless_filters(*request_.mutable_create_request());
    call_.hold(memory_for(request_.create_request()));
    requests_.push_back(std::exchange(request_, {}));
    proceed();
  }
  void on_last_request() override {
    is_half_closed_ = call_.body() == encoding::grpc;
    end_if_done();
  }
  void on_room() override { proceed(); }

 private:
  using answer = watch_queries::answer;

  template <class Use>
  [[nodiscard]] watch_queries::receiver then_proceed(Use use) {
    return [this, use = std::move(use)](answer& reply) {
      use(reply);
      proceed();
    };
  }

  void proceed() {
    if (std::exchange(is_proceeding_, true)) return;
    while (call_.has_room() && !is_serving_ && !requests_.empty())
      serve_next();
    while (call_.has_room() && !is_catching_up_ && !behind_.empty())
      catch_up();
    is_proceeding_ = false;
    on_progress();
    end_if_done();
  }

  // Java's client closes a watcher by cancelling it and ending its half of the stream.
  void end_if_done() {
    if (is_half_closed_ && watchers_.empty() && requests_.empty() && !is_serving_
        && !progress_goal_)
      call_.finish(absl::OkStatus());
  }

  void serve_next() {
    const api::WatchRequest next = std::move(requests_.front());
    requests_.pop_front();
    call_.hold(-memory_for(next.create_request()));
    if (next.has_create_request()) create({next.create_request()});
    if (next.has_cancel_request()) cancel(next.cancel_request().watch_id(), {});
    if (!next.has_progress_request()) return;
    is_serving_ = true;
    const auto set_goal = [this](const answer& now) {
      is_serving_ = false;
      if (now.ok()) progress_goal_ = now->revision();
    };
    queries_.ask_anybody({}, {}, consistency::atomic, then_proceed(set_goal));
  }

  // The query checks the caller's rights, and finds the present revision.
  void create(watcher added) {
    if (added.request.key().empty())
      added.request.set_key(std::string{resources::store::lowest_key});
    const std::int64_t chosen = added.request.watch_id();
    if (resources::store::range_of(added.request).is_empty())
      return refuse("mvcc: watcher range is empty");
    if (chosen == all_watchers || (chosen != 0 && watchers_.contains(chosen)))
      return refuse("mvcc: duplicate watch ID provided on the WatchStream");
    is_serving_ = true;
    const auto use = [this, added](const answer& now) {
      is_serving_ = false;
      now.ok() ? start(added, *now) : refuse(std::string{translate(now.status()).message()});
    };
    queries_.ask_anybody(
        call_.principal(), added.changes_from(0), consistency::atomic, then_proceed(use));
  }

  void start(const watcher& added, const kv::Changed& now) {
    while (watchers_.contains(next_id_))
      ++next_id_;
    const std::int64_t id = added.request.watch_id() != 0 ? added.request.watch_id() : next_id_++;
    watcher& w = watchers_[id] = added;
    call_.hold(memory_for(w.request));
    w.next = w.request.start_revision() == 0
                 ? now.revision() + 1
                 : std::max<std::int64_t>(1, w.request.start_revision());
    api::WatchResponse response;
    response.set_created(true);
    send(id, response, now.revision());
    if (resources::store::is_of_other_restore(w.next, now.revision()))
      return cancel(id, {}, now.revision());
    place(id, now);
  }

  void refuse(const std::string& reason) { refuse_watcher(backend_, call_, reason); }

  void cancel(std::int64_t id, const absl::Status& why, std::int64_t compacted = 0) {
    const auto gone = watchers_.extract(id);
    if (gone.empty()) return;
    feed_.leave(gone.mapped().joined);
    behind_.erase(id);
    unchecked_.erase(id);
    call_.hold(-memory_for(gone.mapped().request));
    api::WatchResponse response;
    response.set_canceled(true);
    response.set_compact_revision(compacted);
    response.set_cancel_reason(std::string{translate(why).message()});
    send(id, response, backend_.reported());
  }

  // Puts the watcher on the feed or on its own cursor. `seen` is the answer to its own query.
  void place(std::int64_t id, const kv::Changed& seen) {
    watcher& w = watchers_.at(id);
    w.store = seen.store();
    if (w.next > seen.revision()) {
      w.has_caught_up = true;
      w.joined = feed_.join(*this, id, resources::store::range_of(w.request), seen);
    }
    if (w.joined == 0) return fall_behind(id, w.next);
    w.cursor.reset();
    behind_.erase(id);
    unchecked_.insert(id);
  }

  void fall_behind(std::int64_t id, std::int64_t from) {
    watcher& w = watchers_.at(id);
    if (w.joined != 0 && w.store == 0) w.store = feed_.store();
    feed_.leave(std::exchange(w.joined, 0));
    w.next = std::max(w.next, from);
    if (w.cursor == nullptr)
      w.cursor = std::make_shared<resources::store::change_cursor>(w.changes_from(w.next));
    behind_.insert(id);
  }

  // Reads one slice for one lagging watcher. The watchers take turns.
  void catch_up() {
    const auto later = behind_.upper_bound(last_turn_);
    const std::int64_t id = last_turn_ = *(later == behind_.end() ? behind_.begin() : later);
    const auto& cursor = watchers_.at(id).cursor;
    is_catching_up_ = true;
    const auto use = [this, id, own = std::weak_ptr{cursor}](answer& slice) {
      is_catching_up_ = false;
      if (!own.expired()) on_slice(id, slice);
    };
    queries_.ask_anybody(
        call_.principal(), cursor->next(), consistency::sequential, then_proceed(use));
  }

  void on_slice(std::int64_t id, answer& slice) {
    if (!slice.ok()) return cancel(id, slice.status());
    if (slice->compacted() != 0) return cancel(id, {}, slice->compacted());
    watcher& w = watchers_.at(id);
    std::vector<kv::Event> read = w.cursor->advance(*slice);
    std::vector<shared_event> events(
        std::make_move_iterator(read.begin()), std::make_move_iterator(read.end()));
    event_refs refs(events.size());
    std::ranges::transform(events, refs.begin(), [](shared_event& each) { return &each; });
    send_events(id, refs, slice->revision());
    w.next = std::max(w.next, w.cursor->through() + 1);
    place(id, *slice);
  }

  void on_events(std::int64_t id, const event_refs& events, std::int64_t revision) override {
    call_.has_room() ? send_events(id, events, revision)
                     : fall_behind(id, events.front()->revision());
  }

  void on_gap(std::int64_t id, std::int64_t through) override {
    if (!watchers_.contains(id)) return;
    fall_behind(id, through + 1);
    proceed();
  }

  // A watcher that began before the store existed may name a revision of a deleted store. Its own
  // query finds that out, and must do so before a compaction passes its start. All other watchers
  // stay on the feed, where they share the events.
  void on_new_store(std::int64_t id) override {
    constexpr std::int64_t first_write = 2;  // the revision of an empty store is 1
    const auto found = watchers_.find(id);
    if (found != watchers_.end() && found->second.store == 0 && found->second.next > first_write)
      on_gap(id, feed_.through());
  }

  // Clients resume after the revision of their last event, so only fragments split a revision.
  void send_events(std::int64_t id, const event_refs& events, std::int64_t revision) {
    watcher& w = watchers_.at(id);
    const bool with_previous = w.request.prev_kv();
    absl::InlinedVector<shared_event*, 8> gathered;
    std::size_t bytes = 0;
    const auto send_gathered = [&](bool is_fragment) {
      backend_.fill(*head_.mutable_header(), revision);
      head_.set_watch_id(id);
      head_.set_fragment(is_fragment);
      send_with_events(call_, head_, gathered, with_previous);
      gathered.clear();
      bytes = 0;
      w.is_idle = false;
    };
    for (shared_event* event : events) {
      if (!w.wants(event->get())) continue;
      const std::size_t size = event->size(with_previous);
      const bool continues = bytes > 0 && gathered.back()->revision() == event->revision();
      const bool is_full =
          continues ? w.request.fragment() && bytes + size > backend_.limits().fragment_bytes
                    : bytes + size > backend_.limits().response_bytes;
      if (bytes > 0 && is_full) send_gathered(continues);
      bytes += size;
      gathered.push_back(event);
    }
    if (!gathered.empty()) send_gathered(false);
  }

  // A response without events promises that all events up to its revision were sent. That revision
  // must not precede the watcher's start.
  [[nodiscard]] bool may_hear_progress(const watcher& w) const {
    return w.joined != 0 && feed_.through() >= std::max(w.next - 1, w.request.start_revision());
  }

  void on_progress() override {
    if (!progress_goal_) return;
    while (!unchecked_.empty() && may_hear_progress(watchers_.at(*unchecked_.begin())))
      unchecked_.erase(unchecked_.begin());
    const bool has_reached_goal = watchers_.empty() || feed_.through() >= *progress_goal_;
    if (!behind_.empty() || !unchecked_.empty() || !has_reached_goal)
      return feed_.await_progress(*this);
    api::WatchResponse notice;
    send(all_watchers, notice, watchers_.empty() ? *progress_goal_ : feed_.through());
    progress_goal_.reset();
  }

  void on_period() override {
    for (auto& [id, w] : watchers_) {
      api::WatchResponse notice;
      if (std::exchange(w.is_idle, true) && w.request.progress_notify() && may_hear_progress(w)
          && call_.has_room())
        send(id, notice, feed_.through());
    }
  }

  // The feed reads with the member's rights, so the caller's rights are checked separately.
  void check_rights() override {
    if (call_.principal().empty() || open_checks_ > 0) return;
    std::vector<std::pair<std::int64_t, kv::Changes>> checks;
    checks.reserve(watchers_.size());
    for (const auto& [id, w] : watchers_)
      checks.emplace_back(id, w.changes_from(0));
    open_checks_ = checks.size();
    for (const auto& check : checks) {
      const auto use = [this, id = check.first](const answer& now) {
        --open_checks_;
        if (!now.ok()) cancel(id, now.status());
      };
      queries_.ask_leader(
          call_.principal(), check.second, consistency::sequential, then_proceed(use));
    }
  }

  void send(std::int64_t id, api::WatchResponse& response, std::int64_t revision) {
    response.set_watch_id(id);
    backend_.respond(call_, response, revision);
  }

  backend& backend_;
  watch_feed& feed_;
  call& call_;
  watch_queries queries_{backend_, call_};
  api::WatchRequest request_;
  api::WatchResponse head_;  // the header of the last events; the next ones reuse its memory
  std::list<api::WatchRequest> requests_;
  std::map<std::int64_t, watcher> watchers_;
  std::set<std::int64_t> behind_;  // the watchers that have their own cursor
  // Watchers on the feed for which `may_hear_progress` was not yet true. Once it is, it stays so.
  std::set<std::int64_t> unchecked_;
  std::int64_t next_id_ = 0;
  std::int64_t last_turn_ = 0;
  std::optional<std::int64_t> progress_goal_;
  std::size_t open_checks_ = 0;
  bool is_half_closed_ = false;
  bool is_proceeding_ = false;
  bool is_serving_ = false;
  bool is_catching_up_ = false;
};

}  // namespace

std::shared_ptr<call_handler> open_watches(backend& cluster, watch_feed& feed, call& c) {
  return std::make_shared<watch_stream>(cluster, feed, c);
}

std::shared_ptr<call_handler> refuse_watches(backend& cluster, call& c) {
  c.if_late(2'000, [&c] { c.finish(invalid_token()); });
  return std::make_shared<refused_stream>(cluster, c);
}

}  // namespace atomix::server::etcd
