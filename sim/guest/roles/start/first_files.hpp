// SPDX-License-Identifier: Apache-2.0
/// \file The files with which the disks of a node begin. As in a container, a writable directory
/// begins with the files that the root has there.
#pragma once

#include "sim/guest/kernel/kernel_setup.hpp"
#include "sim/guest/settings/role_settings.hpp"

namespace atomix::guest {

/// Gives `disk` the volumes, the role's `data`, and the directories that lead to mounts.
/// Throws `filesystem_error`.
void load_first_files(const role_settings& role, const kernel_setup& setup, sim::disk& disk);
/// Fills the scratch disk of the setup if it is new, and each shared volume that is.
/// Throws `tracing_error`.
void load_temporary_and_shared_files(const kernel_setup& setup);

}  // namespace atomix::guest
