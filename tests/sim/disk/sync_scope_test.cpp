// SPDX-License-Identifier: Apache-2.0
// A limited sync makes all in its scope durable, and nothing else.
#include "sim/world/disk/disk.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <string>

namespace atomix::sim::sync_scope_test {
namespace {

constexpr std::size_t file_bytes = 64;

class limited_sync : public ::testing::TestWithParam<disk_model> {
 protected:
  limited_sync() {
    EXPECT_TRUE(file_->write(0, cached_).ok() && file_->sync().ok());
    EXPECT_TRUE(disk_.sync_directory("/").ok());
    disk_.complete_syncs();
  }

  void write_somewhere(prng& rng) {
    const std::size_t offset = rng.below(file_bytes);
    const auto filler = static_cast<char>(rng.next());
    const std::string bytes(rng.between(1, file_bytes - offset), filler);
    EXPECT_TRUE(file_->write(offset, bytes).ok());
    cached_.replace(offset, bytes.size(), bytes);
  }
  void sync(const sync_scope& scope) {
    disk_.limit_next_sync(scope);
    EXPECT_TRUE(file_->sync().ok());
    disk_.complete_syncs();
  }
  [[nodiscard]] std::string durable() const { return disk_.media_of("/f", 0, 2 * file_bytes); }

  disk disk_{prng{1}, GetParam()};
  std::unique_ptr<raft::file> file_ = disk_.open("/f", raft::open_mode::create).value();
  std::string cached_ = std::string(file_bytes, '-');
};

TEST_P(limited_sync, covers_exactly_its_range_as_it_was_at_its_start) {
  prng rng{7};
  std::string expected = cached_;
  for (int round = 0; round < 2'000; ++round) {
    write_somewhere(rng);
    const std::string at_start = cached_;
    sync_scope scope{disk_.last_change()};
    if (rng.chance(7, 8)) {
      scope.begin = rng.below(file_bytes);
      scope.end = rng.between(scope.begin + 1, file_bytes);
    }
    if (rng.chance(1, 2)) write_somewhere(rng);
    sync(scope);
    const std::size_t size = scope.end - scope.begin;
    expected.replace(scope.begin, size, at_start, scope.begin, size);
    ASSERT_EQ(durable(), expected) << "in round " << round;
  }
}

TEST_P(limited_sync, lets_no_write_overtake_a_truncation) {
  ASSERT_TRUE(file_->write(10, "old").ok() && file_->truncate(2).ok());
  ASSERT_TRUE(file_->write(0, "n").ok());
  sync({.begin = 0, .end = 1});
  EXPECT_EQ(durable(), "n-");
  sync({});
  EXPECT_EQ(durable(), "n-");
}

TEST_P(limited_sync, outlives_an_earlier_truncation_whose_sync_has_failed) {
  ASSERT_TRUE(file_->truncate(2).ok());
  disk_.fail_next_sync(absl::InternalError("it fails"));
  ASSERT_FALSE(file_->sync().ok());
  ASSERT_TRUE(file_->write(2, "new").ok());
  sync({});
  disk_.crash();
  EXPECT_EQ(durable().substr(0, 5), "--new");
}

TEST_P(limited_sync, of_a_directory_leaves_out_later_names) {
  ASSERT_TRUE(disk_.open("/early", raft::open_mode::create).ok());
  const sync_scope scope{disk_.last_change()};
  ASSERT_TRUE(disk_.open("/late", raft::open_mode::create).ok());
  disk_.limit_next_sync(scope);
  ASSERT_TRUE(disk_.sync_directory("/").ok());
  disk_.complete_syncs();
  EXPECT_TRUE(disk_.has_durable("/early"));
  EXPECT_FALSE(disk_.has_durable("/late"));
}

INSTANTIATE_TEST_SUITE_P(
    models, limited_sync, ::testing::Values(disk_model::posix, disk_model::ext4));

}  // namespace
}  // namespace atomix::sim::sync_scope_test
