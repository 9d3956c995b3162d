// SPDX-License-Identifier: Apache-2.0
#include "tools/sim/cluster/run_text.hpp"

#include "sim/service/run/bug_zoo.hpp"
#include "sim/service/run/cluster_counts.hpp"
#include "sim/service/scenario/cluster_scenario.hpp"
#include "sim/world/record/escape.hpp"

#include "raft/base/utf8.hpp"
#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>

namespace atomix::tools {

std::string how_to_repeat(const sim_flags& flags, std::uint64_t seed) {
  const bool has_end = flags.until != 0 && (flags.seeds.empty() || !flags.replay.empty());
  const std::string until = has_end ? absl::StrCat(" --until ", flags.until) : "";
  if (flags.replay.empty())
    return absl::StrCat("atomix sim --seed ", seed, settings_text(flags), until);
  const std::string bug = flags.bug.empty() ? "" : " --bug " + flags.bug;
  return absl::StrCat("atomix sim --replay ", sim::shell_word(flags.replay), bug, until);
}

std::string settings_text(const sim_flags& flags) {
  std::string text = flags.time.empty() ? "" : " --time " + flags.time;
  if (!flags.plan.empty()) absl::StrAppend(&text, " --plan ", sim::shell_word(flags.plan));
  if (flags.nodes != 0) absl::StrAppend(&text, " --nodes ", flags.nodes);
  if (flags.clients != 0) absl::StrAppend(&text, " --clients ", flags.clients);
  if (flags.faults != "all") absl::StrAppend(&text, " --faults ", sim::shell_word(flags.faults));
  if (flags.focus != "random") absl::StrAppend(&text, " --focus ", flags.focus);
  if (!flags.bug.empty()) absl::StrAppend(&text, " --bug ", flags.bug);
  if (flags.disks_lie) absl::StrAppend(&text, " --lying-disks");
  return text;
}

std::string show_bugs() {
  std::string text =
      absl::StrFormat("%-4s %-30s %-5s %-26s %s\n", "ID", "NAME", "LEVEL", "STATE", "WHAT");
  for (const sim::zoo_entry& e : sim::bug_zoo()) {
    absl::StrAppendFormat(
        &text,
        "%-4s %-30s %-5d %-26s %s\n",
        std::string{e.id},
        std::string{e.name},
        e.level,
        "planted",
        std::string{e.sentence});
  }
  return text;
}

std::string show_sentence(const std::string& sentence) {
  const std::vector<std::string> lines = absl::StrSplit(sentence, '\n');
  return absl::StrJoin(
      lines, "\n", [](std::string* text, const std::string& line) { *text += visible(line); });
}

std::string show_violations(const std::vector<sim::violation>& found) {
  std::string text;
  for (const sim::violation& v : found) {
    const std::string at = sim::show_time(v.moment());
    absl::StrAppendFormat(
        &text, "  %s %s: %s: %s\n", at, v.where, v.property, show_sentence(v.sentence));
  }
  if (!found.empty() && found.front().sentence.starts_with("in the audit")) {
    text +=
        "  audit        follows the run, with a cluster, calls and faults of its own. A report has "
        "its messages, but not its calls and faults\n";
  }
  return escape_invalid_utf8(text, "\\x");
}

std::string show_faults(const std::map<sim::fault_kind, std::uint64_t>& fired) {
  std::string text;
  for (const auto& [kind, count] : fired)
    absl::StrAppend(&text, text.empty() ? "" : ", ", count, " ", std::string{sim::to_string(kind)});
  return text.empty() ? "none" : text;
}

std::string show_faults(
    const std::map<sim::fault_kind, std::uint64_t>& fired,
    const std::map<sim::fault_kind, std::uint64_t>& mattered) {
  std::string text;
  for (const auto& [kind, count] : fired) {
    const auto found = mattered.find(kind);
    const std::uint64_t of_them = found == mattered.end() ? 0 : found->second;
    const std::string name{sim::to_string(kind)};
    absl::StrAppend(&text, text.empty() ? "" : ", ", count, " ", name, " (", of_them, " mattered)");
  }
  return text.empty() ? "none" : text;
}

std::string show_counts(const std::map<std::string, std::uint64_t>& counts) {
  std::string text;
  for (const auto& [name, count] : counts)
    absl::StrAppend(&text, text.empty() ? "" : ", ", count, " ", name);
  return text.empty() ? "none" : text;
}

std::string show_transactions(std::uint64_t all, std::uint64_t at_port) {
  if (all == 0) return {};
  return absl::StrFormat(
      "  list-append  %d transactions committed, %d of them through etcd's port\n", all, at_port);
}

std::string show_warnings(std::span<const std::string> sentences) {
  std::string text;
  for (const std::string& sentence : sentences)
    text += "  warning      " + sentence + "\n";
  return text;
}

std::string show_size(const sim::scenario& s) {
  return absl::StrFormat("%s, %.1f s", s.size_text(), static_cast<double>(s.time) / 1e9);
}

namespace {

std::string focus_line(sim::run_focus focus) {
  if (focus == sim::run_focus::none) return {};
  return absl::StrCat("  focus        ", std::string{sim::to_string(focus)}, "\n");
}

std::string verdict_lines(const sim::decision& verdict) {
  if (verdict.answer == checker::verdict::unknown) return show_gap(verdict);
  return verdict.answer == checker::verdict::valid ? "valid\n" : "VIOLATION\n";
}

}  // namespace

std::string show_run(
    const sim::run_report& report,
    const sim::decision& verdict,
    double wall_seconds,
    const std::string& repeat) {
  const sim::cluster_counts& counts = sim::counts_of(report);
  const sim::cluster_options& cluster = sim::cluster_of(report.scenario);
  const double simulated = static_cast<double>(report.simulated) / 1e9;
  return absl::StrFormat(
      "seed %d: %s%s"
      "  trace hash   %016x\n"
      "  simulated    %.1f s in %.2f s of real time (%.0f times as fast)\n"
      "  steps        %d actor steps, %d events\n"
      "  cluster      %d replicas, %d elections, %d crashes and stops, %d replicas lost, "
      "%d entries committed\n"
      "  clients      %d, %d calls: %d done, %d refused, %d unknown; %d sessions\n"
      "  network      %d deliveries, %d writes dropped; "
      "frames: %d lost, %d repeated, %d reordered, %d corrupted\n"
      "%s"
      "  faults       %s\n%s"
      "  repeat with  %s\n",
      report.scenario.seed,
      verdict_lines(verdict),
      show_violations(report.violations),
      report.trace_hash,
      simulated,
      wall_seconds,
      simulated / wall_seconds,
      report.actor_steps,
      report.events,
      cluster.replicas,
      counts.elections,
      counts.restarts,
      counts.lost,
      counts.committed,
      cluster.clients,
      counts.clients.calls(),
      counts.clients.acknowledged,
      counts.clients.failed,
      counts.clients.unknown,
      counts.clients.sessions,
      report.network.deliveries,
      report.network.writes_swallowed,
      report.network.frames_lost,
      report.network.frames_repeated,
      report.network.frames_reordered,
      report.network.frames_corrupted,
      focus_line(cluster.focus)
          + show_transactions(counts.clients.transactions, counts.clients.port_transactions),
      show_faults(report.fired, report.mattered),
      show_warnings(report.idle_steps),
      repeat);
}

}  // namespace atomix::tools
