// SPDX-License-Identifier: Apache-2.0
#include "sim/service/run/bug_zoo.hpp"

#include <algorithm>

namespace atomix::sim {
namespace {

// clang-format off
constexpr zoo_entry zoo_entries[] = {
    {"M01", bug::vote_before_save, 2, "vote-before-save", "a vote is sent before it is on disk", "paper figure 2; akka-raft raft-56, raft-62"},
    {"M02", bug::votes_counted_twice, 1, "votes-counted-twice", "a duplicate vote counts twice", "akka-raft raft-45"},
    {"M03", bug::late_vote_accepted, 2, "late-vote-accepted", "a vote of an earlier term counts", "akka-raft raft-46"},
    {"M04", bug::length_only_votes, 2, "length-only-votes", "the longer log counts as the more recent one", "paper 5.4.1"},
    {"M05", bug::old_term_counted, 3, "old-term-counted", "entries of earlier terms are committed by counting copies", "paper figure 8; PySyncObj #169"},
    {"M06", bug::change_before_own_commit, 4, "change-before-own-commit", "members change in one step, before an entry of the leader's term is committed", "raft-dev, 2015; openraft #2051"},
    {"M07", bug::changes_overlap, 2, "two-changes-at-once", "two changes of members are under way", "etcd raft; Scylla f31f73b1e8"},
    {"M08", bug::removed_leader_counts_itself, 3, "removed-leader-counts", "a leader that was removed counts itself", "etcd raft"},
    {"M09", bug::ack_before_sync, 1, "ack-before-sync", "appends are acknowledged before they are on disk", "etcd #14140"},
    {"M10", bug::leader_counts_unsynced, 2, "leader-counts-unsynced", "the leader counts its own entries before they are on disk", "etcd #14370"},
    {"M11", bug::stale_save_vouches, 4, "stale-save-vouches", "a finished write counts for the entry that replaced the written one", "etcd raft, async storage writes"},
    {"M12", bug::late_append_truncates, 2, "late-append-truncates", "a late append truncates newer entries", "akka-raft raft-66; Copycat 98ca0d38"},
    {"M13", bug::commit_beyond_match, 2, "commit-beyond-match", "a follower commits entries beyond those that match the leader's", "Copycat #266; Scylla #10578"},
    {"M14", bug::stale_leader_reads, 1, "stale-leader-reads", "a leader answers reads without confirming its leadership", "etcd 0.4.1; RedisRaft #19"},
    {"M15", bug::read_before_own_commit, 3, "read-before-own-commit", "a new leader answers reads before it knows what is committed", "thesis 6.4"},
    {"M16", bug::read_round_reused, 4, "read-round-reused", "heartbeat replies from before a read confirm it", "etcd #20418"},
    {"M17", bug::leadership_checked_early, 3, "leadership-checked-early", "leadership is checked before the read, and not after", "Copycat 04a86282"},
    {"M18", bug::lease_without_margin, 2, "lease-without-margin", "a lease trusts clocks that drift", "Copycat; etcd"},
    {"M19", bug::retry_applied_twice, 1, "retry-applied-twice", "a command that is sent again is applied again", "thesis 6.3; Copycat 60b0156f"},
    {"M20", bug::sessions_not_in_snapshot, 2, "sessions-not-in-snapshot", "snapshots lack the sessions", "thesis 6.3; Copycat 449fb43e"},
    {"M21", bug::queue_not_in_snapshot, 2, "queue-not-in-snapshot", "snapshots lack the waiters of a lock", ""},
    {"M22", bug::stale_configuration, 3, "stale-configuration", "snapshots hold the wrong configuration", "Scylla 5550f1766f"},
    {"M23", bug::log_cut_too_early, 3, "log-cut-too-early", "the log is cut before the snapshot is durable", "paper figure 13; Copycat b990011d"},
    {"M24", bug::damage_taken_for_torn, 2, "damage-taken-for-torn", "damage in the middle of a log is treated as a torn write", "PAR, FAST 2018"},
    {"M25", bug::failed_sync_ignored, 3, "failed-sync-ignored", "a failed sync is ignored", "Rebello, ATC 2020"},
    {"M26", bug::expiry_by_own_clock, 1, "expiry-by-own-clock", "each replica expires sessions by its own clock", "Copycat"},
    {"M27", bug::no_grace_after_failover, 2, "no-grace-after-failover", "a new leader keeps the old deadlines of sessions", ""},
    {"M28", bug::grant_to_dead_session, 2, "grant-to-dead-session", "a lock is granted to a waiter whose session has ended", "Jepsen, etcd 3.4.3"},
    {"M29", bug::events_resent_wrong, 2, "events-resent-wrong", "events are sent again from the wrong position", "Copycat 2b6f47fc; etcd #15220"},
    {"M30", bug::replay_judged_by_now, 3, "replay-judged-by-now", "a replay skips the commands of sessions that ended later", "Copycat b58413f7"},
    {"M31", bug::no_check_quorum, 2, "no-check-quorum", "a leader without a quorum does not step down", "Cloudflare, 2020"},
    {"M32", bug::pre_vote_deadlock, 3, "pre-vote-deadlock", "a request from an earlier term gets no answer", "etcd raft"},
    {"M33", bug::unordered_apply, 1, "unordered-apply", "the order of applying depends on a hash", ""},
    {"M34", bug::old_snapshot_installed, 3, "old-snapshot-transfer", "a snapshot that is older than the log is installed", "Scylla 9dad68e58d"},
    {"M35", bug::lost_entries_unnoticed, 2, "lost-entries-unnoticed", "a member whose disk was rolled back rejects all entries and reports nothing", "etcd #10817; NuRaft #185"},
    {"M36", bug::no_election_backoff, 2, "no-election-backoff", "elections time out before slow disks have saved the votes", ""},
    {"M38", bug::link_follows_name, 2, "link-follows-name", "a server with a member's name takes over the link to that member", "Vault #10620"},
    {"M39", bug::founds_although_forbidden, 2, "founder-founds-again", "a founder with an empty disk founds a second cluster", "k3k #836"},
    {"M40", bug::copy_dials_original, 2, "copy-dials-original", "a cloned member dials the original cluster", "swarmkit #1148; Consul #13037"},
    {"M41", bug::unreachable_newcomer_admitted, 2, "removed-learner-returns", "a learner with a wrong address is admitted again after each removal", ""},
    {"M42", bug::restore_keeps_sessions, 2, "restore-keeps-sessions", "a restored cluster keeps the old sessions", ""},
    {"M43", bug::client_keeps_old_term, 2, "client-keeps-old-term", "a client rejects the lower terms of a restored cluster", "etcd #14303"},
    {"M44", bug::unfinished_restore_starts, 2, "unfinished-restore-starts", "a failed restore starts as an empty cluster", "etcd-backup-restore #58"},
    {"M45", bug::status_ignores_lag, 3, "status-ignores-lag", "status counts a member that is cut off", ""},
    {"M46", bug::removal_trusts_old_answers, 3, "removal-trusts-old-answers", "a removal counts on a member that has just stopped", "etcd #3543"},
    {"M47", bug::take_drops_element, 1, "take-drops-element", "a take that has waited throws its element away", ""},
    {"M48", bug::add_drops_time_to_live, 1, "add-drops-time-to-live", "a set's add drops its time to live", ""},
    {"M49", bug::subscription_gives_up, 2, "subscription-gives-up", "a worker, cache or listener that is created during a long outage never starts", ""},
    {"M50", bug::busy_rejoin_is_conflict, 2, "busy-rejoin-is-conflict", "a rejoin that is refused for too many calls is taken for a conflict of ids", ""},
    {"M51", bug::busy_hold_keeps_lock, 2, "busy-hold-keeps-lock", "a hold does not repeat a release that is refused for too many calls", ""},
    {"M52", bug::send_ends_with_handle, 1, "send-ends-with-handle", "a group's send fails if its handle is destroyed while it waits", ""},
    {"M53", bug::listener_ignores_key, 2, "listener-ignores-key", "a listener of one key gets the changes of other keys", ""},
    {"M55", bug::finished_transfer_keeps_log, 2, "finished-transfer-keeps-log", "a finished snapshot transfer keeps the log from being cut", ""},
    {"M56", bug::held_proposals_unseen, 4, "held-proposals-unseen", "a session is closed right behind a keep-alive that waits for a transfer of leadership", ""},
    {"M57", bug::transfer_ignores_name, 1, "transfer-ignores-name", "leadership goes to another member than the named one", ""},
    {"M58", bug::running_removal_refused, 3, "running-removal-refused", "a removal that is under way is reported as refused", ""},
    {"M59", bug::removal_answered_early, 2, "removal-answered-early", "a removal is reported as done before it is committed", ""},
    {"M60", bug::old_snapshots_stay, 1, "old-snapshots-stay", "old snapshots are not removed", ""},
    {"M61", bug::cache_never_trimmed, 1, "cache-never-trimmed", "applied entries stay in memory", ""},
    {"M62", bug::replaced_member_stays, 2, "replaced-member-stays", "a member keeps its vote beside its replacement of another name", ""},
    {"M63", bug::log_restart_unmarked, 2, "log-restart-unmarked", "a restart loses the entries after an installed snapshot, if the old log ended at its index", ""},
    {"M64", bug::removal_before_directory_sync, 3, "removal-before-directory-sync", "a start removes files before the rename that made them needless is durable", ""},
    {"M65", bug::log_cut_to_newest_snapshot, 1, "log-cut-to-newest-snapshot", "the log since the older snapshot is not kept", ""},
    {"M66", bug::queue_bytes_not_restored, 3, "queue-bytes-not-restored", "a queue from a snapshot does not count its elements against its limit", ""},
    {"M67", bug::new_majority_commits, 3, "new-majority-commits", "during a joint change the new majority alone commits", "thesis 4.3"},
    {"M68", bug::replaced_configuration_stays, 3, "replaced-configuration-stays", "a configuration stays in force when its entry is the first to be replaced", ""},
    {"M69", bug::held_proposals_dropped, 3, "held-proposals-dropped", "commands that wait for a transfer are dropped when the successor disconnects", ""},
    {"M70", bug::log_begin_matched_by_index, 3, "log-begin-matched-by-index", "a follower takes its own entry for the one behind which the leader's log begins", ""},
    {"M71", bug::snapshot_request_not_repeated, 3, "snapshot-request-not-repeated", "a lost request for a snapshot is not sent again", ""},
    {"M72", bug::next_address_not_tried, 3, "next-address-not-tried", "a member is dialled only at its old address", ""},
    {"M73", bug::lease_from_last_keep_alive, 3, "lease-from-last-keep-alive", "a client counts its lease from a keep-alive that is not confirmed", ""},
    {"M74", bug::delayed_listener_not_told, 1, "delayed-listener-not-told", "a listener whose registration was delayed gets no on_missed", ""},
    {"M75", bug::old_release_forgets_grant, 3, "old-release-forgets-grant", "the release of an older grant makes a handle forget the lock that it holds", ""},
    {"M78", bug::own_version_applied, 1, "own-version-applied", "new resources run the program's own version of their type, not the one in force", ""},
    {"M79", bug::resources_not_upgraded, 2, "resources-not-upgraded", "resources that exist stay at their version when the next one comes on", ""},
    {"M80", bug::features_come_unasked, 1, "features-come-unasked", "a feature comes on as soon as all members have it", ""},
    {"M81", bug::format_1_has_all_types, 3, "format-1-has-all-types", "a member applies a newer type in a log of format 1", ""},
    {"M82", bug::absent_member_ignored, 2, "absent-member-ignored", "a feature comes on although a member that is away lacks it", ""},
    {"M84", bug::snapshot_needs_own_version, 2, "snapshot-needs-own-version", "a program refuses the snapshots of an earlier version of a type", ""},
    {"M85", bug::finish_answered_early, 2, "finish-answered-early", "an upgrade is reported as finished before that is committed", ""},
    {"M88", bug::bus_error_repeats_message, 2, "bus-error-repeats-message", "a message goes to the next consumer if the first answers with not_found", ""},
    {"M89", bug::expired_cache_answers, 1, "expired-cache-answers", "a cache goes on answering after its session has ended", ""},
    {"M91", bug::full_group_refuses_answers, 2, "full-group-refuses-answers", "a full group refuses the answers that would make room", ""},
    {"M93", bug::group_leader_not_told, 2, "group-leader-not-told", "the leader of a group is not told that its session has expired", ""},
    {"M96", bug::unstarted_try_counts, 2, "unstarted-try-counts", "a task loses a try to a worker that never started it", ""},
    {"M100", bug::failed_snapshot_is_last, 3, "failed-snapshot-is-last", "after a failed write of a snapshot no other one is taken", ""},
    {"M101", bug::lost_part_forgotten, 3, "lost-part-forgotten", "a lost part of a snapshot is not requested again", ""},
    {"M102", bug::seen_index_ignored, 3, "seen-index-ignored", "a new leader answers a sequential query from a state older than its session has seen", ""},
    {"M110", bug::snapshot_keeps_members, 3, "snapshot-keeps-members", "a follower keeps its old members when it installs a snapshot", ""},
    {"M112", bug::commands_not_paced, 2, "commands-not-paced", "the slow commands of one client hold up heartbeats and all other clients", ""},
    {"M114", bug::deletion_not_told, 1, "deletion-not-told", "a listener does not learn that its resource is deleted", ""},
    {"M116", bug::used_temporary_removed, 2, "used-temporary-removed", "whether a temporary lock is removed depends on how the log is cut into runs", ""},
    {"M117", bug::client_certificate_joins, 1, "client-certificate-joins", "a client's certificate with a member's name is taken for that member's", ""},
    {"M118", bug::revoked_call_goes_on, 1, "revoked-call-goes-on", "a call that waits is served after its rule was revoked", ""},
    {"M119", bug::rules_not_in_log_order, 2, "rules-not-in-log-order", "a command that is in flight behind a revocation takes effect", ""},
    {"M120", bug::reader_claims_name, 1, "reader-claims-name", "a reader creates a resource, and so fixes its type", ""},
    {"M121", bug::event_without_rule, 2, "event-without-rule", "a listener gets events after its rule was revoked", ""},
    {"M122", bug::denied_worker_keeps_task, 2, "denied-worker-keeps-task", "a worker whose rule was revoked never gives its task back", ""},
    {"M123", bug::readers_overtake_writer, 1, "readers-overtake-writer", "new readers pass a writer that waits, so it may never get the lock", ""},
    {"M124", bug::dead_party_counts, 2, "dead-party-counts", "a meeting counts a party whose session has ended", ""},
    {"M125", bug::follower_skips_read_index, 1, "follower-skips-read-index", "a follower answers an atomic query from what it has applied", ""},
    {"M126", bug::member_ignores_seen, 1, "member-ignores-seen", "a follower answers a sequential query from a state older than the session has seen", ""},
    {"M132", bug::deletion_lost_at_compaction, 2, "deletion-lost-at-compaction", "a compaction drops a deletion at its own revision, so a watch from there misses it", "etcd"},
    {"M133", bug::progress_overtakes_events, 2, "progress-overtakes-events", "a watch reports progress through a revision whose events it has not delivered", "etcd"},
    {"M134", bug::watch_splits_revision, 2, "watch-splits-revision", "a watch delivers the changes of one transaction in two parts", ""},
    {"M135", bug::lease_keeps_rewritten_key, 2, "lease-keeps-rewritten-key", "a lease deletes a key that was written again without it", ""},
    {"M136", bug::lease_ends_despite_renewal, 2, "lease-ends-despite-renewal", "a lease ends at its old deadline, although its renewal was confirmed", ""},
    {"M137", bug::range_mixes_revisions, 2, "range-mixes-revisions", "later slices of a range are read at a later revision", ""},
    {"M138", bug::restore_repeats_revisions, 2, "restore-repeats-revisions", "a restored store continues at the revision of its backup", "etcd"},
};
// clang-format on

}  // namespace

std::span<const zoo_entry> bug_zoo() {
  return zoo_entries;
}

const zoo_entry* find_bug(std::string_view name) {
  const auto found =
      std::find_if(std::begin(zoo_entries), std::end(zoo_entries), [&](const zoo_entry& e) {
        return e.name == name || e.id == name;
      });
  return found == std::end(zoo_entries) ? nullptr : found;
}

}  // namespace atomix::sim
