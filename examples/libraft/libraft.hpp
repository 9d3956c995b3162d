// SPDX-License-Identifier: Apache-2.0
// libraft's header, which does not declare its linkage.
#pragma once

#include <cstdarg>
#include <cstddef>
#include <cstdio>

extern "C" {
#include <raft.h>
}
