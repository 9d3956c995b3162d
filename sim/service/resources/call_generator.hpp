// SPDX-License-Identifier: Apache-2.0
/// \file Makes random calls to one resource through its public handle, and uses all that the handle
/// can do. The specification knows what the machine must answer; each call says what the handle
/// must send and return (`calls_of.hpp`).
#pragma once

#include "sim/service/resources/grant_beliefs.hpp"
#include "sim/service/resources/store/store_claim.hpp"
#include "sim/world/engine/time.hpp"

#include "resources/handle/consistency.hpp"
#include "resources/handle/future.hpp"
#include "resources/handle/handle.hpp"

#include "raft/base/prng.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

namespace atomix::sim {

class call_monitor;
class call_wrapper;
class listener_check;

/// The client that makes the calls.
class calling_client {
 public:
  calling_client() = default;
  calling_client(const calling_client&) = delete;
  calling_client& operator=(const calling_client&) = delete;
  virtual ~calling_client() = default;

  /// Each call reports when it begins and when it ends. The client draws the next one when all have
  /// ended.
  virtual void call_began() = 0;
  virtual void call_ended(const absl::Status& how) = 0;
  virtual void after(sim_duration delay, std::function<void()> then) = 0;
  [[nodiscard]] virtual sim_time present_time() = 0;
  [[nodiscard]] virtual call_wrapper& wrapper() = 0;
  /// Reports a violation.
  virtual void report(const std::string& check, const std::string& sentence) = 0;

  [[nodiscard]] virtual bool is_connected() const = 0;
  /// Whether the client is closing its session, after which it opens another one.
  [[nodiscard]] virtual bool is_leaving() const = 0;
  /// Whether the client is closing its session, the session has ended, or its deadline was seen to
  /// pass.
  [[nodiscard]] virtual bool is_without_session() const = 0;
  /// Whether the client's event loop is stalled.
  [[nodiscard]] virtual bool is_stalled() = 0;
};

/// Gets the result of a call before the call counts as ended. May be null.
template <class T>
using inspection = std::function<void(const result_t<T>&)>;

[[nodiscard]] inline const absl::Status& status_of(const absl::Status& result) {
  return result;
}
template <class T>
[[nodiscard]] const absl::Status& status_of(const absl::StatusOr<T>& result) {
  return result.status();
}

template <class T>
void wait_for_call(calling_client& by, const future<T>& call, const inspection<T>& inspect = {}) {
  by.call_began();
  call.then([&by, inspect](const result_t<T>& result) {
    if (inspect) inspect(result);
    by.call_ended(status_of(result));
  });
}

enum class repertoire : std::uint8_t {
  modelled,  ///< only calls that a model of the checker understands; the resource is never deleted
  everything,  ///< also times to live; the resource is deleted, and its name used for other types
};

/// What the clients of one resource tell each other outside the cluster, to check what it says.
using client_notes = std::set<std::string>;

/// What a generator is given. The references must outlive it.
struct generator_parts {
  std::string resource;  ///< the name of the resource
  std::string client;    ///< the name of the calling client
  std::string host;      ///< where others reach that client
  repertoire calls = repertoire::everything;
  grant_beliefs& beliefs;  ///< shared by all clients
  client_notes& notes;     ///< shared by all clients
  calling_client& by;
  prng noise{0};  ///< randomness for what happens between the planned calls
  claim_sink claim = {};
};

class call_generator {
 public:
  explicit call_generator(generator_parts parts) : parts_(std::move(parts)) {}
  call_generator(const call_generator&) = delete;
  call_generator& operator=(const call_generator&) = delete;
  virtual ~call_generator() = default;

  /// Creates a handle in a new session.
  virtual void bind(const std::shared_ptr<invoker>& session) = 0;
  /// Drops the handle. Calls in flight still end.
  virtual void unbind() = 0;

