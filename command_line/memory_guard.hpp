// SPDX-License-Identifier: Apache-2.0
/// \file Runs work that may need more memory than there is, so that its end can be reported.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

namespace atomix {

/// Returns the bytes that this process can get, by the host's free memory and its control
/// group.
[[nodiscard]] std::uint64_t available_memory();

/// Runs `work` in a child process, and returns its exit code. Returns nothing if it has used more
/// than `bytes`, an allocation has failed, or the kernel has killed it. Any other signal that ends
/// the child ends this process too. Requires: this process has one thread.
[[nodiscard]] std::optional<int> run_within_memory(
    std::uint64_t bytes, const std::function<int()>& work);

}  // namespace atomix
