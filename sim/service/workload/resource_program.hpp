// SPDX-License-Identifier: Apache-2.0
/// \file The built-in client programs. They make the calls that generators draw, on one resource or
/// on all.
#pragma once

#include "sim/service/resources/resource_type.hpp"
#include "sim/service/workload/workload.hpp"

#include <memory>

namespace atomix::sim {

/// Returns a program for one resource that all clients share. It only makes calls that a model of
/// the checker understands.
[[nodiscard]] std::unique_ptr<program> make_resource_program(
    const resource_type& type, program_parts parts, client_holdings& holdings);

/// Returns a program for one resource of each type. It makes every kind of call, and also deletes
/// resources, opens them as the wrong type, subscribes to them, and ends its session.
[[nodiscard]] std::unique_ptr<program> make_various_program(
    program_parts parts, client_holdings& holdings);

}  // namespace atomix::sim