  /// Begins a call, or a few at once.
  virtual void call(prng& rng) = 0;
  /// Begins to release what the client holds. Returns false if it holds nothing.
  virtual bool let_go() { return false; }
  /// The final read of a run. It fails until all listeners, workers, caches and consumers are
  /// registered again, and `look` succeeds.
  void read_outcome();

  /// See `call_monitor::has_own_calls`.
  [[nodiscard]] bool has_own_calls() const;

  // Calls that all handles have:
  void remove();
  void wait_for_events();
  /// Replaces the handle by a copy that `with` makes, and at times `temporary`.
  virtual void change_default_level(prng& rng) = 0;

  /// Subscribes a listener. The result is empty if this type has no listeners.
  [[nodiscard]] virtual subscription listen(
      prng& /*rng*/, const std::shared_ptr<listener_check>& /*check*/) {
    return {};
  }

  // These four are for types that hold something through their session.
  virtual void session_changed(session_state /*state*/) {}
  /// Called when the session expired and the client opened the next one, in which the handle
  /// continues.
  virtual void next_session() {}
  virtual void session_left() {}
  /// Called when the session is over, and all listeners were told.
  virtual void session_over() {}

 protected:
  [[nodiscard]] const generator_parts& parts() const { return parts_; }
  [[nodiscard]] calling_client& by() const { return parts_.by; }
  [[nodiscard]] bool has_everything() const { return parts_.calls == repertoire::everything; }

  [[nodiscard]] prng& noise() { return parts_.noise; }

  /// A final read, which fails until the resource is in its expected final state.
  virtual void look() = 0;
  // These two require that a handle is bound.
  [[nodiscard]] virtual const handle& untyped() const = 0;
  [[nodiscard]] virtual const std::shared_ptr<call_monitor>& monitor() const = 0;

  template <class T>
  void wait_for(const future<T>& call, const inspection<T>& inspect = {}) {
    wait_for_call(by(), call, inspect);
  }
  [[nodiscard]] grant_beliefs& beliefs() const { return parts_.beliefs; }
  /// Registers a grant that this client has just got: a `fenced_grant`, or the future of its loss.
  /// It is checked while the result lives.
  template <class Grant>
  [[nodiscard]] std::shared_ptr<belief> believe(const Grant& grant, grant_terms terms) const {
    const auto is_leaving = [&by = by()] {
      return by.is_leaving();
    };
    return beliefs().add({parts_.client, {}, std::move(terms), {}, is_leaving}, grant);
  }
  /// Returns `call`. `end` gets its status.
  template <class T>
  [[nodiscard]] static future<T> noted(future<T> call, grant_beliefs::call_end end) {
    call.then([end = std::move(end)](const result_t<T>& result) { end(status_of(result)); });
    return call;
  }
  /// For `look`: the call ends with the error `why_not` unless its answer `is_final`.
  template <class T, class IsFinal>
  void look_at(const future<T>& call, const char* why_not, IsFinal is_final) {
    by().call_began();
    call.then([this, why_not, is_final](const absl::StatusOr<T>& now) {
      by().call_ended(now.ok() && !is_final(*now) ? absl::UnavailableError(why_not) : now.status());
    });
  }
  /// Draws one of a few texts, so that conditions sometimes hold, or a new text, which tells an old
  /// answer from a new one.
  [[nodiscard]] std::string draw_text(prng& rng);
  [[nodiscard]] std::optional<std::string> draw_optional_text(prng& rng);
  /// Draws a time to live; none for the repertoire `modelled`. A few are negative.
  [[nodiscard]] std::chrono::milliseconds draw_time_to_live(prng& rng) const;
  /// Draws a timeout below `limit_ms`. A few are negative, except for the repertoire `modelled`.
  [[nodiscard]] std::chrono::milliseconds draw_timeout(prng& rng, std::uint64_t limit_ms) const;
  /// Draws a consistency level. Sometimes it is none, so that the handle's level applies.
  [[nodiscard]] static freshness draw_level(prng& rng);

 private:
  generator_parts parts_;
  std::uint64_t written_ = 0;
  std::uint64_t removals_ = 0;
};

}  // namespace atomix::sim
