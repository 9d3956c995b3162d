// SPDX-License-Identifier: Apache-2.0
/// \file Bugs that are planted on purpose, so that the simulator can prove that it finds them. Only
/// builds for the simulator contain them; each is one condition at the place where the bug would
/// live. What each of them is, and where it was seen in the wild: `sim/service/run/bug_zoo.cpp`.
#pragma once

#ifdef ATOMIX_COMMON
#error "This differs in the simulator: include it in the source itself, and run cmake again."
#endif

#include <cstdint>

namespace atomix {

enum class bug : std::uint8_t {
  none,
  vote_before_save,
  votes_counted_twice,
  late_vote_accepted,
  length_only_votes,
  old_term_counted,
  ack_before_sync,
  leader_counts_unsynced,
  stale_save_vouches,
  late_append_truncates,
  commit_beyond_match,
  stale_leader_reads,
  read_before_own_commit,
  read_round_reused,
  retry_applied_twice,
  failed_sync_ignored,
  no_grace_after_failover,
  grant_to_dead_session,
  events_resent_wrong,
  no_check_quorum,
  pre_vote_deadlock,
  leadership_checked_early,
  damage_taken_for_torn,
  expiry_by_own_clock,
  replay_judged_by_now,
  unordered_apply,
  changes_overlap,
  change_before_own_commit,
  removed_leader_counts_itself,
  new_majority_commits,
  sessions_not_in_snapshot,
  queue_not_in_snapshot,
  stale_configuration,
  log_cut_too_early,
  old_snapshot_installed,
  lost_entries_unnoticed,
  no_election_backoff,
  link_follows_name,
  founds_although_forbidden,
  copy_dials_original,
  unreachable_newcomer_admitted,
  restore_keeps_sessions,
  client_keeps_old_term,
  unfinished_restore_starts,
  status_ignores_lag,
  removal_trusts_old_answers,
  take_drops_element,
  add_drops_time_to_live,
  subscription_gives_up,
  busy_rejoin_is_conflict,
  busy_hold_keeps_lock,
  send_ends_with_handle,
  listener_ignores_key,
  finished_transfer_keeps_log,
  held_proposals_unseen,
  transfer_ignores_name,
  running_removal_refused,
  removal_answered_early,
  old_snapshots_stay,
  cache_never_trimmed,
  replaced_member_stays,
  log_restart_unmarked,
  removal_before_directory_sync,
  log_cut_to_newest_snapshot,
  queue_bytes_not_restored,
  replaced_configuration_stays,
  held_proposals_dropped,
  log_begin_matched_by_index,
  snapshot_request_not_repeated,
  next_address_not_tried,
  lease_from_last_keep_alive,
  delayed_listener_not_told,
  old_release_forgets_grant,
  unstarted_try_counts,
  own_version_applied,
  resources_not_upgraded,
  features_come_unasked,
  format_1_has_all_types,
  absent_member_ignored,
  snapshot_needs_own_version,
  finish_answered_early,
  bus_error_repeats_message,
  expired_cache_answers,
  full_group_refuses_answers,
  group_leader_not_told,
  failed_snapshot_is_last,
  lost_part_forgotten,
  seen_index_ignored,
  snapshot_keeps_members,
  commands_not_paced,
  deletion_not_told,
  used_temporary_removed,
  client_certificate_joins,
  revoked_call_goes_on,
  rules_not_in_log_order,
  reader_claims_name,
  event_without_rule,
  denied_worker_keeps_task,
  lease_without_margin,
  readers_overtake_writer,
  dead_party_counts,
  follower_skips_read_index,
  member_ignores_seen,
  deletion_lost_at_compaction,
  progress_overtakes_events,
  watch_splits_revision,
  lease_keeps_rewritten_key,
  lease_ends_despite_renewal,
  range_mixes_revisions,
  restore_repeats_revisions,
};

#ifdef ATOMIX_SIMULATION

/// Switches a bug on. Call it once, before any run, because runs in several threads read the
/// setting.
void plant(bug b);
[[nodiscard]] bool planted(bug b);

#else

[[nodiscard]] constexpr bool planted(bug /*b*/) {
  return false;
}

#endif

}  // namespace atomix
