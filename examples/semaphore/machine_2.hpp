// SPDX-License-Identifier: Apache-2.0
// The third release: the number of each job becomes a record, so the state is migrated.
#pragma once

#include "machine_1.hpp"

namespace semaphore {

class machine_2 {
 public:
  static constexpr std::string_view type_name = "semaphore";
  static constexpr unsigned version = 2;
  using earlier = machine_1;
  using commands = earlier::commands;
  using queries = earlier::queries;
  using events = earlier::events;
  using undo = earlier::undo;

  void migrate(commit_context&, const earlier& old) {
    permits_ = old.permits_;
    holders_ = old.holders_;
    total_ = old.total_;
    for (const auto& [job, count] : old.usage_)
      usage_[job].count = count;
  }

  absl::StatusOr<proto::Permit> apply(commit_context& c, const proto::Acquire& op) {
    if (holders_.size() >= permits_) return absl::FailedPreconditionError("No permit is free.");
    const std::uint64_t token = c.index().value();
    holders_[token] = c.session();
    usage& of_job = usage_[op.job()];
    ++of_job.count;
    of_job.last_token = token;
    ++total_;
    if (op.lease_ms() > 0) c.schedule(token, atomix::later(c.now(), op.lease_ms()));
    proto::Permit reply;
    reply.set_token(token);
    return reply;
  }
  void apply(commit_context&, const proto::Resize& op) { permits_ = op.permits(); }
  absl::Status apply(commit_context& c, const proto::Release& op) {
    const auto held = holders_.find(op.token());
    if (held != holders_.end() && held->second != c.session())
      return absl::FailedPreconditionError("Another session holds this permit.");
    release(c, op.token());
    return absl::OkStatus();
  }
  proto::Usage query(query_context&, const proto::GetUsage& op) const {
    proto::Usage reply;
    reply.set_of_all_jobs(total_);
    if (const auto found = usage_.find(op.job()); found != usage_.end()) {
      reply.set_count(found->second.count);
      reply.set_last_token(found->second.last_token);
    }
    return reply;
  }

  void on_timer(commit_context& c, timer_key token) { release(c, token); }
  void on_session_closed(commit_context& c, atomix::session_id session) {
    for (const auto& [token, holder] : std::map{holders_})  // a copy, because release() erases
      if (holder == session) release(c, token);
  }

  auto state() { return std::tie(permits_, holders_, usage_); }
  void on_loaded() {
    total_ = 0;
    for (const auto& [job, of_job] : usage_)
      total_ += of_job.count;
  }

 private:
  struct usage {
    std::uint64_t count = 0;
    std::uint64_t last_token = 0;
    auto state() { return std::tie(count, last_token); }
  };

  void release(commit_context& c, std::uint64_t token) {
    if (holders_.erase(token) == 0) return;
    c.cancel(token);
    proto::Freed event;
    event.set_token(token);
    c.publish(event);
  }

  std::uint64_t permits_ = 3;
  std::map<std::uint64_t, atomix::session_id> holders_;  // by token
  large_map<std::string, usage> usage_;                  // by job
  std::uint64_t total_ = 0;                              // the sum of `usage_`
};

}  // namespace semaphore
