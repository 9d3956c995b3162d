// SPDX-License-Identifier: Apache-2.0
// The simulated disk: its names behave like those of a real one, and each model loses what it may.
#include "sim/world/disk/disk.hpp"

#include "raft/storage/files/posix_file_system.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <functional>
#include <set>

namespace atomix::sim::disk_test {
namespace {

using raft::file_system;
using raft::open_mode;
using ::testing::AllOf;
using ::testing::Contains;
using ::testing::ElementsAre;

void must(const absl::Status& done) {
  EXPECT_EQ(done, absl::OkStatus());
}

std::unique_ptr<raft::file> create(
    disk& d, const std::string& path, std::string_view content, bool syncs) {
  auto made = d.open(path, open_mode::create).value();
  must(made->write(0, content));
  if (syncs) must(made->sync());
  return made;
}

/// Returns all names below `directory`, with the contents of files: "a/ a/b=text". A zero shows as
/// '0'.
std::string tree_of(file_system& files, const std::string& directory = "") {
  std::vector<std::string> parts;
  for (std::vector<std::string> left{"/"}; !left.empty();) {
    const std::string path = std::move(left.back());
    left.pop_back();
    if (const auto file = files.open(directory + path, open_mode::existing); file.ok()) {
      std::string content = (*file)->read(0, 100).value();
      std::ranges::replace(content, '\0', '0');
      parts.push_back(absl::StrCat(path.substr(2), "=", content));
      continue;
    }
    if (path != "/") parts.push_back(path.substr(2) + "/");
    const auto names = files.list(directory + path);
    for (const std::string& name : names.value())
      left.push_back(absl::StrCat(path, "/", name));
  }
  std::ranges::sort(parts);
  return absl::StrJoin(parts, " ");
}

/// Returns every state that a power cut leaves after `work`, as far as 300 tries show.
std::set<std::string> outcomes(disk_model model, const std::function<void(disk&)>& work) {
  disk d{prng{1}, model};
  work(d);
  d.complete_syncs();
  std::set<std::string> all;
  for (std::uint64_t seed = 0; seed < 300; ++seed)
    all.insert(tree_of(*d.copy_after_crash(prng{seed})));
  return all;
}

constexpr disk_model both_models[] = {disk_model::posix, disk_model::ext4};

std::string draw_path(prng& rng) {
  std::string path;
  for (std::uint64_t depth = rng.between(1, 3); depth > 0; --depth) {
    const char name = "abc"[rng.below(3)];
    path += rng.chance(1, 8) ? "//" : rng.chance(1, 16) ? "/./" : "/";
    path += name;
  }
  if (rng.chance(1, 10)) path += rng.chance(1, 2) ? "/.." : "/.";
  if (rng.chance(1, 20)) path += rng.chance(1, 4) ? "/" + std::string(256, 'x') : "/a";
  return rng.chance(1, 10) ? path + "/" : path;
}

// Makes one call that `rng` draws, so that two file systems can get the same one.
absl::Status call_at_random(
    file_system& files, const std::string& root, prng rng, std::string& words) {
  const std::string path = root + draw_path(rng);
  const std::string other = root + draw_path(rng);
  const std::uint64_t kind = rng.below(10);
  words = absl::StrCat("call ", kind, " of ", path, " and ", other);
  if (kind == 0) return files.remove(path);
  if (kind == 1) return files.remove_directory(path);
  if (kind == 2) return files.make_directory(path);
  if (kind == 3) return files.link(path, other);
  if (kind == 4) return files.sync_directory(path);
  if (kind <= 6) return files.rename(path, other);
  const auto file = files.open(path, kind == 7 ? open_mode::existing : open_mode::create);
  if (!file.ok()) return file.status();
  const std::string bytes = absl::StrCat(rng.below(100));
  const absl::Status written = (*file)->write(rng.below(3), bytes);
  return rng.chance(1, 4) ? (*file)->truncate(rng.below(3)) : written;
}

TEST(disk, answers_like_the_real_file_system) {
  const auto real = raft::posix_file_system();
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const std::string root = absl::StrCat(::testing::TempDir(), "atomix-disk-", ::getpid());
    disk simulated{prng{seed}, disk_model::posix};
    must(real->make_directory(root));
    prng rng{seed};
    for (int i = 0; i < 150 && !HasFailure(); ++i) {
      const prng call = rng.fork();
      std::string words;
      const absl::Status expected = call_at_random(*real, root, call, words);
      const absl::Status got = call_at_random(simulated, "", call, words);
      // A call that is wrong in two ways may get either error.
      EXPECT_EQ(got.ok(), expected.ok()) << words << ": " << got << " against " << expected;
      EXPECT_EQ(tree_of(simulated), tree_of(*real, root)) << words;
    }
    std::filesystem::remove_all(root);
  }
}

TEST(disk, locks_and_refuses_like_the_real_file_system) {
  const auto real = raft::posix_file_system();
  disk simulated{prng{1}, disk_model::posix};
  simulated.use_lock_files();
  const std::string root = absl::StrCat(::testing::TempDir(), "atomix-locks-", ::getpid());
  for (file_system* files : {real.get(), static_cast<file_system*>(&simulated)}) {
    must(files->make_directory(root + "/a"));
    EXPECT_TRUE(absl::IsNotFound(files->lock(root + "/b").status()));
    const auto held = files->lock(root + "/a");
    EXPECT_THAT(files->list(root + "/a").value(), ElementsAre("lock"));
    must(files->rename(root + "/a", root + "/b"));
    EXPECT_FALSE(files->lock(root + "/b").ok());
    must(files->make_directory(root + "/a"));
    EXPECT_TRUE(files->lock(root + "/a").ok());
    EXPECT_FALSE(files->list("").ok() || files->sync_directory("").ok());
    EXPECT_FALSE(files->make_directory("").ok());
    const auto file = files->open(root + "/file", open_mode::create).value();
    EXPECT_FALSE(file->write(~std::uint64_t{0}, "ab").ok());
    EXPECT_FALSE(file->truncate(~std::uint64_t{0}).ok());
  }
  std::filesystem::remove_all(root);
}

TEST(disk, leaves_a_file_one_name_after_two_renames) {
  const auto work = [](disk& d) {
    create(d, "/a", "x", true);
    must(d.sync_directory("/"));
    must(d.rename("/a", "/b"));
    must(d.rename("/b", "/c"));
  };
  for (const disk_model model : both_models)
    EXPECT_THAT(outcomes(model, work), ElementsAre("a=x", "b=x", "c=x"));
}

TEST(disk, is_a_tree_after_any_crash_and_loses_nothing_after_a_kill) {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    disk d{prng{seed}, both_models[seed % 2]};
    prng rng{seed};
    for (int i = 0; i < 200; ++i) {
      std::string words;
      call_at_random(d, "", rng.fork(), words).IgnoreError();
      if (rng.chance(1, 4)) d.complete_syncs();
      if (!rng.chance(1, 25)) continue;
      const std::string before = tree_of(d);
      d.take_files_of(*d.clone(rng.fork()));
      d.kill();
      ASSERT_EQ(tree_of(d), before);
      d.crash();
      ASSERT_EQ(tree_of(d), tree_of(*d.copy_of_media()));
      ASSERT_EQ(d.used_bytes(), d.copy_of_cache(disk::with_corruption::no)->used_bytes());
      ASSERT_TRUE(tree_of(d) == before || !d.last_loss().empty());
    }
  }
}

