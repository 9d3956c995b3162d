// SPDX-License-Identifier: Apache-2.0
/// \file Container images, unpacked once into the user's cache.
#pragma once

#include <absl/status/statusor.h>

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace atomix::guest {

struct image {
  std::string root;  ///< the directory of the host with its files
  std::vector<std::string> entry_point;
  std::vector<std::string> arguments;
  std::map<std::string, std::string> environment;
  std::string working_directory;
  std::vector<std::string> volumes;
};

/// `path` is an OCI layout or the output of `docker save`: a directory, or a tar file that may be
/// compressed. A colon and a name may follow, which choose one of its images.
/// Errors: invalid_argument – it is missing, damaged, for another processor, or unpacks
/// to more than `bytes_max`; or the cache cannot be written.
[[nodiscard]] absl::StatusOr<image> unpack_image(const std::string& path, std::uint64_t bytes_max);

}  // namespace atomix::guest
