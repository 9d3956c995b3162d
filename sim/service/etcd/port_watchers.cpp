// SPDX-License-Identifier: Apache-2.0
#include "sim/service/etcd/port_watchers.hpp"

#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/etcd/port_methods.hpp"
#include "sim/service/resources/call_text.hpp"

#include <absl/strings/str_cat.h>

namespace atomix::simulated_etcd {

void port_watchers::send(const api::WatchRequest& request) {
  if (stream_ == nullptr) {
    call_terms terms = port_.draw_terms();
    terms.timeout_ms.reset();
    terms.requires_leader = terms.requires_leader && !terms.is_json;
    const auto ended = [this](const absl::Status& why, const open_call& c) {
      port_.require(
          c.terms().requires_leader && !c.at_output.value_or(c.at_start).has_leader
              && why == absl::UnavailableError("etcdserver: no leader"),
          "a stream of watchers has ended: " + why.ToString());
      forget_stream();
    };
    stream_ = port_.open<api::WatchResponse>(
        rpcs::watch, terms, [this](const auto& r, const auto&) { on_response(r); }, ended);
  }
  port_.send(stream_, rpcs::watch, request);
}

void port_watchers::forget_stream() {
  stream_.reset();
  asked_.clear();
  progress_requests_.clear();
  cancelled_.clear();
  watchers_.clear();
  next_id_ = 0;
}

void port_watchers::add(prng& rng, sim::store_draws& draw, std::int64_t told) {
  api::WatchRequest request;
  creation& create = *request.mutable_create_request() = draw.ranged<creation>();
  if (rng.chance(1, 2)) create.set_start_revision(rng.chance(1, 12) ? -1 : draw.revision());
  if (rng.chance(1, 2)) create.set_watch_id(static_cast<std::int64_t>(rng.below(8)) - 1);
  create.set_progress_notify(rng.chance(1, 2));
  create.set_prev_kv(rng.chance(1, 2));
  create.set_fragment(rng.chance(1, 2));
  for (const auto filter : {creation::NOPUT, creation::NODELETE})
    if (rng.chance(1, 6)) create.add_filters(filter);
  asked_.emplace_back(create, freshness{told, port_.cluster().local_reads()});
  send(request);
}

// The cancellation of a watcher that does not exist gets no answer.
void port_watchers::cancel_one(prng& rng) {
  const auto which = static_cast<std::ptrdiff_t>(rng.below(watchers_.size() + 1));
  cancel(which == std::ssize(watchers_) ? 99 : std::next(watchers_.begin(), which)->first);
}

void port_watchers::cancel(std::int64_t id) {
  cancelled_.insert(id);
  api::WatchRequest request;
  request.mutable_cancel_request()->set_watch_id(id);
  send(request);
}

void port_watchers::request_progress(std::int64_t told) {
  progress_requests_.push_back({told, port_.cluster().local_reads()});
  api::WatchRequest request;
  request.mutable_progress_request();
  send(request);
}

void port_watchers::disturb(prng& rng) {
  if (stream_ == nullptr) return;
  if (rng.chance(3, 4))
    return port_.stop_reading(stream_, rng.between(100, 3'000) * sim::millisecond);
  port_.cancel(stream_);
  forget_stream();
}

// A watcher that starts after the newest revision holds back the progress of all, as in etcd.
bool port_watchers::wind_up(std::int64_t told) {
  bool needs_request = false;
  for (const auto& [id, each] : watchers_) {
    const bool is_done = each.check->through() >= told;
    if (is_done) cancel(id);
    needs_request = needs_request || (!is_done && !each.request.progress_notify());
  }
  if (needs_request) request_progress(told);
  if (size() != 0) return false;
  if (stream_ != nullptr) port_.cancel(stream_);
  forget_stream();
  return true;
}

void port_watchers::expect_none() const {
  sim::count_case(sim::conditional::revoked_watch, port_.cluster().has_waits_for_room());
  if (port_.cluster().has_waits_for_room()) return;
  port_.require(
      watchers_.empty() || !port_.has_read(stream_, 100 * sim::millisecond),
      "a watcher goes on without a rule");
}

void port_watchers::check_freshness(const freshness& wanted, std::int64_t revision) const {
  port_.require(
      revision >= wanted.least || port_.cluster().local_reads() != wanted.local_reads,
      "a stream of watchers missed a revision that was confirmed before its request");
}

void port_watchers::on_response(const api::WatchResponse& response) {
  const std::int64_t revision = response.header().revision();
  if (response.created()) return on_created(response);
  if (response.watch_id() == -1) {
    if (progress_requests_.empty()) return port_.require(false, "progress is reported unasked");
    check_freshness(progress_requests_.front(), revision);
    progress_requests_.pop_front();
    for (const auto& [id, each] : watchers_)
      on_progress(each, revision);
    return;
  }
  const auto found = watchers_.find(response.watch_id());
  if (found == watchers_.end()) return port_.require(false, "a response is for no watcher");
  if (response.canceled()) return on_cancelled(watchers_.extract(found).mapped(), response);
  if (!response.events().empty()) return on_events(found->second, response);
  port_.require(found->second.request.progress_notify(), "a watcher gets notices unasked");
  on_progress(found->second, revision);
}

std::string port_watchers::refusal_of(const creation& request) const {
  const std::string lowest(1, '\0');
  const std::string& end = request.range_end();
  if (!end.empty() && end != lowest && end <= request.key()) return "mvcc: watcher range is empty";
  const std::int64_t id = request.watch_id();
  const bool is_taken = id == -1 || (id != 0 && watchers_.contains(id));
  return is_taken ? "mvcc: duplicate watch ID provided on the WatchStream" : "";
}

// Creations are answered in order, and a refusal has no id.
void port_watchers::on_created(const api::WatchResponse& response) {
  if (asked_.empty()) return port_.require(false, "a watcher is created unasked");
  const auto [request, wanted] = asked_.front();
  asked_.pop_front();
  const std::string refusal = refusal_of(request);
  if (!refusal.empty() || response.canceled()) {
    const std::string& reason = response.cancel_reason();
    const bool has_cause =
        refusal.empty() ? port_.cluster().has_failed_with(reason) : reason == refusal;
    return port_.require(
        has_cause && response.canceled() && response.watch_id() == -1,
        "the creation of a watcher has the wrong answer " + response.ShortDebugString());
  }
  while (watchers_.contains(next_id_))
    ++next_id_;
  const std::int64_t id = request.watch_id() != 0 ? request.watch_id() : next_id_++;
  port_.require(response.watch_id() == id, "a watcher has another id than etcd gives it");
  const std::int64_t revision = response.header().revision();
  check_freshness(wanted, revision);
  kv::Changes watched;
  watched.set_key(request.key().empty() ? std::string(1, '\0') : request.key());
  watched.set_range_end(request.range_end());
  watched.set_prev_kv(request.prev_kv());
  const std::int64_t start = request.start_revision();
  watched.set_from(start == 0 ? revision + 1 : std::max<std::int64_t>(start, 1));
  const auto has = [&all = request.filters()](int filter) {
    return std::ranges::contains(all, filter);
  };
  const auto check = std::make_shared<sim::watch_check>(
      watched, sim::watch_check::filters{has(creation::NOPUT), has(creation::NODELETE)});
  watchers_.insert_or_assign(id, watcher{request, check});
  port_.claim([check](const sim::specified_keys& keys) {
    const std::string fault = check->compare_with(keys);
    return fault.empty() ? fault : "a watcher " + fault;
  });
}

void port_watchers::on_cancelled(const watcher& of, const api::WatchResponse& response) {
  const std::int64_t oldest = response.compact_revision();
  if (oldest != 0) {
    port_.require(
        oldest > of.check->through() + 1,
        absl::StrCat(
            "a watcher that has all events through ",
            of.check->through(),
            " is cancelled for a compaction at ",
            oldest,
            ": ",
            of.request.ShortDebugString()));
    return port_.claim([oldest](const sim::specified_keys& keys) {
      const bool is_true = oldest <= std::max(keys.compacted, keys.first);
      return is_true ? "" : "a watcher is told of a compaction that has not happened";
    });
  }
  const bool has_cause = response.cancel_reason().empty()
                             ? !cancelled_.extract(response.watch_id()).empty()
                             : port_.cluster().has_failed_with(response.cancel_reason());
  port_.require(has_cause, "a watcher was cancelled without a cause");
}

void port_watchers::on_events(watcher& of, const api::WatchResponse& response) const {
  std::uint64_t bytes = 0;
  for (const kv::Event& each : response.events()) {
    const std::int64_t revision = each.kv().mod_revision();
    const bool continues = bytes != 0 && of.fragments.back().first == revision;
    const bool is_first = std::exchange(bytes, bytes + each.kv().ByteSizeLong()) == 0;
    const bool fits = continues ? !of.request.fragment() || bytes <= port_.limits().fragment_bytes
                                : is_first || bytes <= port_.limits().response_bytes;
    port_.require(fits, "a response has more events than clients take");
    port_.require(revision <= response.header().revision(), "an event is newer than its header");
    of.fragments.emplace_back(revision, sim::as_text(each));
  }
  port_.require(of.request.fragment() || !response.fragment(), "a watcher gets fragments unasked");
  if (response.fragment()) return;
  const std::string wrong = of.check->on_events(std::exchange(of.fragments, {}));
  port_.require(wrong.empty(), "a watcher " + wrong);
}

void port_watchers::on_progress(const watcher& of, std::int64_t revision) const {
  port_.require(of.fragments.empty(), "a watcher lacks its last fragment");
  port_.require(
      revision >= std::max(of.check->through(), of.request.start_revision()),
      "a watcher is told of progress before its start or its last event");
  static_cast<void>(of.check->on_progress(revision));
}

}  // namespace atomix::simulated_etcd
