// SPDX-License-Identifier: Apache-2.0
/// \file The JSON files that describe an image: OCI's, and those of `docker save`. All functions
/// throw `runtime_error`, with a sentence for the user.
#pragma once

#include "sim/guest/images/image.hpp"

#include <filesystem>
#include <string>
#include <vector>

namespace atomix::guest {

/// The files of the image for Linux on x86-64. They match their digests.
struct image_layout {
  std::filesystem::path configuration;
  std::vector<std::filesystem::path> layers;  ///< the lowest first
};

/// Returns the file that names all others in the directory of an image.
[[nodiscard]] std::filesystem::path index_of(const std::filesystem::path& directory);
[[nodiscard]] image_layout read_layout(const std::filesystem::path& directory);
/// Returns the image without its root.
[[nodiscard]] image read_configuration(const std::filesystem::path& file);
/// Returns 64 hexadecimal digits.
[[nodiscard]] std::string sha256_of(const std::filesystem::path& file);

}  // namespace atomix::guest