TEST(disk, loses_a_directory_until_its_parent_is_synced) {
  const auto work = [](disk& d) {
    must(d.make_directory("/a"));
    create(d, "/a/f", "x", true);
    must(d.sync_directory("/a"));
  };
  EXPECT_THAT(outcomes(disk_model::posix, work), ElementsAre("", "a/ a/f=x"));
  EXPECT_THAT(outcomes(disk_model::ext4, work), ElementsAre("a/ a/f=x"));
}

TEST(disk, keeps_a_rename_into_a_synced_directory) {
  const auto work = [](disk& d) {
    must(d.make_directory("/new"));
    must(d.make_directory("/tmp"));
    must(d.sync_directory("/"));
    create(d, "/tmp/f", "x", true);
    must(d.rename("/tmp/f", "/new/f"));
    must(d.sync_directory("/new/"));
  };
  for (const disk_model model : both_models)
    EXPECT_THAT(outcomes(model, work), ElementsAre("new/ new/f=x tmp/"));
}

TEST(disk, renames_a_directory_atomically) {
  const auto work = [](disk& d) {
    must(d.make_directory("/wal.tmp"));
    create(d, "/wal.tmp/f", "x", true);
    must(d.sync_directory("/wal.tmp"));
    must(d.sync_directory("/"));
    must(d.rename("/wal.tmp", "/wal"));
  };
  for (const disk_model model : both_models)
    EXPECT_THAT(outcomes(model, work), ElementsAre("wal.tmp/ wal.tmp/f=x", "wal/ wal/f=x"));
}

