// SPDX-License-Identifier: Apache-2.0
/// \file The interface that a client program uses in the simulated world.
#pragma once

#include "actors/history/observed.hpp"

#include "resources/handle/future.hpp"
#include "resources/handle/invoker.hpp"

#include "raft/base/prng.hpp"

#include <absl/status/status.h>

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace atomix::testing {

using atomix::observed;  // NOLINT(misc-unused-using-decls)

/// A client of a run: a host of its own, with a session. Its program must take time, randomness
/// and resources from here and from nowhere else; then equal seeds give equal runs.
class client {
 public:
  client() = default;
  client(const client&) = delete;
  client& operator=(const client&) = delete;
  virtual ~client() = default;

  /// Returns a handle. After an outage it continues in the next session. Await its futures:
  /// `.get()` on one that is not ready throws.
  template <class Handle>
  [[nodiscard]] Handle get(std::string name) const {
    return Handle{session(), std::move(name)};
  }
  /// The session, to pass to the constructor of a handle.
  [[nodiscard]] virtual std::shared_ptr<invoker> session() const = 0;
  /// Gives the session up, as after a long outage: pending calls fail, `on_lost` is called, and the
  /// next session is opened. The cluster releases what the old one held after its timeout.
  virtual void end_session() {}
  /// Whether the session is in touch with the cluster.
  [[nodiscard]] virtual bool is_connected() const = 0;

  [[nodiscard]] virtual std::string_view who() const = 0;    ///< the client's name, such as "c1"
  [[nodiscard]] virtual std::size_t number() const = 0;      ///< the client's number, from 0
  [[nodiscard]] virtual std::size_t of_clients() const = 0;  ///< the number of clients

  /// Virtual time since the run began.
  [[nodiscard]] virtual std::chrono::nanoseconds now() const = 0;
  /// Returns a future that is ready after `duration` of virtual time.
  [[nodiscard]] virtual future<void> pass(std::chrono::nanoseconds duration) = 0;
  /// The random generator of the current call of the program. Its numbers stay the same when
  /// shrinking removes other calls and faults.
  [[nodiscard]] virtual prng& chance() = 0;
  /// Whether the run is ending. A program that loops must then return.
  [[nodiscard]] virtual bool stopping() const = 0;

  /// Ends the run as a failure unless `holds`. `claim` is a stable short text: shrinking keeps the
  /// claim that fails. `detail` says what was seen.
  virtual void require(bool holds, std::string_view claim, std::string detail = {}) = 0;

  /// Records the start of a call for the model of `object` (`experiment::linearizable`), in the
  /// model's terms, such as "write", 3. Record what the *user* sees: above caches and retries, not
  /// below.
  [[nodiscard]] virtual observed call(
      std::string_view object, std::string f, checker::value argument = {}) = 0;
};

}  // namespace atomix::testing
