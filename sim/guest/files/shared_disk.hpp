// SPDX-License-Identifier: Apache-2.0
/// \file The disk with the volumes that several nodes share. It has no faults, and no power cut
/// hits it.
#pragma once

#include "sim/guest/files/lock_table.hpp"
#include "sim/guest/files/stored_volume.hpp"

#include <absl/strings/str_cat.h>

#include <memory>
#include <string>

namespace atomix::guest {

/// It outlives the kernels that use it.
struct shared_disk {
  [[nodiscard]] static std::string directory_of(const std::string& volume) {
    return absl::StrCat("/", number_of_path(volume));
  }

  sim::disk media{prng{0}};
  guest_clock clock;  ///< that of the node which runs
  kernel_rules rules;
  std::shared_ptr<stored_disk> files =
      std::make_shared<stored_disk>(disk_access{media, media, clock, rules, shared_device});
  lock_table locks;
};

}  // namespace atomix::guest
