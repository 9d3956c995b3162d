// SPDX-License-Identifier: Apache-2.0
// Snapshots as files, and logs that begin behind them.
#include "raft/storage/directory/identity.hpp"
#include "raft/storage/files/text_file.hpp"
#include "raft/storage/snapshots/snapshot_file.hpp"

#include <absl/strings/str_cat.h>
#include <gtest/gtest.h>

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tests/raft/snapshot_lab.hpp"
#include "tests/raft/storage_lab.hpp"

namespace atomix::raft::lab::storage_snapshot_test {
namespace {

absl::StatusOr<std::vector<std::string>> parts_in(file_system& files, const std::string& path) {
  const auto reader = snapshot_reader::open(files, path);
  if (!reader.ok()) return reader.status();
  std::vector<std::string> parts;
  for (;;) {
    auto part = (*reader)->next();
    if (!part.ok()) return part.status();
    if (!part->has_value()) return parts;
    parts.push_back(**std::move(part));
  }
}

TEST(snapshot_files, give_back_their_parts) {
  sim::disk d(prng(1));
  ASSERT_TRUE(d.make_directory(directory).ok() && d.sync_directory("/").ok());
  const std::vector<std::string> parts{"", "a", std::string(3'000'000, 'x'), std::string(8, '\0')};
  ASSERT_TRUE(take(d, start_at(20), parts).ok());
  EXPECT_EQ(*parts_in(d, path_of(20)), parts);
  const auto facts = check_snapshot(d, path_of(20));
  ASSERT_TRUE(facts.ok()) << facts.status();
  EXPECT_EQ(facts->start, start_at(20));
}

void add_open_part(snapshot_writer& writer, std::string_view part) {
  ASSERT_TRUE(writer.begin_open_part().ok());
  ASSERT_TRUE(writer.append(part).ok());
  while (writer.has_open_part())
    ASSERT_TRUE(writer.end_open_part().ok());
}

TEST(snapshot_files, give_back_parts_that_got_their_size_last) {
  sim::disk d(prng(1));
  ASSERT_TRUE(d.make_directory(directory).ok() && d.sync_directory("/").ok());
  // The sizes end before, at and after the end of a block. The last one needs several steps.
  constexpr std::size_t block = 1U << 20U;
  std::vector<std::string> parts;
  const auto writer = snapshot_writer::create(d, path_of(20), start_at(20), true).value();
  for (const std::size_t size : {0UL, 1UL, block - 1, block, block + 1, 20 * block}) {
    add_open_part(*writer, parts.emplace_back(size, static_cast<char>('a' + parts.size())));
    if (size % 2 != 0) continue;
    ASSERT_TRUE(writer->add(parts.emplace_back("between")).ok());
  }
  ASSERT_TRUE(writer->finish().ok());
  const auto found = parts_in(d, path_of(20));
  ASSERT_TRUE(found.ok()) << found.status();
  EXPECT_TRUE(*found == parts);
}

TEST(snapshot_files, with_a_byte_altered_or_missing_are_refused) {
  sim::disk d(prng(1));
  ASSERT_TRUE(d.make_directory(directory).ok() && d.sync_directory("/").ok());
  ASSERT_TRUE(take(d, start_at(20), {"sessions", "", "a counter"}).ok());
  const contents whole = contents_of(d);
  const std::string name = snapshot_name(index_t{20});
  const auto refusal_of = [&](std::string bytes) {
    const auto changed = disk_with({{name, std::move(bytes)}});
    return check_snapshot(*changed, path_of(20)).status();
  };
  const std::string& bytes = whole.at(name);
  ASSERT_TRUE(refusal_of(bytes).ok());
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    std::string altered = bytes;
    altered[i] = static_cast<char>(altered[i] ^ 4);
    const absl::Status why = refusal_of(altered);
    EXPECT_TRUE(absl::IsDataLoss(why)) << i << ": " << why;
    EXPECT_FALSE(refusal_of(bytes.substr(0, i)).ok()) << i;
  }
  EXPECT_FALSE(refusal_of(bytes + "x").ok());
}

TEST(snapshot_files, are_found_by_name_the_latest_first) {
  EXPECT_EQ(
      snapshots_among(
          {"0000000000000007.snapshot",
           "identity",
           "taken.snapshot.new",
           ".snapshot",
           "0000000000000012.snapshot"}),
      (std::vector{index_t{12}, index_t{7}}));
}

/// Entries 1 to 40 in segments of a few entries, with a snapshot up to 20.
std::unique_ptr<sim::disk> disk_with_log(std::uint64_t seed = 1) {
  auto d = std::make_unique<sim::disk>(prng(seed));
  const opened o = open_log(*d);
  for (std::uint64_t i = 1; i <= 40; ++i)
    EXPECT_TRUE(append_one(**o.writer, entries_of(1, i, i, 600)).ok());
  EXPECT_TRUE(take(*d, start_at(20), {"state"}).ok());
  return d;
}

void expect_entries(const recovered_state& found, std::uint64_t first, std::uint64_t last) {
  ASSERT_EQ(found.entries.size(), last + 1 - first);
  for (std::uint64_t i = first; i <= last; ++i)
    ASSERT_EQ(found.entries[i - first], entry_of(1, i, 600));
}

TEST(logs, go_on_from_the_newest_snapshot) {
  const auto d = disk_with_log();
  const opened o = open_log(*d);
  ASSERT_TRUE(o.writer.ok()) << o.writer.status();
  EXPECT_EQ(o.found.recovered.start, start_at(20));
  EXPECT_EQ(o.found.recovered.earlier, (std::vector{entry_id{}, entry_id{term_t{1}, index_t{1}}}));
  expect_entries(o.found.recovered, 21, 40);
  EXPECT_EQ((*o.writer)->read(index_t{3}, 1)->front(), entry_of(1, 3, 600));
}

TEST(logs, lose_the_segments_that_a_snapshot_stands_for) {
  const auto d = disk_with_log();
  ASSERT_TRUE(take(*d, start_at(30), {"state"}).ok());
  const std::size_t files = d->list(directory)->size();
  {
    const opened o = open_log(*d);
    ASSERT_TRUE((*o.writer)->cut(start_at(20).id, start_at(30).id).ok());
    EXPECT_LT(d->list(directory)->size(), files);
    EXPECT_EQ((*o.writer)->read(index_t{21}, 1)->front(), entry_of(1, 21, 600));
    EXPECT_TRUE((*o.writer)->read(index_t{20}, 1)->empty());
    EXPECT_TRUE(append_one(**o.writer, entries_of(1, 41, 41, 600)).ok());
  }
  EXPECT_GT((*read_identity(*d, directory))->first, 1U);
  const opened again = open_log(*d);
  ASSERT_TRUE(again.writer.ok()) << again.writer.status();
  EXPECT_EQ(again.found.recovered.earlier, (std::vector{entry_id{term_t{1}, index_t{20}}}));
  expect_entries(again.found.recovered, 31, 41);
}

TEST(logs, are_not_cut_for_a_snapshot_that_they_do_not_reach) {
  const auto d = disk_with_log();
  const std::size_t files = d->list(directory)->size();
  const opened o = open_log(*d);
  EXPECT_TRUE((*o.writer)->cut(start_at(20).id, start_at(50).id).ok());
  EXPECT_TRUE((*o.writer)->cut(start_at(20).id, start_at(30, 2).id).ok());
  EXPECT_EQ(d->list(directory)->size(), files);
}

TEST(logs, begin_anew_behind_a_snapshot_that_they_do_not_reach_or_contradict) {
  for (const log_start& later : {start_at(50), start_at(30, 2)}) {
    const auto d = disk_with_log();
    const std::uint64_t next = later.id.index.value() + 1;
    const std::uint64_t term = later.id.term.value();
    ASSERT_TRUE(take(*d, later, {"state"}).ok());
    for (int life = 0; life < 2; ++life) {
      const opened o = open_log(*d);
      ASSERT_TRUE(o.writer.ok()) << o.writer.status();
      EXPECT_EQ(o.found.recovered.start, later);
      EXPECT_TRUE(o.found.recovered.entries.empty()) << "nothing was written since";
    }
    {
      const opened o = open_log(*d);
      ASSERT_TRUE(append_one(**o.writer, entries_of(term, next, next + 1)).ok());
    }
    const opened o = open_log(*d);
    ASSERT_TRUE(o.writer.ok()) << o.writer.status();
    EXPECT_EQ(o.found.recovered.entries, entries_of(term, next, next + 1).entries);
  }
}

// The header of the new segment looked as if it continued the old log.
TEST(logs, keep_the_entries_after_a_snapshot_that_contradicts_their_last_entry) {
  const auto d = disk_with_log();
  const save_batch later = entries_of(2, 41, 42);
  {
    const opened o = open_log(*d);
    ASSERT_TRUE(take(*d, start_at(40, 2), {"state"}).ok());
    save_batch anew = later;
    anew.begins_behind = index_t{40};
    ASSERT_TRUE(append_one(**o.writer, anew).ok());
  }
  const opened o = open_log(*d);
  ASSERT_TRUE(o.writer.ok()) << o.writer.status();
  EXPECT_EQ(o.found.recovered.entries, later.entries);
}

TEST(logs, remove_old_segments_at_a_start_only_when_the_cut_is_durable) {
  const auto d = disk_with_log();
  ASSERT_TRUE(take(*d, start_at(30), {"state"}).ok());
  {
    const opened o = open_log(*d);
    d->fail_next_sync(absl::InternalError("of the directory"), 1);
    ASSERT_FALSE((*o.writer)->cut(start_at(20).id, start_at(30).id).ok());
  }
  d->complete_syncs();
  ASSERT_TRUE(open_log(*d).writer.ok());
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    const auto left = d->copy_after_crash(prng{seed});
    ASSERT_EQ(open_log(*left).writer.status(), absl::OkStatus());
  }
}

