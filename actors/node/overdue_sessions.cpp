// SPDX-License-Identifier: Apache-2.0
#include "actors/node/overdue_sessions.hpp"

#include "actors/base/parse.hpp"

#include "resources/session.pb.h"

#include "instrumentation/probe.hpp"

#include <algorithm>

namespace atomix::actors {
namespace {

/// Returns the sessions that the entry keeps alive.
std::vector<session_id> sessions_of(const raft::entry& entry) {
  if (entry.kind != raft::entry_kind::command) return {};
  const log::Entry e = parse<log::Entry>(entry.data.view()).value_or(log::Entry{});
  using body = log::Entry::BodyCase;
  switch (e.body_case()) {
    case body::kCommand:
      return {session_id{e.command().session()}};
    case body::kKeepAlive:
      return {session_id{e.keep_alive().session()}};
    case body::kKeepAlives: {
      std::vector<session_id> sessions;
      sessions.reserve(static_cast<std::size_t>(e.keep_alives().sessions_size()));
      for (const log::KeepAlive& k : e.keep_alives().sessions())
        sessions.emplace_back(k.session());
      return sessions;
    }
    case body::kCloseSession:
      return {session_id{e.close_session().session()}};
    // A repeated opening finds its session, but the client's lease counts from its first request.
    case body::kOpenSession:
    case body::kCompare:
    case body::kTimeOfDay:
    case body::BODY_NOT_SET:
      return {};
  }
  return {};
}

}  // namespace

std::vector<shared_bytes> closings_of(
    std::vector<session_id> overdue, const std::vector<raft::entry>& unapplied) {
  for (const raft::entry& entry : unapplied) {
    if (overdue.empty()) return {};
    for (const session_id alive : sessions_of(entry)) {
      const auto [first, last] = std::equal_range(overdue.begin(), overdue.end(), alive);
      overdue.erase(first, last);
    }
  }
  std::vector<shared_bytes> closings;
  closings.reserve(overdue.size());
  for (const session_id session : overdue) {
    sometimes(probe::overdue_session_closed);
    log::Entry e;
    e.mutable_close_session()->set_session(session.value());
    closings.emplace_back(e.SerializeAsString());
  }
  return closings;
}

}  // namespace atomix::actors
