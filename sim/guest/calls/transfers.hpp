// SPDX-License-Identifier: Apache-2.0
/// \file What the calls that read and write have in common with those that receive and send.
#pragma once

#include "sim/guest/calls/call_table.hpp"

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::guest {

/// An `iovec`.
struct buffer {
  address begin;
  word size;
};
using buffers = std::vector<buffer>;

[[nodiscard]] buffers buffers_at(const thread& t, address list, word count);
/// Returns how many bytes one call moves into or out of them at most.
[[nodiscard]] word size_of(const buffers& all);
[[nodiscard]] std::string gather(const thread& t, const buffers& all);
void scatter(const thread& t, const buffers& all, std::string_view bytes);

/// Returns a call that tries `attempt` until it has a result. It waits no longer than the file's
/// flags and time limit allow. Of the `flags` of `recv`, only MSG_DONTWAIT counts.
[[nodiscard]] waiting_call call_on(
    const thread& t,
    const open_file& file,
    bool reads,
    int flags,
    std::function<std::optional<word>()> attempt);

/// Takes the first bytes, and returns how many; nothing if the caller must wait.
using byte_sink = std::function<std::optional<word>(std::string_view)>;

/// Does what a blocking `send` does, with its `flags`: waits until `sink` has taken all bytes.
[[nodiscard]] word write_all(
    thread& t, const open_file& file, std::string bytes, int flags, byte_sink sink);

}  // namespace atomix::guest
