// SPDX-License-Identifier: Apache-2.0
/// \file `testing::task` is `atomix::task`.
#pragma once

#include "actors/program/task.hpp"

namespace atomix::testing {

using atomix::task;  // NOLINT(misc-unused-using-decls)

}  // namespace atomix::testing
