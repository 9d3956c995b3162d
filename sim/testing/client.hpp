// SPDX-License-Identifier: Apache-2.0
/// \file The interface that a client program uses in the simulated world.
#pragma once

#include "actors/history/observed.hpp"
#include "actors/program/context.hpp"

#include <cstddef>

namespace atomix::testing {

using atomix::observed;  // NOLINT(misc-unused-using-decls)

/// A client of a run: a host of its own, with a session. It is a `context`, so a function that
/// takes one runs here as it does in production. It has neither files nor datagrams.
///
/// `now` is the time since the run began. `random` belongs to the current call of the program: its
/// numbers stay the same when shrinking removes other calls and faults.
class client : public context {
 public:
  /// Gives the session up, as after a long outage: pending calls fail, `on_lost` is called, and the
  /// next session is opened. The cluster releases what the old one held after its timeout.
  virtual void end_session() = 0;
  /// Whether the session is in touch with the cluster.
  [[nodiscard]] virtual bool is_connected() const = 0;

  [[nodiscard]] virtual std::size_t number() const = 0;      ///< the client's number, from 0
  [[nodiscard]] virtual std::size_t of_clients() const = 0;  ///< the number of clients

  /// Does not compile. Compilers show the next line with their error.
  void pass(std::chrono::nanoseconds) = delete;  // call after()
  /// Does not compile.
  void chance() = delete;  // call random()
  /// Does not compile.
  void who() const = delete;  // call name()
};

}  // namespace atomix::testing
