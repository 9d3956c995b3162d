// SPDX-License-Identifier: Apache-2.0
/// \file One call of a resource from the command line: which servers to ask, how long to wait, how
/// to show the answer.
#pragma once

#include "actors/client.hpp"
#include "command_line/output.hpp"
#include "command_line/stop_signals.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "tools/cli/failure.hpp"

namespace atomix::tools {

/// The largest value that a call or a message can carry.
inline constexpr std::size_t value_bytes_max = 4U << 20U;

/// Returns `default_label` as it was at the first call.
[[nodiscard]] inline const std::string& label_of_process() {
  static const std::string label = default_label();
  return label;
}

/// The arguments that every call takes.
struct call_arguments {
  std::string servers = "127.0.0.1:7001";  ///< "host:port,..."
  std::string cluster;                     ///< the expected cluster name; empty: any
  tls_options tls;
  std::chrono::milliseconds timeout{5000};
  std::chrono::milliseconds session_timeout{5000};
  bool reopen = false;           ///< open a new session after the old one has expired
  bool callback_threads = true;  ///< see `client_options`
  output_format output = output_format::table;
  std::string name;          ///< the name of the resource
  int failed = exit_failed;  ///< exit code of a failed call; `exit_no_answer` where 1 means "no"
  std::string read_from;     ///< see `client_options`
  /// The session's label. It is made before a command forks its keeper, so that it names the
  /// process that the user started.
  std::string label = label_of_process();
};

/// Opens a session as the arguments say.
[[nodiscard]] absl::StatusOr<client> open_client(const call_arguments& a);
/// Opens a session, hands it to `body` and returns its exit code; `a.failed` if there is no session
/// or if the output cannot be written. If the cluster refuses the client, the session ends at once,
/// and this says why after `body`.
[[nodiscard]] int with_client(
    const call_arguments& a, const std::function<int(const client&)>& body);
/// Like the overload above, for a `body` that reads `signals`. A signal that arrives before the
/// session is open ends the process.
[[nodiscard]] int with_client(
    const call_arguments& a,
    const stop_signals& signals,
    const std::function<int(const client&)>& body);
/// Like the overload above, but an early signal is passed to `end`, which ends the process.
[[nodiscard]] int with_client(
    const call_arguments& a,
    const signal_source& signals,
    const std::function<void(int)>& end,
    const std::function<int(const client&)>& body);

/// Whether the cluster refused the client, or an administrator closed its session. `with_client`
/// prints the reason.
[[nodiscard]] inline bool is_turned_away(const client& c) {
  return !c.last_refusal().ok() || !c.closed_by_administrator().is_none();
}

/// For commands that ask members without a session: reads the TLS files into `a`, then returns the
/// exit code of `body`; `a.failed` if the output cannot be written.
[[nodiscard]] int with_tls_files(call_arguments& a, const std::function<int()>& body);

/// Prints why a call failed. Returns `exit_usage` if an argument was wrong, else `a.failed`.
int fail(const call_arguments& a, const absl::Status& why);

/// Returns the error for a call that timed out. Its outcome is unknown.
[[nodiscard]] absl::Status no_answer(std::chrono::milliseconds waited);

template <class T>
[[nodiscard]] result_t<T> await(const future<T>& pending, std::chrono::milliseconds timeout) {
  std::optional<result_t<T>> result = pending.get_for(timeout);
  return result ? *std::move(result) : result_t<T>{no_answer(timeout)};
}

/// These print an answer or its error, and return the exit code. That is 1 for false and absent
/// answers, so that a shell can branch on them, and as `fail` says for failed calls.
[[nodiscard]] int show(const call_arguments& a, const absl::Status& done);
[[nodiscard]] int show(const call_arguments& a, const absl::StatusOr<bool>& answer);
[[nodiscard]] int show(const call_arguments& a, const absl::StatusOr<std::int64_t>& number);
[[nodiscard]] int show(const call_arguments& a, const absl::StatusOr<std::uint64_t>& number);
[[nodiscard]] int show(
    const call_arguments& a, const absl::StatusOr<std::optional<std::string>>& found);

/// Waits for the answer, prints it, and returns the exit code.
template <class T>
[[nodiscard]] int finish(const call_arguments& a, const future<T>& pending) {
  return show(a, await(pending, a.timeout));
}

}  // namespace atomix::tools
