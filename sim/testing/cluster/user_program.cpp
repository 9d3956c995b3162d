// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/cluster/user_program.hpp"

#include "resources/handle/callbacks/callback_guard.hpp"

#include <absl/strings/str_cat.h>

#include <utility>

namespace atomix::testing {

user_program::user_program(
    sim::program_parts given,
    const experiment::named_program& what,
    const experiment::last_look& look,
    sim::call_book& book,
    sim::node_observer& test)
    : program(std::move(given)), what_(what), look_(look), client_(*this, parts(), book, test) {}

// The context starts now, so that it gets the request to stop.
void user_program::bind(const std::shared_ptr<invoker>& /*session*/) {
  static_cast<void>(parts().context());
}

void user_program::unbind() {
  // The run is over, so the user's code must not be called any more.
  *alive_ = false;
  running_ = {};
  looking_ = {};
}

void user_program::operate() {
  if (what_.coroutine) {
    running_ = what_.coroutine(client_);
    return running_.start([this](const std::exception_ptr& failure) { ended(failure); });
  }
  const auto done = [this, alive = alive_] {
    if (*alive) ended(nullptr);
  };
  resources::run_callback({"A client program"}, [&] { what_.call(client_, done); });
}

void user_program::ended(const std::exception_ptr& failure) {
  tell_exception(failure);
  finished(absl::OkStatus());
}

void user_program::read_outcome() {
  // The last look runs once per client, not once per program.
  if (!look_ || parts().position != 0) return finished(absl::OkStatus());
  looking_ = look_(client_);
  looking_.start([this](const std::exception_ptr& failure) { looked(failure); });
}

void user_program::looked(const std::exception_ptr& failure) {
  tell_exception(failure);
  finished(failure ? absl::OkStatus() : looking_.result());
}

void user_program::tell_exception(const std::exception_ptr& failure) {
  if (!failure) return;
  try {
    std::rethrow_exception(failure);
  } catch (const std::exception& thrown) {
    parts().found.add(
        "exception", absl::StrCat(what_.name, " threw: ", thrown.what()), parts().client);
  } catch (...) {
    parts().found.add("exception", absl::StrCat(what_.name, " threw"), parts().client);
  }
}

}  // namespace atomix::testing
