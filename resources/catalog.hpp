// SPDX-License-Identifier: Apache-2.0
/// \file The list of resource types. A new one is its directory and one line here: CMake reads the
/// names from it and finds the files.
#pragma once

#include "resources/machines.hpp"

namespace atomix::resources {

template <class... Machines>
struct type_list {};

// One type per line, so that additions do not conflict.
// clang-format off
using catalog = type_list<
    value::machine,
    counter::machine,
    map::machine,
    lock::machine,
    election::machine,
    set::machine,
    group::machine,
    topic::machine,
    tasks::machine,
    queue::machine,
    multimap::machine,
    bus::machine,
    semaphore::machine,
    shared_lock::machine,
    barrier::machine,
    store::machine>;
// clang-format on

}  // namespace atomix::resources
