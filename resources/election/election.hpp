// SPDX-License-Identifier: Apache-2.0
/// \file `atomix::election`: one leader in the whole cluster, with epochs.
#pragma once

#include "resources/handle/fenced_grant.hpp"
#include "resources/handle/handle.hpp"
#include "resources/handle/listening.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace atomix {

/// One entry of `election::candidates`.
struct election_candidate {
  session_id session;     ///< that called `run`
  std::string candidate;  ///< as given to `run`
};

/// The candidate that leads.
struct election_leader {
  session_id session;     ///< that called `run`
  index_t epoch;          ///< grows with each leader: a fencing token
  std::string candidate;  ///< as given to `run`
};

/// The event of `election::on_change`.
struct election_change {
  index_t index;                          ///< log index of the change
  std::optional<election_leader> leader;  ///< absent: there is no leader
};

/// Elects one leader among sessions.
/// Candidates lead in the order in which they came; leadership ends by `resign` or with the
/// session. A session is one candidate, whatever the number of its handles.
///
/// A leader may be paused right after it has checked its `leadership`: pass the epoch on as a
/// fencing token to what must not be done twice.
///
/// Copies are the same handle. Thread-safe. A candidacy goes on when the handle is gone.
class election : public handle {
 public:
  /// Identifies this resource type in the log and in `resource_name::type`.
  static constexpr std::string_view type_name = "election";

  /// A handle to the resource `name`, as from `client::get`. Does not create the resource.
  election(const std::shared_ptr<invoker>& session, const std::string& name);

  /// Enters as `candidate`, whatever others should know: a name, an address. Ready once entered;
  /// `elected` is called with the epoch if, and when, it is elected, unless that was lost by then.
  /// It may lead for as long as it likes; other callbacks of this client wait for it, `on_lost`
  /// does not. Epochs are larger than all before, even if the election was deleted meanwhile.
  /// If `elected` throws, this candidate still leads, as if it had returned.
  ///
  /// If the session expires while this candidate waits for its turn, it enters again in the next
  /// one. Errors: failed_precondition – this session is a candidate already.
  [[nodiscard]] future<void> run(
      std::string candidate, std::function<void(index_t epoch)> elected) const;
  /// Ends the candidacy, and the leadership; false if there was none.
  [[nodiscard]] future<bool> resign() const;
  /// The leadership that `elected` has reported to this handle or a copy. Its `is_held` costs no
  /// request, and its `release` resigns. It is lost if that epoch is over.
  [[nodiscard]] fenced_grant leadership(index_t epoch) const;

  /// A copy whose queries ask for `level` unless the call says otherwise. It shares its candidacy
  /// with this one. (`is_leader` is always atomic.)
  [[nodiscard]] election with(consistency level) const { return asking(*this, level); }

  /// A copy that asks the cluster to remove the election whenever it has neither candidates nor
  /// listeners: for names that are used once. This lasts until the removal, whoever else uses the
  /// election.
  [[nodiscard]] election temporary() const { return made_temporary(*this); }
  /// Removes the election if it has neither candidates nor listeners. False if it stays.
  [[nodiscard]] future<bool> prune() const;

  /// Whether `epoch` is that of the present leader: true at some moment of the call.
  [[nodiscard]] future<bool> is_leader(index_t epoch) const;
  /// The current leader; absent if there is no candidate.
  [[nodiscard]] future<std::optional<election_leader>> leader(freshness level = {}) const;
  /// The leader and the waiting candidates, in order.
  [[nodiscard]] future<std::vector<election_candidate>> candidates(freshness level = {}) const;

  /// Calls `listener` after each change of the leader.
  [[nodiscard]] subscription on_change(std::function<void(const election_change&)> listener) const;
  /// Calls `listener` if the session expires while it leads by this handle or a copy: the client
  /// notices this before the cluster, so there is no other leader yet. Or if the election is
  /// deleted while it is a candidate, or it loses the right to write while it waits: without an
  /// epoch if it did not lead yet. The candidacy is over: `run` again. If the last candidacy was
  /// lost while there was no listener, `listener` is called at once, on this thread. It never waits
  /// for a running callback, such as `elected`.
  [[nodiscard]] listening on_lost(const std::function<void(index_t epoch)>& listener) const;

 private:
  struct candidacy;
  std::shared_ptr<candidacy> candidacy_;
};

}  // namespace atomix
