// SPDX-License-Identifier: Apache-2.0
// The first release of a semaphore with three permits. It counts the permits of each job.
#pragma once

#include <atomix/large_map.hpp>
#include <atomix/machine.hpp>

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <tuple>

#include "semaphore.pb.h"

namespace semaphore {

using namespace atomix::resources;

class machine {
 public:
  static constexpr std::string_view type_name = "semaphore";
  using commands = op_list<proto::Acquire, proto::Release>;
  using queries = op_list<proto::GetUsage>;
  using events = op_list<proto::Freed>;
  using undo = op_list<proto::Release>;

  absl::StatusOr<proto::Permit> apply(commit_context& c, const proto::Acquire& op) {
    if (holders_.size() >= 3) return absl::FailedPreconditionError("No permit is free.");
    const std::uint64_t token = c.index().value();
    holders_[token] = c.session();
    ++usage_[op.job()];
    ++total_;
    if (op.lease_ms() > 0) c.schedule(token, atomix::later(c.now(), op.lease_ms()));
    proto::Permit reply;
    reply.set_token(token);
    return reply;
  }
  void apply(commit_context& c, const proto::Release& op) { release(c, op.token()); }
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

  auto state() { return std::tie(holders_, usage_); }
  void on_loaded() {
    total_ = 0;
    for (const auto& [job, count] : usage_)
      total_ += count;
  }

 private:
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
};

}  // namespace semaphore
