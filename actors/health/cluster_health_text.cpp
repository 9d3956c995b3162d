// SPDX-License-Identifier: Apache-2.0
#include "actors/health/cluster_health_text.hpp"

#include "actors/base/escaped_text.hpp"
#include "actors/health/distance_findings.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <set>

namespace atomix::actors {
namespace health_rules {

health_finding about(const server& s, health_issue issue, const std::string& predicate) {
  const std::string& name = s.status->name;
  return {
      issue,
      name,
      s.endpoint,
      absl::StrCat(escaped(name), " at ", escaped(s.endpoint), " ", predicate)};
}

std::string own_words(const member_status& s) {
  if (s.trouble.empty() || s.damage.may_pass) return "";
  return absl::StrCat(" It says: ", escaped(s.trouble, sentence_bytes_max));
}

health_finding silence_of(
    const member_status::peer& entry,
    const member_answers& given,
    const std::string& leader_address) {
  const auto asked = given.find(entry.address);
  const bool is_silent_there = asked != given.end() && !asked->second.ok();
  std::string text = absl::StrCat("does not answer at ", escaped(entry.address), ". ");
  if (entry.address.empty()) {
    text =
        "cannot be asked, because its address is not known. Start it, or name it with --connect.";
  } else if (asked != given.end() && asked->second.ok()) {
    text +=
        "Another server runs there. If that one replaces it, wait until it has caught up. "
        "Otherwise correct the addresses, or use: atomix member remove";
  } else if (is_silent_there && absl::IsUnauthenticated(asked->second.status())) {
    text = "runs, but TLS fails: "
           + escaped(std::string{asked->second.status().message()}, sentence_bytes_max);
  } else if (entry.active) {
    text +=
        "The leader has just heard it. Either it has just ended, or that address does not lead "
        "to it from here: name one that does with --connect.";
  } else if (entry.kind != member_kind::active) {
    text += "It has no vote. Start it, or use: atomix member remove";
  } else {
    absl::StrAppend(
        &text,
        "Start it, or replace it with: atomix server --id NEW --address HOST:PORT --data DIR "
        "--join ",
        escaped(leader_address),
        " --replace ",
        escaped(entry.name));
  }
  return {
      health_issue::silent,
      entry.name,
      is_silent_there ? entry.address : "",
      absl::StrCat(escaped(entry.name), " ", text)};
}

health_finding lack_of_leader(const std::vector<server>& servers) {
  member_answers given;
  for (const server& s : servers)
    given.emplace(s.endpoint, *s.status);
  std::string text = sentences_without_leader(given);
  // A member that cannot read its files looks like one that has lost them, also to the others. A
  // recovery would lose writes that may be back in a moment.
  const bool may_pass =
      std::ranges::any_of(servers, [](const server& s) { return s.status->damage.may_pass; });
  if (may_pass) text += " Wait for the members that read their files again.";
  std::set<std::string> said;
  for (const server& s : servers) {
    if (s.status->log_lacks_room) {
      text += absl::StrCat(
          " ", escaped(s.status->name), " has a full disk, so it cannot vote: free space there.");
    }
    if (may_pass && absl::StrContains(s.status->trouble, "atomix recover")) continue;
    if (s.status->trouble.empty() || !said.insert(s.status->trouble).second) continue;
    text += absl::StrCat(
        " ", escaped(s.status->name), " says: ", escaped(s.status->trouble, sentence_bytes_max));
  }
  return {health_issue::no_leader, "", "", text};
}

health_finding lack_of_link(const server& s, const server& unheard) {
  return about(
      s,
      health_issue::cut_off,
      absl::Substitute(
          "does not hear $0, so the two cannot elect a new leader together. Check addresses, "
          "firewalls and certificates between them.",
          escaped(unheard.status->name)));
}

health_finding small_disk(const server& s) {
  constexpr std::uint64_t mebibyte = 1U << 20U;
  return about(
      s,
      health_issue::no_space,
      absl::Substitute(
          "has a disk that is too small for the snapshot: that needs $0 MiB, and $1 MiB are free. "
          "Free space there, or give it a larger disk.",
          (s.status->unfit_snapshot_bytes + mebibyte - 1) / mebibyte,
          s.status->disk_free_bytes.value_or(0) / mebibyte));
}

health_finding stuck_log(const server& s, std::uint64_t reached, std::uint64_t goal) {
  return about(
      s,
      health_issue::takes_no_entries,
      absl::Substitute(
          "takes no entries: its acknowledged log stays at $0 of $1. Check its disk and its "
          "network, and read its log. If its data directory is damaged or was put back, start it "
          "with an empty one.",
          reached,
          goal));
}

health_finding stuck_commit(const server& s) {
  return about(
      s,
      health_issue::not_committing,
      absl::Substitute(
          "leads, but commits nothing: it stays at entry $0 of $1, so writes do not complete. "
          "Check the disks of all members.",
          s.status->commit,
          s.status->last));
}

health_finding stuck_state(const server& s) {
  return about(
      s,
      health_issue::not_applying,
      absl::Substitute(
          "does not apply its log: it stays at entry $0 of $1. Read its log, and restart it.",
          s.status->applied,
          s.status->commit));
}

}  // namespace health_rules

std::string_view name_of_issue(health_issue issue) {
  switch (issue) {
    case health_issue::several_clusters:
      return "several_clusters";
    case health_issue::no_leader:
      return "no_leader";
    case health_issue::silent:
      return "silent";
    case health_issue::duplicate:
      return "duplicate";
    case health_issue::not_a_member:
      return "not_a_member";
    case health_issue::cut_off:
      return "cut_off";
    case health_issue::takes_no_entries:
      return "takes_no_entries";
    case health_issue::not_committing:
      return "not_committing";
    case health_issue::not_applying:
      return "not_applying";
    case health_issue::slow_disk:
      return "slow_disk";
    case health_issue::no_space:
      return "no_space";
    case health_issue::directory_gone:
      return "directory_gone";
    case health_issue::states_differ:
      return "states_differ";
    case health_issue::catching_up:
      return "catching_up";
    case health_issue::members_change:
      return "members_change";
    case health_issue::store_full:
      return "store_full";
    case health_issue::voters_missing:
      return "voters_missing";
    case health_issue::options_unused:
      return "options_unused";
    case health_issue::not_migrated:
      return "not_migrated";
    case health_issue::damaged:
      return "damaged";
    case health_issue::mended:
      return "mended";
    case health_issue::wrong_clock:
      return "wrong_clock";
    case health_issue::far_apart:
      return "far_apart";
    case health_issue::importing:
      return "importing";
  }
  return {};
}

std::string upgrade_sentences(const member_answers& given) {
  const auto leader = latest_leader(given);
  if (leader == given.end() || leader->second->pending_features.empty()) return {};
  std::set<std::string> lacking;
  for (const pending_feature& f : leader->second->pending_features) {
    for (const std::string& name : f.lacking)
      lacking.insert(escaped(name));
  }
  if (lacking.empty()) {
    return "All members run a program with features that are not on yet. When you are sure that "
           "none will go back, use: atomix upgrade finish";
  }
  return absl::Substitute(
      "An upgrade is in progress: $0 must still run the new program. See: atomix upgrade status",
      absl::StrJoin(lacking, ", "));
}

std::string verdict_sentences(const cluster_health& health) {
  const bool lacks_leader =
      std::ranges::contains(health.problems, health_issue::no_leader, &health_finding::issue);
  const std::string reserve = absl::StrCat(
      " The cluster survives ",
      health.survives,
      health.survives == 1 ? " more failure." : " more failures.");
  return absl::StrCat(
      health.is_good() ? "Healthy." : "Not healthy.",
      lacks_leader ? " No leader answers, so calls wait or fail." : reserve,
      health.uuid.empty() ? "" : absl::StrCat(" Its UUID is ", escaped(health.uuid), "."));
}

}  // namespace atomix::actors
