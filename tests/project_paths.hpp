// SPDX-License-Identifier: Apache-2.0
/// \file Where a test finds files of the project. No path is compiled in, so that all checkouts
/// share their entries in the compiler's cache.
#pragma once

#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <string>

namespace atomix {

/// The directory of the running test program.
inline std::filesystem::path program_directory() {
  return std::filesystem::read_symlink("/proc/self/exe").parent_path();
}

/// The root of the sources. tests/CMakeLists.txt writes it into a file above the test programs.
inline std::filesystem::path source_directory() {
  for (auto above = program_directory(); above.has_relative_path(); above = above.parent_path()) {
    std::ifstream file{above / "source_directory.txt"};
    if (std::string path; std::getline(file, path)) return path;
  }
  throw std::runtime_error{"this test must run from its build directory, to find the sources"};
}

}  // namespace atomix
