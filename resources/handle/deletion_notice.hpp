// SPDX-License-Identifier: Apache-2.0
/// \file When a resource is deleted, each session that has used it gets an empty event, after the
/// last events of the resource. It comes under another name, so that older clients ignore it.
#pragma once

#include <string>
#include <string_view>

namespace atomix::resources {

inline constexpr std::string_view deletion_mark{"\0deleted\0", 9};

[[nodiscard]] inline std::string deletion_notices_of(std::string_view resource) {
  return std::string{deletion_mark}.append(resource);
}

[[nodiscard]] inline bool is_deletion_notice(std::string_view resource, std::string_view event) {
  return event.empty() && resource.starts_with(deletion_mark);
}

}  // namespace atomix::resources
