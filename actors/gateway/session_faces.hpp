// SPDX-License-Identifier: Apache-2.0
/// \file Which client each session belongs to. Only the leader knows that, from the clients that
/// have reached it in its term: it is not in the log.
#pragma once

#include "raft/base/ids.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <string>

namespace atomix::actors {

/// What is known of a client. All sessions of a connection share one.
struct client_face {
  std::string label;
  std::string principal;
  std::string address;
};

/// For the log: "an administrator (alice) at 10.0.0.1:4000", without the parts that are empty.
[[nodiscard]] std::string describe_caller(
    const char* role, const std::string& principal, const std::string& address);

class session_faces {
 public:
  /// Records the session's client.
  /// Requires: the log has just shown that the session exists, so that `remove` will follow.
  void note(session_id session, const std::shared_ptr<const client_face>& face);
  /// Records that an administrator has closed the session. Requires: as `note`.
  void mark_closed(session_id session) { all_[session].is_closed = true; }
  void remove(session_id session) { all_.erase(session); }

  /// Returns the session's client; its fields are empty if it is not known.
  [[nodiscard]] const client_face& of(session_id session) const;
  [[nodiscard]] bool is_closed(session_id session) const;
  /// Whether an administrator has closed the session, and its client has this principal.
  [[nodiscard]] bool is_closed_for(session_id session, const std::string& principal) const;
  /// For the log: "session 7 of 'web@a:12' (alice) at 10.0.0.1:4000".
  [[nodiscard]] std::string describe(session_id session) const;

 private:
  struct entry {
    std::shared_ptr<const client_face> face;
    bool is_closed = false;
  };

  std::map<session_id, entry> all_;
};

/// Counts expired sessions, and limits how many of them the log names.
class expiry_counter {
 public:
  /// Counts one expiry. Returns false if it must not be logged, because too many were logged
  /// recently.
  [[nodiscard]] bool add(std::uint64_t now_ms);
  [[nodiscard]] std::uint64_t total() const { return total_; }

 private:
  std::uint64_t total_ = 0;
  std::uint64_t period_end_ms_ = 0;
  std::uint64_t in_period_ = 0;
};

}  // namespace atomix::actors
