// SPDX-License-Identifier: Apache-2.0
/// \file Checks the names of clusters and members.
#pragma once

#include "raft/base/utf8.hpp"

#include <absl/status/status.h>
#include <absl/strings/escaping.h>
#include <absl/strings/str_cat.h>

#include <string>

namespace atomix::actors {

/// Names must be UTF-8, because they are sent as Protobuf strings. `what` is "cluster" or "member".
[[nodiscard]] inline absl::Status check_name(const char* what, const std::string& name) {
  if (is_utf8(name)) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrCat(
          "the name of the ",
          what,
          " '",
          absl::CHexEscape(name),
          "' is not UTF-8: write it in a terminal or file that uses UTF-8, or with ASCII letters "
          "only"));
}

}  // namespace atomix::actors
