// SPDX-License-Identifier: Apache-2.0
/// \file What a handle needs from a session. Implemented by the client's session actor; a test
/// implements it over a machine in the same process.
#pragma once

#include "resources/handle/callbacks/callback_queue.hpp"
#include "resources/handle/consistency.hpp"
#include "resources/handle/fencing/held_guards.hpp"
#include "resources/handle/shared_observers.hpp"

#include "raft/base/ids.hpp"

#include <absl/status/statusor.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace atomix {

class alarm_clock;
class background_work;
class direct_port;
class grant_deadline;

/// A client's view of its session.
enum class session_state : std::uint8_t {
  connecting,  ///< a session is being opened: the first, or the next after one expired
  connected,   ///< the session is open, and in touch with the cluster
  suspended,   ///< the client has no contact; the session may still be alive, and calls wait
  expired,     ///< the session has timed out; everything bound to it is lost
  closed,      ///< closed by its owner
};
/// The name of the enumerator, for messages.
[[nodiscard]] std::string_view to_string(session_state state);

/// Identifies a resource, and says which machine runs it.
struct resource_name {
  std::string name;  ///< chosen by the user; not empty
  std::string type;  ///< `machine::type_name`
};

/// The operation of the query behind `handle::events_handled`; it names no resource. It is answered
/// when all other sessions have acknowledged the events sent before it.
inline constexpr std::string_view until_events_are_handled = "events handled";

/// A reply to a command or query: encoded result, and the log index it belongs to.
struct outcome {
  index_t index;       ///< of the command's entry, or of the state that the query read
  std::string result;  ///< the serialized Protobuf reply
};
/// Gets the reply to one call, or its error. Runs on the session's thread, and must not block.
using completion = std::function<void(absl::StatusOr<outcome>)>;

/// Lets a caller give a command up, so that it is not sent long after the caller has gone on. A
/// copy that is on its way already can still be applied.
struct withdrawal {
  /// Whether the caller has withdrawn the command. Once true, it stays true. The completion then
  /// gets an error, or the reply to the command or its substitute. Runs on the session's thread.
  /// Null: the command is never withdrawn.
  std::function<bool()> is_withdrawn;
  /// A no-op that is sent in place of a withdrawn command that already has its sequence number. The
  /// bytes outlive the call.
  std::string_view substitute;
  /// Is asked before the call returns, when the command gets its place in the order of a session.
  /// An error refuses the command. Must not block, or call the session. Null: there is no
  /// condition.
  std::function<absl::Status()> condition = nullptr;
  /// For a deletion: the cluster refuses it if the resource has a holder.
  bool unless_held = false;
};

/// Identifies a listener of one `invoker`, for `invoker::forget`.
using listener_id = strong<struct listener_tag>;
/// Gets an encoded event (tag and message) of one resource, and the log index of its cause.
using event_listener = std::function<void(index_t, std::string_view event)>;
/// Gets each new state of a session: see `client::on_state_change`.
using state_listener = std::function<void(session_state)>;

/// A session, as handles use it.
/// Calls may come from any thread; completions and listeners run on the session's thread, replies
/// and events in the order of the log. They must not block: users' callbacks go to `callbacks` or
/// `notices`.
class invoker {
 public:
  invoker() = default;
  invoker(const invoker&) = delete;
  invoker& operator=(const invoker&) = delete;
  virtual ~invoker() = default;

  /// Sends a command. It is applied exactly once while the session lives, in the order of the
  /// calls.
  virtual void command(const resource_name& resource, std::string operation, completion done) = 0;
  /// Sends an encoded query. `level` says how stale the answer may be.
  virtual void query(
      const resource_name& resource, std::string operation, consistency level, completion done) = 0;
  /// Passes this session's events of `resource` to `listener`, until `forget`. Sends no command.
  virtual listener_id listen(const std::string& resource, event_listener listener) = 0;
  /// Reports the current state at once, and then each change, until `forget`.
  virtual listener_id watch_state(state_listener listener) = 0;
  /// Removes a listener of `listen` or `watch_state`.
  virtual void forget(listener_id listener) = 0;

