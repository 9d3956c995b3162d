// SPDX-License-Identifier: Apache-2.0
/// \file The disturbances among the calls of an audit's round: outages, closings, deletions,
/// changes of rules, commands of the operator. Each checks the times and the order that it alone
/// can see.
#pragma once

#include "sim/service/epilogues/audits/audit_subject.hpp"

#include <functional>
#include <vector>

namespace atomix::sim {

struct audit_round {
  audit_cluster& cluster;
  const std::vector<subject_pointer>& subjects;
  prng& rng;
  std::function<void()> act;  ///< the clients make a few calls
};

/// Causes one disturbance, or none. All faults are healed afterwards.
void disturb(const audit_round& round);

/// Kills the leader, or cuts its power. `audit_cluster::recover` starts it again.
void end_leader(audit_cluster& cluster, prng& rng);

/// A client closes its session right after a burst of commands.
void close_client(const audit_round& round);
/// An administrator closes the session of a client.
void expel_client(const audit_round& round);

}  // namespace atomix::sim
