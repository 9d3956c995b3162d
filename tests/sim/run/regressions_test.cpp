// SPDX-License-Identifier: Apache-2.0
// Small scenarios that have failed, each with its bug.
#include "sim/run/scenario/scenario_file.hpp"

#include <nlohmann/json.hpp>

#include <string>

#include "tests/sim/run/clean_run.hpp"

namespace atomix::sim {
namespace {

void expect_clean(const std::string& file) {
  const auto found = parse_repro(file);
  ASSERT_TRUE(found.ok()) << found.status();
  clean_run(found->what);
}

/// A scenario file with these fields. Fields that they leave out get the values below.
std::string with_usual_fields(const char* fields) {
  auto file = nlohmann::json::parse(R"json({
  "format": 1,
  "bug": "",
  "heartbeat_ticks": 8,
  "append_bytes_max": 1048576,
  "inflight_bytes_max": 8388608,
  "cache_bytes_max": 67108864,
  "segment_bytes": 65536,
  "replies_max": 65536,
  "events_max": 100000,
  "calls_bytes_max": 33554432,
  "frame_bytes_max": 1048576,
  "drift_ppm": 0,
  "disks_lie": false,
  "delay_ns": 1000000,
  "delay_tail_ns": 0,
  "lost_ppm": 0,
  "repeated_ppm": 0,
  "reordered_ppm": 0,
  "corrupt_ppm": 0,
  "calm_noise": true
})json");
  file.update(nlohmann::json::parse(fields));
  return file.dump();
}

// An event was swallowed, its connection went on, and the next answer came without it. That is no
// fault of the cluster: connections that outlive a partition have a gap.
TEST(regression, a_connection_that_outlives_a_cut_has_a_gap) {
  const run_report report = clean_stored_run();
  EXPECT_GT(report.checks[static_cast<std::size_t>(conditional::event_order)].exempt, 0U);
}

// Two heartbeats are counted of a stop, and one before: more than a timeout of two and a half. That
// it then gave up its office was called a mistake.
TEST(regression, a_node_that_was_stopped_may_count_a_short_timeout) {
  expect_clean(with_usual_fields(R"json({
  "check": "leaders are stuck to",
  "sentence": "has just heard 4 others, and does not lead term 2 on",
  "seed": 7398599600699296436,
  "time_ns": 1066818095,
  "replicas": 5,
  "clients": 2,
  "election_ticks": 20,
  "session_timeout_ms": 5000,
  "delay_ns": 100000,
  "delay_tail_ns": 150000,
  "reordered_ppm": 20000,
  "calm_noise": false,
  "faults": [
    {"kind":"hunted-leader","start_ns":0,"duration_ns":1442960146,"target":3,"group":8,"detail":33}
  ],
  "calls": []
})json"));
}

// Leaders were struck one after the other. The next one had applied nothing yet when a client that
// had found it asked on for its own writes: an unknown session counted as one that is gone, with
// nothing to wait for, and the answer was that of an empty state.
TEST(regression, a_query_waits_until_its_session_is_known) {
  expect_clean(with_usual_fields(R"json({
  "check": "session",
  "sentence": "a query of odd value, called at 0.367500s, told index 1 at 2.312800s: does not see a command that its session sent before",
  "seed": 196,
  "time_ns": 2512207026,
  "replicas": 5,
  "clients": 1,
  "election_ticks": 100,
  "session_timeout_ms": 5000,
  "grain_ns": 4900000,
  "step_ns": 125000,
  "faults": [
    {"kind":"hunted-leader","start_ns":271844000,"duration_ns":2575000000,"target":5,"group":16,"detail":43}
  ],
  "calls": [
    {"at_ns":82571058,"client":0,"program":"map","word":6368248133177167415},
    {"at_ns":363366367,"client":0,"program":"various","word":3277537738736887591}
  ]
})json"));
}

// A client's opening was committed while it could not be reached, and answered 10 s later: by a
// leader that came back and applied its log anew, in which that session had ended long before. The
// client counted the session's time from when it had last asked; it counts from the first time.
TEST(regression, an_opening_is_as_old_as_its_first_request) {
  expect_clean(with_usual_fields(R"json({
  "check": "session",
  "sentence": "a query of register 2, called at 10.103800s, told index 22 at 10.275300s: its session had expired at 6.835500s",
  "seed": 8534,
  "time_ns": 10000000000,
  "replicas": 5,
  "clients": 2,
  "election_ticks": 100,
  "session_timeout_ms": 2500,
  "grain_ns": 4900000,
  "faults": [
    {"kind":"client-cut","start_ns":1052000000,"duration_ns":6719000000,"target":1,"group":8,"detail":42},
    {"kind":"blackout","start_ns":3133000000,"duration_ns":1593750,"target":23,"group":16,"detail":23},
    {"kind":"blackout","start_ns":8717808000,"duration_ns":128000000,"target":3,"group":6,"detail":57}
  ],
  "calls": []
})json"));
}

// A client was paused, came back, closed its session, and only then learned that it had expired:
// the handle told of the loss of the lock, which its program had given up by leaving.
TEST(regression, a_client_that_closes_is_told_of_no_loss) {
  expect_clean(with_usual_fields(R"json({
  "check": "lock",
  "sentence": "told of the loss of what it did not hold",
  "seed": 2669,
  "time_ns": 2807566736,
  "replicas": 1,
  "clients": 1,
  "election_ticks": 40,
  "session_timeout_ms": 2500,
  "step_ns": 5000,
  "faults": [
    {"kind":"client-paused","start_ns":745979719,"duration_ns":2050586622,"target":0,"group":0,"detail":55}
  ],
  "calls": [
    {"at_ns":0,"client":0,"program":"lock","word":2356064425258417221},
    {"at_ns":1122921368,"client":0,"program":"various","word":6240935407225601877}
  ]
})json"));
}

// The port of a bus is opened by the client itself: a paused one has its answer only after the
// session.
TEST(regression, a_bus_of_a_paused_client_opens_after_its_session) {
  expect_clean(with_usual_fields(R"json({
  "check": "liveness",
  "sentence": "a call of various goes on after its session",
  "seed": 16,
  "time_ns": 2646955070,
  "replicas": 1,
  "clients": 1,
  "election_ticks": 40,
  "session_timeout_ms": 2500,
  "clients_reopen": 1,
  "faults": [
    {"kind":"client-paused","start_ns":582349320,"duration_ns":2074250000,"target":0,"group":0,"detail":14},
    {"kind":"client-paused","start_ns":1906955070,"duration_ns":739000000,"target":0,"group":1,"detail":9}
  ],
  "calls": [
    {"at_ns":651634942,"client":0,"program":"queue","word":15338882136936224239},
    {"at_ns":915538066,"client":0,"program":"various","word":3253778500357036903}
  ]
})json"));
}

// The member that formed the cluster could not write that down. Until it was back another one had
// moved, so it formed a cluster with other addresses. That was called two different logs.
TEST(regression, a_cluster_that_was_never_announced_may_be_formed_anew) {
  EXPECT_LT(clean_stored_run().clients.sessions, 1'000U);
}

// A part of the log was read for a follower, and removed before it could be sent.
TEST(regression, entries_may_be_removed_between_reading_and_sending) {
  EXPECT_LT(clean_stored_run().clients.sessions, 1'000U);
  EXPECT_LT(clean_stored_run("_2").clients.sessions, 1'000U);
}

// What was harmed stood in a segment that the log did not need any more.
TEST(regression, damage_to_entries_behind_a_snapshot_is_harmless) {
  EXPECT_LT(clean_stored_run().clients.sessions, 1'000U);
}

// Of the first write behind a snapshot only the header of the segment was on the disk.
TEST(regression, a_log_that_began_anew_survives_a_torn_first_write) {
  EXPECT_LT(clean_stored_run().clients.sessions, 1'000U);
}

// A leader that says where its log begins has been heard, so nobody is voted for.
TEST(regression, a_notice_of_the_log_start_counts_as_leader_contact) {
  EXPECT_LT(clean_stored_run().clients.sessions, 1'000U);
}

// It had got a snapshot of a later term than it knew, and lost its power.
TEST(regression, a_replica_is_in_the_term_of_its_snapshot) {
  EXPECT_LT(clean_stored_run().clients.sessions, 1'000U);
}

// Few events may wait for a session here. All clients came back at once, their groups told them of
// each other, and nobody asked them to acknowledge that: their sessions ended, again and again.
TEST(regression, clients_that_come_back_together_keep_their_sessions) {
  EXPECT_LT(clean_stored_run().clients.sessions, 100U);
}

// A leader gave a cluster of format 1 its UUID and told a client, but could not commit it. The next
// leader chose another one, and all servers refused that client as one of another cluster.
TEST(regression, clients_hear_of_the_uuid_of_a_cluster_only_when_it_is_committed) {
  EXPECT_LT(clean_stored_run().clients.sessions, 100U);
}

// All members had the newer program, but the upgrade was not finished. So a server with the name of
// a member that was away took its place at once, and the member was removed.
TEST(regression, a_replacement_learns_first_during_an_unfinished_upgrade) {
  expect_clean(with_usual_fields(R"json({
  "check": "log",
  "sentence": "fails: FAILED_PRECONDITION: this member was removed from the cluster",
  "seed": 688,
  "time_ns": 9000000000,
  "replicas": 3,
  "clients": 1,
  "election_ticks": 40,
  "session_timeout_ms": 5000,
  "older_programs": 7,
  "snapshot_bytes": 65536,
  "upgrade_ms": 2000,
  "finish": 2,
  "delay_ns": 50000,
  "delay_tail_ns": 100000,
  "calm_noise": false,
  "faults": [
    {"kind":"killed","start_ns":7460161147,"duration_ns":900000000,"target":2,"group":4,"detail":48},
    {"kind":"twin","start_ns":7743731032,"duration_ns":500000000,"target":5,"group":2,"detail":43}
  ],
  "calls": []
})json"));
}

// Removals from a queue had just been fast, so a hundred slow ones of a new session went into the
// log at once.
TEST(regression, a_kind_of_command_that_is_fast_for_others_is_paced_at_first) {
  clean_stored_run();
}

// Setting a quota succeeded while the measurement for it waited behind a snapshot for the disk.
TEST(regression, a_quota_limits_writes_as_soon_as_it_is_set) {
  clean_stored_run();
}

// A member was removed, went back to the older program, and joined after a feature had come on.
TEST(regression, an_older_program_may_be_refused) {
  clean_stored_run();
}

// The check of closes took the command that puts an element back for a call that comes too late.
TEST(regression, an_element_goes_back_while_a_close_waits) {
  const auto returned = static_cast<std::size_t>(probe::element_returned_during_close);
  EXPECT_GT(clean_stored_run().probed[returned], 0U);
}

// The session expired while its close waited for a poll, and reported its grants as lost.
TEST(regression, a_close_that_waits_reports_no_loss) {
  clean_stored_run();
}

// A client of the operator had been given the address that another cluster took, and used it.
TEST(regression, only_a_redirected_client_must_avoid_a_reused_address) {
  EXPECT_EQ(clean_run(stored_scenario()).mattered.at(fault_kind::reused_address), 1U);
}

// A crash interrupted a cut. The repair of the newest snapshot then asked for that cut again.
TEST(regression, a_cut_before_the_snapshot_of_the_start_is_skipped) {
  const run_report report = clean_stored_run();
  EXPECT_GT(report.probed[static_cast<std::size_t>(probe::damage_mended)], 0U);
  EXPECT_GT(report.checks[static_cast<std::size_t>(conditional::log_cut)].exempt, 0U);
}

// A full disk stopped the repair. The checks had taken the disk for intact, and forbade another.
TEST(regression, a_truncated_file_counts_as_lost_before_it_is_synced) {
  const run_report report = clean_stored_run();
  EXPECT_GT(report.probed[static_cast<std::size_t>(probe::damaged_member_admitted)], 0U);
  EXPECT_EQ(report.mattered.at(fault_kind::full_disk), 1U);
}

// A query that waits for a change went to a silent member first, and then waited at the leader.
TEST(regression, a_query_waits_anew_after_a_silent_member) {
  EXPECT_GT(
      clean_stored_run().checks[static_cast<std::size_t>(conditional::prompt_query)].exempt, 0U);
}

// A member that had just been removed still tried to relay a client.
TEST(regression, a_former_member_may_be_refused_as_a_relay) {
  const run_report report = clean_run(stored_scenario());
  EXPECT_GT(report.checks[static_cast<std::size_t>(conditional::relayed_refusal)].exempt, 0U);
}

// A leader stopped leading while it fetched a snapshot, and nothing drove that download any more.
TEST(regression, a_stalled_download_is_given_up) {
  int given_up = 0;
  run_options options;
  options.trace = [&given_up](const std::string& line) {
    given_up += line.ends_with("the transfer has stalled.") ? 1 : 0;
  };
  const scenario stored = stored_scenario();
  expect_no_violations(run(stored, options), stored.seed);
  EXPECT_EQ(given_up, 1);
}

// A close waited behind commands at a leader without a majority. The leader forgot it when the
// client left.
TEST(regression, a_close_that_waits_outlives_its_connection) {
  EXPECT_GT(clean_stored_run().probed[static_cast<std::size_t>(probe::session_close_begins)], 0U);
}

// A start had found the log truncated. A power cut then took back the mark that showed it.
TEST(regression, a_lost_end_of_the_log_stays_known_after_a_power_cut) {
  const run_report report = clean_run(stored_scenario());
  EXPECT_EQ(report.mattered.at(fault_kind::lost_file), 1U);
  EXPECT_GT(report.probed[static_cast<std::size_t>(probe::damaged_member_admitted)], 0U);
}

// The window of a connection took the longer route for a full queue, and stayed at its minimum.
TEST(regression, calls_are_prompt_after_a_route_has_become_longer) {
  EXPECT_EQ(clean_stored_run().mattered.at(fault_kind::long_link), 1U);
}

// The second relay was offered while the session still waited to try the lost one again.
TEST(regression, a_session_tries_a_new_relay_at_once) {
  EXPECT_EQ(clean_stored_run().mattered.at(fault_kind::lost_relay), 2U);
}

// Both spares had stalled as voters. Until the next heartbeat, that counted against them.
TEST(regression, a_removal_waits_for_a_spare_that_has_just_become_passive) {
  EXPECT_TRUE(clean_stored_run().judged);
}

// With room for four events, what each expired session released ended the next one.
TEST(regression, a_client_with_little_room_for_events_gives_up_roles) {
  const run_report report = clean_stored_run();
  EXPECT_GT(report.checks[static_cast<std::size_t>(conditional::shards_run)].exempt, 0U);
}

// The restarts of an upgrade fell into a time that counted as free of faults.
TEST(regression, an_upgrade_is_no_quiet_time) {
  scenario s;
  s.time = 20 * second;
  s.cluster.upgrade_ms = 8'000;
  EXPECT_TRUE(s.fault_free_window_until(s.time).holds_at(9 * second));
  s.cluster.older_programs = 1;
  EXPECT_FALSE(s.fault_free_window_until(s.time).holds_at(9 * second));
  EXPECT_TRUE(s.fault_free_window_until(s.time).holds_at(19 * second));
  s.cluster.rollbacks = 1;
  EXPECT_FALSE(s.fault_free_window_until(s.time).holds_at(19 * second));
}

// The only server that a client was told of moved before the client had connected.
TEST(regression, a_member_moves_only_when_the_clients_that_know_it_alone_have_connected) {
  scenario s;
  s.time = 6 * second;
  s.cluster.replicas = 3;
  s.cluster.clients = 1;
  s.cluster.untold = 0b110;
  for (const sim_time at : {sim_time{1}, 3 * second})
    s.faults.faults.push_back({.kind = fault_kind::moved_member, .start = at, .duration = second});
  for (sim_time at = second; at < s.time; at += 100 * millisecond)
    s.calls.push_back({at, 0, 0, at});
  EXPECT_EQ(clean_run(s).fired[fault_kind::moved_member], 1U);
}

}  // namespace
}  // namespace atomix::sim
