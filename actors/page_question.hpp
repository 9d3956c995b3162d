// SPDX-License-Identifier: Apache-2.0
/// \file A member asks the leader for what its web page shows: only the leader knows the labels.
#pragma once

#include "actors/client.hpp"

#include <optional>
#include <string>

namespace atomix::actors {

/// Fetches the cluster's overview from the leader, like `client::overview_of`, but with the access
/// rights of `reader`: see `status_scope`.
/// Errors: also failed_precondition – the leader does not accept `tls` as a member's
///         certificate.
[[nodiscard]] absl::StatusOr<member_status> overview_for_page(
    const std::string& leader,
    const std::optional<std::string>& reader,
    std::chrono::milliseconds timeout,
    const tls_options& tls);

}  // namespace atomix::actors
