// SPDX-License-Identifier: Apache-2.0
/// \file The program "lists": Jepsen's list-append on a store, through our client and through
/// etcd's port. The run checks that its transactions are strict-serializable.
#pragma once

#include "sim/service/workload/workload.hpp"

#include <memory>

namespace atomix::simulated_etcd {

inline constexpr const char* list_program_name = "lists";

[[nodiscard]] std::unique_ptr<sim::program> make_list_program(sim::program_parts parts);

/// Adds list-append on a store to some runs. Call it before any run.
void add_list_program();

}  // namespace atomix::simulated_etcd
