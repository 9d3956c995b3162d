// SPDX-License-Identifier: Apache-2.0
/// \file The JSON files that describe an image: OCI's, and those of `docker save`. All functions
/// throw `runtime_error`, with a sentence for the user.
#pragma once

#include "sim/guest/images/image.hpp"

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::guest {

struct image_layer {
  std::filesystem::path file;
  std::string name;               ///< in the image
  std::string digest;             ///< 64 hexadecimal digits
  bool is_digest_of_file = true;  ///< otherwise it is that of the uncompressed bytes
};

/// The files of the image for Linux on x86-64. The layers have not been checked.
struct image_layout {
  std::filesystem::path configuration;
  std::vector<image_layer> layers;  ///< the lowest first
};

/// `choice` is a name of one image, or "@" and its position from 0. Empty: there is only one.
[[nodiscard]] image_layout read_layout(
    const std::filesystem::path& directory, const std::string& choice);
/// Returns the names of the images in the text of index.json or manifest.json; none if it is
/// neither.
[[nodiscard]] std::vector<std::string> names_in_index(std::string_view text);
/// Tools add their default registry and tag to a name, or leave them out. This removes them.
[[nodiscard]] std::string short_name(std::string name);
/// Refuses the image unless the two digests are equal.
void check_digest(const std::string& name, const std::string& expected, const std::string& found);
/// Returns the image without its root.
[[nodiscard]] image read_configuration(const std::filesystem::path& file);

}  // namespace atomix::guest
