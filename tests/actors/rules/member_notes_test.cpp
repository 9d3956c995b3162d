// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/member_notes.hpp"

#include "sim/world/disk/disk.hpp"

#include <gtest/gtest.h>

namespace atomix::actors::member_notes_test {
namespace {

struct member_notes_test : testing::Test {
  sim::disk media{prng{1}};
  member_notes notes{media, "/data", "one"};

  void SetUp() override {
    ASSERT_TRUE(media.make_directory("/data").ok() && media.sync_directory("/").ok());
    ASSERT_TRUE(notes.write(note::former_addresses, {"a:1", "[::1]:2"}).ok());
    media.complete_syncs();
    media.crash();
  }
};

TEST_F(member_notes_test, a_note_survives_a_power_cut) {
  EXPECT_EQ(notes.read(note::former_addresses).value(), (note_values{"a:1", "[::1]:2"}));
  EXPECT_TRUE(notes.read(note::renewed).value().empty());
}

TEST_F(member_notes_test, a_note_of_an_earlier_directory_does_not_count) {
  EXPECT_TRUE(
      (member_notes{media, "/data", "another"}.read(note::former_addresses).value().empty()));
}

TEST_F(member_notes_test, a_deleted_note_is_written_again_unless_operators_may_delete_it) {
  for (const note which : {note::renewed, note::copy}) {
    ASSERT_TRUE(notes.write(which, {"uuid"}).ok());
    ASSERT_TRUE(media.remove(notes.path_of(which)).ok());
  }
  EXPECT_EQ(notes.repair(), std::vector<std::string>{"/data/renewed is missing."});
  EXPECT_EQ(notes.read(note::renewed).value(), note_values{"uuid"});
  EXPECT_TRUE(notes.read(note::copy).value().empty());
}

TEST_F(member_notes_test, a_damaged_note_is_an_error) {
  media.overwrite(notes.path_of(note::former_addresses), 16, "b");
  EXPECT_TRUE(absl::IsDataLoss(notes.read(note::former_addresses).status()));
}

}  // namespace
}  // namespace atomix::actors::member_notes_test
