// SPDX-License-Identifier: Apache-2.0
/// \file A running etcd as the source of an import.
#pragma once

#include <memory>

#include "tools/cli/import/etcd_gateway.hpp"
#include "tools/cli/import/etcd_source.hpp"

namespace atomix::tools::etcd_import {

/// The source has the revision that etcd has now. Errors, also of its calls: unavailable.
[[nodiscard]] absl::StatusOr<std::unique_ptr<etcd_source>> open_server(const etcd_address& address);

}  // namespace atomix::tools::etcd_import
