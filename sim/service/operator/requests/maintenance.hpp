// SPDX-License-Identifier: Apache-2.0
/// \file A drill after the faults: transfers, removals and replacements in a healthy cluster. Each
/// must succeed, and wrong requests must be refused and change nothing.
#pragma once

#include "sim/service/operator/requests/member_changes.hpp"

namespace atomix::sim {

/// Lets the world run.
void do_maintenance(
    operator_context& context, admin_client& admin, member_changes& changes, const fault& f);

}  // namespace atomix::sim
