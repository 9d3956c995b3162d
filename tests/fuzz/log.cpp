// SPDX-License-Identifier: Apache-2.0
// The log of a member, whatever the files hold: it is recovered, and goes on, or it is refused.
#include "raft/storage/log.hpp"

#include "raft/core/core.hpp"
#include "raft/core/message_check.hpp"
#include "raft/storage/directory/identity.hpp"

#include <map>
#include <string>
#include <vector>

#include "tests/fuzz/data_directory.hpp"
#include "tests/fuzz/segments.hpp"
#include "tests/fuzz/target.hpp"

namespace {

using namespace atomix;

raft::log_options small_segments() {
  raft::log_options o;
  o.directory = fuzz::directory;
  o.cluster = "c";
  o.node = "n1";
  o.fresh_uuid = fuzz::uuid;
  o.segment_bytes = fuzz::segment_bytes;
  return o;
}

std::unique_ptr<sim::disk> disk_with(const std::vector<std::string>& segments) {
  std::map<std::string, std::string> files;
  for (std::size_t i = 0; i < segments.size(); ++i)
    files[raft::segment_name(i + 1)] = segments[i];
  auto disk = fuzz::disk_with(files);
  const raft::identity owner{"c", "n1", std::string{fuzz::uuid}};
  ATOMIX_CHECK(
      raft::write_identity(*disk, fuzz::directory, owner, true).ok(), "a fresh disk takes files");
  return disk;
}

/// A node starts from it, and lives until it asks for votes.
void start_node(const raft::recovered_state& recovered) {
  raft::options o;
  o.self = node_id{1};
  o.initial.voters = {node_id{1}, node_id{2}, node_id{3}};
  raft::core core{o, recovered};
  for (std::uint64_t now = 0; now < 2 * o.election_ticks; ++now)
    (void)core.step(raft::tick{now * o.tick_ms, 1});
}

raft::recovered_state open_and_append(sim::disk& disk) {
  raft::opened_log found;
  const auto log = raft::log::open(disk, small_segments(), found);
  if (!log.ok()) return {};
  if (!raft::check_recovered(found.recovered).ok()) return {};  // a replica does not start
  start_node(found.recovered);
  raft::entry next;
  if (!found.recovered.entries.empty()) next.id = found.recovered.entries.back().id;
  next.id = {std::max(next.id.term, term_t{1}), next.id.index.next()};
  const raft::save_batch batch{true, {next.id.term, node_id{1}}, {next}};
  ATOMIX_CHECK((*log)->append({&batch, 1}).ok(), "a log that was recovered goes on");
  found.recovered.entries.push_back(next);
  found.recovered.state = batch.state;
  return std::move(found.recovered);
}

void run(const std::vector<std::string>& segments) {
  const auto disk = disk_with(segments);
  (void)raft::verify_log(*disk, fuzz::directory);
  const raft::recovered_state before = open_and_append(*disk);
  if (before.entries.empty()) return;
  disk->complete_syncs();
  disk->crash();
  raft::opened_log found;
  ATOMIX_CHECK(
      raft::log::open(*disk, small_segments(), found).ok(), "what was recovered once stays so");
  ATOMIX_CHECK(
      found.recovered.entries == before.entries && found.recovered.state == before.state,
      "what was appended survives a power cut");
}

}  // namespace

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  std::vector<std::string> segments = fuzz::cut_into_segments(fuzz::text_of(data, size));
  run(segments);
  for (std::size_t i = 0; i < segments.size(); ++i)
    fuzz::repair_checksums(segments[i], i + 1);
  run(segments);
  return 0;
}
