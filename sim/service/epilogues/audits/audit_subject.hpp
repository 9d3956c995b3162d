// SPDX-License-Identifier: Apache-2.0
/// \file One thing that the clients of an audit use at random, and whose state the auditor reads.
#pragma once

#include "sim/service/epilogues/audits/audit_cluster.hpp"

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

  /// Makes one call, or a few. It waits for no answer, because `client` may be cut off.
  virtual void act(audit_client& /*client*/, prng& /*rng*/) {}
  /// Begins to delete the subject's resource.
  virtual void destroy() {}
  virtual void before_close(const audit_client& /*client*/) {}

  /// Called after the deadline of the client's session. Returns false if the client was not told of
  /// a loss.
  [[nodiscard]] virtual bool knows_losses(const audit_client& /*client*/) const { return true; }

  /// Describes where the clients' beliefs differ from the cluster's state; empty if nowhere. It is
  /// called when all clients are idle, and again while notices may be on their way.
  [[nodiscard]] virtual std::string disagreement() { return {}; }
  /// Returns how much longer than usual this round's notices may take.
  [[nodiscard]] virtual sim_duration notice_time() const { return 0; }
  /// Called when all agree, and no call is in progress. Forgets what has ended.
  virtual void end_round(prng& /*rng*/) {}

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
  /// Returns a complaint unless the count is within these bounds; otherwise an empty string.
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

/// Returns the first disagreement that is not empty.
[[nodiscard]] inline std::string first_of(const std::vector<std::string>& disagreements) {
  for (const std::string& each : disagreements)
    if (!each.empty()) return each;
  return {};
}

using subject_pointer = std::unique_ptr<audit_subject>;
using subject_maker = subject_pointer (*)(audit_cluster&);
template <class Subject>
subject_pointer make_subject(audit_cluster& cluster) {
  return std::make_unique<Subject>(cluster);
}
/// Each audit has these subjects. They make their calls between the rounds.
extern const subject_maker audit_sessions, audit_calls, audit_mistakes;
/// Each audit draws some of these subjects.
extern const subject_maker audit_election, audit_group, audit_workers, audit_leases,
    audit_listeners, audit_watches, audit_bus;

}  // namespace atomix::sim