TEST(disk, keeps_names_in_order_only_on_ext4) {
  const auto work = [](disk& d) {
    create(d, "/a", "", false);
    create(d, "/b", "", false);
  };
  EXPECT_THAT(outcomes(disk_model::posix, work), ElementsAre("", "a=", "a= b=", "b="));
  EXPECT_THAT(outcomes(disk_model::ext4, work), ElementsAre("", "a=", "a= b="));
  const auto and_commit = [&work](disk& d) {
    work(d);
    d.commit_journal();
  };
  EXPECT_THAT(outcomes(disk_model::ext4, and_commit), ElementsAre("a= b="));
}

TEST(disk, appends_garbage_only_on_the_weakest_model) {
  const auto work = [](disk& d) {
    const auto file = create(d, "/a", "x", true);
    must(d.sync_directory("/"));
    must(file->write(1, "y"));
  };
  EXPECT_THAT(outcomes(disk_model::posix, work), ElementsAre("a=x", "a=x0", "a=xy"));
  EXPECT_THAT(outcomes(disk_model::ext4, work), ElementsAre("a=x", "a=xy"));
}

TEST(disk, replaces_a_file_with_its_data_only_on_ext4) {
  const auto work = [](disk& d) {
    create(d, "/a", "old", true);
    must(d.sync_directory("/"));
    create(d, "/b", "new", false);
    must(d.rename("/b", "/a"));
  };
  EXPECT_THAT(outcomes(disk_model::posix, work), AllOf(Contains("a="), Contains("a=000")));
  EXPECT_THAT(
      outcomes(disk_model::ext4, work), ElementsAre("a=new", "a=old", "a=old b=", "a=old b=new"));
}

TEST(disk, may_leave_a_file_empty_that_is_rewritten_in_place_on_ext4_too) {
  const auto work = [](disk& d) {
    const auto file = create(d, "/a", "old", true);
    must(file->truncate(0));
    must(file->write(0, "new"));
  };
  EXPECT_THAT(outcomes(disk_model::ext4, work), ElementsAre("a=", "a=new", "a=old"));
}

TEST(disk, counts_a_file_once_until_its_last_name_and_handle_are_gone) {
  disk d{prng{1}, disk_model::posix};
  auto file = create(d, "/a", "1234", false);
  must(d.link("/a", "/b"));
  must(d.remove("/a"));
  EXPECT_EQ(d.used_bytes(), 4U);
  must(d.remove("/b"));
  must(file->write(4, "56"));
  EXPECT_EQ(file->read(0, 9).value(), "123456");
  EXPECT_EQ(d.used_bytes(), 6U);
  file.reset();
  EXPECT_EQ(d.used_bytes(), 0U);
}

TEST(disk, describes_work_by_the_names_of_that_moment) {
  disk d{prng{1}, disk_model::posix};
  create(d, "/new", "x", true);
  must(d.rename("/new", "/state"));
  EXPECT_EQ(
      d.describe_work(d.operations_in_flight()),
      "create /new, write /new, sync /new, rename /new to /state");
}

TEST(disk, says_what_a_power_cut_has_changed) {
  std::set<std::string> said;
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    disk d{prng{seed}, disk_model::ext4};
    const auto kept = create(d, "/kept", "abcd", true);
    create(d, "/removed", "x", true);
    must(kept->write(1, "XY"));
    must(d.remove("/removed"));
    create(d, "/new", "text", false);
    d.complete_syncs();
    d.crash();
    said.insert(d.last_loss().begin(), d.last_loss().end());
  }
  EXPECT_THAT(
      said,
      ElementsAre(
          "/kept lost writes between bytes 1 and 2, in 1 page",
          "/new has 0 bytes instead of 4",
          "/new is gone",
          "/removed is back"));
}

TEST(disk, fails_the_reads_of_selected_files_and_keeps_their_bytes) {
  disk d{prng{1}};
  const auto log = create(d, "/1.log", "entry", true);
  const auto note = create(d, "/note", "text", true);
  d.fail_reads([](const std::string& path) { return path.ends_with(".log"); });
  EXPECT_TRUE(absl::IsInternal(log->read(0, 5).status()));
  EXPECT_EQ(note->read(0, 4).value(), "text");
  EXPECT_EQ(d.counts().reads_refused, 1U);
  d.forget_faults();
  EXPECT_EQ(log->read(0, 5).value(), "entry");
}

}  // namespace
}  // namespace atomix::sim::disk_test
