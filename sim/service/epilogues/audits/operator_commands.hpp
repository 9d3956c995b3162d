// SPDX-License-Identifier: Apache-2.0
/// \file The commands of an audit's operator. Each answer is compared with the committed log, or
/// with the disk, at the moment when it arrives.
#pragma once

#include "sim/service/epilogues/audits/disturbances.hpp"

namespace atomix::sim {

/// Gives a few random commands.
void give_commands(const audit_round& round);

/// Does what `atomix snapshot take` does.
void take_snapshot(audit_cluster& cluster, extra_server& server, prng& rng);
/// Does what `atomix snapshot save`, `inspect` and `restore` do.
void save_and_restore(const audit_round& round);

}  // namespace atomix::sim
