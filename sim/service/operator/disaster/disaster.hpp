// SPDX-License-Identifier: Apache-2.0
/// \file The end of a run: the cluster is lost, and a new one begins from a backup or from the disk
/// of one member. The history of the run must have been checked before.
#pragma once

#include "sim/service/operator/context/operator_context.hpp"

namespace atomix::sim {

/// `backups` has the file at `backup_path`.
void restore_after_disaster(operator_context& context, const fault& f, disk& backups);

/// `image` is the disk that `replica` had at some time.
void recover_after_disaster(
    operator_context& context, const fault& f, std::size_t replica, const disk& image);

}  // namespace atomix::sim
