// SPDX-License-Identifier: Apache-2.0
/// \file The metrics of a server, in the text format of Prometheus.
#pragma once

#include "actors/health/cluster_health.hpp"
#include "server/admin/disk_forecast.hpp"

#include <optional>
#include <string>

namespace atomix::server {

/// Returns the metrics of the member, of this process, and of the disk of its data `directory`.
/// Only a leader has `health`.
[[nodiscard]] std::string metrics_text(
    const member_status& s,
    const std::optional<actors::cluster_health>& health,
    const std::string& directory,
    disk_forecast& forecast);

}  // namespace atomix::server
