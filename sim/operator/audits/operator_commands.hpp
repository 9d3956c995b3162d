// SPDX-License-Identifier: Apache-2.0
/// \file The commands of an audit's operator. Each answer is compared with the committed log, or
/// with the disk, at the moment when it arrives.
#pragma once

#include "sim/operator/audits/disturbances.hpp"

namespace atomix::sim {

/// A few commands at random.
void give_commands(const audit_round& round);

/// `atomix snapshot take`.
void take_snapshot(audit_cluster& cluster, extra_server& server, prng& chance);
/// `atomix snapshot save`, `inspect` and `restore`.
void save_and_restore(const audit_round& round);

/// Fills a small quota or small disks, and makes room again. No other call may be under way.
void fill_cluster(audit_cluster& cluster, prng& chance);

}  // namespace atomix::sim