// The member acknowledges the snapshot's entries, although no entry may follow for a while.
TEST(logs, that_began_anew_refuse_to_start_without_their_snapshot) {
  for (const bool is_in_use : {false, true}) {
    sim::disk d(prng(1));
    {
      const opened o = open_log(d);
      ASSERT_TRUE(append_one(**o.writer, entries_of(1, 1, 10)).ok());
      ASSERT_TRUE(take(d, start_at(50), {"state"}).ok());
      save_batch anew;
      anew.begins_behind = is_in_use ? index_t{50} : index_t{};
      ASSERT_TRUE(append_one(**o.writer, anew).ok());
    }
    ASSERT_TRUE(is_in_use || open_log(d).writer.ok());
    ASSERT_TRUE(d.remove(path_of(50)).ok());
    EXPECT_TRUE(absl::IsDataLoss(open_log(d).writer.status())) << is_in_use;
  }
}

TEST(logs, begin_anew_while_they_are_in_use) {
  sim::disk d(prng(1));
  {
    const opened o = open_log(d);
    ASSERT_TRUE(append_one(**o.writer, entries_of(1, 1, 10)).ok());
    ASSERT_TRUE(take(d, start_at(50), {"state"}).ok());
    save_batch anew = entries_of(1, 51, 52);
    anew.begins_behind = index_t{50};
    const std::vector<save_batch> orders{state_of(3, 2), entries_of(1, 11, 12), anew};
    ASSERT_TRUE((*o.writer)->append(orders).ok());
    EXPECT_TRUE((*o.writer)->read(index_t{10}, 1)->empty());
    EXPECT_EQ((*o.writer)->read(index_t{51}, 1)->front(), entry_of(1, 51));
  }
  const opened o = open_log(d);
  ASSERT_TRUE(o.writer.ok()) << o.writer.status();
  EXPECT_EQ(o.found.recovered.state, state_of(3, 2).state) << "votes outlive it";
  EXPECT_EQ(o.found.recovered.entries, entries_of(1, 51, 52).entries);
}

