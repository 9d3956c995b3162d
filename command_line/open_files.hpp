// SPDX-License-Identifier: Apache-2.0
/// \file The limit of open files: each client costs a server one.
#pragma once

namespace atomix {

/// Raises the soft limit of this process to its hard limit. Shells and systemd set the soft one to
/// 1024 for programs that use select(), which this one does not.
void allow_all_open_files();

}  // namespace atomix
