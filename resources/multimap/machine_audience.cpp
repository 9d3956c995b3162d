// SPDX-License-Identifier: Apache-2.0
#include "resources/multimap/audience.hpp"

#include "instrumentation/limit.hpp"

#include <utility>

namespace atomix::resources::multimap {
namespace {

// A tenth of what a session may leave unacknowledged, four times a second.
constexpr std::uint64_t part_events = 10'000;
constexpr std::uint64_t part_pause_ms = 250;
constexpr std::uint64_t bulk_bytes_max = 4U << 20U;

}  // namespace

void audience::add(const commit_context& c, const proto::Listen& op) {
  listeners_.add(c.session(), op.listener());
  if (op.reads_bulk() && c.version() >= 1) bulk_readers_.insert(c.session());
}

void audience::remove(session_id session, std::uint64_t listener) {
  listeners_.remove(session, listener);
  if (!listeners_.contains(session)) drop(session);
}

void audience::drop(session_id session) {
  listeners_.drop(session);
  bulk_readers_.erase(session);
  if (!has_old_readers()) held_.clear();
}

void audience::publish_one(commit_context& c, const std::string& event) {
  if (held_.empty()) return listeners_.publish(c, event);
  for (const session_id to : bulk_readers_)
    c.publish(to, event);
  // Release one event for each that is added, so that steady writes do not make the backlog longer.
  hold(event);
  release(c, 1);
}

void audience::publish(commit_context& c, const proto::RemovedMany& all) {
  if (!bulk_readers_.empty()) publish_bulk(c, all);
  if (!has_old_readers()) return;
  const bool waits_for_part = !held_.empty();
  proto::Removed one;
  for (const std::string& key : all.keys()) {
    one.set_key(key);
    for (const std::string& value : all.values()) {
      one.set_value(value);
      if (c.version() == 0) listeners_.publish(c, encode_op<events>(one));
      if (c.version() >= 1) hold(encode_op<events>(one));
    }
  }
  if (!waits_for_part) publish_part(c);
}

void audience::publish_bulk(commit_context& c, const proto::RemovedMany& all) const {
  proto::RemovedMany part;
  std::uint64_t bytes = 0;
  const auto send = [&] {
    const std::string event = encode_op<events>(part);
    for (const session_id to : bulk_readers_)
      c.publish(to, event);
    bytes = 0;
  };
  // One of the two lists has one element. The other one is split into parts.
  const bool by_values = all.keys_size() == 1;
  *(by_values ? part.mutable_keys() : part.mutable_values()) =
      by_values ? all.keys() : all.values();
  auto& filled = *(by_values ? part.mutable_values() : part.mutable_keys());
  for (const std::string& each : by_values ? all.values() : all.keys()) {
    *filled.Add() = each;
    bytes += each.size() + 1;
    if (bytes < bytes_limit(bulk_bytes_max)) continue;
    send();
    filled.Clear();
  }
  if (!filled.empty()) send();
}

void audience::publish_part(commit_context& c) {
  release(c, count_limit(part_events));
  if (!held_.empty()) c.schedule(part_timer, later(c.now(), part_pause_ms));
}

void audience::give_up_parts(commit_context& c) {
  if (held_.empty()) return;
  held_.clear();
  hold(encode_op<events>(proto::Cleared{}));
  release(c, 1);
}

void audience::hold(std::string event) {
  held_.insert(held_.end(), {++last_held_, std::move(event)});
}

void audience::release(commit_context& c, std::uint64_t count) {
  for (; count > 0 && !held_.empty(); --count, held_.erase(held_.begin())) {
    listeners_.each_session([&](session_id to) {
      if (!bulk_readers_.contains(to)) c.publish(to, held_.begin()->second);
    });
  }
}

}  // namespace atomix::resources::multimap
