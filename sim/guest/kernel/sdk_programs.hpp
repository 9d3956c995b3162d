// SPDX-License-Identifier: Apache-2.0
/// \file The library and the program that the open SDKs of Antithesis look for.
#pragma once

#include "sim/guest/kernel/node_state.hpp"

namespace atomix::guest {

inline constexpr const char* path_of_sdk_library = "/usr/lib/libvoidstar.so";
inline constexpr const char* path_of_stop_faults = "/dev/antithesis/stop_faults";

/// A static program does not see the library. It could not load it, and so uses the file for
/// assertions.
void mount_sdk_programs(node_state& node);

}  // namespace atomix::guest
