// SPDX-License-Identifier: Apache-2.0
/// \file How a command that may be withdrawn travels inside a session: as its completion.
#pragma once

#include "resources/handle/invoker.hpp"

namespace atomix::actors {

struct withdrawable {
  completion done;
  withdrawal how;

  void operator()(absl::StatusOr<outcome> result) const { done(std::move(result)); }
};

/// Null unless `done` belongs to a command that was withdrawn.
[[nodiscard]] inline const withdrawal* as_withdrawn(const completion& done) {
  const auto* const found = done.target<withdrawable>();
  return found != nullptr && found->how.is_withdrawn() ? &found->how : nullptr;
}

}  // namespace atomix::actors
