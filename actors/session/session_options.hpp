// SPDX-License-Identifier: Apache-2.0
/// \file The settings of a session. All its times are milliseconds on the client's own clock.
#pragma once

#include "actors/base/own_replica.hpp"

#include "net/address.hpp"
#include "resources/handle/callbacks/callback_queue.hpp"

#include "raft/base/ids.hpp"

#include <chrono>
#include <cstdint>
#include <functional>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace atomix::actors {

struct session_options {
  std::vector<net::address> servers;  ///< any members; the others are learned from them
  std::string cluster;                ///< empty: any
  /// The session expires if the cluster receives nothing from it for this long. [500 ms, 1 h]
  std::uint64_t timeout_ms = 5000;
  std::uint64_t ping_ms = 150;     ///< pings a silent server this often; sooner while calls wait
  std::uint64_t silence_ms = 550;  ///< tries another server after this much silence; > ping_ms
  std::size_t outstanding_max = 65'536;            ///< unanswered calls; more are refused
  std::size_t outstanding_bytes_max = 32U << 20U;  ///< the limit on their total size
  std::size_t operation_bytes_max = 4U << 20U;     ///< larger operations are refused
  std::size_t frame_bytes_max = 1U << 20U;         ///< of requests; a larger one is sent alone
  /// After the session has expired, open the next one: handles and listeners go on in it. False:
  /// the end is final.
  bool reopen = true;
  /// The session ends if the cluster refuses this client at the first opening.
  bool ends_if_rejected = false;
  bool ends_if_refused = false;  ///< the session ends if the cluster refuses this client later
  /// Where users' callbacks run. Null, here and below: on the session's thread.
  std::shared_ptr<callback_queue> callbacks;
  std::shared_ptr<callback_queue> notices;  ///< where users' listeners to losses and states run
  std::function<std::shared_ptr<callback_queue>()> new_thread;       ///< see `invoker`; null: none
  std::chrono::system_clock::time_point (*time_of_day)() = nullptr;  ///< see `invoker`; null: none
  std::optional<net::address> read_from =
      {};  ///< the member that answers queries; none: the leader
  /// If set, that member is in this process. Atomic queries then go to the leader.
  direct_reader own_replica = {};
  std::shared_ptr<actor_lock> turn_lock = {};  ///< for `own_replica`
  bool calls_for_others = false;               ///< see `session::on_behalf_of`
  /// Queries at `local` ask what `read_from` has applied, so the leader never answers them instead.
  bool keeps_local_reads_at_member = false;
  /// A query at `local` waits until `read_from` has applied all that this session has seen.
  bool local_reads_wait = false;
  /// True: listeners never run concurrently with the session's thread, even if that thread stalls.
  bool has_one_thread = false;
  std::string label = {};  ///< see `client_options`; empty: none
  /// The user gets the client before it has a session, so calls wait for at most `timeout_ms`.
  bool is_used_at_once = false;
  /// Says whether a bus may listen at an address. Runs on the caller's thread. Null: anywhere.
  std::function<absl::Status(const std::string& address)> check_listening = {};
};

/// A session that an administrator has closed, and the leader that said so.
struct closed_session {
  session_id id;  ///< none: there is no such session
  net::address leader;
  std::string relayed_to = {};  ///< not empty: the leader's name, and `leader` is its relay
};

/// With `read_from`, a new client waits this long for a session before it reads without one.
inline constexpr std::uint64_t first_session_ms = 1000;

inline constexpr std::uint64_t no_deadline = std::numeric_limits<std::uint64_t>::max();
/// A request without an answer is sent again after this time, even on a live connection: frames may
/// be lost, or the server may have forgotten the session.
inline constexpr std::uint64_t resend_after_ms = 2000;

}  // namespace atomix::actors
