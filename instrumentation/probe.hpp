// SPDX-License-Identifier: Apache-2.0
/// \file "Sometimes" probes: rare situations that a campaign of the simulator must reach, or it
/// tests less than it seems to (FoundationDB's code probes). They cost nothing in other builds.
#pragma once

#ifdef ATOMIX_COMMON
#error "This differs in the simulator: include it in the source itself, and run cmake again."
#endif

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>

/// The name and description of each probe, in the order of `atomix sim --probes`.
// clang-format off
#define ATOMIX_PROBES(X) \
  X(vote_refused_for_leader, "a vote is refused because of leader stickiness") \
  X(vote_given_already, "a vote is refused because the node has voted for another one") \
  X(vote_refused_for_older_log, "a vote is refused because the candidate's log is older") \
  X(vote_repeated, "a vote is given once more to the same node") \
  X(vote_too_late, "a vote arrives after its election has ended") \
  X(pre_vote_lost, "a majority refuses a pre-vote") \
  X(election_lost, "a majority refuses to vote for a candidate") \
  X(votes_split, "a candidate gets the vote request of another candidate") \
  X(election_undecided, "a candidate gets neither enough votes nor refusals in time") \
  X(leader_timed_out, "a follower's election timeout expires") \
  X(lone_voter, "a node whose own vote is enough elects itself") \
  X(election_won, "a candidate becomes the leader") \
  X(leader_deposed, "a leader learns of a later term") \
  X(leader_ends_with_open_entries, "a leader steps down with uncommitted entries") \
  X(leader_ends_with_open_reads, "a leader steps down with unconfirmed reads") \
  X(candidate_meets_leader, "a candidate learns of a leader") \
  X(leader_begins_with_open_entries, "a leader begins with entries of earlier terms that it does not know to be committed") \
  X(leader_connection_lost, "a follower loses the connection to its leader") \
  X(transfer_begins, "a leader begins to hand over") \
  X(timeout_now_sent, "a leader tells its successor to start an election") \
  X(leadership_taken_over, "a follower starts an election because its leader asked for it") \
  X(transfer_failed, "a leadership transfer fails, and the leader continues") \
  X(cluster_founded, "a member appends the first entry of a new cluster") \
  X(vote_asked_of_newcomer, "a node that does not know the members yet gets a vote request") \
  X(change_needs_others, "too few members are reachable for a change of members") \
  X(configuration_appended, "a leader appends a configuration that is not joint") \
  X(configuration_committed, "a leader commits a configuration that is not joint") \
  X(joint_appended, "a leader appends a joint configuration") \
  X(joint_committed, "a leader commits a joint configuration") \
  X(learner_becomes_voter, "a new member has caught up") \
  X(learner_replaces_voter, "a replacement has caught up, and takes the place of a voter") \
  X(acknowledged_entries_missing, "a follower notices that it lacks entries that it acknowledged") \
  X(election_timeout_doubled, "a vote arrives too late, and the next election may take longer") \
  X(leader_is_removed, "a leader that is removed hands over first") \
  X(slow_disk_hands_over, "a leader hands over because its disk is slow") \
  X(proposal_waits_for_transfer, "a command comes while the leader hands over") \
  X(leader_without_quorum, "a leader steps down because it has lost its quorum") \
  X(past_answered, "a node of an earlier term is told the current term") \
  X(time_written_when_idle, "an idle leader writes a time entry because a timeout is due") \
  X(saved_entry_was_replaced, "a save ends when its last entry is replaced already") \
  X(save_of_earlier_term, "a save of an earlier term completes on a leader") \
  X(proposal_without_leader, "a proposal reaches a node that no longer leads") \
  X(read_without_leader, "a read reaches a node that no longer leads") \
  X(read_waits_for_round, "a read waits for the heartbeat round of earlier reads") \
  X(read_waits_for_own_commit, "a read waits for the first entry of a term to be committed") \
  X(reads_share_round, "several reads are confirmed by one round") \
  X(append_beyond_log, "an append would leave a gap after the end of the log") \
  X(append_in_conflict, "the previous entry of an append has another term in the log") \
  X(append_within_log, "an append ends before the log does") \
  X(entry_repeated, "an entry arrives that is there already") \
  X(entry_replaced, "an entry is replaced by one of another term") \
  X(commit_by_heartbeat, "a heartbeat tells a follower what is committed") \
  X(refusal_skips_entries, "one refusal lets a leader go back by several entries") \
  X(append_sent_again, "appends that stay unanswered are sent again") \
  X(follower_needs_disk, "a follower needs entries that are on disk only") \
  X(follower_must_wait, "entries for a follower wait for its answers") \
  X(load_outdated, "entries are read from disk and are no longer needed") \
  X(old_term_not_counted, "a majority has an entry of an earlier term, which does not count yet") \
  X(committed_before_own_save, "an entry is committed before the leader has it on disk") \
  X(old_entries_committed, "entries of earlier terms are committed along with one of this term") \
  X(refusal_outdated, "a refusal arrives after later answers") \
  X(session_requested, "a client asks for a session") \
  X(session_confirmed, "a client learns that its session is open") \
  X(session_reattaches, "a client attaches its session on another connection") \
  X(session_close_begins, "a client begins to close its session") \
  X(session_expired, "a session expires") \
  X(session_let_go, "a session is ended because it does not acknowledge its events") \
  X(overdue_session_closed, "a leader closes a session that only leader changes kept alive") \
  X(sessions_expire_together, "several sessions expire at one index") \
  X(session_opened_again, "a request to open a session is repeated") \
  X(command_answered_again, "a repeated command is answered from the reply cache") \
  X(command_repeated_early, "a command is repeated before its first copy is done") \
  X(event_published, "a resource publishes an event to a session") \
  X(event_seen_already, "a lagging replica publishes an event that its client has seen") \
  X(session_end_concerns_many, "the end of a session concerns several resources") \
  X(resource_deleted, "a resource is deleted") \
  X(snapshot_begun, "a replica begins to encode a snapshot") \
  X(snapshot_taken, "a replica writes a snapshot of its state") \
  X(saved_before_change, "a snapshot saves a resource just before it changes") \
  X(snapshot_pauses_applier, "commands wait while a large state is encoded") \
  X(snapshot_not_written, "a snapshot cannot be written") \
  X(snapshot_sent, "a replica begins to send a snapshot") \
  X(snapshot_fetched, "a replica gets the snapshot of another one") \
  X(snapshot_installed, "a lagging replica installs a snapshot") \
  X(snapshot_loaded, "a replica starts from a snapshot") \
  X(follower_needs_snapshot, "a follower lacks entries that are gone from the leader's log") \
  X(log_behind_snapshot, "a log ends before the snapshot, or holds another entry there") \
  X(log_cut, "log segments that a snapshot covers are removed") \
  X(undo_without_resource, "an undo command names a resource that no longer exists") \
  X(command_after_session_end, "a command is in the log after the end of its session") \
  X(keep_alive_after_session_end, "a keep-alive is in the log after the end of its session") \
  X(lock_queue, "several requests wait for a lock") \
  X(lock_waiter_ends, "a session ends while it waits for a lock") \
  X(lock_holder_ends, "a session ends while it holds a lock") \
  X(lock_passed_on, "a lock goes to the next in the queue") \
  X(lock_wait_ends, "a wait for a lock times out") \
  X(lock_request_withdrawn, "a waiting lock request is withdrawn") \
  X(elected_one_ends, "the session of an election's leader ends") \
  X(candidate_ends, "the session of a waiting candidate ends") \
  X(election_passed_on, "the next candidate is elected") \
  X(candidate_resigns, "a candidate resigns before it is elected") \
  X(map_entry_expires, "an entry of a map expires") \
  X(value_expires, "a value expires") \
  X(value_not_swapped, "a compare-and-set finds another value") \
  X(entries_applied_together, "several entries are applied in one batch") \
  X(events_sent_again, "events are sent again to a client that missed them") \
  X(applier_behind, "entries are committed faster than they are applied") \
  X(query_waits, "a query waits until its index is applied") \
  X(queries_give_way, "queries wait because their slice of time is used up") \
  X(commands_proposed_together, "several commands are proposed in one batch") \
  X(commands_given_up, "commands that were not proposed yet are dropped because the leader changed") \
  X(reads_given_up, "reads are dropped because the leader changed") \
  X(client_redirected, "a client is redirected to the leader") \
  X(session_changes_connection, "a session attaches on a new connection while the server still has its old one") \
  X(commands_still_on_their_way, "a session attaches again while some of its commands are not applied yet") \
  X(answer_waited_for_events, "an answer waits for the events that its session has missed") \
  X(keep_alives_gathered, "keep-alives of several sessions go into one log entry") \
  X(type_held_back, "a new type of resource is used before all members are known to have it") \
  X(request_repeated, "a request arrives twice on one connection") \
  X(request_missing, "a request arrives before the one that it follows") \
  X(event_waits_for_reply, "an event waits for the reply that comes before it") \
  X(answer_waits_for_event, "the answer to a query waits for an event that it must not overtake") \
  X(reply_repeated, "a reply arrives twice") \
  X(reply_overtakes, "a reply arrives before an earlier one") \
  X(event_repeated, "an event arrives twice") \
  X(event_overtakes, "an event arrives before an earlier one") \
  X(event_missed, "a client notices that an event was lost") \
  X(session_gives_itself_up, "a client's own clock says that its session has expired") \
  X(stalled_holder_told, "a client whose event loop is stalled is told that it has lost a grant") \
  X(session_reopened, "a client whose session has expired opens the next one by itself") \
  X(server_silent, "a client leaves a server that does not answer") \
  X(server_without_leader, "a client leaves a server that knows no leader") \
  X(leader_news_outdated, "a client is told of a leader of an earlier term") \
  X(calls_sent_again, "a client repeats unanswered calls on an open connection") \
  X(keep_alive_sent_again, "a client sends a keep-alive again") \
  X(bus_message_arrives, "a message of a bus reaches a consumer") \
  X(old_peer_connection_ends, "the old connection of a peer closes after the peer has reconnected") \
  X(message_without_connection, "a message is dropped because its peer is not connected") \
  X(orders_written_together, "several saves are written and synced together") \
  X(log_fails, "a write to the log fails") \
  X(promise_without_save, "a vote or acknowledgement waits for earlier saves, and saves nothing itself") \
  X(segment_not_prepared, "a segment is full before the next one is prepared") \
  X(batch_larger_than_segment, "a write is larger than a segment") \
  X(recovery_meets_replaced_entries, "a recovery reads entries that were replaced later") \
  X(recovery_of_segments, "a recovery reads several segments") \
  X(recovery_of_torn_write, "a recovery finds a torn write") \
  X(log_sealed, "a finished batch of the log is sealed") \
  X(damage_mended, "a running replica has replaced a damaged file") \
  X(damaged_member_admitted, "a replica sets its damaged files aside") \
  X(read_error_passes, "a replica that could not read its log goes on with it") \
  X(unsealed_damage_excused, "damage of a batch without an intact seal is undone") \
  X(element_returned_during_close, "an element goes back to its queue while a close waits") \
  X(client_relayed, "a leader accepts a client that a member relays") \
  X(entry_keeps_its_place, "a client goes on waiting for a handshake with its entry, and does not dial again") \
  X(write_under_fence, "a fenced command is sent while its grant is held") \
  X(write_fenced_off, "a fenced command is refused because its grant has ended") \
  X(keys_imported, "a store imports a part of another one") \
  X(command_withdrawn, "a withdrawn command is replaced by a no-op") \
  X(shard_comes_back, "a shard comes back to a member while its function still ends") \
  X(snapshot_in_portions, "a snapshot is written before all of it is encoded")
