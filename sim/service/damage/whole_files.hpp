// SPDX-License-Identifier: Apache-2.0
/// \file Reads and writes whole files of a data directory, on a disk without faults.
#pragma once

#include "sim/world/disk/disk.hpp"

#include "raft/base/ids.hpp"
#include "raft/base/prng.hpp"

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::sim {

[[nodiscard]] std::string data_path(const std::string& name);
/// Empty if there is no data directory.
[[nodiscard]] std::vector<std::string> data_files(disk& media);
/// Empty if there is no such file.
[[nodiscard]] std::string read_data_file(disk& media, const std::string& name);
/// Returns the name of the first segment of the log, if the second one begins at `index` or before.
/// Otherwise empty.
[[nodiscard]] std::string segment_before(disk& media, index_t index);
/// Creates or replaces the file.
void write_data_file(disk& media, const std::string& name, std::string_view bytes);

[[nodiscard]] std::string random_bytes(prng& rng, std::size_t size);
/// Flips a bit, or overwrites a sector, among the first `end` bytes. That may change nothing.
/// Returns a description. Requires: 0 < end <= bytes.size().
std::string alter_bytes(std::string& bytes, std::size_t end, prng& rng);

}  // namespace atomix::sim
