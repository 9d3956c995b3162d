// SPDX-License-Identifier: Apache-2.0
/// \file Builds the tree of files that the guests of a node see.
#pragma once

#include "sim/guest/kernel/assertion_files.hpp"

#include <memory>

namespace atomix::guest {

/// Mounts all volumes of the node's setup, and returns the files for assertions among them.
[[nodiscard]] std::shared_ptr<assertion_files> mount_volumes(node_state& node);

}  // namespace atomix::guest
