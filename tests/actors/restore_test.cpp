// SPDX-License-Identifier: Apache-2.0
// Restore and recovery on the simulated disk: interrupted anywhere, and repeated.
#include "actors/assembly/replica_actors.hpp"
#include "actors/assembly/snapshot_backup.hpp"
#include "actors/surviving_directory.hpp"
#include "sim/world/disk/disk.hpp"

#include "instrumentation/planted.hpp"
#include "raft/base/crc32c.hpp"
#include "raft/core/configuration.hpp"
#include "raft/storage/log.hpp"
#include "raft/storage/snapshots/snapshot_file.hpp"
#include "raft/storage/snapshots/snapshot_stream.hpp"

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <vector>

namespace atomix::actors::restore_test {
namespace {

constexpr const char* directory = "data";
constexpr index_t first_index{1000};

raft::log_options member_options() {
  raft::log_options o;
  o.directory = directory;
  o.cluster = "c";
  o.node = "n1";
  o.fresh_uuid = uuid_of(1, 1);
  o.segment_bytes = 4096;
  return o;
}

/// What a member would do with the directory.
std::string start_from(raft::file_system& files) {
  raft::opened_log found;
  const auto log = raft::log::open(files, member_options(), found);
  if (!log.ok()) {
    const std::string why{log.status().message()};
    return why.contains("Repeat the") ? "asks to repeat" : why;
  }
  if (found.recovered.start.id.index == first_index) return "new cluster";
  return found.recovered.entries.empty() ? "empty" : "old cluster";
}

std::string bytes_of(raft::file_system& files, const std::string& path) {
  return files.open(path, raft::open_mode::existing).value()->read(0, 1U << 30U).value();
}

void write_backup(raft::file_system& files, std::size_t size) {
  ASSERT_TRUE(files.make_directory("backups").ok() && files.sync_directory(".").ok());
  const raft::log_start start{{term_t{2}, index_t{7}}, {}, {}, {}};
  const auto writer = raft::snapshot_writer::create(files, "backups/b", start, true).value();
  ASSERT_TRUE(writer->add(std::string(size, 'x')).ok());
  ASSERT_TRUE(writer->finish().ok());
}

struct restore : testing::Test {
  sim::disk backups{prng{1}};

