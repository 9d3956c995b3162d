// SPDX-License-Identifier: Apache-2.0
#include "actors/status_probe.hpp"

#include "actors/member_question.hpp"

#include <utility>

namespace atomix::actors {
namespace {

std::string name_of(const wire::StatusReply& r, std::uint64_t id) {
  for (const auto& m : r.members())
    if (id != 0 && m.id() == id) return m.name();
  return "";
}

member_status translate(const wire::StatusReply& r) {
  member_status s;
  s.cluster = r.cluster();
  s.name = r.name();
  s.role = r.role();
  s.leader = name_of(r, r.leader());
  s.version = r.version();
  s.term = r.term();
  s.commit = r.commit();
  s.applied = r.applied();
  s.last = r.last();
  s.log_time_ms = r.log_time_ms();
  s.sessions = r.sessions();
  s.resources = r.resources();
  for (const auto& m : r.members())
    s.members.push_back({m.name(), m.address(), m.match(), m.active(), m.learns()});
  s.log_bytes = r.log_bytes();
  s.snapshot = r.snapshot();
  s.snapshot_bytes = r.snapshot_bytes();
  s.snapshot_in_progress = r.snapshot_in_progress();
  return s;
}

}  // namespace

std::shared_ptr<void> probe_status(
    net::transport& network, const net::address& server, status_result done) {
  wire::Request what;
  what.mutable_status();
  return ask_member(
      network,
      server,
      std::move(what),
      [done = std::move(done)](const absl::StatusOr<wire::Response>& r) {
        if (!r.ok()) return done(r.status());
        if (r->has_status()) return done(translate(r->status()));
        done(absl::InternalError("the server answered another question"));
      });
}

}  // namespace atomix::actors
