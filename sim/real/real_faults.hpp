// SPDX-License-Identifier: Apache-2.0
/// \file Carries out a fault plan on processes of this host, and ends every fault it began.
#pragma once

#include "actors/launch/local_cluster.hpp"
#include "sim/real/fault_network.hpp"
#include "sim/real/tag_changes.hpp"
#include "sim/world/engine/time.hpp"
#include "sim/world/faults/fault_schedule.hpp"
#include "sim/world/faults/idle_steps.hpp"
#include "sim/world/plans/fault_plan.hpp"
#include "sim/world/plans/fault_words.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace atomix::sim::real {

/// Used by one thread, the one that started the cluster. Times are those of the run. A process's
/// index in the cluster is its host number.
class real_faults {
 public:
  struct hooks {
    /// Gets each fault that begins, and the hosts that it concerns; none: all.
    std::function<void(sim_time, const fault&, const told_fault&)> on_fault;
    /// Is told when a process becomes "serving", "paused" or "down".
    std::function<void(sim_time, host_id, const char* state)> on_state;
    std::function<bool(host_id)> runs_program;
  };
  struct trouble {
    std::string sentence;
    std::string where;
  };

  real_faults(launch::local_cluster& c, fault_network& n, const host_counts& hosts, hooks outside);

  /// Starts the process of a user's host, unless it has been started before.
  void launch(host_id host);
  void run_plan(const fault_plan& plan) { schedule_.run_plan(plan); }
  /// Carries out what is due, and returns when the next action is.
  std::optional<sim_time> run(sim_time now);
  void on_tag(const tag_change& change);
  /// Ends all faults, so that all processes run and reach each other. A process that is still
  /// stopping starts later.
  void heal();
  /// The name of a process that is down; empty if there is none.
  [[nodiscard]] std::string one_down() const;
  /// Returns the processes that ended unasked, each with its exit code, or could not be started.
  [[nodiscard]] std::vector<trouble> troubles();
  /// In a user's run, a fault of the network counts at its end, if it has hit any traffic.
  [[nodiscard]] const std::map<fault_kind, std::uint64_t>& fired() const { return fired_; }
  /// Explains that the run is inconclusive because a step had no target. Empty if all had one.
  [[nodiscard]] std::string missed_step() const { return schedule_.missed_step(); }
  [[nodiscard]] const idle_steps& idle() const { return idle_; }

 private:
  struct member {
    bool exists = false;
    bool down = false;
    bool paused = false;
    sim_time down_until = 0;
  };
  struct link_fault {
    fault_kind kind;
    host_pairs pairs;
    std::uint64_t path_effects::* effect;
    std::uint64_t before = 0;
  };

  void begin(const fault& f);
  [[nodiscard]] std::uint64_t group_of(const fault& f) const;
  void open_half(const fault& f);
  void partition(const fault& f);
  void harm_links(const fault& f);
  void watch_links(const fault& f, const told_fault& told, link_fault watched);
  void count_link_fault(std::uint64_t number);
  void end_members(const fault& f, int signal);
  void pause(const fault& f, host_id one);
  void start(host_id place);
  void on_crash(host_id place, int code);
  void skip(const fault& f, host_id host, const char* why);
  void took_effect(const fault& f, const told_fault& told);
  void after(sim_duration wait, std::function<void()> what);
  [[nodiscard]] std::optional<host_id> leader() const;
  [[nodiscard]] std::optional<host_id> ask_for_leader(std::chrono::milliseconds timeout) const;
  [[nodiscard]] bool is_users() const { return network_.host_addresses().has_value(); }

  launch::local_cluster& cluster_;
  fault_network& network_;
  host_counts hosts_;
  hooks hooks_;
  std::vector<member> members_;  // the servers, then users' processes
  std::multimap<sim_time, std::function<void()>> calendar_;
  node_tags tags_;
  fault_schedule schedule_;
  sim_time now_ = 0;
  bool healed_ = false;
  std::map<std::uint64_t, link_fault> link_faults_;  // the active ones, by number
  std::uint64_t link_fault_count_ = 0;
  std::map<fault_kind, std::uint64_t> fired_;
  std::vector<trouble> troubles_;
  idle_steps idle_;
};

}  // namespace atomix::sim::real
