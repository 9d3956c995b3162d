// SPDX-License-Identifier: Apache-2.0
/// \file The resources of a cluster as tables of the overview, one for each type.
#pragma once

#include "server/admin/overview.hpp"

namespace atomix::server {

/// Adds a table for each built-in type, also if it is empty, and "others" for users' types. Says in
/// the summary where the list of a type was cut.
void add_resource_tables(const member_status& from, overview& view);

}  // namespace atomix::server
