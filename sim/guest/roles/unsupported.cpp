// SPDX-License-Identifier: Apache-2.0
// For other processors than x86-64, and builds without the headers that guests need.
#include "sim/guest/base/frozen_guests.hpp"
#include "sim/guest/images/image.hpp"
#include "sim/guest/roles/guests.hpp"

#include <string>
#include <vector>

namespace atomix::guest {

std::string why_guests_are_unsupported() {
  return "this build has no guests. They need Linux on x86-64, and the packages libzydis-dev, "
         "libdw-dev and libarchive-dev when Atomix is built";
}

absl::StatusOr<image> unpack_image(const std::string& /*path*/, std::uint64_t /*bytes_max*/) {
  return absl::UnimplementedError(why_guests_are_unsupported());
}

absl::StatusOr<std::string> find_image(
    const std::string& /*name*/, const std::string& /*directory*/) {
  return absl::UnimplementedError(why_guests_are_unsupported());
}

absl::Status prepare_data(
    const role_settings& /*role*/,
    const std::vector<sim::user_node>& /*nodes*/,
    std::size_t /*node*/) {
  return absl::UnimplementedError(why_guests_are_unsupported());
}

absl::StatusOr<std::unique_ptr<frozen_guests>> freeze_guests() {
  return absl::UnimplementedError(why_guests_are_unsupported());
}

task<absl::Status> run_guest(context& /*node*/, const role_settings& /*role*/) {
  co_return absl::UnimplementedError(why_guests_are_unsupported());
}

}  // namespace atomix::guest
