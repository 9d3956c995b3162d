// SPDX-License-Identifier: Apache-2.0
// The programs of the three roles, and their messages in words.
#pragma once

#include <atomix/context.hpp>

#include <string>
#include <string_view>

#include "variant.hpp"

namespace libraft_example {

// One libraft instance with a register.
atomix::task<absl::Status> serve(atomix::context& c, variant kind);
// Reads and writes the register until it is stopped.
atomix::task<absl::Status> use(atomix::context& c);
// Fails unless a write and a read succeed.
atomix::task<absl::Status> check_recovery(atomix::context& c);

std::string describe(std::string_view bytes);

}  // namespace libraft_example
