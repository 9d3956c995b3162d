// SPDX-License-Identifier: Apache-2.0
/// \file One call of a resource from the command line: which servers to ask, how long to wait, how
/// to show the answer.
#pragma once

#include "actors/client.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "tools/cli/output.hpp"
#include "tools/os/stop_signals.hpp"

namespace atomix::tools {

/// No call and no message is larger.
inline constexpr std::size_t value_bytes_max = 4U << 20U;

/// `default_label` at the first call.
[[nodiscard]] inline const std::string& label_of_process() {
  static const std::string label = default_label();
  return label;
}

/// What every call takes.
struct call_arguments {
  std::string servers = "127.0.0.1:7001";  ///< "host:port,..."
  std::string cluster;                     ///< empty: any
  tls_options tls;
  std::chrono::milliseconds timeout{5000};
  std::chrono::milliseconds session_timeout{5000};
  bool reopen = false;           ///< go on after the session has expired
  bool callback_threads = true;  ///< see `client_options`
  output_format output = output_format::table;
  std::string name;          ///< of the resource
  int failed = exit_failed;  ///< exit code of a failed call; `exit_no_answer` where 1 means "no"
  std::string read_from;     ///< see `client_options`
  /// Made before a command forks its keeper, so that it names the process that the user started.
  std::string label = label_of_process();
};

/// Opens a session as the arguments say.
[[nodiscard]] absl::StatusOr<client> open_client(const call_arguments& a);
/// Opens a session, hands it to `body` and returns its exit code; `a.failed` if there is no session
/// or if the output cannot be written. If the cluster refuses the client, the session ends at once,
/// and this says why after `body`.
[[nodiscard]] int with_client(
    const call_arguments& a, const std::function<int(const client&)>& body);
/// The same if `body` reads `signals`: one that comes before the session is open ends the process.
[[nodiscard]] int with_client(
    const call_arguments& a,
    const stop_signals& signals,
    const std::function<int(const client&)>& body);
/// The same, but such an early signal is passed to `end`, which ends the process.
[[nodiscard]] int with_client(
    const call_arguments& a,
    const signal_source& signals,
    const std::function<void(int)>& end,
    const std::function<int(const client&)>& body);

/// The session has ended by no outage, but for a reason that `with_client` prints.
[[nodiscard]] inline bool is_turned_away(const client& c) {
  return !c.last_refusal().ok() || !c.closed_by_administrator().is_none();
}

/// For commands that ask members without a session: reads the TLS files into `a`, then returns the
/// exit code of `body`; `a.failed` if the output cannot be written.
[[nodiscard]] int with_tls_files(call_arguments& a, const std::function<int()>& body);

/// Says why a call failed. Returns `exit_usage` if an argument was wrong, else `a.failed`.
int fail(const call_arguments& a, const absl::Status& why);

/// The error of a call without an answer in time: its outcome is unknown.
[[nodiscard]] absl::Status no_answer(std::chrono::milliseconds waited);

template <class T>
[[nodiscard]] result_t<T> await(const future<T>& pending, std::chrono::milliseconds patience) {
  std::optional<result_t<T>> result = pending.get_for(patience);
  return result ? *std::move(result) : result_t<T>{no_answer(patience)};
}

/// Print an answer, or why there is none; return the exit code. False and absent answers end with
/// 1, so that a shell can branch on them, and failed calls as `fail` says.
[[nodiscard]] int show(const call_arguments& a, const absl::Status& done);
[[nodiscard]] int show(const call_arguments& a, const absl::StatusOr<bool>& answer);
[[nodiscard]] int show(const call_arguments& a, const absl::StatusOr<std::int64_t>& number);
[[nodiscard]] int show(const call_arguments& a, const absl::StatusOr<std::uint64_t>& number);
[[nodiscard]] int show(
    const call_arguments& a, const absl::StatusOr<std::optional<std::string>>& found);

/// Waits for the answer and shows it.
template <class T>
[[nodiscard]] int finish(const call_arguments& a, const future<T>& pending) {
  return show(a, await(pending, a.timeout));
}

}  // namespace atomix::tools
