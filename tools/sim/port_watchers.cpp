// SPDX-License-Identifier: Apache-2.0
#include "tools/sim/port_watchers.hpp"

#include "resources/store/conversions.hpp"

namespace atomix::tools {

namespace api = etcd::api;

void port_watchers::send(const api::WatchRequest& request) {
  if (stream_ == nullptr) {
    stream_ = port_.open<api::WatchResponse>(
        "Watch/Watch", std::bind_front(&port_watchers::on_response, this), [this](const auto& why) {
          port_.require(false, "a stream of watchers has ended: " + why.ToString());
        });
  }
  simulated_port::send(stream_, request);
}

void port_watchers::add(const kv::Range& range, kv::RangeResult& entries) {
  const std::int64_t revision =
      range.revision() > 0 ? range.revision() : entries.header().revision();
  const store_range<> start{resources::store::take_entries(entries), revision};
  watchers_.emplace(++last_id_, watcher{range, sim::watch_check{start}});
  api::WatchRequest request;
  api::WatchRequest::Create& create = *request.mutable_create_request();
  create.set_key(range.key());
  create.set_range_end(range.range_end());
  create.set_start_revision(revision + 1);
  create.set_watch_id(last_id_);
  create.set_prev_kv(true);
  create.set_progress_notify(last_id_ % 2 == 0);
  send(request);
}

void port_watchers::cancel_one(prng& chance) {
  if (watchers_.empty()) return;
  auto& [id, chosen] =
      *std::next(watchers_.begin(), static_cast<std::ptrdiff_t>(chance.below(watchers_.size())));
  cancel(id, chosen);
}

void port_watchers::cancel(std::int64_t id, watcher& gone) {
  gone.is_cancelled = true;
  api::WatchRequest request;
  request.mutable_cancel_request()->set_watch_id(id);
  send(request);
}

void port_watchers::request_progress() {
  api::WatchRequest request;
  request.mutable_progress_request();
  send(request);
}

void port_watchers::disturb(prng& chance) {
  if (stream_ == nullptr) return;
  if (chance.chance(3, 4))
    return port_.stop_reading(stream_, chance.between(100, 3'000) * sim::millisecond);
  port_.cancel(std::exchange(stream_, nullptr));
  watchers_.clear();
}

// A watcher that starts after the newest revision holds back the progress of all, as in etcd.
void port_watchers::cancel_those_at(std::int64_t revision) {
  for (auto& [id, each] : watchers_)
    if (each.check.state().revision >= revision) cancel(id, each);
}

void port_watchers::on_response(api::WatchResponse& response) {
  const std::int64_t revision = response.header().revision();
  if (response.watch_id() == -1 && !response.canceled()) {
    for (auto& [id, each] : watchers_)
      if (each.is_created) on_progress(each, revision);
    return;
  }
  // Creations are answered in order, and a refusal has no id.
  const auto found =
      response.created()
          ? std::ranges::find_if(watchers_, [](const auto& w) { return !w.second.is_created; })
          : watchers_.find(response.watch_id());
  if (found == watchers_.end()) return port_.require(false, "a response is for no watcher");
  watcher& of = found->second;
  if (response.canceled()) {
    port_.require(
        of.is_cancelled || !response.cancel_reason().empty()
            || response.compact_revision() > of.check.state().revision + 1,
        "a watcher was cancelled without a reason");
    watchers_.erase(found);
  } else if (response.created()) {
    port_.require(found->first == response.watch_id(), "watchers are created out of order");
    of.is_created = true;
  } else {
    port_.require(of.is_created, "a watcher is told something before its creation");
    response.events().empty() ? on_progress(of, revision) : on_events(of, response);
  }
}

void port_watchers::on_events(watcher& of, api::WatchResponse& response) {
  std::map<std::int64_t, std::vector<store_event<>>> by_revision;
  for (kv::Event& each : *response.mutable_events()) {
    const std::int64_t revision = each.kv().mod_revision();
    port_.require(
        by_revision.upper_bound(revision) == by_revision.end(), "events are out of order");
    by_revision[revision].push_back(resources::store::take_event(each));
  }
  for (const auto& [revision, events] : by_revision) {
    const std::string wrong = of.check.on_events(events);
    port_.require(wrong.empty(), "a watcher " + wrong);
  }
}

void port_watchers::on_progress(watcher& of, std::int64_t revision) {
  const std::string wrong = of.check.on_progress(revision);
  port_.require(wrong.empty(), "a watcher " + wrong);
  kv::Range range = of.range;
  range.set_revision(revision);
  const auto compare = [this, seen = of.check.state()](kv::RangeResult& wanted) {
    port_.require(
        resources::store::take_entries(wanted) == seen.entries,
        absl::StrCat("a watcher was told of revision ", seen.revision, " without all its events"));
  };
  simulated_port::send(port_.open<kv::RangeResult>("KV/Range", compare, [](const auto&) {}), range);
}

}  // namespace atomix::tools
