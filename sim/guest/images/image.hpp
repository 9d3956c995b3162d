// SPDX-License-Identifier: Apache-2.0
/// \file Container images, unpacked once into the user's cache.
#pragma once

#include "sim/guest/base/credentials.hpp"

#include <absl/status/statusor.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace atomix::guest {

/// What is 0 or empty was not given.
struct image_health {
  std::vector<std::string> test;  ///< such as ["CMD", "true"]
  std::chrono::milliseconds interval{0};
  std::chrono::milliseconds timeout{0};
  std::chrono::milliseconds start_period{0};
  std::chrono::milliseconds start_interval{0};
  std::size_t retries = 0;
};

struct image {
  std::string root;  ///< the directory of the host with its files
  std::vector<std::string> entry_point;
  std::vector<std::string> arguments;
  std::map<std::string, std::string> environment;
  std::string working_directory;
  std::vector<std::string> volumes;
  std::string user;
  std::string stop_signal;
  image_health health;
  std::shared_ptr<const rights_table> rights;
};

/// Returns what `unpack_image` takes, for a name such as "redis:7". It looks in `directory`, which
/// may be empty, and then asks Docker and Podman. Errors: not_found, with the remedy.
[[nodiscard]] absl::StatusOr<std::string> find_image(
    const std::string& name, const std::string& directory);

/// `path` is an OCI layout or the output of `docker save`: a directory, or a tar file that may be
/// compressed. A colon and a name may follow, which choose one of its images.
/// Errors: invalid_argument – it is missing, damaged, for another processor, or unpacks
/// to more than `bytes_max`; or the cache cannot be written.
[[nodiscard]] absl::StatusOr<image> unpack_image(const std::string& path, std::uint64_t bytes_max);

}  // namespace atomix::guest
