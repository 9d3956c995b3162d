// SPDX-License-Identifier: Apache-2.0
// The snapshot keeper alone: which snapshots it keeps.
#include "actors/snapshots/snapshot_keeper.hpp"

#include "sim/world/disk/disk.hpp"
#include "sim/world/disk/disk_worker.hpp"
#include "sim/world/engine/process.hpp"

#include "net/wire.pb.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

namespace atomix::actors::snapshot_keeper_test {
namespace {

raft::entry_id write_snapshot(sim::disk& media, const std::string& directory, std::uint64_t index) {
  encoded_snapshot state;
  state.start.id = {term_t{1}, index_t{index}};
  EXPECT_TRUE(*snapshot_writing(media, directory, state, true).write_next());
  return state.start.id;
}

/// Returns the frame in which the leader sends all of such a snapshot.
net::frame frame_of_snapshot(std::uint64_t index) {
  sim::disk media{prng{1}};
  EXPECT_TRUE(media.make_directory("leader").ok());
  const index_t last = write_snapshot(media, "leader", index).index;
  const auto file = media.open("leader/" + raft::snapshot_name(last), raft::open_mode::existing);
  wire::SnapshotPart part;
  part.set_index(index);
  part.set_size(file.value()->size().value());
  part.set_part_bytes(static_cast<std::uint32_t>(part.size()));
  part.set_data(file.value()->read(0, part.size()).value());
  return {net::frame_type::snapshot_part, shared_bytes{part.SerializeAsString()}};
}

// A deposed leader may have fetched a newer snapshot than the one that it must install.
TEST(snapshot_keeper, an_installed_snapshot_stays_as_the_fallback_of_a_newer_one) {
  constexpr node_id leader{2};
  sim::world at{1};
  sim::process life{at, "n1", sim::local_clock{}};
  sim::disk media{prng{1}};
  sim::disk_manner manner;
  sim::disk_worker worker{at, life.id(), media, manner};
  snapshot_keeper_parts parts;
  parts.directory = "data";
  ASSERT_TRUE(media.make_directory(parts.directory).ok());
  parts.older = write_snapshot(media, parts.directory, 2);
  parts.newest = write_snapshot(media, parts.directory, 9);
  const world around{nullptr, &media, &worker, 1, [](severity, const std::string&) {}};
  const snapshots_actor keeper = life.system().spawn(snapshot_keeper, around, parts);

  caf::anon_send(keeper, snapshot_wanted{leader});
  // The first answer names the snapshot, and the second one brings its data.
  caf::anon_send(keeper, snapshot_said{leader, frame_of_snapshot(5)});
  caf::anon_send(keeper, snapshot_said{leader, frame_of_snapshot(5)});
  at.run_until(sim::second);
  life.kill();

  const std::vector<index_t> kept = raft::snapshots_among(media.list(parts.directory).value());
  EXPECT_EQ(kept, (std::vector{index_t{9}, index_t{5}}));
}

}  // namespace
}  // namespace atomix::actors::snapshot_keeper_test
