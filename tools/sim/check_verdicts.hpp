// SPDX-License-Identifier: Apache-2.0
/// \file Checks a history by one model, and prints the verdict. Each function returns the exit
/// code.
#pragma once

#include "sim/checker/self_described.hpp"
#include "sim/checker/workload.hpp"

#include "tools/sim/check_flags.hpp"
#include "tools/sim/check_page.hpp"

namespace atomix::tools {

/// Takes the part by value, because a copy for the other reading would double the memory. `page`
/// may be null. Unless `may_be_valid`, an order that explains the calls proves nothing.
[[nodiscard]] int check_for_linearizability(
    const check_flags& flags, checker::modelled_part part, bool may_be_valid, check_page* page);

[[nodiscard]] int tell_of_anomalies(
    const check_flags& flags,
    const std::string& source,
    const checker::workload& model,
    const checker::anomaly_report& report,
    double seconds);

/// Prints the verdict "unknown", and why.
[[nodiscard]] int tell_of_doubt(
    const check_flags& flags,
    const std::string& source,
    std::optional<std::size_t> operations,
    const std::string& why);

}  // namespace atomix::tools
