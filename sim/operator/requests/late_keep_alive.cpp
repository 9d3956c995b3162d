// SPDX-License-Identifier: Apache-2.0
#include "sim/operator/requests/late_keep_alive.hpp"

#include "actors/base/parse.hpp"
#include "sim/operator/context/session_requests.hpp"

#include "net/wire.pb.h"
#include "resources/session.pb.h"

#include <absl/strings/str_cat.h>

#include <optional>
#include <span>
#include <string>
#include <utility>

namespace atomix::sim {
namespace {

class overdue_session {
 public:
  overdue_session(operator_context& context, admin_client& admin)
      : context_(context), cluster_(context.cluster), admin_(admin) {}

  /// Opens the session, and transfers the leadership twice. Returns false if one of these fails.
  bool open() {
    session_ = context_.open_session(timeout_ms_);
    if (session_.is_none() || !hand_over_after(unit_) || !hand_over_after(3 * unit_)) return false;
    for (const committed_entry& e : entries()) {
      if (e.entry.kind != raft::entry_kind::term_start) continue;
      if (due_.is_none()) due_ = later(e.entry.time, timeout_ms_);
      if (e.entry.time < due_) due_at_ = e.at + (due_.value() - e.entry.time.value()) * millisecond;
    }
    return due_at_ > context_.world.now() + unit_;
  }

  /// The session stays silent and must be closed. The second change of leader must not extend it.
  void stay_silent() {
    context_.wait(due_at_ + 2 * unit_ - context_.world.now());
    if (!check_closing()) report("is not closed, although it is overdue");
  }

  /// The session sends a request while the entry that makes it overdue waits for slow disks. If
  /// `is_held`, the leader is in a leadership transfer then, which fails.
  void speak_late(bool is_command, bool is_held) {
    const std::size_t leader = cluster_.leader().value_or(0);
    const std::size_t successor = (leader + 1) % cluster_.replicas();
    const host_id from = cluster_.host_of_replica(leader);
    const host_id to = cluster_.host_of_replica(successor);
    const auto connection = context_.connect(leader);
    connection->ask(attach_request(session_.value(), 1), [](const auto&) {});
    context_.world.run_until(due_at_ - unit_ / 4);
    context_.set_sync_time(unit_ / 2);
    context_.world.run_until(due_at_ + unit_ / 10);
    if (is_held) context_.network.paths().block(from, to);
    if (is_held && cluster_.is_running(leader))
      admin_.ask(leader, {admin_verb::transfer, cluster_.members()[successor].name});
    context_.world.run_until(due_at_ + unit_ / 4);
    connection->ask(is_command ? command() : keep_alive(), [](const auto&) {});
    context_.set_sync_time(0);
    context_.wait(2 * unit_);
    if (is_held) context_.network.paths().unblock(from, to);
    check_closing();
  }

 private:
  /// Returns the entries after the one that opened the session.
  [[nodiscard]] std::span<const committed_entry> entries() const {
    return std::span{cluster_.properties().log()}.subspan(session_.value());
  }
  void report(const std::string& what) const {
    context_.report(
        "overdue sessions", absl::StrCat("session ", session_.value(), " ", what), operator_name);
  }

  bool hand_over_after(sim_duration pause) {
    context_.wait(pause);
    const auto leader = cluster_.leader();
    if (!leader) return false;
    const admin_outcome outcome = admin_.ask_and_wait(*leader, {admin_verb::transfer, ""}, unit_);
    return outcome && outcome->status.ok();
  }

  [[nodiscard]] wire::Request keep_alive() const {
    log::Entry entry;
    entry.mutable_keep_alive()->set_session(session_.value());
    wire::Request request;
    request.mutable_keep_alive()->set_session(session_.value());
    request.mutable_keep_alive()->set_entry(entry.SerializeAsString());
    return request;
  }

  /// Returns a command that is refused, but still keeps the session alive.
  [[nodiscard]] wire::Request command() const {
    log::Entry entry;
    entry.mutable_command()->set_session(session_.value());
    entry.mutable_command()->set_sequence(1);
    entry.mutable_command()->set_resource("late");
    entry.mutable_command()->set_type("unknown");
    wire::Request request;
    request.mutable_command()->set_session(session_.value());
    request.mutable_command()->set_sequence(1);
    request.mutable_command()->set_entry(entry.SerializeAsString());
    return request;
  }

  /// Whether the log closes the session. It must not do so before the session is due.
  bool check_closing() {
    log_time due = due_;
    for (const committed_entry& e : entries()) {
      if (e.entry.kind != raft::entry_kind::command) continue;
      const log::Entry body = actors::parse<log::Entry>(e.entry.data.view()).value_or(log::Entry{});
      const std::uint64_t id = session_.value();
      if (body.keep_alive().session() == id || body.command().session() == id)
        due = later(e.entry.time, timeout_ms_);
      if (body.close_session().session() != id) continue;
      if (e.entry.time < due) {
        report(
            absl::StrCat(
                "is closed at index ",
                e.entry.id.index.value(),
                ", ",
                due.value() - e.entry.time.value(),
                " ms before its timeout ends"));
      }
      return true;
    }
    return false;
  }

  operator_context& context_;
  cluster& cluster_;
  admin_client& admin_;
  const sim_duration unit_ = cluster_.election_timeout();
  const std::uint64_t timeout_ms_ = 6 * unit_ / millisecond;
  session_id session_;
  log_time due_;         // a timeout after the first change of leader
  sim_time due_at_ = 0;  // roughly `due_`, in simulated time
};

}  // namespace

void send_late_keep_alive(operator_context& context, admin_client& admin, const fault& f) {
  if (context.cluster.replicas() < 3 || !context.wait_until_steady(3 * second)) return;
  overdue_session session{context, admin};
  if (!session.open()) return;
  context.announce(f, {{}, "a session becomes overdue"}, [] { return true; });
  if (f.detail % 4 == 0) return session.stay_silent();
  session.speak_late(f.detail % 8 >= 4, f.detail % 4 >= 2);
}

}  // namespace atomix::sim
