// SPDX-License-Identifier: Apache-2.0
// Damage is noticed wherever it is: by the seal at a start, by the scrubber, and when a mapped
// entry is used.
#include "raft/storage/damage.hpp"
#include "raft/storage/log/record.hpp"

#include <absl/strings/str_cat.h>
#include <gtest/gtest.h>

#include "tests/raft/storage_lab.hpp"

namespace atomix::raft::lab::storage_seal_test {
namespace {

constexpr const char* segment = "0000000000000001.log";

struct sealed_log : testing::Test {
  sim::disk media{prng{1}};
  opened open = open_log(media);
  log& subject = **open.writer;
  model written;
  std::size_t end = 0;  // of the records, with the seal

  sealed_log() {
    for (const save_batch& batch : {state_of(1, 1), entries_of(1, 1, 2), entries_of(1, 3, 4, 33)}) {
      EXPECT_TRUE(append_one(subject, batch).ok());
      written.take(batch);
    }
    EXPECT_TRUE(subject.seal().ok());
    end = 128 + 2 * record_bytes(0) + 2 * record_bytes(20) + 2 * record_bytes(33);
  }
  void flip(std::size_t at) { media.corrupt(path(), at, "\x10"); }
  static std::string path() { return absl::StrCat(directory, "/", segment); }
  absl::Status scrub(std::size_t step_bytes) {
    for (scrub_position at;;) {
      const auto bytes = subject.scrub(at, step_bytes);
      if (bytes.value_or(0) == 0) return bytes.status();
    }
  }
};

TEST_F(sealed_log, loses_nothing_whichever_byte_is_damaged) {
  for (std::size_t at = 0; at < end + 8; ++at) {
    contents files = contents_of(media);
    files[segment][at] ^= 0x10;
    const auto damaged = disk_with(files);
    const opened again = open_log(*damaged);
    if (at < end - record_bytes(0)) {
      ASSERT_TRUE(absl::IsDataLoss(again.writer.status())) << at;
    } else {
      ASSERT_TRUE(again.writer.ok()) << at;
      ASSERT_EQ(model_of(again.found.recovered), written) << at;
    }
  }
}

TEST_F(sealed_log, notices_that_its_end_is_cut_off_or_zeroed_with_the_seal) {
  for (std::size_t at = 0; at < end - record_bytes(0); at += 8) {
    contents files = contents_of(media);
    const std::size_t size = files[segment].size();
    for (const std::size_t new_size : {at, size}) {
      files[segment].resize(new_size);
      const auto damaged = disk_with(files);
      ASSERT_TRUE(absl::IsDataLoss(open_log(*damaged).writer.status())) << at;
    }
  }
}

TEST_F(sealed_log, opens_whichever_byte_of_its_end_mark_is_damaged) {
  const contents intact = contents_of(media);
  for (std::size_t at = 0; at < intact.at("written").size(); ++at) {
    contents files = intact;
    files["written"][at] ^= 0x01;
    const auto damaged = disk_with(files);
    ASSERT_EQ(model_of(open_log(*damaged).found.recovered), written) << at;
  }
}

TEST_F(sealed_log, is_not_sealed_again) {
  const contents before = contents_of(media);
  ASSERT_TRUE(subject.seal().ok());
  EXPECT_EQ(contents_of(media), before);
  const auto copy = disk_with(before);
  const opened again = open_log(*copy);
  ASSERT_TRUE((*again.writer)->seal().ok());
  EXPECT_EQ(contents_of(*copy)[segment], before.at(segment));
}

TEST_F(sealed_log, shows_the_scrubber_each_damaged_byte) {
  for (const std::size_t step_bytes : {1U, 200U, 4'096U}) {
    for (std::size_t at = 0; at < end + 8; ++at) {
      flip(at);
      ASSERT_EQ(damaged_segment(scrub(step_bytes)).value_or(0), at < end ? 1U : 0U) << at;
      media.undo_corruption(path(), 0);
    }
  }
}

TEST_F(sealed_log, is_cut_to_an_entry_that_is_damaged) {
  flip(end - record_bytes(0) - 16);
  ASSERT_EQ(damaged_segment(subject.read(index_t{4}, 1).status()), 1U);
  ASSERT_EQ(subject.leave_segment(1).value(), index_t{4});
  ASSERT_TRUE(subject.cut(written.entries.back().id, written.entries.back().id).ok());
  EXPECT_EQ(subject.leave_segment(1).value(), std::nullopt);
  EXPECT_FALSE(contents_of(media).contains(segment));
  EXPECT_TRUE(scrub(4'096).ok());
}

TEST_F(sealed_log, gives_no_entry_that_has_changed_since_its_recovery) {
  const auto copy = disk_with(contents_of(media));
  copy->allow_mappings();
  opened again = open_log(*copy);
  std::vector<entry>& entries = again.found.recovered.entries;
  copy->corrupt(path(), end - record_bytes(0) - 16, "\x10");
  ASSERT_NE(entries, written.entries) << "the last entry maps the file";
  std::size_t intact = 0;
  EXPECT_EQ(damaged_segment(again.found.mapped.copy(entries, intact)), 1U);
  ASSERT_EQ(intact, 3U);
  copy->corrupt(path(), 0, std::string(end, '\x01'));
  EXPECT_TRUE(std::equal(entries.begin(), entries.begin() + 3, written.entries.begin()));
}

}  // namespace
}  // namespace atomix::raft::lab::storage_seal_test