  restore() { write_backup(backups, 10'000); }
  ~restore() override { plant(bug::none); }

  absl::Status restore_to(sim::disk& media) {
    const restored_member as{
        directory, "c", "n1", "a:1", uuid_of(1, 1), uuid_of(2, 2), first_index};
    return restore_snapshot(backups, "backups/b", media, as);
  }
  /// What the directory does after each of many power cuts. Those that left no file do not count.
  std::set<std::string> outcomes_of_power_cuts() {
    std::set<std::string> outcomes;
    for (std::uint64_t seed = 0; seed < 120; ++seed) {
      sim::disk media{prng{seed}};
      EXPECT_TRUE(restore_to(media).ok());
      media.crash();
      if (seed % 2 == 1 && restore_to(media).ok()) media.crash();
      if (media.list(directory).value_or(std::vector<std::string>{}).empty()) continue;
      const std::string outcome = start_from(media);
      outcomes.insert(outcome);
      if (outcome != "asks to repeat") continue;
      EXPECT_TRUE(restore_to(media).ok()) << seed;
      EXPECT_EQ(start_from(media), "new cluster") << seed;
    }
    return outcomes;
  }
};

TEST_F(restore, never_starts_empty_after_a_power_cut) {
  EXPECT_EQ(outcomes_of_power_cuts(), (std::set<std::string>{"asks to repeat", "new cluster"}));
}

TEST_F(restore, starts_empty_with_the_planted_bug) {
  plant(bug::unfinished_restore_starts);
  EXPECT_TRUE(outcomes_of_power_cuts().contains("empty"));
}

TEST_F(restore, can_be_repeated_after_any_write_or_sync_has_failed) {
  for (const auto fail : {&sim::disk::fail_next_write, &sim::disk::fail_next_sync}) {
    std::size_t after = 0;
    for (;; ++after) {
      sim::disk media{prng{after}};
      (media.*fail)(absl::ResourceExhaustedError("full"), after);
      if (restore_to(media).ok()) break;
      EXPECT_EQ(start_from(media), "asks to repeat") << after;
      EXPECT_TRUE(restore_to(media).ok()) << after;
      EXPECT_EQ(start_from(media), "new cluster") << after;
    }
    EXPECT_GE(after, 4U);
  }
}

TEST_F(restore, never_replaces_a_directory_that_was_in_use) {
  sim::disk media{prng{1}};
  ASSERT_TRUE(restore_to(media).ok());
  raft::opened_log found;
  raft::save_batch vote;
  vote.state_changed = true;
  vote.state.term = term_t{3};
  ASSERT_TRUE(raft::log::open(media, member_options(), found).value()->append({&vote, 1}).ok());
  for (const std::string& name : {raft::snapshot_name(first_index), std::string{"identity"}}) {
    ASSERT_TRUE(media.remove("data/" + name).ok());
    EXPECT_TRUE(absl::IsAlreadyExists(restore_to(media))) << name;
  }
}

TEST_F(restore, ignores_a_name_that_an_older_program_has_carried_into_another_cluster) {
  const auto written = [this](const raft::log_start& start) {
    EXPECT_TRUE(
        raft::snapshot_writer::create(backups, "backups/n", start, true).value()->finish().ok());
    return raft::check_snapshot(backups, "backups/n").value().start;
  };
  const std::string uuid = uuid_of(1, 1);
  raft::log_start start{{term_t{2}, index_t{7}}, {}, index_t{1}, {}, "production"};
  start.members = cluster_of_one({}, uuid_of(3, 3), id_of(uuid), {uuid, "n1", "a:1"}, {});
  EXPECT_EQ(written(start), start);
  // An older program sees the name as a limit.
  start.cluster_name.clear();
  start.members.limits["cluster name production"] = crc32c(start.members.cluster);
  EXPECT_EQ(written(start).cluster_name, "production");
  start.members.cluster = uuid_of(4, 4);
  EXPECT_EQ(written(start).cluster_name, "");
}

void write_old_log(sim::disk& media) {
  raft::save_batch batch;
  batch.state_changed = true;
  batch.state.term = term_t{1};
  const std::string uuid = uuid_of(1, 1);
  const auto members = cluster_of_one({}, uuid_of(3, 3), id_of(uuid), {uuid, "n1", "a:1"}, {});
  const shared_bytes data{raft::encode(members)};
  batch.entries.push_back({{term_t{1}, index_t{1}}, raft::entry_kind::configuration, {}, data});
  raft::opened_log found;
  ASSERT_TRUE(raft::log::open(media, member_options(), found).value()->append({&batch, 1}).ok());
  media.complete_syncs();
}

absl::Status recover_on(sim::disk& media) {
  const recovered_cluster as{uuid_of(2, 2), first_index};
  return recover_directory(media, directory, resources::builtin_machines(), as);
}

TEST(recovery, can_be_repeated_after_a_power_cut_and_gives_the_same_bytes) {
  std::set<std::string> outcomes;
  std::set<std::string> snapshots;
  for (std::uint64_t seed = 0; seed < 60; ++seed) {
    sim::disk media{prng{seed}};
    write_old_log(media);
    ASSERT_EQ(recover_on(media), absl::OkStatus());
    media.crash();
    const std::string outcome = start_from(media);
    outcomes.insert(outcome);
    EXPECT_EQ(recover_on(media).ok(), outcome != "new cluster") << seed;
    EXPECT_EQ(start_from(media), "new cluster") << seed;
    snapshots.insert(bytes_of(media, "data/" + raft::snapshot_name(first_index)));
  }
  EXPECT_EQ(outcomes, (std::set<std::string>{"asks to repeat", "new cluster", "old cluster"}));
  EXPECT_EQ(snapshots.size(), 1U);
}

TEST(recovery, does_not_fall_back_to_the_old_cluster_without_its_snapshot) {
  sim::disk media{prng{1}};
  write_old_log(media);
  ASSERT_TRUE(recover_on(media).ok());
  ASSERT_TRUE(media.remove("data/" + raft::snapshot_name(first_index)).ok());
  EXPECT_EQ(start_from(media), "asks to repeat");
}

bool passes_as_stream(std::string_view bytes, std::size_t step) {
  raft::snapshot_stream_check check;
  for (std::size_t at = 0; at < bytes.size(); at += step)
    if (!check.add(bytes.substr(at, step)).ok()) return false;
  return check.finish().ok() && check.index() == index_t{7};
}

TEST(snapshot_stream, passes_however_it_is_cut) {
  sim::disk media{prng{1}};
  write_backup(media, 2'500'000);
  const std::string bytes = bytes_of(media, "backups/b");
  for (const std::size_t step : {7U, 16U, 1U << 20U, 1U << 30U})
    EXPECT_TRUE(passes_as_stream(bytes, step)) << step;
}

TEST(snapshot_stream, fails_with_any_byte_altered_missing_or_added) {
  sim::disk media{prng{1}};
  write_backup(media, 20);
  const std::string bytes = bytes_of(media, "backups/b");
  EXPECT_FALSE(passes_as_stream(bytes + '\0', 5));
  for (std::size_t at = 0; at < bytes.size(); ++at) {
    std::string altered = bytes;
    altered[at] = static_cast<char>(altered[at] ^ 1);
    EXPECT_FALSE(passes_as_stream(altered, 5)) << at;
    EXPECT_FALSE(passes_as_stream(bytes.substr(0, at), 5)) << at;
  }
}

}  // namespace
}  // namespace atomix::actors::restore_test
