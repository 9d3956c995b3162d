// SPDX-License-Identifier: Apache-2.0
/// \file "Sometimes" probes: rare situations that a campaign of the simulator must reach, or it
/// tests less than it seems to (FoundationDB's code probes). They cost nothing in other builds.
#pragma once

#ifdef ATOMIX_COMMON
#error "This differs in the simulator: list the source under SOURCES in its CMakeLists.txt."
#endif

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>

/// The name and description of each probe, in the order of `atomix sim --probes`.
// clang-format off
#define ATOMIX_PROBES(X) \
  X(vote_refused_for_leader, "a vote is refused because a leader was heard of lately") \
  X(vote_given_already, "a vote is refused because another node has it") \
  X(vote_refused_for_older_log, "a vote is refused because the asking log is older") \
  X(vote_repeated, "a vote is given once more to the same node") \
  X(vote_too_late, "a vote arrives when it is not waited for any more") \
  X(pre_vote_lost, "a majority refuses its pre-vote") \
  X(election_lost, "a majority refuses its vote") \
  X(votes_split, "a candidate hears that another one asks for votes as well") \
  X(election_undecided, "a candidate gets neither enough votes nor refusals in time") \
  X(leader_timed_out, "a follower hears nothing of its leader for too long") \
  X(lone_voter, "a node whose own vote is enough elects itself") \
  X(leader_deposed, "a leader hears of a later term") \
  X(leader_ends_with_open_entries, "a leader ends with entries that are not committed") \
  X(leader_ends_with_open_reads, "a leader ends with reads that are not confirmed") \
  X(candidate_meets_leader, "a candidate hears of a leader") \
  X(leader_begins_with_open_entries, "a leader begins with entries of earlier terms that it does not know to be committed") \
  X(leader_connection_lost, "a follower loses the connection to its leader") \
  X(leadership_taken_over, "a follower starts an election because its leader asked for it") \
  X(transfer_failed, "a leader could not hand over, and goes on") \
  X(vote_asked_of_newcomer, "a vote is asked of a node that does not know the members yet") \
  X(change_needs_others, "the members that run cannot carry a change of members") \
  X(learner_becomes_voter, "a new member has caught up") \
  X(learner_replaces_voter, "a replacement has caught up, and takes the place of a voter") \
  X(acknowledged_entries_missing, "a follower notices that it has less than it acknowledged") \
  X(election_timeout_doubled, "a vote arrives too late, and the next election may take longer") \
  X(leader_is_removed, "a leader that is removed hands over first") \
  X(slow_disk_hands_over, "a leader hands over because its disk takes long") \
  X(proposal_waits_for_transfer, "a command comes while the leader hands over") \
  X(leader_without_quorum, "a leader steps down because no majority is heard") \
  X(past_answered, "a node of an earlier term is told which term it is") \
  X(time_written_when_idle, "log time is written because somebody waits for it") \
  X(saved_entry_was_replaced, "a save ends when its last entry is replaced already") \
  X(save_of_earlier_term, "a leader hears of a save of an earlier term") \
  X(proposal_without_leader, "a proposal meets a node that does not lead any more") \
  X(read_without_leader, "a read meets a node that does not lead any more") \
  X(read_waits_for_round, "a read waits for the round of earlier ones to end") \
  X(read_waits_for_own_commit, "a read waits for the first entry of a term to be committed") \
  X(reads_share_round, "several reads are confirmed by one round") \
  X(append_beyond_log, "an append leaves a gap behind the log") \
  X(append_in_conflict, "an append follows an entry that the log has of another term") \
  X(append_within_log, "an append ends before the log does") \
  X(entry_repeated, "an entry arrives that is there already") \
  X(entry_replaced, "an entry is replaced by one of another term") \
  X(commit_by_heartbeat, "a heartbeat tells a follower what is committed") \
  X(refusal_skips_entries, "one refusal lets a leader go back by several entries") \
  X(append_sent_again, "appends that stay unanswered are sent again") \
  X(follower_needs_disk, "a follower needs entries that are on disk only") \
  X(follower_must_wait, "entries for a follower wait for its answers") \
  X(load_outdated, "entries come from disk when they are not wanted any more") \
  X(old_term_not_counted, "a majority has an entry of an earlier term, which does not count yet") \
  X(committed_before_own_save, "an entry is committed before the leader has it on disk") \
  X(old_entries_committed, "entries of earlier terms are committed along with one of this term") \
  X(refusal_outdated, "a refusal arrives that later answers have overtaken") \
  X(session_expired, "a session expires") \
  X(session_let_go, "a session that does not take its events is given up") \
  X(overdue_session_closed, "a leader closes a session that changes of leaders kept alive") \
  X(sessions_expire_together, "several sessions expire at one place of the log") \
  X(session_opened_again, "a request to open a session is repeated") \
  X(command_answered_again, "a repeated command is answered from the replies kept") \
  X(command_repeated_early, "a command is repeated before its first copy is done") \
  X(event_seen_already, "a replica that is behind publishes an event that its client has seen") \
  X(session_end_concerns_many, "the end of a session concerns several resources") \
  X(resource_deleted, "a resource is deleted") \
  X(snapshot_taken, "a replica writes a snapshot of its state") \
  X(saved_before_change, "a snapshot saves a resource just before it changes") \
  X(snapshot_pauses_applier, "commands wait while a large state is encoded") \
  X(snapshot_not_written, "a snapshot cannot be written") \
  X(snapshot_fetched, "a replica gets the snapshot of another one") \
  X(snapshot_installed, "a replica that is far behind goes on from a snapshot") \
  X(snapshot_loaded, "a replica starts from a snapshot") \
  X(follower_needs_snapshot, "a follower lacks entries that are gone from the leader's log") \
  X(log_behind_snapshot, "a log ends before the snapshot, or holds another entry there") \
  X(log_cut, "segments of a log are removed, as a snapshot stands for them") \
  X(undo_without_resource, "a command takes back what was done to a resource that is gone") \
  X(command_after_session_end, "a command is in the log behind the end of its session") \
  X(keep_alive_after_session_end, "a keep-alive is in the log behind the end of its session") \
  X(lock_queue, "several wait for a lock") \
  X(lock_waiter_ends, "a session ends that waits for a lock") \
  X(lock_holder_ends, "a session ends that holds a lock") \
  X(lock_passed_on, "a lock goes to the next in the queue") \
  X(lock_wait_ends, "waiting for a lock takes too long") \
  X(lock_request_withdrawn, "somebody does not wait for a lock any more") \
  X(elected_one_ends, "the session of an elected one ends") \
  X(candidate_ends, "the session of a waiting candidate ends") \
  X(election_passed_on, "the next candidate is elected") \
  X(candidate_resigns, "a candidate resigns that was not elected yet") \
  X(map_entry_expires, "an entry of a map lives no longer") \
  X(value_expires, "a value lives no longer") \
  X(value_not_swapped, "a compare-and-set finds something else") \
  X(entries_applied_together, "several entries are applied in one go") \
  X(events_sent_again, "events are sent again to a client that missed them") \
  X(applier_behind, "entries are committed faster than they are applied") \
  X(query_waits, "a query waits for what it must see") \
  X(commands_proposed_together, "several commands are proposed in one go") \
  X(commands_given_up, "commands that were not proposed yet are given up, as the leader changed") \
  X(reads_given_up, "reads are given up, as the leader changed") \
  X(client_redirected, "a client is told who leads") \
  X(session_changes_connection, "a session is taken up on another connection while the server knows an old one") \
  X(commands_still_on_their_way, "a session is taken up again while commands of it are on their way through the log") \
  X(answer_waited_for_events, "an answer waits for the events that its session has missed") \
  X(keep_alives_gathered, "signs of life of several sessions go into the log together") \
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
  X(session_gives_itself_up, "a client takes its session for expired by its own clock") \
  X(session_reopened, "a client whose session has expired opens the next one by itself") \
  X(server_silent, "a client leaves a server that does not answer") \
  X(server_without_leader, "a client leaves a server that knows no leader") \
  X(leader_news_outdated, "a client is told of a leader of an earlier term") \
  X(calls_sent_again, "a client sends again what stays unanswered on a connection that lives") \
  X(keep_alive_sent_again, "a client sends a keep-alive again") \
  X(old_peer_connection_ends, "the old connection of a node ends after it has come back") \
  X(message_without_connection, "a message has no connection to go by") \
  X(orders_written_together, "several orders are written and synced as one") \
  X(log_fails, "a write to the log fails") \
  X(promise_without_save, "a promise waits its turn although it saves nothing") \
  X(segment_not_prepared, "a segment is full before the next one is prepared") \
  X(batch_larger_than_segment, "a write is larger than a segment") \
  X(recovery_meets_replaced_entries, "a recovery meets entries that were replaced later") \
  X(recovery_of_segments, "a recovery reads several segments") \
  X(recovery_of_torn_write, "a recovery finds what is left of a write that never ended")
// clang-format on

namespace atomix {

#define ATOMIX_PROBE_NAME(name, description) name,
enum class probe : std::uint8_t { ATOMIX_PROBES(ATOMIX_PROBE_NAME) count };
#undef ATOMIX_PROBE_NAME
inline constexpr std::size_t probes = static_cast<std::size_t>(probe::count);

#ifdef ATOMIX_SIMULATION

using probe_counts = std::array<std::uint64_t, probes>;

/// Counts this situation, for this thread.
void sometimes(probe what);
/// Since the last call, on this thread.
[[nodiscard]] probe_counts take_probes();
/// "lone-voter". `index` is the position in `probe_counts`.
[[nodiscard]] std::string probe_name(std::size_t index);
[[nodiscard]] const char* probe_description(std::size_t index);

/// No probe counts while this exists: for work that is no part of the run, such as a disk audit.
class uncounted {
 public:
  uncounted();
  uncounted(const uncounted&) = delete;
  uncounted& operator=(const uncounted&) = delete;
  ~uncounted();

 private:
  probe_counts before_;
};

#else

constexpr void sometimes(probe /*what*/) {}

#endif

}  // namespace atomix
