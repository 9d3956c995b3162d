// SPDX-License-Identifier: Apache-2.0
// The lock of a directory on a simulated disk belongs to one process.
#include "sim/world/disk/disk.hpp"

#include <gtest/gtest.h>

#include <memory>

namespace atomix::sim::directory_lock_test {
namespace {

TEST(directory_lock, of_a_dead_process_does_not_release_the_next_one) {
  disk media{prng{1}};
  auto old = media.lock("/data");
  ASSERT_TRUE(old.ok());
  media.kill();
  const auto held = media.lock("/data");
  EXPECT_TRUE(held.ok());
  old->reset();
  EXPECT_FALSE(media.lock("/data").ok());
}

// A sanitizer reports it if the lock touches the disk.
TEST(directory_lock, may_outlive_its_disk) {
  auto media = std::make_unique<disk>(prng{1});
  auto held = media->lock("/data");
  ASSERT_TRUE(held.ok());
  media.reset();
  held->reset();
}

}  // namespace
}  // namespace atomix::sim::directory_lock_test
