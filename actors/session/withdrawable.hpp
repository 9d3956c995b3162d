// SPDX-License-Identifier: Apache-2.0
/// \file A command whose caller may give it up, so that it is not sent long after the caller has
/// gone on. A copy that is on its way already can still be applied.
#pragma once

#include "resources/handle/invoker.hpp"

namespace atomix::actors {

/// Pass it to `invoker::command` as the completion. Both functions run on the session's thread.
struct withdrawable {
  completion done;
  /// Whether the caller has withdrawn the command. Once true, it stays true. `done` then gets an
  /// error, or the reply to the command or its substitute.
  std::function<bool()> is_withdrawn;
  /// A no-op that is sent in place of a withdrawn command that already has its sequence number. The
  /// bytes outlive the call.
  std::string_view substitute;

  void operator()(absl::StatusOr<outcome> result) const { done(std::move(result)); }
};

/// Null unless `done` belongs to a command that was withdrawn.
[[nodiscard]] inline const withdrawable* as_withdrawn(const completion& done) {
  const auto* const found = done.target<withdrawable>();
  return found != nullptr && found->is_withdrawn() ? found : nullptr;
}

}  // namespace atomix::actors