  /// Like `command`, for a command that its caller may withdraw. By default it is sent if its
  /// condition holds.
  virtual void withdrawable_command(
      const resource_name& resource,
      std::string operation,
      completion done,
      const withdrawal& how) {
    if (absl::Status met = how.condition ? how.condition() : absl::OkStatus(); !met.ok())
      return done(std::move(met));
    command(resource, std::move(operation), std::move(done));
  }

  /// Calls `then` once more calls may be sent, or with an error if the session ends first. Use it
  /// after a refusal for which `is_too_many_at_once` holds.
  // NOLINTNEXTLINE(performance-unnecessary-value-param): a session that waits keeps it.
  virtual void when_there_is_room(std::function<void(const absl::Status&)> then) {
    then(absl::OkStatus());
  }

  /// Calls the function on the session's thread after the delay, by the client's own clock. The
  /// call is dropped if the session ends first, or has no clock.
  virtual void call_after(
      std::chrono::milliseconds /*delay*/, const std::function<void()>& /*then*/) {}
  /// Returns the port for direct requests to other clients, or null if there is none.
  [[nodiscard]] virtual std::shared_ptr<direct_port> direct() { return nullptr; }

  /// Where continuations and listeners of users run. Null: on the session's thread.
  [[nodiscard]] virtual std::shared_ptr<callback_queue> callbacks() const { return nullptr; }
  /// The queue for listeners of losses and session states. They never wait for a running callback,
  /// nor for another such listener that blocks.
  [[nodiscard]] virtual std::shared_ptr<callback_queue> notices() const { return nullptr; }
  /// Starts another thread for users' code. Its last owner waits for the running callback and ends
  /// the thread. Returns null if this session may be used by one thread only.
  [[nodiscard]] virtual std::shared_ptr<callback_queue> new_thread() const { return nullptr; }
  /// Returns the wall-clock time, or nothing if the session is simulated or in a `local_replica`.
  [[nodiscard]] virtual std::optional<std::chrono::system_clock::time_point> time_of_day() const {
    return std::nullopt;
  }
  /// An orderly close lets `work` finish first, if it still exists.
  virtual void finish_before_close(const std::weak_ptr<background_work>& /*work*/) {}
  /// An orderly close waits briefly while the result lives, so that a call can give back what it
  /// has taken. The result may be null.
  /// Errors: failed_precondition – a close is waiting already, so the call must take nothing.
  [[nodiscard]] virtual absl::StatusOr<std::shared_ptr<void>> delay_close() {
    return std::shared_ptr<void>{};
  }

  /// Returns the deadline until which the current session's grants are valid. A completion or
  /// listener gets the deadline of the session in which it runs. Null: there is no deadline, and
  /// only state changes report the end of a session.
  [[nodiscard]] virtual std::shared_ptr<grant_deadline> deadline() const { return nullptr; }
  /// Returns a clock for deadlines that are independent of the session, or null if there is none.
  [[nodiscard]] virtual std::shared_ptr<alarm_clock> clock() const { return nullptr; }
  /// The state that the library's handles of this session share.
  [[nodiscard]] resources::shared_observers& observers() { return observers_; }
  /// The guards whose grants came through this object. So a fenced session has none.
  [[nodiscard]] resources::held_guards& guards() { return *guards_; }
  /// Like `command`, but the command is refused while one of `guards` is lost.
  void guarded_command(const resource_name& resource, std::string&& operation, completion&& done) {
    if (guards_->is_empty()) return command(resource, std::move(operation), std::move(done));
    withdrawal how;
    how.condition = [this] {
      return guards_->check();
    };
    withdrawable_command(resource, std::move(operation), std::move(done), how);
  }

 private:
  resources::shared_observers observers_;
  const std::shared_ptr<resources::held_guards> guards_ =
      std::make_shared<resources::held_guards>();
};

}  // namespace atomix
