// SPDX-License-Identifier: Apache-2.0
// An audit compares what clients and operators were told with the state of the cluster.
//
// Among the faults of a run, a late notice always has an excuse. So an audit has a small cluster of
// its own. In each round clients make random calls, at most one disturbance happens among them, and
// then all must agree within the time that the manual gives.
#include "sim/service/epilogues/audits/disturbances.hpp"
#include "sim/service/epilogues/epilogues.hpp"

#include "raft/base/blocking.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace atomix::sim {
namespace {

constexpr std::size_t subjects_per_audit = 3;
/// The longest session timeout, and the time after which a client repeats a request.
constexpr sim_duration time_to_recover = 5 * second;

class audit_run {
 public:
  audit_run(operator_context& context, prng rng) : rng_(rng), cluster_(context, rng_.fork()) {}
  audit_run(const audit_run&) = delete;
  audit_run& operator=(const audit_run&) = delete;
  ~audit_run() { cluster_.end_clients(); }

  void run(std::uint64_t rounds) {
    if (!cluster_.start()) return;
    draw_subjects();
    for (; rounds > 0 && cluster_.goes_on(); --rounds) {
      cluster_.begin_round();
      act();
      disturb({cluster_, subjects_, rng_, [this] { act(); }});
      await_agreement();
      for (const subject_pointer& each : subjects_)
        if (cluster_.goes_on()) each->end_round(rng_);
    }
  }

 private:
  void draw_subjects() {
    std::array makers{
        audit_election,
        audit_group,
        audit_workers,
        audit_leases,
        audit_listeners,
        audit_watches,
        audit_bus};
    for (std::size_t i = 0; i < subjects_per_audit; ++i) {
      std::swap(makers.at(i), makers.at(rng_.between(i, makers.size() - 1)));
      subjects_.push_back(makers.at(i)(cluster_));
    }
    for (const auto make : {audit_sessions, audit_calls, audit_mistakes})
      subjects_.push_back(make(cluster_));
  }

  void act() {
    for (std::uint64_t left = rng_.below(12); left > 0 && cluster_.goes_on(); --left) {
      audit_subject& subject = *subjects_[rng_.below(subjects_per_audit)];
      subject.act(cluster_.any_client(rng_), rng_);
      cluster_.pause(rng_);
    }
  }

  [[nodiscard]] bool is_at_rest() const {
    const auto rests = [](const audit_client* each) {
      const session_state due =
          each->is_closed() ? session_state::closed : session_state::connected;
      return each->is_idle() && each->link().state() == due;
    };
    return rests(&cluster_.auditor()) && std::ranges::all_of(cluster_.clients(), rests);
  }

  [[nodiscard]] std::uint64_t commands() const {
    std::uint64_t sum = cluster_.auditor().commands();
    for (const audit_client* each : cluster_.clients())
      sum += each->commands();
    return sum;
  }

  [[nodiscard]] sim_duration time_to_agree() const {
    sim_duration longest = 0;
    for (const subject_pointer& each : subjects_)
      longest = std::max(longest, each->notice_time());
    const bool has_trouble = std::ranges::any_of(cluster_.clients(), [](const audit_client* each) {
      return each->has_outage() || each->is_expelled();
    });
    return 2 * time_to_tell + longest + (has_trouble ? time_to_recover : 0);
  }

  /// The states that the subjects have read belong together only if no command came between.
  [[nodiscard]] std::string disagreement() {
    // Leases renew themselves at any time.
    for (int tries = 0; tries < 8; ++tries) {
      const std::uint64_t before = commands();
      for (const subject_pointer& each : subjects_)
        if (std::string found = each->disagreement(); !found.empty()) return found;
      if (commands() == before && is_at_rest()) return {};
      static_cast<void>(cluster_.wait_until([this] { return is_at_rest(); }, time_to_tell));
    }
    return "the clients keep sending commands";
  }

  void await_agreement() {
    const sim_duration limit = time_to_agree();
    const sim_time since = cluster_.now();
    for (sim_duration pause = 5 * millisecond; cluster_.goes_on(); pause += pause / 2) {
      if (!cluster_.wait_until([this] { return is_at_rest(); }, limit))
        return cluster_.report("liveness", "a client has no session, or a call gets no answer");
      const bool is_last = cluster_.now() >= since + limit;
      const std::string found = disagreement();
      if (found.empty()) return;
      if (is_last) {
        return cluster_.report(
            "clients are told",
            absl::StrCat(found, ", ", (cluster_.now() - since) / millisecond, " ms after a round"));
      }
      cluster_.wait(std::min({pause, limit / 4, 250 * millisecond}));
    }
  }

  prng rng_;
  audit_cluster cluster_;
  std::vector<subject_pointer> subjects_;
};

}  // namespace

void run_audit(operator_context& context, prng rng) {
  context.world.set_grain(1);
  context.world.set_step_time(0);
  context.world.set_visit_time(0);
  const without_blocking on_the_only_thread;
  audit_run{context, rng}.run(context.cluster.options().audit_rounds);
}

}  // namespace atomix::sim
