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
  using commands = op_list<proto::Acquire, proto::Release, proto::Resize>;
  using added = op_list<added_in<1, proto::Resize>>;
  using queries = op_list<proto::GetUsage>;
  using events = op_list<proto::Freed>;
  using undo = op_list<proto::Release>;

  absl::StatusOr<proto::Permit> apply(commit_context& c, const proto::Acquire& op) {
    if (holders_.size() >= permits_) return absl::FailedPreconditionError("No permit is free.");
    const std::uint64_t token = c.index().value();
    holders_[token] = c.session();
    ++usage_[op.job()];
    ++total_;
    if (op.lease_ms() > 0) c.schedule(token, atomix::later(c.now(), op.lease_ms()));
    proto::Permit reply;
    reply.set_token(token);
    return reply;
  }
  void apply(commit_context&, const proto::Resize& op) { permits_ = op.permits(); }
  absl::Status apply(commit_context& c, const proto::Release& op) {
    const auto held = holders_.find(op.token());
    if (c.version() >= 1 && held != holders_.end() && held->second != c.session())
      return absl::FailedPreconditionError("Another session holds this permit.");
    release(c, op.token());
    return absl::OkStatus();
  }
  proto::Usage query(query_context&, const proto::GetUsage& op) const {
    proto::Usage reply;
    reply.set_of_all_jobs(total_);
    if (usage_.contains(op.job())) reply.set_count(usage_.at(op.job()));
    return reply;
  }

  void on_timer(commit_context& c, timer_key token) { release(c, token); }
  void on_session_closed(commit_context& c, atomix::session_id session) {
    for (const auto& [token, holder] : std::map{holders_})  // a copy, because release() erases
      if (holder == session) release(c, token);
  }

  auto state() { return fields(holders_, usage_, since<1>(permits_)); }
  void on_loaded() {
    total_ = 0;
    for (const auto& [job, count] : usage_)
      total_ += count;
  }

 private:
  friend class machine_2;

  void release(commit_context& c, std::uint64_t token) {
    if (holders_.erase(token) == 0) return;
    c.cancel(token);
    proto::Freed event;
    event.set_token(token);
    c.publish(event);
  }

  std::map<std::uint64_t, atomix::session_id> holders_;  // by token
  large_map<std::string, std::uint64_t> usage_;          // by job
  std::uint64_t total_ = 0;                              // the sum of `usage_`
  std::uint64_t permits_ = 3;
};

}  // namespace semaphore