// The header of the new segment was on the disk, and its first record was not.
TEST(logs, begin_anew_after_a_first_write_that_was_torn) {
  sim::disk whole(prng(1));
  {
    const opened o = open_log(whole);
    ASSERT_TRUE(append_one(**o.writer, state_of(1, 2)).ok());
    ASSERT_TRUE(take(whole, start_at(50), {"state"}).ok());
    save_batch anew = entries_of(1, 51, 52);
    anew.begins_behind = index_t{50};
    ASSERT_TRUE(append_one(**o.writer, anew).ok());
  }
  contents files = contents_of(whole);
  std::string& torn = files.at("0000000000000002.log");
  torn = torn.substr(0, 152) + std::string(torn.size() - 152, '\0');
  const auto d = disk_with(files);
  {
    ASSERT_TRUE(append_one(**open_log(*d).writer, entries_of(1, 51, 51)).ok());
  }
  const opened o = open_log(*d);
  ASSERT_TRUE(o.writer.ok()) << o.writer.status();
  EXPECT_EQ(o.found.recovered.entries, entries_of(1, 51, 51).entries);
}

std::unique_ptr<sim::disk> with_damaged(sim::disk& d, std::vector<std::uint64_t> snapshots) {
  contents files = contents_of(d);
  for (const std::uint64_t index : snapshots)
    files.at(snapshot_name(index_t{index})).back() ^= 1;
  return disk_with(files);
}

