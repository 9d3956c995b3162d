// SPDX-License-Identifier: Apache-2.0
/// \file Writes a history in each of the formats that the checker reads.
#pragma once

#include "sim/checker/history/history.hpp"

#include <string>
#include <vector>

namespace atomix::checker {

/// Requires: no call has failed, and strings need no escapes.
[[nodiscard]] std::vector<std::string> in_every_format(const history& h);

}  // namespace atomix::checker
