// SPDX-License-Identifier: Apache-2.0
/// \file What the node does about damaged files: it sends no damaged entry, and keeps the note with
/// which a damaged member finds its cluster again.
#pragma once

#include "actors/node/node.hpp"

#include <vector>

namespace atomix::actors {

/// Gives recovered entries their own copy of the data, and drops the appends that have a damaged
/// one. To the core, such an append is lost on the way.
void check_mapped_entries(node_self self, std::vector<raft::outbound>& messages);
/// Frees the checksums of entries that neither the core nor the applier holds any more.
void forget_mapped_entries(node_self self);
/// Starts again as a damaged member, if the others can go on without this one.
void on_repair_impossible(node_self self, const repair_impossible& in);
/// For an applicant: see actors/assembly/rejoining.hpp.
void await_admission(node_self self, const peer_messages& in);
/// Call it when the members may have changed.
void note_cluster(node_self self);

}  // namespace atomix::actors
