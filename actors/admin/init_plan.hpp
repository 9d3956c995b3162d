// SPDX-License-Identifier: Apache-2.0
/// \file What `atomix init` concludes from the answers of the servers. Pure.
#pragma once

#include "net/wire.pb.h"

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <map>
#include <string>
#include <vector>

namespace atomix::actors {

/// By the address that was asked.
using init_answers = std::map<std::string, absl::StatusOr<wire::InitState>>;

struct init_plan {
  bool has_leader = false;  ///< the cluster exists, so nothing is to be done
  /// Why no cluster may be created now. Unavailable: that may pass.
  absl::Status obstacle = {};
  std::vector<std::string> to_ask = {};    ///< addresses of listed members that were not asked yet
  std::vector<std::string> to_order = {};  ///< all listed members, if each has answered as empty
};

/// Requires: there is an answer.
[[nodiscard]] init_plan plan_init(const init_answers& given);

}  // namespace atomix::actors
