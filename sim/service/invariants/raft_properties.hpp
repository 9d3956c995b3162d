// SPDX-License-Identifier: Apache-2.0
/// \file What no single node can see: the five properties of thesis figure 3.2 across all nodes,
/// plus "one vote per term", "nothing committed is forgotten" and equal machines at equal index.
/// Checked after every step of every core, in constant amortised time. It also feeds the checks of
/// promises and of majorities.
#pragma once

#include "actors/base/world.hpp"
#include "actors/rules/core_observer.hpp"
#include "sim/service/history/log_order_check.hpp"
#include "sim/service/history/log_time.hpp"
#include "sim/service/invariants/appended_entries.hpp"
#include "sim/service/invariants/durability_check.hpp"
#include "sim/service/invariants/equal_states.hpp"
#include "sim/service/invariants/promises.hpp"
#include "sim/service/invariants/quorum_properties.hpp"
#include "sim/service/invariants/redundant_traffic.hpp"
#include "sim/service/wire/recorder_log.hpp"
#include "sim/world/engine/violations.hpp"

#include "raft/base/ids.hpp"
#include "raft/core/core.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace atomix::sim {

/// Is called within every step of every core.
class step_watcher {
 public:
  step_watcher() = default;
  step_watcher(const step_watcher&) = delete;
  step_watcher& operator=(const step_watcher&) = delete;
  virtual ~step_watcher() = default;
  virtual void stepped(const raft::status& now, const raft::effects& out) = 0;
};

/// One step of a core, for checks outside this directory.
struct core_step {
  const raft::core& after;
  const raft::status& now;
  const raft::input& in;
  const raft::effects& out;
};

class raft_properties final : public actors::core_observer {
 public:
  explicit raft_properties(findings& f)
      : findings_(f), promises_(f), quorums_(f), needless_(f), appended_(f), times_(f) {}

  /// `lane` is the lane of the node's host in the record of the run.
  void add_node(node_id id, const std::string& name, std::size_t lane);
  void add_node(node_id id, const std::string& name) { add_node(id, name, nodes_.size()); }
  /// Records that the node never comes back, because its disk was emptied.
  void gone(node_id id) { quorums_.gone(id); }
  /// Sets the audit that also checks promises on the media, now and then at the moment when they
  /// arrive.
  void check_durability_by(durability_check& audit) { durability_ = &audit; }
  /// Sets the watcher of steps; it may be null.
  void watch_by(step_watcher* watcher) { watcher_ = watcher; }
  /// `check` sees each step. Null: there is none.
  void also_check(std::function<void(const core_step&)> check) { other_check_ = std::move(check); }
  /// See `quorum_properties`.
  void know_timing(const raft::options& t) {
    quorums_.know_election_ticks(t.election_ticks, t.heartbeat_ticks);
    needless_.know_append_bytes(t.append_bytes_max);
  }
  void know_waking(std::function<quorum_properties::waking(node_id)> ask) {
    quorums_.know_waking(std::move(ask));
  }
  void know_clocks(std::function<std::uint64_t(node_id)> shown_ms) {
    times_.know_clocks(std::move(shown_ms));
  }
  void know_links(std::function<bool(node_id, node_id)> linked) {
    quorums_.know_links(std::move(linked));
  }
  /// See `equal_states`.
  void know_machines(std::vector<const resources::machine_registry*> all) {
    states_.know_machines(std::move(all));
  }
  /// Records that an operator has asked for a cluster that begins with a snapshot of this index.
  void allow_beginning(index_t index) { beginnings_.insert(index); }
  /// The node starts (again) from its disk: it applies from the beginning.
  void restarted(node_id id);

  void started(const raft::status& now) override;
  void stepped(const raft::core& after, const raft::input& in, const raft::effects& out) override;
  void applied(node_id id, const actors::applied_state& now) override { applied_to(id, now, {}); }
  void applied_to(
      node_id id,
      const actors::applied_state& now,
      const equal_states::resource_list& all) override;
  void loaded_snapshot(node_id id, index_t index) override { nodes_[id].snapshot = index; }
  void machine_threw(node_id id, index_t index, const std::string& text) override;
  void found_difference(node_id id, const std::string& text) override;

