// SPDX-License-Identifier: Apache-2.0
/// \file What `snapshot restore` and `recover` tell the operator to do next.
#pragma once

#include <string>

namespace atomix::tools {

struct first_member {
  std::string name;
  std::string address;  ///< empty: unknown
  std::string directory;
  std::string cluster_name;
};

/// Sentences, and between them two commands for a POSIX shell, each on its own line: one starts the
/// member, the other starts a member that joins it.
[[nodiscard]] std::string start_commands(const first_member& member);

}  // namespace atomix::tools
