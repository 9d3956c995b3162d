// SPDX-License-Identifier: Apache-2.0
/// \file What clients believe that they hold of one resource. Handles are asked, not the clients'
/// event loops, so a client that is stalled or paused has no excuse.
#pragma once

#include "sim/world/engine/violations.hpp"

#include "resources/handle/future.hpp"

#include <absl/status/status.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace atomix {
class fenced_grant;
}  // namespace atomix

namespace atomix::sim {

/// Orders the calls to one resource: see `grant_beliefs::now`.
using call_moment = std::uint64_t;

/// What a grant covers: its item, its amount, and the total that all grants share.
struct grant_terms {
  call_moment asked = 0;        ///< before the call that led to it
  std::uint64_t amount = 1;     ///< permits
  std::uint64_t total = 1;      ///< the most that grants of this item can add up to, since `asked`
  std::string item = {};        ///< a task or a lease; empty: the resource itself
  std::string revoked_as = {};  ///< see `grant_beliefs::begin_revocation`
  sim_duration lifetime = 0;    ///< without renewals; 0: that of the session
};

/// One grant of one client. It counts for as long as it lives.
struct belief {
  std::string client;
  std::string name;  ///< for messages, such as "token 17"
  grant_terms terms;
  std::function<bool()> is_held;
  /// A client that closes its session is not told of losses.
  std::function<bool()> is_leaving;
  bool was_told = false;  ///< the client was told of its loss
  call_moment added = 0;
};

/// When clients can be blamed for what they believe.
struct client_trust {
  bool clocks_trusted = true;  ///< until a clock jumps or runs at another speed
  /// Whether a client is paused or stalled, so that its session may have ended without its
  /// knowledge.
  std::function<bool(const std::string& client)> may_err;
};

class grant_beliefs {
 public:
  /// Gets the result of a call.
  using call_end = std::function<void(const absl::Status&)>;

  /// `trust` must outlive this object.
  grant_beliefs(findings& f, std::string resource, const client_trust& trust)
      : findings_(f), resource_(std::move(resource)), trust_(trust) {}

  /// Whether this client, while it is connected, must have a session that lives.
  [[nodiscard]] bool is_reliable(const std::string& client) const {
    return trust_.clocks_trusted && !trust_.may_err(client);
  }
  /// Checks that the tokens of an exclusive resource grow.
  void check_token(const std::string& client, std::uint64_t token);

  /// Returns a new moment, which is larger at each call.
  [[nodiscard]] call_moment now() { return ++moments_; }

  /// Registers a grant that a client has just got, and checks that all believed grants of its item
  /// fit into the total.
  [[nodiscard]] std::shared_ptr<belief> add(belief granted);
  /// As above, with `name`, `is_held` and `was_told` taken from the grant.
  [[nodiscard]] std::shared_ptr<belief> add(belief granted, const fenced_grant& grant);
  /// As above, for a grant that is held until `lost` is ready.
  [[nodiscard]] std::shared_ptr<belief> add(belief granted, const future<void>& lost);

  /// Checks the beliefs against a linearizable read, sent at `asked`, that has shown `reader` which
  /// items exist.
  void check_items(
      const std::vector<std::string>& items, call_moment asked, const std::string& reader);
  /// Called when the event loop of `client`, in the process `who`, stalls now. If that outlasts the
  /// deadline of a grant, the client must be told meanwhile.
  void on_stall(const std::string& client, process_id who, sim_duration session_timeout);

  /// Records the start of a call that revokes grants: all, or those that are `revoked_as` this.
  /// Their holders hear of it only later.
  [[nodiscard]] call_end begin_revocation(std::string revoked_as = {});
  /// Records the start of a call that sets the number of permits, which is 1 at first.
  [[nodiscard]] call_end begin_change_of_total(std::uint64_t total);
  [[nodiscard]] std::uint64_t largest_total_since(call_moment moment) const;

 private:
  static constexpr call_moment never = ~call_moment{0};

  struct revocation {
    std::string revoked_as;
    call_moment ended = never;  // 0: it had no effect
  };
  struct change_of_total {
    std::uint64_t total = 1;
    call_moment ended = never;
    call_moment replaced = never;  // 0: it had no effect
  };

  /// Returns the beliefs, without those that may have been revoked.
  [[nodiscard]] std::vector<std::shared_ptr<belief>> accountable();
  void check_total(const belief& newest);
  void await_notice(
      const std::weak_ptr<belief>& of, process_id who, sim_time since, sim_duration wait);

  findings& findings_;
  const std::string resource_;
  const client_trust& trust_;
  std::uint64_t last_token_ = 0;
  call_moment moments_ = 1;
  std::vector<std::weak_ptr<belief>> beliefs_;
  std::vector<revocation> revocations_;
  std::vector<change_of_total> totals_{{.ended = 0}};
};

}  // namespace atomix::sim