  // The same checks, fed with single facts, so that tests can supply contradictory ones.
  void saw_status(const raft::status& now, const raft::effects& out);
  void saw_leader(node_id id, term_t term);
  void saw_vote(node_id voter, node_id candidate, term_t term);
  void saw_saved(node_id id, index_t first, term_t before, const std::vector<raft::entry>& saved);
  void saw_committed(node_id id, term_t term, const std::vector<raft::entry>& committed);

  [[nodiscard]] std::uint64_t elections() const { return leaders_.size(); }
  [[nodiscard]] index_t committed() const { return last_committed().index; }
  /// The last committed entry that any node knows of.
  [[nodiscard]] raft::entry_id last_committed() const {
    return log_.empty() ? raft::entry_id{} : log_.back().entry.id;
  }
  /// The configuration under which the last entry was committed; without voters if that is not
  /// certain.
  [[nodiscard]] const raft::configuration& committed_under() const { return committed_under_; }
  /// The index of the entry that holds that configuration.
  [[nodiscard]] index_t committed_by() const { return committed_by_.index; }
  [[nodiscard]] const promises& given() const { return promises_; }
  /// The committed log, as the first node to commit each entry had it. If the cluster began with an
  /// empty snapshot, an entry with its index and its configuration stands for it.
  [[nodiscard]] const std::vector<committed_entry>& log() const { return log_; }
  /// It stays empty unless the run is recorded.
  [[nodiscard]] recorder_log& recorded_log() { return recorded_log_; }
  /// The state at every index that some node has reported, as the first of them had it.
  [[nodiscard]] const replica_states& states() const { return states_.states(); }
  [[nodiscard]] index_t applied_by(node_id node) const;

 private:
  struct node_facts {
    std::string name;
    std::size_t lane = 0;  // in the record of the run
    raft::role_name role = raft::role_name::follower;
    term_t term;
    raft::entry_id last;
    index_t configured;  // the entry with its configuration
    index_t committed;   // the highest commit index of this process
    index_t applied;
    index_t snapshot;                 // the last snapshot that this process has loaded
    std::map<term_t, node_id> votes;  // its votes that have arrived, in all its lives
  };
  /// What all nodes agreed on at one index.
  struct golden_entry {
    term_t term;
    term_t committed_in;  // the term of the first node that committed it
    std::uint64_t fingerprint = 0;
    node_id committed_by;  // the first node that committed it
  };
  struct known_entry {
    term_t term;
    term_t before;  // term of the entry before it
    std::uint64_t fingerprint = 0;
    // The only node that was given it to save; none: several were, or it is on a disk.
    node_id only;
  };

  void follow_beginning(const raft::core& after, const raft::status& now, const raft::effects& out);
  void went_on_from(node_id id, const raft::entry_id& last);
  void saw_message(const raft::core& after, const raft::status& now, const raft::received& in);
  /// Counts one more promise, and returns whether the media are to be read for it.
  [[nodiscard]] bool is_due(std::uint64_t& since_last) const;
  void remark(const raft::status& now, const raft::input& in, const raft::effects& out) const;
  void check_one_change(const raft::core& after, const raft::status& now);
  void check_known_leader(const raft::status& now);
  void check_complete(const raft::core& leader, const raft::status& now);
  void know(node_id id, const raft::entry& e, term_t before);
  void add(std::string property, std::string sentence, const node_facts& node);

  findings& findings_;
  promises promises_;
  quorum_properties quorums_;
  redundant_traffic needless_;
  appended_entries appended_;
  leaders_time times_;
  durability_check* durability_ = nullptr;
  step_watcher* watcher_ = nullptr;
  std::function<void(const core_step&)> other_check_;
  // The acknowledgements and commits since the media were last read for one.
  std::uint64_t acknowledged_ = 0;
  std::uint64_t commits_ = 0;
  std::map<node_id, node_facts> nodes_;
  std::map<term_t, node_id> leaders_;
  raft::configuration committed_under_;
  raft::entry_id committed_by_;       // the entry that holds that configuration
  std::vector<golden_entry> golden_;  // parallel to `log_`
  std::vector<committed_entry> log_;
  std::map<index_t, std::vector<known_entry>> known_;  // every entry ever saved there
  std::set<index_t> beginnings_;
  equal_states states_;
  recorder_log recorded_log_;
};

}  // namespace atomix::sim
