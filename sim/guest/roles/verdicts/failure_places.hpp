// SPDX-License-Identifier: Apache-2.0
/// \file Names the place of a crash or an exit. Failures at one place form a group, which `known`
/// hides as a whole. So two bugs need two places, and one bug needs the same place in each run.
#pragma once

#include "sim/guest/roles/verdicts/crash_reports.hpp"

#include <string>
#include <vector>

namespace atomix::guest {

struct failure_place {
  std::string name = {};     ///< without times, addresses and the numbers of nodes
  std::string in_full = {};  ///< with its message and numbers, which a pattern may match too
};

/// A line of output as a place.
[[nodiscard]] failure_place place_of_line(const std::string& line);
/// For a text of the kernel's `on_crash`.
[[nodiscard]] failure_place place_of_signal(const std::string& text);
/// The same for SIGABRT. The last lines say why, and stand for a stack without the user's code.
[[nodiscard]] failure_place place_of_abort(
    const std::string& text, const std::vector<std::string>& last_lines);
[[nodiscard]] failure_place place_of_report(const printed_report& report);
/// Like `place_of_report`, and with the message: one function often refuses many kinds of files.
[[nodiscard]] failure_place place_of_refusal(const printed_report& report);
/// For an exit without a report. `stack` may be empty. The usual `code`, 1, is not named.
[[nodiscard]] failure_place place_of_exit(
    const std::vector<std::string>& last_lines,
    const std::string& stack,
    bool was_ready,
    int code = 1);
/// For a text of `kernel::stacks`.
[[nodiscard]] failure_place place_of_deadlock(const std::string& stacks);

/// Returns the text of the panic or the exception; for one with causes, that of the last cause.
[[nodiscard]] std::string message_of(const printed_report& report);
/// Whether that text is about a peer that is gone or does not answer.
[[nodiscard]] bool is_about_peer(const printed_report& report);
/// Whether it is a panic of Go for a wrong address, such as a nil pointer.
[[nodiscard]] bool is_wrong_address(const printed_report& report);

}  // namespace atomix::guest
