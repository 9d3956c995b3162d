// SPDX-License-Identifier: Apache-2.0
/// \file An invoker between handles and a session that records all calls and events, and changes
/// nothing.
#pragma once

#include "actors/session/session.hpp"
#include "sim/service/history/client_history.hpp"

#include "resources/handle/forwarding_invoker.hpp"

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <string>

namespace atomix::sim {

/// Records each of the client's sessions separately. It keeps the session alive, as a handle would.
/// Used by one thread; `book` outlives the session's actor.
class recording_invoker final : public resources::forwarding_invoker {
 public:
  /// `reopens`: another session follows by itself if this one expires.
  recording_invoker(
      client_history& book,
      std::size_t client,
      std::shared_ptr<actors::session> session,
      bool reopens);

  void withdrawable_command(
      const resource_name& resource,
      std::string operation,
      completion done,
      const withdrawal& how) override;
  void query(
      const resource_name& resource,
      std::string operation,
      consistency level,
      completion done) override;
  listener_id listen(const std::string& resource, event_listener listener) override;
  void forget(listener_id listener) override;

  [[nodiscard]] const std::shared_ptr<actors::session>& recorded() const { return session_; }
  /// Records that the client closes the session now.
  void note_close() { book_.session_left(numbers_->present); }
  /// Gives the session up, as after an outage.
  void expire();
  /// See `recorded_session::is_disturbed`. It holds for the following sessions too.
  void disturb() { book_.disturb(numbers_->present); }

 private:
  /// The listeners of a resource in this session, and what the cluster knows of them.
  struct listener_set {
    bool asked_for = false;     // true: events go only to sessions that have subscribed
    std::size_t listening = 0;  // the number of handles that listen
    std::size_t under_way = 0;  // pending commands that subscribe or unsubscribe
    bool refused = false;       // one of those commands was refused
    index_t told;               // the index of the last one that succeeded
    [[nodiscard]] bool wants(index_t event) const {
      return !asked_for || listening != 0 || under_way != 0 || refused || event <= told;
    }
  };

  /// Positions in `client_history::sessions`.
  struct session_numbers {
    std::size_t present = 0;
    std::optional<std::size_t> next = {};  // the next session, once a call was made for it
  };

  /// Returns the position of the session that would get a call made now.
  [[nodiscard]] std::size_t number_for_call();
  [[nodiscard]] completion record(
      recorded_call call, const std::string& operation, completion done);
  [[nodiscard]] withdrawal record_withdrawal(withdrawal how, std::size_t call) const;
  [[nodiscard]] completion record_barrier(completion done);
  const std::shared_ptr<listener_set>& hear(const std::string& resource);

  client_history& book_;
  std::weak_ptr<void> book_life_ = book_.life();
  std::shared_ptr<actors::session> session_;
  bool reopens_;
  std::shared_ptr<session_numbers> numbers_;
  std::shared_ptr<client_writes> writes_ = std::make_shared<client_writes>();
  // The listeners of each resource whose events are recorded. The session may outlive this object.
  std::map<std::string, std::shared_ptr<listener_set>> audiences_;
  std::map<listener_id, std::shared_ptr<listener_set>> handles_;  // the handles that listen
};

}  // namespace atomix::sim
