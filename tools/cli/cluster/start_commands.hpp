// SPDX-License-Identifier: Apache-2.0
/// \file What `snapshot restore` and `recover` tell the operator to do next.
#pragma once

#include <string>
#include <vector>

namespace atomix::tools {

struct first_member {
  std::string name;
  std::string address;  ///< empty: unknown
  std::string directory;
  std::string cluster_name;
  std::vector<std::string> missing_features;  ///< active features that `atomix server` lacks
  /// The other servers of its list, as NAME=HOST:PORT. An unknown part is left as that placeholder.
  std::vector<std::string> others;
};

/// Returns instructions with two POSIX shell commands, each on its own line: one starts the member,
/// the other starts a member that joins it. If features are missing, it shows the `replica_options`
/// for another program instead.
[[nodiscard]] std::string start_commands(const first_member& member);

/// Returns a message that names the missing `features`. Requires: there is at least one.
[[nodiscard]] std::string missing_features_text(const std::vector<std::string>& features);

}  // namespace atomix::tools
