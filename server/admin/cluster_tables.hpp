// SPDX-License-Identifier: Apache-2.0
/// \file The tables of an overview with the numbers of resources, sessions, space and versions.
#pragma once

#include "server/admin/overview.hpp"

namespace atomix::server {

/// Returns the row of one session. `atomix session list` prints the same row.
[[nodiscard]] record session_row(const session_info& session);

/// Adds the tables to `view`. `resources` is a status that includes the holders.
void add_cluster_tables(
    const actors::member_answers& members, const member_status& resources, overview& view);

}  // namespace atomix::server
