// SPDX-License-Identifier: Apache-2.0
/// \file A session that records what its client is told, for `find_access_violation`.
#pragma once

#include "actors/session/session.hpp"
#include "sim/service/operator/context/operator_context.hpp"

#include "resources/handle/forwarding_invoker.hpp"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace atomix::sim {

struct observation {
  enum class kind : std::uint8_t { command, query, event };
  kind what = kind::command;
  session_id session;
  resource_name resource;  ///< without a type for an event
  std::string content;     ///< the operation or event
  absl::Status status = {};
  index_t index = {};       ///< if `status` is ok
  std::string result = {};  ///< likewise
  /// The servers have judged the call by the rules at some index between these two. None: unknown.
  index_t judged_from = {};
  index_t judged_until = {};
};
using observations = std::vector<observation>;

class observed_session final : public resources::forwarding_invoker {
 public:
  /// It hears all events of the resources `heard`, whether a handle listens or not. With a
  /// `caller`, the session is a member's, which calls on behalf of that principal.
  observed_session(
      operator_context& context,
      std::shared_ptr<actors::session> session,
      const std::vector<std::string>& heard,
      const std::string& caller = {})
      : forwarding_invoker(session),
        context_(context),
        session_(std::move(session)),
        calls_(caller.empty() ? session_ : session_->on_behalf_of(caller)) {
    for (const std::string& name : heard) {
      session_->listen(name, [trail = trail_, name](index_t at, std::string_view event) {
        trail->push_back({observation::kind::event, {}, {name, {}}, std::string{event}, {}, at});
      });
    }
  }

  [[nodiscard]] const observations& trail() const { return *trail_; }
  /// Whether the first session is still opening. Calls would wait for it without a limit.
  [[nodiscard]] bool is_opening() const {
    return session_->state() == session_state::connecting && trail_->empty();
  }

  void withdrawable_command(
      const resource_name& resource,
      std::string operation,
      completion done,
      const withdrawal& how) override {
    completion noted =
        noting({observation::kind::command, {}, resource, operation}, true, std::move(done));
    calls_->withdrawable_command(resource, std::move(operation), std::move(noted), how);
  }
  void query(
      const resource_name& resource,
      std::string operation,
      consistency level,
      completion done) override {
    // During the faults, a leader that was replaced may refuse a query by its old rules.
    const bool is_current = level != consistency::local && context_.faults.is_healed();
    completion noted =
        noting({observation::kind::query, {}, resource, operation}, is_current, std::move(done));
    calls_->query(resource, std::move(operation), level, std::move(noted));
  }

 private:
  // The leader judges commands by the rules that it has applied. A member that answers a query may
  // be ahead of it.
  struct seen_indexes {
    index_t by_commands;
    index_t by_all;
  };

  [[nodiscard]] completion noting(observation call, bool is_current, completion done) const {
    const bool is_command = call.what == observation::kind::command;
    if (is_current) call.judged_from = is_command ? seen_->by_commands : seen_->by_all;
    return [trail = trail_,
            seen = seen_,
            &properties = context_.cluster.properties(),
            by = std::weak_ptr{session_},
            call = std::move(call),
            done = std::move(done)](absl::StatusOr<outcome> reply) {
      observation& noted = trail->emplace_back(call);
      if (const auto session = by.lock()) noted.session = session->id();
      noted.status = reply.status();
      if (absl::IsPermissionDenied(noted.status)) noted.judged_until = properties.committed();
      if (reply.ok()) {
        noted.index = reply->index;
        noted.result = reply->result;
        seen->by_all = std::max(seen->by_all, reply->index);
        if (call.what == observation::kind::command)
          seen->by_commands = std::max(seen->by_commands, reply->index);
      }
      done(std::move(reply));
    };
  }

  operator_context& context_;
  std::shared_ptr<actors::session> session_;
  std::shared_ptr<invoker> calls_;
  std::shared_ptr<seen_indexes> seen_ = std::make_shared<seen_indexes>();
  std::shared_ptr<observations> trail_ = std::make_shared<observations>();
};

}  // namespace atomix::sim
