// SPDX-License-Identifier: Apache-2.0
/// \file The call `Snapshot`: it passes on a backup of the whole cluster, from this member.
#pragma once

#include "server/etcd/backend.hpp"

namespace atomix::server::etcd {

/// Requires: the cluster has `dial_member`.
[[nodiscard]] std::shared_ptr<call_handler> open_backup(backend& cluster, call& c);

}  // namespace atomix::server::etcd
