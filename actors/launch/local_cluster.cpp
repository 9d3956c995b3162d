// SPDX-License-Identifier: Apache-2.0
#include "actors/launch/local_cluster.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/substitute.h>
#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <filesystem>
#include <optional>
#include <span>
#include <thread>
#include <utility>

namespace atomix::launch {
namespace {

using std::chrono::milliseconds;
using steady = std::chrono::steady_clock;

// The parent may hold the data of real members under the same names, so only a directory that did
// not exist before is used.
absl::StatusOr<std::string> fresh_directory_in(const std::string& parent) {
  const std::filesystem::path place =
      parent.empty() ? std::filesystem::current_path() : std::filesystem::path{parent};
  std::error_code ignored;  // `mkdtemp` reports the failure
  std::filesystem::create_directories(place, ignored);
  std::string path = place / "atomix-local-XXXXXX";
  if (::mkdtemp(path.data()) == nullptr)
    return absl::ErrnoToStatus(errno, absl::StrCat("Cannot make '", path, "'; give --dir DIR"));
  return path;
}

// Waits up to `timeout` for the process to end. Returns whether it has.
bool wait_for_end(process_launcher& by, pid_t pid, milliseconds timeout) {
  const auto deadline = steady::now() + timeout;
  while (!by.reap(pid)) {
    if (steady::now() > deadline) return false;
    std::this_thread::sleep_for(milliseconds{5});
  }
  return true;
}

void end_process(process_launcher& by, pid_t pid) {
  ::kill(pid, SIGCONT);
  ::kill(pid, SIGTERM);
  if (wait_for_end(by, pid, milliseconds{5000})) return;
  ::kill(pid, SIGKILL);
  wait_for_end(by, pid, milliseconds{5000});
}

}  // namespace

// All ports are bound before the first is released, so that they differ.
absl::StatusOr<std::vector<std::string>> free_addresses(std::size_t count) {
  std::vector<int> sockets;
  std::vector<std::string> found;
  for (std::size_t i = 0; i < count; ++i) {
    const int one = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    sockets.push_back(one);
    sockaddr_in at{};
    at.sin_family = AF_INET;
    at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof at;
    auto* const raw = reinterpret_cast<sockaddr*>(&at);
    if (one < 0 || ::bind(one, raw, size) != 0 || ::getsockname(one, raw, &size) != 0) break;
    found.push_back(absl::StrCat("127.0.0.1:", ntohs(at.sin_port)));
  }
  const int error = errno;
  for (const int one : sockets)
    ::close(one);
  if (found.size() < count) return absl::ErrnoToStatus(error, "No free port on 127.0.0.1");
  return found;
}

absl::StatusOr<std::unique_ptr<local_cluster>> local_cluster::start(
    const local_cluster_options& options) {
  const absl::StatusOr<std::string> made = fresh_directory_in(options.directory);
  if (!made.ok()) return made.status();
  auto cluster = std::make_unique<local_cluster>();
  cluster->options_ = options;
  cluster->options_.directory = *made;
  cluster->keeps_logs_ = !options.directory.empty();
  const absl::StatusOr<std::vector<std::string>> addresses = free_addresses(2 * options.members);
  if (!addresses.ok()) return addresses.status();
  for (std::size_t i = 0; i < options.members; ++i) {
    cluster->members_.push_back(
        {absl::StrCat("n", i + 1), (*addresses)[i], 0, {}, (*addresses)[options.members + i]});
  }
  for (member& m : cluster->members_)
    if (absl::Status started = cluster->launch(m); !started.ok()) return started;
  for (const std::string& name : options.others)
    cluster->members_.push_back({name, {}, 0, {}});
  return cluster;
}

local_cluster::~local_cluster() {
  stop();
  if (keeps_files_) return;
  std::error_code ignored;
  for (const member& m : members_)
    std::filesystem::remove_all(absl::StrCat(options_.directory, "/", m.name), ignored);
  if (!keeps_logs_) std::filesystem::remove_all(options_.directory, ignored);
}

void local_cluster::stop() {
  for (const member& m : members_)
    if (m.pid != 0) ::kill(m.pid, SIGTERM);
  for (member& m : members_)
    if (m.pid != 0) end_process(*options_.launcher, std::exchange(m.pid, 0));
}

absl::Status local_cluster::launch(member& m) {
  std::vector<std::string> members;
  for (std::size_t i = 0; i < options_.members; ++i) {
    const std::string& at = options_.fronts.empty() ? members_[i].address : options_.fronts.at(i);
    members.push_back(absl::StrCat(members_[i].name, "=", at));
  }
  const absl::StatusOr<pid_t> started = options_.launcher->start(
      {m.name, absl::StrJoin(members, ","), m.address, options_.directory, options_.door, m.spare});
  if (!started.ok()) return started.status();
  m.pid = *started;
  m.exit_code.reset();
  return absl::OkStatus();
}

std::string local_cluster::data_of(std::size_t place) const {
  return absl::StrCat(options_.directory, "/", members_.at(place).name);
}

std::string local_cluster::servers() const {
  return absl::StrJoin(
      std::span{members_}.first(options_.members), ",", [](std::string* out, const member& m) {
        *out += m.address;
      });
}

std::vector<pid_t> local_cluster::pids() const {
  std::vector<pid_t> all;
  all.reserve(members_.size());
  for (const member& m : members_)
    all.push_back(m.pid);
  return all;
}

// `goal` is what the leader answered first in its term. Clients may go on writing, so the members'
// logs need never be equal.
absl::StatusOr<std::size_t> local_cluster::leader_in_sync(member_status& goal) const {
  std::vector<member_status> answers;
  for (std::size_t i = 0; i < options_.members; ++i) {
    auto answer = status_of(i, milliseconds{500});
    if (!answer.ok()) return answer.status();
    answers.push_back(*std::move(answer));
  }
  const auto leader = std::ranges::find(answers, "leader", &member_status::role);
  if (leader == answers.end()) return absl::UnavailableError("nobody leads");
  if (leader->term != goal.term) goal = *leader;
  for (const member_status& each : answers) {
    if (each.role != "reserve" && (each.term != goal.term || each.commit < goal.last))
      return absl::UnavailableError(absl::StrCat(each.name, " is behind"));
  }
  return static_cast<std::size_t>(leader - answers.begin());
}

absl::StatusOr<std::size_t> local_cluster::wait_until_in_sync(milliseconds timeout) {
  const auto deadline = steady::now() + timeout;
  std::string doubt;
  member_status goal;
  while (steady::now() < deadline) {
    auto leader = leader_in_sync(goal);
    if (leader.ok()) return leader;
    doubt = std::string(leader.status().message());
    std::this_thread::sleep_for(milliseconds{20});
  }
  return absl::DeadlineExceededError(
      absl::Substitute(
          "The local cluster is not ready: $0. Its members' logs are $1/*.log",
          doubt,
          options_.directory));
}

void local_cluster::signal(std::size_t place, int signal) const {
  if (members_.at(place).pid != 0) ::kill(members_.at(place).pid, signal);
}

absl::Status local_cluster::restart(std::size_t place) {
  member& m = members_.at(place);
  if (m.pid != 0 && !wait_for_end(*options_.launcher, m.pid, milliseconds{15'000}))
    return absl::InternalError(absl::StrCat(m.name, " was killed and does not end."));
  m.pid = 0;
  return launch(m);
}

std::optional<int> local_cluster::exit_code(std::size_t place) {
  member& m = members_.at(place);
  if (m.pid != 0) m.exit_code = options_.launcher->reap(m.pid);
  if (m.exit_code) m.pid = 0;
  return m.exit_code;
}

}  // namespace atomix::launch
