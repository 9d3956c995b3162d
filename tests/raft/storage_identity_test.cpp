// SPDX-License-Identifier: Apache-2.0
// What a data directory records about itself, so that no part of it is lost unnoticed.
#include "raft/storage/directory/identity.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/raft/snapshot_lab.hpp"

namespace atomix::raft::lab::storage_identity_test {
namespace {

// The first configuration set the format back to 2, which does not record the first segment.
TEST(logs, of_format_1_keep_their_cut_when_a_configuration_follows) {
  sim::disk d(prng(1));
  log_options options = options_for_tests();
  options.fresh_format = 1;
  {
    const opened o = open_log(d, options);
    for (std::uint64_t i = 1; i <= 40; ++i)
      ASSERT_TRUE(append_one(**o.writer, entries_of(1, i, i, 600)).ok());
    ASSERT_TRUE(take(d, start_at(30), {"state"}).ok());
    ASSERT_TRUE((*o.writer)->cut(start_at(20).id, start_at(30).id).ok());
    save_batch members = entries_of(1, 41, 41);
    members.entries.front().kind = entry_kind::configuration;
    ASSERT_TRUE(append_one(**o.writer, members).ok());
  }
  EXPECT_GT(read_identity(d, directory).value().value().first, 1U);
  EXPECT_EQ(open_log(d, options).writer.status(), absl::OkStatus());
}

// The cut recorded only the segments up to the first one that it kept.
TEST(logs, of_format_1_notice_the_loss_of_their_last_segment_after_a_cut) {
  sim::disk d(prng(1));
  log_options options = options_for_tests();
  options.fresh_format = 1;
  {
    const opened o = open_log(d, options);
    for (std::uint64_t i = 1; i <= 40; ++i)
      ASSERT_TRUE(append_one(**o.writer, entries_of(1, i, i, 600)).ok());
    ASSERT_TRUE(take(d, start_at(30), {"state"}).ok());
    ASSERT_TRUE((*o.writer)->cut(start_at(20).id, start_at(30).id).ok());
  }
  contents files = contents_of(d);
  files.erase(std::find_if(files.rbegin(), files.rend(), [](const auto& file) {
                return file.first.ends_with(".log");
              })->first);
  EXPECT_TRUE(absl::IsDataLoss(open_log(*disk_with(files), options).writer.status()));
}

// The error named the first segment, which the cut had removed on purpose.
TEST(logs, that_were_cut_name_their_missing_identity) {
  sim::disk d(prng(1));
  {
    const opened o = open_log(d);
    for (std::uint64_t i = 1; i <= 40; ++i)
      ASSERT_TRUE(append_one(**o.writer, entries_of(1, i, i, 600)).ok());
    ASSERT_TRUE(take(d, start_at(30), {"state"}).ok());
    ASSERT_TRUE((*o.writer)->cut(start_at(20).id, start_at(30).id).ok());
  }
  ASSERT_GT(read_identity(d, directory).value().value().first, 1U);
  ASSERT_TRUE(d.remove(absl::StrCat(directory, "/identity")).ok());
  const absl::Status refusal = open_log(d).writer.status();
  EXPECT_TRUE(absl::IsDataLoss(refusal)) << refusal;
  EXPECT_TRUE(absl::StrContains(refusal.message(), "/identity is missing")) << refusal;
}

TEST(logs, make_the_name_of_a_new_directory_durable) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    sim::disk d(prng(seed), sim::disk_model::posix);
    ASSERT_TRUE(d.make_directory("data").ok() && d.sync_directory("/").ok());
    ASSERT_TRUE(append_one(**open_log(d).writer, entries_of(1, 1, 3)).ok());
    d.complete_syncs();
    d.crash();
    EXPECT_EQ(open_log(d).found.recovered.entries.size(), 3U) << seed;
  }
}

}  // namespace
}  // namespace atomix::raft::lab::storage_identity_test
