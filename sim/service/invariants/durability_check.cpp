// SPDX-License-Identifier: Apache-2.0
#include "sim/service/invariants/durability_check.hpp"

#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/invariants/majorities.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>

namespace atomix::sim {
namespace {

bool holds_entry(const raft::recovered_state& kept, const raft::entry_id& id) {
  // Entries that a snapshot covers were committed, so no other entry can be at that index.
  if (id.index <= kept.start.id.index) return true;
  const raft::entry* const found = kept.find(id.index);
  return found != nullptr && found->id == id;
}

}  // namespace

bool durability_check::recover(node& n) {
  if (n.read_version == n.media->media_version()) return true;
  auto log = recover_copy(*n.media);
  if (!log.ok()) {
    findings_.add("recovery", "its disk cannot be read: " + log.status().ToString(), n.name);
    return false;
  }
  n.read_version = n.media->media_version();
  n.kept = std::move(log->recovered);
  return true;
}

bool durability_check::look_at(node_id id) {
  node& n = nodes_.at(id);
  count_case(conditional::durable_disk, n.lacks_file);
  if (n.lacks_file) return true;
  if (!recover(n)) return false;
  const std::string forgotten = given_.of(id).forgotten_by(
      n.kept.state, [&](const raft::entry_id& entry) { return holds_entry(n.kept, entry); });
  if (!forgotten.empty())
    findings_.add("votes and acknowledgements are durable", "its disk lacks " + forgotten, n.name);
  return true;
}

void durability_check::check(const raft::entry_id& last, const raft::configuration& members) {
  std::set<node_id> holding;
  std::string without;
  for (auto& [id, n] : nodes_) {
    if (!look_at(id)) return;
    if (n.lacks_file || holds_entry(n.kept, last)) {
      holding.insert(id);
    } else {
      absl::StrAppend(&without, without.empty() ? "" : ", ", n.name);
    }
  }
  check_majority(holding, members, last, without);
}

void durability_check::check_contents(
    const std::vector<committed_entry>& log, const raft::configuration& members) {
  std::vector<std::set<node_id>> holding(log.size());
  for (auto& [id, n] : nodes_) {
    if (!n.lacks_file && !recover(n)) return;
    for (std::size_t i = 0; i < log.size(); ++i) {
      const index_t index = log[i].entry.id.index;
      const raft::entry* const kept = n.kept.find(index);
      // The content of snapshots is compared elsewhere, whenever a node starts from one.
      const bool is_in_snapshot = index <= n.kept.start.id.index;
      if (n.lacks_file || is_in_snapshot || (kept != nullptr && *kept == log[i].entry))
        holding[i].insert(id);
    }
  }
  for (std::size_t i = 0; i < log.size() && findings_.empty(); ++i)
    check_majority(holding[i], members, log[i].entry.id, "the others");
}

void durability_check::check_majority(
    const std::set<node_id>& holding,
    const raft::configuration& members,
    const raft::entry_id& what,
    const std::string& without) {
  if (members.voters.empty()) return;
  if (is_majority(members, [&holding](node_id id) { return holding.contains(id); })) return;
  findings_.add(
      "committed entries are durable",
      absl::StrFormat(
          "term %d index %d is committed, but only %d of %d disks have it",
          what.term.value(),
          what.index.value(),
          holding.size(),
          members.voters.size()),
      without);
}

}  // namespace atomix::sim
