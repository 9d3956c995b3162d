// SPDX-License-Identifier: Apache-2.0
/// \file What histories mean. There are two readings:
///
/// - Strict: a read that returned nil saw nil, and a compare-and-set that failed without a reason
///   saw another value. Whatever else failed did not happen, and says no more.
/// - Knossos': a read that returned nil may have seen anything, and whatever failed did not happen.
///
/// Jepsen's EDN and JSON are written for Knossos, and are read by its rules. Our own files, console
/// logs and flat histories are read strictly. `read_options` overrides each rule.
/// What some tests write in words of their own is brought into those that the models know.
#pragma once

#include "sim/checker/formats/read_history.hpp"
#include "sim/checker/history/history.hpp"

namespace atomix::checker {

/// The result of an operation that failed: `content` is what its event tells, `with_reason` whether
/// that gives an error.
[[nodiscard]] value told_by_failure(value content, bool with_reason);
/// `h` as the models take it, with the rules of its origin or of `options`. Readers end with this.
[[nodiscard]] history in_common_words(
    history h, history_format format, const read_options& options);

/// Values are pairs of a key and a value although nobody said so: a read of [k nil] returned [k v],
/// or a compare-and-set of [k [from to]] was called.
[[nodiscard]] bool shows_keys(const history& h);
/// Makes the first of each pair the key of the operation.
void split_keys(history& h);

/// `drain` takes out all that it can: its result is a list of what that many dequeues returned. One
/// that never returned may have taken out everything; what a later one may have taken, it may, too.
[[nodiscard]] history with_dequeues_for_drains(history h);

}  // namespace atomix::checker
