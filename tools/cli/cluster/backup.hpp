// SPDX-License-Identifier: Apache-2.0
/// \file `atomix snapshot save`: asks one member after the other until a backup is complete.
#pragma once

#include "tools/cli/cluster/backup_sources.hpp"

namespace atomix::tools {

/// Prints the result, and returns the exit code.
[[nodiscard]] int save_backup(const backup_arguments& a);

}  // namespace atomix::tools
