// SPDX-License-Identifier: Apache-2.0
/// \file One thing that the clients of an audit use at random, and whose state the auditor reads.
#pragma once

#include "sim/operator/audits/audit_cluster.hpp"

#include <absl/strings/str_cat.h>

#include <memory>
#include <string>
#include <vector>

namespace atomix::sim {

/// All functions may let the world run.
class audit_subject {
 public:
  explicit audit_subject(audit_cluster& cluster) : cluster_(cluster) {}
  audit_subject(const audit_subject&) = delete;
  audit_subject& operator=(const audit_subject&) = delete;
  virtual ~audit_subject() = default;

  /// One call, or a few. It waits for no answer, because `client` may be cut off.
  virtual void act(audit_client& /*client*/, prng& /*chance*/) {}
  /// Begins to delete its resource.
  virtual void destroy() {}
  virtual void before_close(const audit_client& /*client*/) {}

  /// The deadline of the client's session has passed. False if it has not been told of a loss.
  [[nodiscard]] virtual bool knows_losses(const audit_client& /*client*/) const { return true; }

  /// Where clients believe something else than the cluster has; empty if nowhere. It is asked when
  /// all clients are idle, and again while news may be on its way.
  [[nodiscard]] virtual std::string disagreement() { return {}; }
  /// How much longer than usual this round's news may take.
  [[nodiscard]] virtual sim_duration notice_time() const { return 0; }
  /// All agree, and nothing is under way. Forgets what has ended.
  virtual void end_round(prng& /*chance*/) {}

 protected:
  [[nodiscard]] audit_cluster& scene() const { return cluster_; }
  [[nodiscard]] std::shared_ptr<invoker> auditor() const { return cluster_.auditor().session(); }
  [[nodiscard]] static std::string shared(const char* name) {
    return absl::StrCat(shared_prefix, name);
  }

 private:
  audit_cluster& cluster_;
};

/// Counts the calls of a listener. Copies share the count.
class notice_count {
 public:
  template <class... Arguments>
  void operator()(const Arguments&... /*news*/) const {
    ++*count_;
  }
  [[nodiscard]] unsigned value() const { return *count_; }
  void reset() const { *count_ = 0; }
  /// Empty if the count is within these bounds.
  [[nodiscard]] std::string unless(
      unsigned least, unsigned most, const audit_client& client, const char* listener) const {
    if (least <= *count_ && *count_ <= most) return {};
    const unsigned due = *count_ < least ? least : most;
    return absl::StrCat(
        listener, " of ", client.name(), " was called ", *count_, " times, not ", due);
  }

 private:
  std::shared_ptr<unsigned> count_ = std::make_shared<unsigned>(0);
};

/// The first one that is not empty.
[[nodiscard]] inline std::string first_of(const std::vector<std::string>& disagreements) {
  for (const std::string& each : disagreements)
    if (!each.empty()) return each;
  return {};
}

using subject_pointer = std::unique_ptr<audit_subject>;
// Each audit has these three. They make their calls between the rounds.
[[nodiscard]] subject_pointer audit_sessions(audit_cluster& cluster);
[[nodiscard]] subject_pointer audit_calls(audit_cluster& cluster);
[[nodiscard]] subject_pointer audit_mistakes(audit_cluster& cluster);
// It draws some of these.
[[nodiscard]] subject_pointer audit_lock(audit_cluster& cluster);
[[nodiscard]] subject_pointer audit_semaphore(audit_cluster& cluster);
[[nodiscard]] subject_pointer audit_shared_lock(audit_cluster& cluster);
[[nodiscard]] subject_pointer audit_queue(audit_cluster& cluster);
[[nodiscard]] subject_pointer audit_election(audit_cluster& cluster);
[[nodiscard]] subject_pointer audit_group(audit_cluster& cluster);
[[nodiscard]] subject_pointer audit_workers(audit_cluster& cluster);
[[nodiscard]] subject_pointer audit_leases(audit_cluster& cluster);
[[nodiscard]] subject_pointer audit_listeners(audit_cluster& cluster);
[[nodiscard]] subject_pointer audit_watches(audit_cluster& cluster);
[[nodiscard]] subject_pointer audit_bus(audit_cluster& cluster);

}  // namespace atomix::sim
