// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/checkpoints/trunk.hpp"

#include "sim/guest/base/frozen_guests.hpp"
#include "sim/run/scenario/scenario_file.hpp"
#include "sim/testing/accidents/run_watch.hpp"
#include "sim/testing/campaign/real_stopwatch.hpp"

#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <exception>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <utility>

namespace atomix::testing {
namespace {

class trunk {
 public:
  trunk(
      runner& runs,
      std::chrono::milliseconds hang_limit,
      local_socket requests,
      trunk_status& status)
      : runs_(runs), hang_limit_(hang_limit), requests_(std::move(requests)), status_(status) {}

  /// Returns in this process, and in each branch.
  void live(const run_beginning& beginning) {
    watch_.emplace(hang_limit_, accident_);
    const sim::branch_point point{beginning.length, std::bind_front(&trunk::serve, this)};
    const std::string answer = answer_of([&] { return runs_.run(beginning.what, point); });
    std::fflush(nullptr);
    client_.send(answer);
    reap();
  }

 private:
  // Returns a scenario only in a branch.
  std::optional<sim::scenario> serve() {
    watch_.reset();  // waiting for a request is no hang
    const auto guests = guest::freeze_guests();
    if (!guests.ok()) return refuse(guests.status());
    cpu_of_guests_ = std::chrono::floor<std::chrono::milliseconds>((*guests)->cpu_time());
    status_.now = trunk_status::phase::serving;
    for (local_socket client; (client = next_request()).is_open();) {
      std::fflush(nullptr);
      const absl::StatusOr<pid_t> child = (*guests)->fork();
      if (!child.ok()) return refuse(child.status());
      if (*child == 0) return become_branch(std::move(client));
      branches_.insert(*child);
      client = {};
    }
    for (const pid_t each : branches_) {
      ::kill(each, SIGKILL);
      TEMP_FAILURE_RETRY(::waitpid(each, nullptr, 0));
    }
    return std::nullopt;
  }

  std::nullopt_t refuse(const absl::Status& why) {
    why.message().copy(status_.refusal.data(), status_.refusal.size() - 1);
    status_.now = trunk_status::phase::refused;
    return std::nullopt;
  }

  local_socket next_request() {
    constexpr std::chrono::milliseconds reaping_interval{50};
    for (bool has_input = false; !has_input;) {
      has_input = requests_.await_input(reaping_interval);
      reap();
    }
    return requests_.receive_socket();
  }

  // The guests of the branches are children of this process too.
  void reap() {
    for (pid_t ended = 0; (ended = ::waitpid(-1, nullptr, WNOHANG | __WALL)) > 0;)
      branches_.erase(ended);
    if (!client_.is_open()) status_.cpu_ms = (time_.cpu_time() + cpu_of_guests_).count();
  }

  sim::scenario become_branch(local_socket client) {
    requests_ = {};
    client_ = std::move(client);
    watch_.emplace(hang_limit_, accident_);
    auto read = sim::parse_repro(client_.receive().value_or(""), runs_.about());
    if (!read.ok()) ::_exit(1);
    return std::move(read->what);
  }

  runner& runs_;
  const std::chrono::milliseconds hang_limit_;
  local_socket requests_;
  trunk_status& status_;
  const real_stopwatch time_;
  std::chrono::milliseconds cpu_of_guests_{0};
  accident accident_;  // nobody reads it: a run that dies is repeated from its start
  std::optional<run_watch> watch_;
  std::set<pid_t> branches_;
  local_socket client_;  // open only in a branch
};

}  // namespace

void become_trunk(
    runner& runs,
    const run_beginning& beginning,
    std::chrono::milliseconds hang_limit,
    local_socket requests,
    trunk_status& status) {
  trunk own{runs, hang_limit, std::move(requests), status};
  try {
    own.live(beginning);
  } catch (...) {
    std::terminate();  // the forked child must not continue with the tests
  }
  ::_exit(0);
}

}  // namespace atomix::testing
