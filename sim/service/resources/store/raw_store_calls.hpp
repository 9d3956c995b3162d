// SPDX-License-Identifier: Apache-2.0
/// \file Single operations of a store with random fields, also those that its handle does not set.
#pragma once

#include "sim/service/resources/store/store_draws.hpp"

#include "resources/store/remote.hpp"

#include <cstdint>

namespace atomix::sim {

/// Sends one random operation. `done` gets the store's revision.
void send_drawn_operation(
    const resources::store::remote& to,
    prng& rng,
    const store_draws::terms& near,
    const resources::store::receiver<std::int64_t>& done);
/// Like `send_drawn_operation`, but most operations are parts of imports.
void send_drawn_operation_to_copy(
    const resources::store::remote& to,
    prng& rng,
    const store_draws::terms& near,
    const resources::store::receiver<std::int64_t>& done);

}  // namespace atomix::sim
