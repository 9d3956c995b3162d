// SPDX-License-Identifier: Apache-2.0
#include "sim/real/real_faults.hpp"

#include "sim/world/plans/fault_details.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <csignal>
#include <cstring>
#include <utility>

namespace atomix::sim::real {
namespace {

/// Added to the number of the signal that ended a process.
constexpr int code_of_signals = 128;

std::vector<host_id> concerned_by(const host_pairs& pairs) {
  const auto one = common_host(pairs);
  return one ? std::vector{*one} : std::vector<host_id>{};
}

}  // namespace

real_faults::real_faults(
    launch::local_cluster& c, fault_network& n, const host_counts& hosts, hooks outside)
    : cluster_(c),
      network_(n),
      hosts_(hosts),
      hooks_(std::move(outside)),
      schedule_(
          tags_,
          {[this] { return now_; },
           std::bind_front(&real_faults::after, this),
           [this](const fault& f) {
             if (!healed_) begin(f);
           },
           [this] { return healed_ ? std::nullopt : leader(); },
           hosts.replicas}) {
  for (const pid_t process : c.pids())
    members_.push_back({.exists = process != 0});
}

// --- When faults begin

void real_faults::on_tag(const tag_change& change) {
  if (!healed_ && !members_[change.host].down) tags_.set(change.host, change.tag, change.is_set);
}

std::optional<sim_time> real_faults::run(sim_time now) {
  now_ = now;
  while (!calendar_.empty() && calendar_.begin()->first <= now) {
    const auto due = calendar_.extract(calendar_.begin());
    due.mapped()();
  }
  if (calendar_.empty()) return std::nullopt;
  return calendar_.begin()->first;
}

void real_faults::after(sim_duration wait, std::function<void()> what) {
  calendar_.emplace(now_ + wait, std::move(what));
}

void real_faults::begin(const fault& f) {
  switch (f.kind == fault_kind::client_paused ? fault_kind::paused : facts_of(f.kind).effect) {
    case fault_kind::half_open:
      return open_half(f);
    case fault_kind::hunted_leader:
      ++fired_[f.kind];
      return;
    case fault_kind::power_loss:  // only in a hunt for tags, where a kill replaces it
      return begin({fault_kind::killed, f.start, f.duration, 0, f.group, 0, false, f.aim});
    case fault_kind::killed:
      return end_members(f, SIGKILL);
    case fault_kind::stopped:
      return end_members(f, SIGTERM);
    case fault_kind::paused:
      for (const host_id one : hosts_in(group_of(f)))
        pause(f, one);
      return;
    case fault_kind::lossy:
    case fault_kind::corrupting:
    case fault_kind::slow_link:
      return harm_links(f);
    default:
      return partition(f);
  }
}

std::uint64_t real_faults::group_of(const fault& f) const {
  if (f.aim == fault_aim::hosts) return f.group;
  if (f.kind == fault_kind::killed) return f.group & bits_of(0, hosts_.replicas);
  return bit_of(
      aims_at_client(f.kind) ? hosts_.replicas + f.target % hosts_.clients
                             : f.target % hosts_.replicas);
}

// --- The network

void real_faults::open_half(const fault& f) {
  const lost_end which = cuts_incoming(f) ? lost_end::near_member : lost_end::far_from_member;
  for (const host_id one : hosts_in(group_of(f))) {
    if (network_.lose_end(one, which, std::chrono::milliseconds{f.detail * 50}) || !is_users()) {
      took_effect(f, {{one}, {}});
    } else {
      skip(f, one, "had no connection");
    }
  }
}

void real_faults::partition(const fault& f) {
  const bool led = f.kind == fault_kind::isolated_leader || f.kind == fault_kind::leader_sees_few;
  const auto pairs =
      f.kind == fault_kind::clogged
          ? pairs_of_group(group_of(f), hosts_)
          : blocked_by(f, hosts_, led && f.aim != fault_aim::hosts ? leader() : std::nullopt);
  if (pairs.empty()) return;
  const told_fault told =
      is_users() ? words_of_cut(f, pairs, hosts_) : told_fault{concerned_by(pairs), {}};
  watch_links(f, told, {f.kind, pairs, &path_effects::cut});
  network_.block(pairs);
  after(f.duration, [this, pairs, f] {
    if (healed_) return;
    // Some partitions reset their connections; the others deliver the data in the end.
    if (f.kind != fault_kind::clogged && resets_connections(f)) network_.reset(pairs);
    network_.unblock(pairs);
  });
}

void real_faults::harm_links(const fault& f) {
  const std::uint32_t strength = strength_of(f);
  auto pairs = all_pairs(hosts_);
  link_harm how;
  if (f.kind == fault_kind::lossy) {
    how.broken_per_thousand = strength * 5;
    how.unreliable_per_thousand = strength * strength * 10;
  }
  if (f.kind == fault_kind::corrupting) how.flipped_per_thousand = strength * 5;
  if (f.kind == fault_kind::slow_link) {
    how.delay = std::chrono::milliseconds{added_delay_of(f) / millisecond};
    pairs = pairs_of_group(group_of(f), hosts_);
  }
  watch_links(f, {concerned_by(pairs), {}}, {f.kind, pairs, &path_effects::harmed});
  network_.harm(pairs, how);
  // If two such faults overlap, the first to end ends both.
  after(f.duration, [this, pairs] { network_.harm(pairs, {}); });
}

void real_faults::watch_links(const fault& f, const told_fault& told, link_fault watched) {
  if (!is_users()) return took_effect(f, told);
  hooks_.on_fault(now_, f, told);
  watched.before = network_.effects_on(watched.pairs).*watched.effect;
  link_faults_.emplace(++link_fault_count_, std::move(watched));
  after(f.duration, [this, number = link_fault_count_] { count_link_fault(number); });
}

void real_faults::count_link_fault(std::uint64_t number) {
  const auto ended = link_faults_.extract(number);
  if (!ended) return;
  const auto& [kind, pairs, effect, before] = ended.mapped();
  if (network_.effects_on(pairs).*effect != before) ++fired_[kind];
}

// --- Processes

void real_faults::launch(host_id host) {
  if (std::exchange(members_[host].exists, true)) return;
  if (const absl::Status started = cluster_.restart(host); !started.ok())
    troubles_.push_back({std::string{started.message()}, cluster_.name_of(host)});
}

void real_faults::end_members(const fault& f, int signal) {
  std::vector<host_id> ended;
  for (const host_id i : hosts_in(group_of(f))) {
    member& m = members_[i];
    if (m.down || !m.exists) skip(f, i, "was down already");
    if (m.paused && !m.down && signal != SIGKILL) skip(f, i, "was paused");
    // A paused process reacts to no signal but SIGKILL.
    if (!m.exists || (m.paused && signal != SIGKILL)) continue;
    if (m.down && f.aim != fault_aim::hosts) continue;
    m.down_until = std::max(m.down_until, now_ + f.duration);
    after(f.duration, [this, i] { start(i); });
    if (std::exchange(m.down, true)) continue;
    ended.push_back(i);
    cluster_.signal(i, signal);
    tags_.clear(i);
    hooks_.on_state(now_, i, "down");
  }
  if (!ended.empty()) took_effect(f, {ended, {}});
}

void real_faults::pause(const fault& f, host_id one) {
  if (!members_[one].exists || members_[one].down) return skip(f, one, "was down");
  if (members_[one].paused) return skip(f, one, "was paused already");
  if (one >= hosts_.replicas && !hooks_.runs_program(one)) return skip(f, one, "ran no program");
  members_[one].paused = true;
  cluster_.signal(one, SIGSTOP);
  took_effect(f, {{one}, {}});
  hooks_.on_state(now_, one, "paused");
  after(f.duration, [this, one] {
    members_[one].paused = false;
    if (members_[one].down) return;
    hooks_.on_state(now_, one, "serving");
    cluster_.signal(one, SIGCONT);
  });
}

// A user's program may take seconds to stop, and other faults must not wait for that.
void real_faults::start(host_id place) {
  member& m = members_[place];
  if (!m.exists || !m.down || (now_ < m.down_until && !healed_)) return;
  if (place >= hosts_.replicas) {
    const std::optional<int> code = cluster_.exit_code(place);
    if (!code) return after(10 * millisecond, [this, place] { start(place); });
    if (*code != 0 && *code != code_of_signals + SIGKILL) return on_crash(place, *code);
  }
  m.down = m.paused = false;
  hooks_.on_state(now_, place, "serving");
  if (const absl::Status started = cluster_.restart(place); !started.ok())
    troubles_.push_back({std::string{started.message()}, "cluster"});
  if (cluster_.uses_tls()) network_.know_processes(cluster_.pids());
}

void real_faults::on_crash(host_id place, int code) {
  const std::string& name = cluster_.name_of(place);
  std::string sentence = absl::StrCat(name, " exited unexpectedly, with ", code);
  members_[place].down = true;
  if (place < hosts_.replicas) return troubles_.push_back({std::move(sentence), "cluster"});
  members_[place].exists = false;
  hooks_.on_state(now_, place, "down");
  // NOLINTNEXTLINE(concurrency-mt-unsafe): no other thread of the library calls it.
  if (code > code_of_signals)
    absl::StrAppend(&sentence, " (", ::strsignal(code - code_of_signals), ")");
  troubles_.push_back({sentence + "; its output is in " + cluster_.data_of(place) + ".log", name});
}

void real_faults::heal() {
  healed_ = true;
  network_.heal();
  while (!link_faults_.empty())
    count_link_fault(link_faults_.begin()->first);
  for (host_id i = 0; i < members_.size(); ++i) {
    if (std::exchange(members_[i].paused, false) && !members_[i].down) {
      hooks_.on_state(now_, i, "serving");
      cluster_.signal(i, SIGCONT);
    }
    start(i);
  }
}

// --- What has happened

std::string real_faults::one_down() const {
  for (host_id i = 0; i < members_.size(); ++i)
    if (members_[i].down) return cluster_.name_of(i);
  return {};
}

std::vector<real_faults::trouble> real_faults::troubles() {
  for (host_id i = 0; i < members_.size(); ++i) {
    const auto code = members_[i].down ? std::nullopt : cluster_.exit_code(i);
    if (code) on_crash(i, *code);
  }
  return std::exchange(troubles_, {});
}

// Other faults wait meanwhile, so the first question is short. A busy machine needs the second one.
std::optional<host_id> real_faults::leader() const {
  const auto found = ask_for_leader(std::chrono::milliseconds{100});
  return found ? found : ask_for_leader(std::chrono::seconds{1});
}

std::optional<host_id> real_faults::ask_for_leader(std::chrono::milliseconds timeout) const {
  std::optional<host_id> found;
  std::uint64_t term = 0;
  for (host_id i = 0; i < hosts_.replicas; ++i) {
    if (members_[i].down || members_[i].paused) continue;
    const auto answer = cluster_.status_of(i, timeout);
    if (!answer.ok() || answer->role != "leader" || answer->term < term) continue;
    found = i;
    term = answer->term;
  }
  return found;
}

void real_faults::skip(const fault& f, host_id host, const char* why) {
  if (idle_.add(f, hosts_.name_of(host), why)) {
    hooks_.on_fault(
        now_, f.with_duration(0), {{host}, absl::StrCat(why, ", so the step does nothing")});
  }
}

void real_faults::took_effect(const fault& f, const told_fault& told) {
  ++fired_[f.kind];
  hooks_.on_fault(now_, f, told);
}

}  // namespace atomix::sim::real
