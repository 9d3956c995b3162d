// SPDX-License-Identifier: Apache-2.0
/// \file How the services reach the cluster: as its client, on behalf of their callers.
#pragma once

#include "actors/base/cluster_view.hpp"
#include "server/etcd/api.hpp"
#include "server/etcd/applied_writes.hpp"
#include "server/etcd/call.hpp"
#include "server/etcd/errors.hpp"
#include "server/etcd/settings.hpp"

#include "net/wire.pb.h"
#include "resources/store/remote.hpp"

#include <map>

namespace atomix::server::etcd {

namespace kv = resources::store::proto;
using resources::store::remote;

/// Each kind of traffic has its own session. In a shared session, a read would wait for the writes
/// of other callers.
enum class traffic : std::uint8_t { writes, renewals, reads, watches };

/// A connection to a member, which answers in order. Dropping it cancels the questions.
using member_link = std::function<void(
    const wire::Request&, std::function<void(const absl::StatusOr<wire::Response>&)> done)>;

/// Access to the cluster. All functions, and the completions of the sessions, run on the thread of
/// the services.
struct cluster_access {
  /// Returns a session whose calls have the rights of `principal`; without one, those of this
  /// member.
  std::function<std::shared_ptr<invoker>(traffic, const std::optional<std::string>& principal)>
      session;
  std::function<cluster_leader()> leader;
  std::function<std::vector<cluster_member>()> members;
  /// Starts a leadership transfer. Dropping the result cancels it.
  std::function<std::shared_ptr<void>(
      const std::string& to,
      const std::string& principal,
      std::function<void(const absl::Status&)> done)>
      transfer_leadership;
  /// Runs `work` on another thread, and then `done`. Required.
  std::function<void(std::function<void()> work, std::function<void()> done)> in_background;
  /// Connects to a member; an empty address means this one. If null, there are no metrics and no
  /// backups.
  std::function<member_link(const std::string& address)> dial_member = nullptr;
  /// Returns the seconds since 1970.
  std::function<std::int64_t()> time_of_day_s = nullptr;
  std::function<void(const std::string& sentence)> warn = nullptr;
  /// See `applied_writes::member`. If null, a follower needs a query to confirm each write.
  std::function<bool(index_t)> has_applied = nullptr;
  /// Callers need a certificate or a password, even while there are no rules and no passwords.
  bool needs_credentials = false;
};

struct member_identity {
  std::string cluster;
  std::string name;
  std::string url;  ///< where clients reach it
  std::uint64_t election_timeout_ms = 400;
  std::string address = {};  ///< the address that it advertises to other members, if one was set
};

inline constexpr const char* store_name = "etcd";

/// Returns the numeric id that etcd's API shows for a name; 0 for an empty name.
[[nodiscard]] std::uint64_t id_of(const std::string& name);

class backend {
 public:
  backend(cluster_access cluster, member_identity self, const service_limits& limits);

  [[nodiscard]] const cluster_access& cluster() const { return cluster_; }
  [[nodiscard]] const member_identity& self() const { return self_; }
  [[nodiscard]] const service_limits& limits() const { return limits_; }
  /// Returns how long a call that this member could answer waits for the leader.
  [[nodiscard]] std::uint64_t timeout_ms() const {
    return cluster_.leader().name.empty() ? 0 : self_.election_timeout_ms;
  }
  /// Returns the store with the rights of `principal`; without one, with those of this member.
  [[nodiscard]] const remote& store(
      traffic kind, const std::optional<std::string>& principal = {}) {
    return entry_for(kind, principal).second;
  }

  /// Sends a write for the call, with its rights. It is not sent, or sent again, once the call has
  /// ended: its client may have written something newer by then. `done` runs in any case; for
  /// a change of keys only when this member has applied it, or the call has ended.
  template <class Reply, class Command, class Done>
  void write(call& c, const Command& op, Done done) {
    const auto receive = [this, has_ended = end_of{c.weak_from_this()}, done = std::move(done)](
                             const absl::StatusOr<outcome>& answer) {
      absl::StatusOr<Reply> reply = resources::parse_reply<Reply>(answer);
      const std::int64_t revision = reply.ok() ? changed_revision<Command>(*reply) : 0;
      if (revision == 0 || has_ended() || is_leader()) return done(std::move(reply));
      applied().add({revision, answer->index, has_ended, std::bind_front(done, std::move(reply))});
    };
    send_write(c, resources::encode_op<resources::store::operations::commands>(op), receive);
  }

  /// Like `write`, but `done` does not wait for this member: for a write that must be undone at
  /// once if its call ends.
  template <class Reply, class Command, class Done>
  void write_provisionally(call& c, const Command& op, Done done) {
    send_write(
        c,
        resources::encode_op<resources::store::operations::commands>(op),
        [done = std::move(done)](const absl::StatusOr<outcome>& reply) {
          done(resources::parse_reply<Reply>(reply));
        });
  }

  /// Completes the header of a response, and sends it.
  template <class Response>
  void respond(call& to, Response& response, std::int64_t revision) {
    fill(*response.mutable_header(), revision);
    to.send(response);
  }
  void fill(kv::Header& header, std::int64_t revision);
  /// Returns the highest revision that a response of this member has shown.
  [[nodiscard]] std::int64_t reported() const { return reported_; }
  /// Call this when the store was deleted, so that its revisions start again.
  void forget_revisions() { reported_ = 0; }

 private:
  using entry = std::pair<std::shared_ptr<invoker>, remote>;

  /// Tells whether a call has ended. The backend lives until then.
  struct end_of {
    std::weak_ptr<call> of;

    bool operator()() const {
      const auto open = of.lock();
      return open == nullptr || open->has_ended();
    }
  };

  /// Returns 0 for a command that changes no keys.
  template <class Command, class Reply>
  [[nodiscard]] static std::int64_t changed_revision(const Reply& reply) {
    if constexpr (requires { reply.header(); }) {
      return reply.header().revision();
    } else {
      return std::is_same_v<Command, kv::Revoke> ? reply.revision() : 0;
    }
  }
  [[nodiscard]] bool is_leader() const { return cluster_.leader().name == self_.name; }
  [[nodiscard]] applied_writes& applied();
  [[nodiscard]] const entry& entry_for(traffic kind, const std::optional<std::string>& principal);
  void send_write(call& c, std::string operation, completion done);

  const cluster_access cluster_;
  const member_identity self_;
  const service_limits limits_;
  const std::uint64_t cluster_id_ = id_of(self_.cluster);
  const std::uint64_t member_id_ = id_of(self_.name);
  std::map<std::pair<traffic, std::optional<std::string>>, entry> stores_;
  std::shared_ptr<applied_writes> applied_;
  std::int64_t reported_ = 0;
};

/// Returns a receiver that gives a reply to `use`, or its error to the client. It does nothing if
/// the call is gone, so `use` may refer to all that outlives the call.
template <class Use>
[[nodiscard]] auto while_open(call& c, Use use) {
  return [weak = c.weak_from_this(), use = std::move(use)](auto reply) {
    const auto open = weak.lock();
    if (open == nullptr || open->end()) return;
    reply.ok() ? use(*reply) : open->finish(translate(reply.status()));
  };
}

}  // namespace atomix::server::etcd
