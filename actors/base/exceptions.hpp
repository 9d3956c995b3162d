// SPDX-License-Identifier: Apache-2.0
/// \file An exception in one actor stops the whole replica. Otherwise the other actors would
/// silently go on without it.
#pragma once

#include "resources/machine/thrown_text.hpp"

#include <caf/actor_cast.hpp>
#include <caf/scheduled_actor.hpp>

#include <absl/status/status.h>

#include <exception>
#include <functional>
#include <new>
#include <string>

namespace atomix::actors {

using exception_listener = std::function<void(const std::exception_ptr&)>;

/// Converts an exception into the reason why a replica stops, with the code `unknown`.
[[nodiscard]] inline absl::Status status_of_exception(const std::exception_ptr& thrown) {
  try {
    std::rethrow_exception(thrown);
  } catch (const resources::machine_out_of_memory& e) {
    return absl::UnknownError(
        std::string{"out of memory "} + e.what()
        + ": give this process more. If the call asks for an impossible amount, all members stop "
          "there: start them with a program that refuses it");
  } catch (const std::bad_alloc&) {
    return absl::UnknownError(
        "out of memory: give this process more, or let it hold less data (see atomix status)");
  } catch (const std::exception& e) {
    return absl::UnknownError(std::string{"an exception was not caught: "} + e.what());
  } catch (...) {
    return absl::UnknownError("an exception of an unknown type was not caught");
  }
}

/// Passes an uncaught exception of `actor` to `listener`; the actor then ends.
/// Requires: called on the actors' thread, before the actor has run.
template <class Handle>
void report_exceptions(const Handle& actor, const exception_listener& listener) {
  if (!listener) return;
  auto* const running = caf::actor_cast<caf::abstract_actor*>(actor);
  static_cast<caf::scheduled_actor*>(running)->set_exception_handler(
      [listener](std::exception_ptr& thrown) -> caf::error {
        listener(thrown);
        return caf::sec::runtime_error;
      });
}

}  // namespace atomix::actors
