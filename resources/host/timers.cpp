// SPDX-License-Identifier: Apache-2.0
#include "resources/host/timers.hpp"

namespace atomix::resources {

timers::~timers() = default;

}  // namespace atomix::resources
