// SPDX-License-Identifier: Apache-2.0
/// \file Prints the error of a call.
#pragma once

#include "command_line/output.hpp"

#include <absl/status/status.h>

namespace atomix::tools {

using atomix::fail;
/// Prints the error on standard error, with a note if the outcome of the call is unknown. Returns
/// `exit_failed`.
int fail(const absl::Status& why);

}  // namespace atomix::tools
