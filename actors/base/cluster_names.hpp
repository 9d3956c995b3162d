// SPDX-License-Identifier: Apache-2.0
/// \file Checks that a server belongs to the cluster that a client names.
#pragma once

#include "actors/base/escaped_text.hpp"

#include <absl/status/status.h>
#include <absl/strings/str_cat.h>

#include <string>

namespace atomix::actors {

struct cluster_names {
  std::string name;
  std::string alias;  ///< empty: none
};

/// An empty `wanted` means any cluster.
[[nodiscard]] inline absl::Status check_wanted_cluster(
    const cluster_names& server, const std::string& wanted) {
  if (wanted.empty() || wanted == server.name || wanted == server.alias) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat(
          "this is cluster '",
          escaped(server.name),
          server.alias.empty() ? "" : absl::StrCat("' with the alias '", escaped(server.alias)),
          "', not '",
          escaped(wanted),
          "': check the client's servers and cluster name"));
}

}  // namespace atomix::actors
