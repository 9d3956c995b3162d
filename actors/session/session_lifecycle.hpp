// SPDX-License-Identifier: Apache-2.0
/// \file Opens a session, ends it, and opens the next one. Every input of the session's actor
/// arrives here, and goes on to `leader_link` or `live_session`.
///
///   opening --SessionOpened--> live --closed--> over
///      ^------- expired --------'
#pragma once

#include "actors/session/link/leader_link.hpp"
#include "actors/session/live_session.hpp"
#include "actors/session/member_reads.hpp"
#include "actors/session/session_mailbox.hpp"

namespace atomix::actors {

class session_lifecycle {
 public:
  /// The references outlive it. `wake` runs on the thread of the callbacks, and must lead to a call
  /// of `on_events_handled`.
  session_lifecycle(
      net::transport& network,
      net::connection_handler& handler,
      session_mailbox& mailbox,
      std::uint64_t seed,
      std::function<void()> wake);
  /// Fails all calls that still wait, as when the runtime stops under an open session.
  ~session_lifecycle();

  void on_opened(net::connection_id connection, std::uint64_t now);
  void on_frames(
      net::connection_id connection, const std::vector<net::frame>& frames, std::uint64_t now);
  void on_closed(net::connection_id connection, const absl::Status& why, std::uint64_t now);
  void on_tick(std::uint64_t now);
  void on_events_handled(std::uint64_t now);
  void take_calls(std::uint64_t now);
  void begin_close(std::uint64_t now);
  void give_up(std::uint64_t now);
  [[nodiscard]] member_reads& reads() { return reads_; }
  /// Sends the gathered requests; call it after each input. Returns when `on_tick` is due; none
  /// once the last session has ended.
  [[nodiscard]] std::optional<std::uint64_t> finish_turn(std::uint64_t now);

 private:
  void attach(std::uint64_t now);
  void request_session(std::uint64_t now);
  void on_session_opened(const wire::SessionOpened& opened, std::uint64_t now);
  void on_part(net::connection_id connection, const net::frame& part, std::uint64_t now);
  void on_progress(std::uint64_t now);
  void on_frame(net::connection_id connection, const net::frame& frame, std::uint64_t now);
  void on_responses(net::connection_id connection, std::string_view batch, std::uint64_t now);
  /// Returns false if the session is gone.
  [[nodiscard]] bool on_response(wire::Response& r, std::uint64_t now);
  [[nodiscard]] bool expire_if_overdue(std::uint64_t now);
  void expire(std::uint64_t now);
  void end_calls(session_state how);
  void stop(session_state how);
  [[nodiscard]] std::uint64_t calls_since_ms() const;

  session_mailbox& mailbox_;
  std::function<void()> wake_;
  prng random_;
  leader_link link_;
  std::string token_;                // names the requested session until it has an id; empty: none
  std::uint64_t token_sent_ms_ = 0;  // when the token was first sent
  std::uint64_t request_sent_ms_ = 0;
  // Calls wait for the first session as long as it takes, for later ones only for the timeout.
  bool limits_waits_;
  bool is_reopening_ = false;
  std::unique_ptr<live_session> live_;
  member_reads reads_;
};

}  // namespace atomix::actors
