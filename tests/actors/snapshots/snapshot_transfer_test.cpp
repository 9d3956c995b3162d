// SPDX-License-Identifier: Apache-2.0
// A fetcher and a sender, connected to each other without actors.
#include "actors/base/parse.hpp"
#include "actors/snapshots/applied_bytes.hpp"
#include "actors/snapshots/snapshot_fetcher.hpp"
#include "actors/snapshots/snapshot_sender.hpp"
#include "sim/world/disk/disk.hpp"

#include "raft/storage/files/memory_file_system.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>

namespace atomix::actors {
namespace {

using testing::HasSubstr;

struct snapshot_transfer : testing::Test, transfer_port {
  snapshot_transfer() {
    EXPECT_TRUE(media.make_directory(source.path).ok() && media.make_directory(target.path).ok());
    encoded_snapshot state;
    state.start.id = last;
    state.parts.emplace_back(1, std::string(1000, 'x'));
    EXPECT_TRUE(*snapshot_writing(media, source.path, state, true).write_next());
  }

  [[nodiscard]] time_point now() const override { return clock; }
  [[nodiscard]] std::string name_of(node_id, const char* name) const override { return name; }
  void log(severity, const std::string& sentence) override { logged += sentence; }
  void take_snapshot(index_t at_least) override { requested = at_least; }
  void set_idle_timer(std::chrono::seconds) override {}
  void set_stall_timer(std::chrono::seconds delay) override { stall_timer = clock + delay; }
  void send(const snapshot_asker&, std::string bytes) override {
    std::vector<net::frame> frames;
    EXPECT_TRUE(net::frame_parser{}.push(bytes, frames).ok());
    for (const net::frame& f : frames)
      events.emplace_back([this, f] { receive(f); });
  }
  void run(disk_lane, std::function<disk_result()> work) override {
    events.emplace_back([this, done = work()]() mutable {
      if (auto* stored = get_if<part_stored>(&done)) fetcher.on_stored(*stored);
      if (auto* fetched = get_if<snapshot_fetched>(&done)) is_placed = fetcher.on_fetched(*fetched);
      if (auto* read = get_if<part_read>(&done)) sender.on_read(*read);
      if (auto* checked = get_if<snapshot_checked>(&done)) sender.on_checked(*checked);
    });
  }
  void receive(const net::frame& f) {
    if (is_cut) return;
    if (f.type == net::frame_type::responses)
      return answers.push_back(*parse<wire::ResponseBatch>(f));
    if (f.type == net::frame_type::snapshot_request)
      return sender.answer(wanted_by({peer, {}}, *parse<wire::SnapshotRequest>(f)));
    wire::SnapshotPart part = *parse<wire::SnapshotPart>(f);
    errors += part.error();
    fetcher.receive(peer, part);
  }
  void fetch(index_t at_least) {
    fetcher.fetch(peer, at_least, snapshot_use::keep);
    finish_events();
  }
  void finish_events() {
    for (; !events.empty(); events.pop_front())
      events.front()();
  }
  /// Asks for a part as a member does.
  void ask(std::uint64_t offset) {
    part_wanted part;
    part.by.member = peer;
    part.snapshot = offset == 0 ? index_t{} : last.index;
    part.offset = offset;
    part.bytes_max = 100;
    sender.answer(part);
  }
  /// Stores the first parts of the snapshot, and loses all later frames.
  void fetch_first_parts() {
    fetcher.fetch(peer, last.index, snapshot_use::keep);
    for (; media.list(target.path)->empty(); events.pop_front())
      events.front()();
    is_cut = true;
    finish_events();
  }
  void wait(std::chrono::seconds time) {
    const time_point end = clock + time;
    while (stall_timer && *stall_timer <= end) {
      clock = *std::exchange(stall_timer, std::nullopt);
      fetcher.abandon_if_stalled();
    }
    clock = end;
  }