TEST(a_damaged_snapshot, gives_way_to_the_one_before_it) {
  const auto whole = disk_with_log();
  ASSERT_TRUE(take(*whole, start_at(30), {"state"}).ok());
  {
    ASSERT_TRUE((*open_log(*whole).writer)->cut(start_at(20).id, start_at(30).id).ok());
  }
  const auto d = with_damaged(*whole, {30});
  EXPECT_TRUE(absl::IsDataLoss(verify_log(*d, directory).status()));
  const opened o = open_log(*d);
  ASSERT_TRUE(o.writer.ok()) << o.writer.status();
  EXPECT_EQ(o.found.recovered.start, start_at(20));
  expect_entries(o.found.recovered, 21, 40);
  ASSERT_EQ(o.found.notes.size(), 1U);
  EXPECT_NE(o.found.notes[0].find("0000000000000030.snapshot at offset"), std::string::npos);
}

TEST(a_damaged_snapshot, is_refused_if_the_log_does_not_go_back_far_enough) {
  const auto whole = disk_with_log();
  ASSERT_TRUE(take(*whole, start_at(30), {"state"}).ok());
  {
    ASSERT_TRUE((*open_log(*whole).writer)->cut(start_at(20).id, start_at(30).id).ok());
  }
  const auto d = with_damaged(*whole, {20, 30});
  const absl::Status why = open_log(*d).writer.status();
  EXPECT_TRUE(absl::IsDataLoss(why)) << why;
  EXPECT_NE(why.message().find("no whole snapshot"), std::string::npos) << why;
  EXPECT_NE(why.message().find("30.snapshot at offset 16"), std::string::npos) << why;
  EXPECT_NE(why.message().find("Restore this member"), std::string::npos) << why;
}

TEST(a_damaged_snapshot, loses_nothing_whichever_bit_is_flipped) {
  const auto whole = disk_with_log();
  ASSERT_TRUE(take(*whole, start_at(30), {"state"}).ok());
  {
    ASSERT_TRUE((*open_log(*whole).writer)->cut(start_at(20).id, start_at(30).id).ok());
  }
  const contents files = contents_of(*whole);
  const std::string name = snapshot_name(index_t{30});
  for (std::size_t bit = 0; bit < 8 * files.at(name).size(); ++bit) {
    contents flipped = files;
    flipped.at(name)[bit / 8] ^= static_cast<char>(1U << (bit % 8));
    const auto d = disk_with(flipped);
    const opened o = open_log(*d);
    ASSERT_TRUE(o.writer.ok()) << bit << ": " << o.writer.status();
    expect_entries(o.found.recovered, 21, 40);
  }
}

