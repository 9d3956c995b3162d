// SPDX-License-Identifier: Apache-2.0
/// \file How the results in a history are interpreted. There are two readings:
///
/// - Strict: a read that returned nil saw nil, and a compare-and-set that failed without a reason
///   saw another value. Whatever else failed did not happen, and says no more.
/// - Knossos': a read that returned nil may have seen anything, and whatever failed did not happen.
///
/// Jepsen's EDN and JSON are written for Knossos, and are read by its rules. Our own files, console
/// logs and flat histories are read strictly. `read_options` overrides each rule.
/// Operation names that are specific to some tests are translated to those of the models.
#pragma once

#include "sim/checker/formats/read_history.hpp"
#include "sim/checker/history/history.hpp"

namespace atomix::checker {

/// Returns the result of a failed operation. `content` is the value in its event, and `with_reason`
/// says whether the event names an error.
[[nodiscard]] value told_by_failure(value content, bool with_reason);
/// Translates `h` into the models' terms, by the rules of its format or of `options`. Every reader
/// calls this last.
[[nodiscard]] history in_common_words(
    history h, history_format format, const read_options& options);

/// Whether the values look like pairs of a key and a value, although no option says so: a read of
/// [k nil] returned [k v], or a compare-and-set of [k [from to]] was called.
[[nodiscard]] bool shows_keys(const history& h);
/// Makes the first of each pair the key of the operation.
void split_keys(history& h);

/// Replaces each `drain`, which empties a queue, with one dequeue for each value in its result. A
/// drain that never returned may have taken everything, including what a later one may have taken.
[[nodiscard]] history with_dequeues_for_drains(history h);

}  // namespace atomix::checker
