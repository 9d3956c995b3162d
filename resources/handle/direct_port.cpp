// SPDX-License-Identifier: Apache-2.0
#include "resources/handle/direct_port.hpp"

#include "resources/handle/port_registry.hpp"

namespace atomix {

direct_port::direct_port(std::uint64_t seed)
    : registry_(std::make_shared<resources::port_registry>(seed)) {}

}  // namespace atomix
