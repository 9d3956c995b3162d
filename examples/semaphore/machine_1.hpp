// SPDX-License-Identifier: Apache-2.0
// The second release: the number of permits can be changed, and only the holder releases one.
// A real project edits its machine. This is a copy, so that one program can run each release.
#pragma once

#include "machine.hpp"

namespace semaphore {

class machine_1 {
 public:
  static constexpr std::string_view type_name = "semaphore";
  static constexpr unsigned version = 1;
  using commands =
      op_list<proto::Acquire, proto::Release, proto::Listen, proto::Unlisten, proto::Resize>;
  using added = op_list<added_in<1, proto::Resize>>;
  using queries = op_list<proto::GetUsage>;
  using events = op_list<proto::Freed>;

  void apply(commit_context& c, const proto::Acquire& op) {
    if (holders_.size() >= permits_)
      return c.fail(absl::FailedPreconditionError("No permit is free."));
    const std::uint64_t token = c.index().value();
    holders_[token] = c.session();
    ++usage_[op.job()];
    if (op.lease_ms() > 0) c.schedule(token, atomix::later(c.now(), op.lease_ms()));
    proto::Permit reply;
    reply.set_token(token);
    c.reply(reply);
  }
  void apply(commit_context&, const proto::Resize& op) { permits_ = op.permits(); }
  void apply(commit_context& c, const proto::Release& op) {
    const auto held = holders_.find(op.token());
    if (c.version() >= 1 && held != holders_.end() && held->second != c.session())
      return c.fail(absl::FailedPreconditionError("Another session holds this permit."));
    release(c, op.token());
  }
  void apply(commit_context& c, const proto::Listen& op) { listeners_.apply(c, op); }
  void apply(commit_context& c, const proto::Unlisten& op) { listeners_.apply(c, op); }
  void query(query_context& c, const proto::GetUsage& op) const {
    proto::Usage reply;
    if (usage_.contains(op.job())) reply.set_count(usage_.at(op.job()));
    c.reply(reply);
  }

  void on_timer(commit_context& c, timer_key token) { release(c, token); }
  void on_session_closed(commit_context& c, atomix::session_id session) {
    listeners_.drop(session);
    for (const auto& [token, holder] : std::map{holders_})  // a copy, because release() erases
      if (holder == session) release(c, token);
  }

  auto state() { return fields(holders_, usage_, listeners_, since<1>(permits_)); }

 private:
  friend class machine_2;

  void release(commit_context& c, std::uint64_t token) {
    if (holders_.erase(token) == 0) return;
    c.cancel(token);
    proto::Freed event;
    event.set_token(token);
    listeners_.publish(c, event);
  }

  std::map<std::uint64_t, atomix::session_id> holders_;  // by token
  large_map<std::string, std::uint64_t> usage_;          // by job
  typed_listeners<events, proto::Listen, proto::Unlisten> listeners_;
  std::uint64_t permits_ = 3;
};

}  // namespace semaphore
