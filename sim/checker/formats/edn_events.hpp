// SPDX-License-Identifier: Apache-2.0
/// \file Reads events that are maps or tuples of EDN, or objects of JSON.
#pragma once

#include "sim/checker/formats/edn.hpp"
#include "sim/checker/formats/event_pairing.hpp"

namespace atomix::checker {

/// Whether the text begins with a tuple such as `[3 :invoke :write 1]`, or a vector of them.
[[nodiscard]] bool begins_with_tuple(std::string_view text);

/// Returns whether an event has `:strict true`.
/// Errors: invalid_argument with line, cause and remedy.
[[nodiscard]] absl::StatusOr<bool> read_edn_events(
    text_stream& text,
    edn_reader::notation notation,
    const read_options& options,
    event_pairing& pairing);

}  // namespace atomix::checker
