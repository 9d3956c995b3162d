// SPDX-License-Identifier: Apache-2.0
/// \file What one search hands to the next, in the directory of `search_options::corpus`.
#pragma once

#include "sim/testing/search/atlas.hpp"
#include "sim/testing/search/corpus.hpp"

#include <absl/status/statusor.h>

#include <cstdint>
#include <filesystem>

namespace atomix::testing {

struct search_memory {
  stored_places places;
  corpus kept;
  /// A hash of how scenarios are drawn. With another one, the kept runs may have faults that the
  /// system does not allow any more.
  std::uint32_t drawing = 0;
  std::uint64_t used_seeds = 0;     ///< the next search skips so many
  std::uint64_t skipped_seeds = 0;  ///< the `used_seeds` of the memory from which the search began

  /// Adds what another search has learnt. If that has another `drawing`, only its kept runs stay.
  void join(const search_memory& other);
};

[[nodiscard]] bool has_corpus_file(const std::filesystem::path& directory);
/// Returns an empty memory if there is no file. Errors: invalid_argument, with the remedy.
[[nodiscard]] absl::StatusOr<search_memory> read_corpus_file(
    const std::filesystem::path& directory);
/// Creates the directory, and replaces the file at once. Errors: those of the file system.
[[nodiscard]] absl::Status write_corpus_file(
    const search_memory& memory, const std::filesystem::path& directory);

}  // namespace atomix::testing
