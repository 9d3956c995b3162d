// SPDX-License-Identifier: Apache-2.0
/// \file The simulator's workload with real sessions: the same programs, scheduled by a world that
/// follows real time.
#pragma once

#include "actors/runtime/runtime.hpp"
#include "sim/real/process_events.hpp"
#include "sim/real/stalls.hpp"
#include "sim/real/torture_run.hpp"
#include "sim/run/scenario/scenario.hpp"
#include "sim/service/cluster/client_hosts.hpp"
#include "sim/service/history/client_history.hpp"
#include "sim/service/run/cluster_system.hpp"
#include "sim/service/workload/workload.hpp"
#include "sim/world/engine/violations.hpp"
#include "sim/world/engine/world.hpp"
#include "sim/world/record/record.hpp"
#include "sim/world/recording/recorder.hpp"

#include "net/address.hpp"

#include <atomic>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <thread>
#include <vector>

namespace atomix::sim::real {

/// All sessions live on one thread, and the world runs there. The functions may be called from any
/// other thread.
class real_clients final : public sim::client_hosts {
 public:
  using clock = std::chrono::steady_clock;

  /// `zero` is the start of the run. The other arguments must outlive this object.
  real_clients(
      const fault_network& network,
      const torture_options& options,
      const std::vector<sim::planned_call>& calls,
      const std::string& directory,
      clock::time_point zero);
  ~real_clients() override;

  void start();
  /// Starts no new operations. `at_rest` turns true once all have ended.
  void stop();
  /// Starts the final reads. `at_rest` turns true again once they have succeeded.
  void check_outcome();
  /// Call this when users' processes were asked to stop. `at_rest` turns true again once they have.
  void expect_last_stop();
  [[nodiscard]] bool at_rest();
  [[nodiscard]] std::string not_at_rest();
  [[nodiscard]] bool found_something();
  /// Whether a program on `host` has started, and has not returned.
  [[nodiscard]] bool runs_program(host_id host);
  [[nodiscard]] tag_changes& tags() { return events_.tags(); }
  /// For the report: a fault has made a user's node "serving", "paused" or "down".
  void on_node(host_id host, std::string_view state);
  /// Stops recording, and destroys the sessions. After that `book`, `found` and `counts` may be
  /// read.
  void end();

  /// Lets the system under test judge its calls. Requires: after `end`.
  void judge();

  [[nodiscard]] const sim::client_history& book() const { return book_; }
  [[nodiscard]] client_programs& system() { return *system_; }
  /// The violations found until `end`, and by the checks since.
  [[nodiscard]] std::vector<sim::violation> found() const {
    return is_users_ ? findings_.all() : found_;
  }
  [[nodiscard]] const sim::workload_counts& counts() const { return workload_->counts(); }
  /// Writes the lanes, and the session states that clients saw, into the record. Call it once.
  void write_down(sim::run_record& into);
  /// The longest time for which this process was stalled.
  [[nodiscard]] std::chrono::milliseconds longest_stall() const {
    return std::chrono::milliseconds{stall_ms_.load()};
  }
  /// Requires: `end` has returned.
  [[nodiscard]] const stalls& all_stalls() const { return stalls_; }
  /// Whether no stall was so long that clients may have relied on sessions that were over.
  [[nodiscard]] bool clocks_trusted() const { return longest_stall() < stall_max; }

  [[nodiscard]] std::size_t clients() const override { return names_.size(); }
  void on_host(std::size_t client, const host_work& work) override;
  [[nodiscard]] std::shared_ptr<actors::session> open_session(std::size_t client) override;
  [[nodiscard]] bool reopens_sessions(std::size_t client) const override {
    return is_users_ || client % 2 == 1;
  }
  [[nodiscard]] sim::process_id process_of_client(std::size_t client) const override {
    return processes_[client];
  }
  [[nodiscard]] const std::string& name_of_client(std::size_t client) const override {
    return names_[client];
  }
  [[nodiscard]] std::string reachable_name_of_client(std::size_t /*client*/) const override {
    return "127.0.0.1";
  }
  [[nodiscard]] std::uint64_t shown_to_client(std::size_t client) const override;
  /// Passes `reader` a line for each change of a session and each call that ends. Call it before
  /// `start`.
  void read_trace(std::function<void(const std::string&)> reader) {
    world_.trace().read(std::move(reader));
  }

 private:
  static constexpr std::chrono::milliseconds stall_max{500};

  [[nodiscard]] sim::sim_time now() const;
  void carry_on();
  void pump();
  [[nodiscard]] net::transport& route_of(std::size_t client, net::transport& tcp);
  void on_thread(const std::function<void()>& task);

  std::optional<muted_callbacks> muted_;  // no code of a user runs while the rest is destroyed
  const bool is_users_;
  std::shared_ptr<const cluster_description> about_;
  const clock::time_point zero_;
  const std::vector<net::address> servers_;
  const std::optional<run_addresses> host_addresses_;
  std::map<std::size_t, net::transport*> routes_;  // by client; kept by the runtime
  std::vector<std::string> names_;
  std::vector<sim::process_id> processes_;
  sim::world world_;
  sim::recorder recorder_{world_, {}};
  sim::findings findings_{world_};
  std::unique_ptr<sim::client_programs> system_ = about_->make_programs(findings_);
  event_reader events_;
  sim::client_history book_;
  std::vector<sim::violation> found_;  // the violations found before `end`
  std::unique_ptr<actors::runtime> runtime_;
  std::unique_ptr<sim::workload> workload_;
  std::atomic<bool> ending_{false};
  std::atomic<std::int64_t> stall_ms_{0};
  stalls stalls_;  // only the pump writes it
  std::thread pump_;
};

}  // namespace atomix::sim::real
