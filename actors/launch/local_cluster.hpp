// SPDX-License-Identifier: Apache-2.0
/// \file A cluster of real processes, on loopback, for as long as this
/// object lives.
#pragma once

#include "actors/admin/administration.hpp"
#include "actors/client.hpp"
#include "actors/launch/process_launcher.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>
#include <sys/types.h>

#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace atomix::launch {

struct local_cluster_options {
  std::size_t members = 3;
  /// Data and logs go into a new subdirectory of this one, and the logs stay there. Empty: of the
  /// current directory, and nothing stays.
  std::string directory;
  std::shared_ptr<process_launcher> launcher;
  /// The names of processes for users' programs. Their indices follow those of the members. They do
  /// not run until `restart`.
  std::vector<std::string> others;
  std::uint16_t door = 0;  ///< for `local_process`
  /// Where the members are to be dialled, if not where they listen: "host:port" each.
  std::vector<std::string> fronts;
  tls_options tls = {};  ///< for asking members that use TLS
};

/// Returns loopback addresses whose ports are free now.
[[nodiscard]] absl::StatusOr<std::vector<std::string>> free_addresses(std::size_t count);

class local_cluster {
 public:
  /// Starts the servers on free ports; does not wait for a leader.
  [[nodiscard]] static absl::StatusOr<std::unique_ptr<local_cluster>> start(
      const local_cluster_options& options);

  local_cluster() = default;
  local_cluster(const local_cluster&) = delete;
  local_cluster& operator=(const local_cluster&) = delete;
  /// Stops the servers and removes their data.
  ~local_cluster();

  /// Stops the servers gracefully. Their data is kept until this object is destroyed.
  void stop();
  /// Keeps the data and logs after this object is destroyed.
  void keep_files() { keeps_files_ = true; }
  /// The subdirectory that was made for this cluster.
  [[nodiscard]] const std::string& directory() const { return options_.directory; }
  [[nodiscard]] std::string data_of(std::size_t place) const;

  /// The servers' addresses: "host:port,...".
  [[nodiscard]] std::string servers() const;
  [[nodiscard]] const std::string& name_of(std::size_t place) const {
    return members_.at(place).name;
  }
  [[nodiscard]] const std::string& address_of(std::size_t place) const {
    return members_.at(place).address;
  }
  [[nodiscard]] std::vector<pid_t> pids() const;
  [[nodiscard]] bool uses_tls() const { return options_.tls.is_on(); }
  /// Asks one member directly. Errors: as `administration::status_of`.
  [[nodiscard]] absl::StatusOr<member_status> status_of(
      std::size_t place, std::chrono::milliseconds timeout) const {
    return administration{{.timeout = timeout, .tls = options_.tls}}.status_of(address_of(place));
  }

  /// Waits until all members answer, and all but reserves have committed the log that the leader
  /// has now. Returns the leader's index.
  /// Errors: deadline_exceeded, with what a member said last.
  [[nodiscard]] absl::StatusOr<std::size_t> wait_until_in_sync(std::chrono::milliseconds timeout);
  void signal(std::size_t place, int signal) const;
  /// Waits for the end of a member that was told to end, or killed, and starts it again, at the
  /// same address.
  [[nodiscard]] absl::Status restart(std::size_t place);
  /// The exit code of a member that has ended since it was started last.
  [[nodiscard]] std::optional<int> exit_code(std::size_t place);

 private:
  struct member {
    std::string name;
    std::string address;
    pid_t pid = 0;
    std::optional<int> exit_code;  // set once the process has ended and was reaped
    std::string spare = {};
  };
  [[nodiscard]] absl::Status launch(member& m);
  [[nodiscard]] absl::StatusOr<std::size_t> leader_in_sync(member_status& goal) const;

  local_cluster_options options_;
  bool keeps_logs_ = false;
  bool keeps_files_ = false;
  std::vector<member> members_;
};

}  // namespace atomix::launch