// clang-format on

namespace atomix {

#define ATOMIX_PROBE_NAME(name, description) name,
enum class probe : std::uint8_t { ATOMIX_PROBES(ATOMIX_PROBE_NAME) count };
#undef ATOMIX_PROBE_NAME
inline constexpr std::size_t probes = static_cast<std::size_t>(probe::count);

#ifdef ATOMIX_SIMULATION

using probe_counts = std::array<std::uint64_t, probes>;

class probe_listener {
 public:
  probe_listener() = default;
  probe_listener(const probe_listener&) = delete;
  probe_listener& operator=(const probe_listener&) = delete;
  virtual ~probe_listener() = default;
  /// Must change nothing that the caller can see. Any fault that it decides on happens after the
  /// current step.
  virtual void reached(probe what) = 0;
};
/// Sets the listener of this thread. Returns the previous one, or null.
probe_listener* listen_to_probes(probe_listener* listener);

/// Counts this situation, for this thread, and tells the listener.
void sometimes(probe what);
/// Returns this thread's counts since the last call.
[[nodiscard]] probe_counts take_probes();
/// Returns a probe's name, such as "lone-voter". `index` is the position in `probe_counts`.
[[nodiscard]] std::string probe_name(std::size_t index);
[[nodiscard]] const char* probe_description(std::size_t index);

/// Probes are not counted while this exists. Use it for work that is not part of the run, such as a
/// disk audit.
class uncounted {
 public:
  uncounted();
  uncounted(const uncounted&) = delete;
  uncounted& operator=(const uncounted&) = delete;
  ~uncounted();

 private:
  probe_counts before_;
  probe_listener* listener_;
};

#else

constexpr void sometimes(probe /*what*/) {}

#endif

}  // namespace atomix
