// SPDX-License-Identifier: Apache-2.0
/// \file A call that a program records, so that a model can check it.
#pragma once

#include "actors/history/value.hpp"

#include "resources/handle/consistency.hpp"

#include <absl/status/status.h>

#include <functional>
#include <utility>

namespace atomix {

/// One recorded call: see `context::call` and `testing::client::call`. Record how it ended.
/// Otherwise its outcome is unknown: it may have taken effect, or may do so later.
class observed {
 public:
  /// For the library. `tell` gets the outcome at most once, and may be null.
  explicit observed(std::function<void(bool happened, checker::value)> tell)
      : tell_(std::move(tell)) {}

  /// Records that the call took effect with this result. Only the first outcome counts.
  void returned(checker::value result = {}) { end(true, std::move(result)); }
  /// Records that the call took no effect, and never will.
  void failed() { end(false, {}); }
  /// Records the outcome that `certainty_of(status)` gives. That is right for the errors of
  /// resources. An error of a channel says nothing about the call: do not pass it here.
  /// `linearizable_as` also checks that its machine would refuse the call.
  void ended(const absl::Status& status, checker::value result = {}) {
    if (status.ok()) return returned(std::move(result));
    if (certainty_of(status) != certainty::not_done) return;
    // The library itself refuses calls with other codes, and must not be mistaken for a machine.
    const bool may_be_of_machine = absl::IsFailedPrecondition(status) || absl::IsNotFound(status)
                                   || absl::IsAlreadyExists(status) || absl::IsOutOfRange(status);
    end(false, may_be_of_machine ? checker::value::word("refused") : checker::value{});
  }

 private:
  void end(bool happened, checker::value result) {
    if (const auto tell = std::exchange(tell_, nullptr)) tell(happened, std::move(result));
  }

  std::function<void(bool, checker::value)> tell_;
};

}  // namespace atomix
