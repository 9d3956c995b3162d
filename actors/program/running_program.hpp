// SPDX-License-Identifier: Apache-2.0
/// \file One execution of a user's program, from start to exit. The same class runs it in
/// production and in the simulator.
///
///   running --returns, throws, or ignores a stop request--> closing its session --> ended
#pragma once

#include "actors/base/world.hpp"
#include "actors/program/channel_table.hpp"
#include "actors/program/context.hpp"
#include "actors/program/datagram_table.hpp"
#include "actors/program/program_observer.hpp"
#include "actors/program/scheduled_calls.hpp"
#include "actors/session/session.hpp"

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <vector>

namespace atomix::actors {

/// A bug of the program, as opposed to an error that it returns.
struct broken_claim {
  std::string claim;
  std::string detail;
};
/// Returns the broken claim that `result` carries, if the program was ended for one.
[[nodiscard]] std::optional<broken_claim> broken_claim_in(const absl::Status& result);

struct program_setup {
  std::string name;
  std::string directory;
  std::chrono::milliseconds stop_timeout{10'000};
  std::shared_ptr<actors::session> session;  ///< null: the program has no cluster
  std::shared_ptr<invoker> calls;  ///< for handles: `session`, or a recorder in front of it
  std::function<void(std::string_view line)> log;
  // Neither of these may destroy the program.
  std::function<void(const absl::Status&)> on_result;
  std::function<void()> on_end;  ///< called later, when the session is closed
  node_address self = {};
  std::shared_ptr<const std::vector<node_address>> hosts = {};  ///< null: none
  std::shared_ptr<program_observer> observer = std::make_shared<program_observer>();
  net::datagram_transport* datagrams = nullptr;  ///< required; outlives the program's last call
  raft::file_system* blocking_files = nullptr;   ///< null: those of the world
  std::unique_ptr<loop_alarm> alarm = {};        ///< null: `make_actor_alarm`
  /// Called when the program's workers and leaders were stopped, just before its session closes.
  std::function<void()> on_close = nullptr;
};

/// Used on the actors' thread. Requires: destroyed when no actor runs any more, and with
/// `muted_callbacks`; killed or destroyed before the actor system.
class running_program final : public context {
 public:
  running_program(
      caf::actor_system& system, const world& world, program_setup setup, program_function main);
  ~running_program() override;

  [[nodiscard]] const std::string& name() const override { return setup_.name; }
  [[nodiscard]] node_address self() const override;
  [[nodiscard]] std::vector<node_address> hosts(std::string_view role) override;
  [[nodiscard]] std::shared_ptr<invoker> session() const override { return setup_.calls; }
  [[nodiscard]] std::chrono::nanoseconds now() const override { return calls_->now() - started_; }
  using context::spawn;
  future<void> spawn(task<> work) override;
  [[nodiscard]] prng& random() override { return random_; }
  [[nodiscard]] future<void> stop_requested() override;
  [[nodiscard]] bool stopping() const override { return is_stopping_; }
  void request_stop() override;
  void log(std::string_view line) override;
  void require(bool holds, std::string_view claim, std::string_view detail) override;
  void sometimes(bool holds, std::string_view claim) override;
  [[nodiscard]] bool rarely(std::string_view name) override;
  void tag(std::string_view name, bool is_set) override;
  [[nodiscard]] observed call(
      std::string_view object, const std::string& f, const checker::value& argument) override;
  [[nodiscard]] raft::file_system& files() override;
  [[nodiscard]] const std::string& directory() const override { return setup_.directory; }
  [[nodiscard]] future<void> with_files(
      std::function<absl::Status(raft::file_system&)> work) override;
  [[nodiscard]] absl::StatusOr<std::shared_ptr<channel_listener>> listen(
      std::string_view address) override {
    return channels_->listen(address);
  }
  [[nodiscard]] future<std::shared_ptr<channel>> connect(std::string_view address) override {
    return channels_->connect(address);
  }
  [[nodiscard]] absl::StatusOr<std::shared_ptr<datagram_socket>> open_datagrams(
      std::string_view address) override {
    return sockets_.open(address);
  }
  [[nodiscard]] caf::actor_system& actor_system() override { return system_; }
  std::function<void()> at_timeout(
      std::chrono::nanoseconds duration, std::function<void()> act) override;
  std::function<void()> at_time(
      std::chrono::nanoseconds duration, std::function<void()> act) override;
  std::function<void()> spawn_revocable(task<> work) override;

  /// Ends the program in an orderly way, wherever it waits. Only the first result counts.
  void finish(const absl::Status& result);
  /// Call this when the process has died in the middle of its code. That code runs on to its next
  /// wait and sees no errors, but all that it reports is ignored. Nothing else is called.
  void mute();
  /// Marks the process as dead, so that its destructors log nothing and write nothing.
  void kill();

 private:
  struct spawned_task {
    task<> work;
    promise<void> done = {};
    bool is_revoked = false;
  };

  [[nodiscard]] std::function<void()> cancellation_of(const scheduled_calls::ticket& which) const;
  [[nodiscard]] task<> run_main();
  std::uint64_t add_task(task<> work);
  void start_task(std::uint64_t number);
  void revoke_task(std::uint64_t number);
  void remove_task(std::uint64_t number);
  void destroy_tasks();
  void on_printed(const std::string& line);
  void on_stop();
  void halt_tasks();
  void close_session();
  void end_once_sent();
  void end();

  caf::actor_system& system_;
  const world world_;
  program_setup setup_;
  const program_function main_;
  prng random_;
  const std::shared_ptr<scheduled_calls>
      calls_;  // objects that may outlive the program hold it weakly
  const std::chrono::nanoseconds started_ = calls_->now();
  std::shared_ptr<channel_table> channels_;
  datagram_table sockets_;
  std::set<std::string, std::less<>> tags_;
  std::set<std::string, std::less<>> missing_roles_;  // each is logged once
  bool is_stopping_ = false;
  std::vector<promise<void>> stop_waiters_;
  std::deque<promise<void>> file_jobs_;
  bool has_directory_ = false;  // used only by the helper thread
  bool has_blocking_directory_ = false;
  bool has_result_ = false;
  bool is_dead_ = false;
  bool is_killed_ = false;  // it uses neither the actor system nor the network any more
  std::uint64_t task_count_ = 0;
  std::map<std::uint64_t, spawned_task> tasks_;  // by number
};

}  // namespace atomix::actors