  static constexpr node_id peer{2};
  static constexpr raft::entry_id last{term_t{1}, index_t{5}};
  sim::disk media{prng{1}};
  snapshot_directory source{&media, "source"};
  snapshot_directory target{&media, "target"};
  snapshot_sender sender{*this, source, 100, last};
  snapshot_fetcher fetcher{*this, target};
  std::deque<std::function<void()>> events;
  index_t requested;
  bool is_placed = false;
  bool is_cut = false;
  std::string logged;
  std::string errors;                        // of the parts for members
  std::vector<wire::ResponseBatch> answers;  // for clients
  time_point clock;
  std::optional<time_point> stall_timer;
};

TEST_F(snapshot_transfer, copies_the_file_and_keeps_the_log_after_it) {
  fetch(last.index);
  EXPECT_TRUE(is_placed);
  EXPECT_TRUE(raft::check_snapshot(media, target.path_of(last.index)).ok());
  EXPECT_EQ(sender.cut_point({term_t{1}, index_t{9}}), last);
}

TEST_F(snapshot_transfer, each_reminder_asks_again_for_a_snapshot_that_was_coming) {
  fetch(index_t{9});
  ASSERT_TRUE(fetcher.makes_progress());
  requested = {};
  fetch(index_t{9});
  EXPECT_EQ(requested, index_t{9});
  EXPECT_FALSE(fetcher.makes_progress()) << "a leader must go on to another member";
}

TEST_F(snapshot_transfer, a_stalled_download_that_nobody_wants_is_removed) {
  fetch_first_parts();
  wait(std::chrono::seconds{25});
  ASSERT_TRUE(fetcher.is_receiving());
  wait(std::chrono::seconds{10});
  EXPECT_FALSE(fetcher.is_receiving());
  EXPECT_TRUE(media.list(target.path)->empty());
  EXPECT_FALSE(stall_timer);
}

TEST_F(snapshot_transfer, a_stalled_download_stays_while_it_is_wanted) {
  fetch_first_parts();
  for (int reminders = 0; reminders < 4; ++reminders) {
    wait(std::chrono::seconds{20});
    fetch(last.index);
  }
  EXPECT_TRUE(fetcher.is_receiving());
  EXPECT_FALSE(media.list(target.path)->empty());
}

TEST_F(snapshot_transfer, a_finished_transfer_keeps_the_log_for_one_more_snapshot_only) {
  fetch(last.index);
  const raft::entry_id wanted{term_t{1}, index_t{9}};
  EXPECT_EQ(sender.cut_point(wanted), last);
  EXPECT_EQ(sender.cut_point(wanted), wanted);
}

TEST_F(snapshot_transfer, a_finished_transfer_keeps_no_log_that_an_operator_wants_cut) {
  fetch(last.index);
  sender.release_finished_transfers();
  const raft::entry_id wanted{term_t{1}, index_t{9}};
  EXPECT_EQ(sender.cut_point(wanted), wanted);
}

// While it sends, a member does not check whether its state has shrunk below the quota.
TEST_F(snapshot_transfer, a_late_request_does_not_make_a_finished_transfer_run_again) {
  fetch(last.index);
  part_wanted late;
  late.by.member = peer;
  late.snapshot = last.index;
  late.offset = late.bytes_max = 100;
  sender.answer(late);
  EXPECT_FALSE(sender.is_sending_to_member());
}

TEST(applied_bytes, a_snapshot_covers_no_large_entries_behind_its_index) {
  applied_bytes log;
  log.note(index_t{100}, 1'000, 500);
  log.note(index_t{110}, 1'100, 500);
  log.note(index_t{112}, 900'000, 500);
  EXPECT_EQ(log.covered_by(index_t{99}), 0U);
  EXPECT_EQ(log.covered_by(index_t{111}), 1'000U);
  EXPECT_EQ(log.covered_by(index_t{112}), 900'000U);
  log.forget_upto(index_t{111});
  EXPECT_EQ(log.covered_by(index_t{111}), 0U);
}

TEST_F(snapshot_transfer, a_running_transfer_keeps_the_log_for_eight_snapshots) {
  part_wanted first_part;
  first_part.by.member = peer;
  first_part.bytes_max = 100;
  sender.answer(first_part);
  const raft::entry_id wanted{term_t{1}, index_t{9}};
  for (int snapshots = 0; snapshots < 8; ++snapshots)
    EXPECT_EQ(sender.cut_point(wanted), last);
  EXPECT_EQ(sender.cut_point(wanted), wanted);
}

TEST_F(snapshot_transfer, a_repeated_first_request_does_not_turn_to_a_newer_snapshot) {
  ask(0);
  const raft::entry_id newer{term_t{1}, index_t{9}};
  sender.on_snapshot(newer.index, newer);
  ask(0);
  EXPECT_EQ(sender.cut_point(newer), last);
}

TEST_F(snapshot_transfer, the_sender_requests_a_snapshot_if_its_own_is_too_old) {
  fetch(index_t{6});
  EXPECT_EQ(requested, index_t{6});
  EXPECT_FALSE(fetcher.is_receiving());
}

TEST_F(snapshot_transfer, a_copy_in_memory_is_for_backups_and_ends_with_them) {
  part_wanted backup;
  backup.by = {node_id{7}, net::connection_id{1}};
  backup.at_least = index_t{9};
  backup.bytes_max = 100;
  backup.cuts_log = true;
  sender.answer(backup);
  EXPECT_FALSE(sender.wants_copy());
  backup.by = {node_id{8}, net::connection_id{2}};
  backup.cuts_log = false;
  sender.answer(backup);
  ASSERT_TRUE(sender.wants_copy());

  std::shared_ptr<raft::file_system> copy = raft::memory_file_system();
  const std::weak_ptr<raft::file_system> memory = copy;
  encoded_snapshot state;
  state.start.id = {term_t{1}, index_t{9}};
  state.parts.emplace_back(1, std::string(1000, 'y'));
  ASSERT_TRUE(*snapshot_writing(*copy, source.path, state, true).write_next());
  sender.on_copy(state.start.id, std::exchange(copy, nullptr));
  EXPECT_EQ(events.size(), 1U);  // the first part, for the backup alone
  EXPECT_FALSE(memory.expired());

  backup.by = {node_id{9}, net::connection_id{3}};
  backup.at_least = index_t{10};
  sender.answer(backup);
  EXPECT_FALSE(sender.wants_copy());
  static_cast<void>(sender.forget_client(net::connection_id{2}));
  EXPECT_TRUE(memory.expired());
  EXPECT_TRUE(sender.wants_copy());
}

TEST_F(snapshot_transfer, a_file_that_is_cut_off_ends_its_transfer) {
  ask(0);
  finish_events();
  const auto file = media.open(source.path_of(last.index), raft::open_mode::existing);
  ASSERT_TRUE((*file)->truncate(150).ok());
  ask(100);
  finish_events();
  EXPECT_THAT(logged, HasSubstr("it ends too early"));
  errors.clear();
  ask(200);
  finish_events();
  EXPECT_THAT(errors, HasSubstr("is damaged or gone"));
}

TEST_F(snapshot_transfer, damage_on_the_way_is_blamed_on_the_receiver) {
  ask(0);
  finish_events();
  part_wanted report;
  report.by.member = peer;
  report.damaged = last.index;
  report.bytes_max = 100;
  sender.answer(report);
  finish_events();
  EXPECT_THAT(logged, HasSubstr("the file here is intact"));
  EXPECT_FALSE(sender.is_newest_damaged());
}

TEST_F(snapshot_transfer, too_many_requests_at_once_are_refused) {
  ask(0);
  for (int reads = 1; reads <= 1024; ++reads)
    ask(100);
  finish_events();
  EXPECT_EQ(errors, "too many parts were requested at once");
}

TEST_F(snapshot_transfer, only_a_client_that_asks_for_progress_is_told_of_it) {
  part_wanted request;
  request.at_least = index_t{9};
  request.bytes_max = 100;
  // A backup, a question for its progress, and `snapshot take`.
  for (std::uint64_t client = 1; client <= 3; ++client) {
    request.by = {node_id{client}, net::connection_id{client}};
    request.without_data = client >= 2;
    request.cuts_log = client == 3;
    sender.answer(request);
  }
  sender.on_piece_written();
  sender.on_piece_written();
  finish_events();
  ASSERT_EQ(answers.size(), 1U);
  EXPECT_TRUE(answers[0].responses(0).snapshot().is_coming());
  sender.on_failure("the disk is full");
  finish_events();
  EXPECT_EQ(answers.size(), 3U) << "the others have kept waiting";
}

TEST_F(snapshot_transfer, too_many_backups_at_once_are_refused) {
  part_wanted backup;
  backup.at_least = index_t{9};
  backup.bytes_max = 100;
  for (std::uint64_t client = 1; client <= 101; ++client) {
    backup.by = {node_id{client}, net::connection_id{client}};
    sender.answer(backup);
  }
  finish_events();
  ASSERT_EQ(answers.size(), 1U);
  EXPECT_THAT(answers[0].DebugString(), HasSubstr("too many clients save a snapshot"));
}

TEST_F(snapshot_transfer, a_damaged_file_is_discarded_reported_and_replaced) {
  const auto file = media.open(source.path_of(last.index), raft::open_mode::existing);
  ASSERT_TRUE((*file)->write(*(*file)->size() / 2, "damage").ok());
  fetch(last.index);
  EXPECT_FALSE(is_placed);
  EXPECT_TRUE(media.list(target.path)->empty());
  EXPECT_TRUE(sender.is_newest_damaged());
  EXPECT_EQ(requested, last.index);
}

}  // namespace
}  // namespace atomix::actors