TEST(snapshots_and_cuts, lose_nothing_in_a_crash_at_any_call) {
  std::set<std::uint64_t> places;  // by the number of calls that never happened
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    const auto d = disk_with_log(seed);
    {
      const opened o = open_log(*d);
      d->complete_syncs();
      ASSERT_TRUE(take(*d, start_at(30), {std::string(9'000, 's')}).ok());
      ASSERT_TRUE((*o.writer)->cut(start_at(30).id, start_at(30).id).ok());
      d->crash();
    }
    places.insert(d->counts().cut_off);
    const opened o = open_log(*d);
    ASSERT_TRUE(o.writer.ok()) << seed << ": " << o.writer.status();
    expect_entries(o.found.recovered, o.found.recovered.start.id.index.value() + 1, 40);
  }
  EXPECT_GT(places.size(), 10U);
  EXPECT_EQ(places.size(), *places.rbegin() + 1) << "a place was left out";
}

enum class fault { sync, write };

/// Appends, takes snapshots and cuts, until a call fails. The last entry that was promised.
std::uint64_t work_until_failure(sim::disk& d) {
  std::uint64_t promised = 0;
  const opened o = open_log(d);
  if (!o.writer.ok()) return promised;
  for (std::uint64_t i = 1; i <= 40; ++i) {
    if (!append_one(**o.writer, entries_of(1, i, i, 600)).ok()) break;
    promised = i;
    d.complete_syncs();  // what fails later is in flight when the power is cut
    if (i % 10 != 0) continue;
    if (!take(d, start_at(i), {std::string(900, 's')}).ok()) return promised;
    if (i > 10 && !(*o.writer)->cut(start_at(i - 10).id, start_at(i).id).ok()) break;
  }
  return promised;
}

/// A disk that fails once, then the power is cut: everything promised is there.
void fail_once(fault kind, std::size_t nth, bool& fired) {
  sim::disk d{prng{nth}};
  const absl::Status error = kind == fault::sync
                                 ? absl::UnavailableError("The disk is broken.")
                                 : absl::ResourceExhaustedError("The disk is full.");
  kind == fault::sync ? d.fail_next_sync(error, nth) : d.fail_next_write(error, nth);
  const std::uint64_t promised = work_until_failure(d);
  const auto& counts = d.counts();
  fired = counts.failed_syncs + counts.failed_writes > 0;
  d.crash();
  d.forget_faults();
  const opened o = open_log(d);
  ASSERT_TRUE(o.writer.ok()) << nth << ": " << o.writer.status();
  const recovered_state& found = o.found.recovered;
  const std::uint64_t start = found.start.id.index.value();
  ASSERT_GE(start + found.entries.size(), promised) << nth;
  expect_entries(found, start + 1, start + found.entries.size());
  const std::uint64_t next = start + found.entries.size() + 1;
  ASSERT_TRUE(append_one(**o.writer, entries_of(1, next, next)).ok()) << nth;
}

TEST(snapshots_and_cuts, on_a_disk_that_fails_at_any_call_lose_nothing) {
  for (const fault kind : {fault::sync, fault::write}) {
    bool fired = true;
    std::size_t nth = 0;
    for (; fired && nth < 500; ++nth) {
      fail_once(kind, nth, fired);
      if (HasFatalFailure()) return;
    }
    EXPECT_GT(nth, 50U);
    EXPECT_FALSE(fired) << "the last run must have gone through";
  }
}

}  // namespace
}  // namespace atomix::raft::lab::storage_snapshot_test
