// SPDX-License-Identifier: Apache-2.0
#include "sim/world/faults/fault_actions.hpp"

#include "sim/world/recording/recorder.hpp"

#include "raft/base/crc32c.hpp"

#include <absl/status/status.h>
#include <absl/strings/ascii.h>
#include <absl/strings/str_cat.h>

#include <algorithm>
#include <utility>

namespace atomix::sim {
namespace {

/// Selects about half of the kinds of files. Names that differ only in digits are of one kind.
bool is_unreadable_in(const fault& f, std::string path) {
  std::erase_if(path, [](unsigned char c) { return absl::ascii_isdigit(c); });
  return fails_all_reads(f) || prng{(f.detail << 32U) | crc32c(path)}.chance(1, 2);
}

std::function<bool(const std::string&)> failing_reads_of(const fault& f, host_id host) {
  if (reads_per_error(f) == 0) return std::bind_front(is_unreadable_in, f);
  return [rng = prng{f.start + host}, one_in = reads_per_error(f)](const std::string&) mutable {
    return rng.chance(1, one_in);
  };
}

}  // namespace

condition has_changed_on(links& paths, const host_pairs& pairs, std::uint64_t link_counts::* what) {
  const auto sum = [&paths, pairs, what] {
    std::uint64_t total = 0;
    for (const auto& [from, to] : pairs)
      total += paths.counts(from, to).*what;
    return total;
  };
  return [sum, before = sum()] {
    return sum() != before;
  };
}

condition has_worked(const disk& media) {
  return [&now = media.counts(), before = media.counts().writes + media.counts().syncs] {
    return now.writes + now.syncs != before;
  };
}

const char* ending_words(ending how) {
  if (how == ending::power_loss) return "loses power";
  return how == ending::killed ? "killed" : "stopped";
}

void fault_actions::undo_later(const fault& f, condition mattered, action undo) {
  const std::size_t effect = effects_.open(f.kind, std::move(mattered));
  world_.after(f.duration, process_id{}, [this, effect, undo = std::move(undo)]() mutable {
    effects_.close(effect);
    undo();
  });
}

void fault_actions::schedule(sim_duration wait, action act) {
  world_.after(wait, process_id{}, [this, act = std::move(act)]() mutable {
    if (!is_healed_) act();
  });
}

void fault_actions::describe(std::string_view kind, sim_duration lasts, told_fault what) const {
  if (!world_.trace().is_read()) return;
  const std::string name{kind};
  const std::string who = names_of(what.who, hosts());
  world_.remark(
      trace_kind::fault, absl::StrCat(name, ": ", who, who.empty() ? "" : " ", what.words));
  if (recorder* const record = world_.recording())
    record->fault({name, world_.now(), world_.now() + lasts, what.who, std::move(what.words)});
}

void fault_actions::skip(const fault& f, host_id host, const char* why) {
  if (idle_.add(f, hosts_.name_of(host), why))
    describe(f.with_duration(0), host, absl::StrCat(why, ", so the step does nothing"));
}

void fault_actions::partition(const fault& f, const host_pairs& pairs) {
  if (pairs.empty()) return;
  on_hosts_hit(f, pairs);
  describe(to_string(f.kind), f.duration, words_of_cut(f, pairs, hosts()));
  for (const auto& [from, to] : pairs)
    network_.paths().block(from, to);
  blocked_.insert(blocked_.end(), pairs.begin(), pairs.end());
  undo_later(f, has_changed_on(network_.paths(), pairs, &link_counts::swallowed), [this, pairs] {
    if (is_healed_) return;
    for (const auto& pair : pairs) {
      network_.paths().unblock(pair.first, pair.second);
      blocked_.erase(std::find(blocked_.begin(), blocked_.end(), pair));
    }
  });
}

void fault_actions::worsen_links(const fault& f) {
  link_quality worse = network_.paths().normal();
  const std::uint32_t strength = strength_of(f);
  const auto of_one = f.aim == fault_aim::hosts ? pairs_of_group(f.group, hosts())
                                                : pairs_around(replica_of(f), hosts());
  switch (f.kind) {
    case fault_kind::slow_link:
      worse.base = added_delay_of(f);
      worse.tail = worse.base / 4;
      return change_links(f, of_one, worse);
    case fault_kind::clogged:
      worse.base = f.duration;
      worse.tail = 0;
      return change_links(f, of_one, worse);
    case fault_kind::corrupting:
      worse.corrupt_ppm = strength * 1'000;
      return change_links(f, all_pairs(hosts()), worse);
    default:
      worse.lost_ppm = strength * strength * 10'000;
      worse.repeated_ppm = strength * 20'000;
      worse.reordered_ppm = strength * 50'000;
      return change_links(f, all_pairs(hosts()), worse);
  }
}

void fault_actions::change_links(
    const fault& f, const host_pairs& pairs, const link_quality& quality) {
  on_hosts_hit(f, pairs);
  describe(to_string(f.kind), f.duration, words_of_links(f, pairs, quality));
  for (const auto& [from, to] : pairs)
    network_.paths().set_quality(from, to, quality);
  const auto what = quality.harms_frames() ? &link_counts::harmed : &link_counts::carried;
  // If two such faults overlap, the first to end ends both. The same holds for disks and clocks.
  undo_later(f, has_changed_on(network_.paths(), pairs, what), [this, pairs] {
    for (const auto& [from, to] : pairs)
      network_.paths().reset_quality(from, to);
  });
}

void fault_actions::open_half(const fault& f, host_id host) {
  const std::size_t broken = network_.open_half(host, f.detail);
  if (broken == 0) return skip(f, host, "had no connection");
  effects_.open(f.kind, has_changed(network_.counts().half_open_met));
  describe(to_string(f.kind), 0, {{host}, absl::StrCat("has ", broken, " half-open connections")});
}

void fault_actions::forget_connections(const fault& f) {
  const std::vector<host_id> behind = hosts_in(f.group & bits_of(0, hosts_.all()));
  if (behind.empty()) return;
  const std::size_t lost = network_.forget(f.group, connections_kept_by(f));
  if (lost == 0) return skip(f, behind.front(), "had no connection");
  effects_.open(f.kind, has_changed(network_.counts().forgotten_met));
  const char* const verb = behind.size() == 1 ? "has " : "have ";
  describe(to_string(f.kind), 0, {behind, absl::StrCat(verb, lost, " forgotten connections")});
}

void fault_actions::suspend(const fault& f, fault_target& one, bool has_clock_stood) {
  if (!one.is_running()) return skip(f, one.host());
  const bool stalls = f.kind == fault_kind::client_stalled;
  if (!stalls && one.is_paused()) skip(f, one.host(), "was paused already");
  const char* const pause = has_clock_stood ? "paused, with its clock stopped" : "paused";
  describe(f, one.host(), stalls ? "has a stalled event loop" : pause);
  stalls ? one.stall() : one.pause();
  undo_later(
      f,
      [&one] { return one.is_held_up(); },
      [=, &one] { stalls ? one.unstall() : one.unpause(has_clock_stood); });
}

void fault_actions::change_clock(const fault& f, fault_target& one, condition mattered) {
  if (!one.is_running()) return skip(f, one.host());
  if (f.kind == fault_kind::clock_rate) {
    const std::uint64_t rate = clock_rate_of(f);
    describe(f, one.host(), absl::StrCat("has a clock at ", rate / 10'000, " % of normal speed"));
    one.set_clock_rate(rate);
    return undo_later(f, std::move(mattered), [&one] { one.set_clock_rate(1'000'000); });
  }
  const clock_step step = clock_step_of(f);
  const char* const ahead =
      step.is_time_of_day ? "has its time of day set ahead by " : "has its clock jump ahead by ";
  const char* const words = step.is_back ? "has its time of day set back by " : ahead;
  effects_.open(f.kind, std::move(mattered));
  describe(f.with_duration(0), one.host(), absl::StrCat(words, step.by / millisecond, " ms"));
  one.step_clock(step);
}

void fault_actions::harm_disk(
    const fault& f, fault_kind effect, host_id host, disk& media, disk_manner& manner) {
  const disk_counts& counts = media.counts();
  on_hosts_hit(f, {{host, host}});
  if (effect == fault_kind::slow_disk && f.stall != 0) {
    constexpr const char* kinds[actors::disk_lanes] = {
        "log writes", "short jobs", "snapshots", "calls of machines", "filling of segments"};
    manner.stall = stall_of(f, world_.now());
    describe(
        f,
        host,
        absl::StrCat("has its ", kinds[static_cast<std::size_t>(manner.stall.lane)], " stalled"));
    return undo_later(f, has_changed(manner.stalled_jobs), [] {});
  }
  if (effect == fault_kind::slow_disk) {
    manner.slower = slowdown_of(f);
    describe(f, host, absl::StrCat("has a disk ", manner.slower, " times as slow"));
    return undo_later(f, has_worked(media), [&manner] { manner.slower = 1; });
  }
  if (effect == fault_kind::full_disk) {
    describe(f, host, "has a full disk");
    media.space_bytes(media.used_bytes() + room_left_by(f));
    return undo_later(
        f, has_changed(counts.failed_writes), [&media] { media.space_bytes(~std::uint64_t{0}); });
  }
  if (effect == fault_kind::read_error) {
    describe(f, host, fails_all_reads(f) ? "cannot read any file" : "cannot read some files");
    media.fail_reads(failing_reads_of(f, host));
    return undo_later(
        f, has_changed(counts.reads_refused), [&media] { media.fail_reads(nullptr); });
  }
  const bool syncs = effect == fault_kind::failed_sync;
  describe(f, host, syncs ? "will fail its next sync" : "will fail its next write");
  const auto fail_next = [&media, syncs](const absl::Status& error) {
    syncs ? media.fail_next_sync(error) : media.fail_next_write(error);
  };
  fail_next(absl::InternalError("The device reports an error."));
  undo_later(f, has_changed(syncs ? counts.failed_syncs : counts.failed_writes), [fail_next] {
    fail_next(absl::OkStatus());
  });
}

void fault_actions::heal() {
  is_healed_ = true;
  if (recorder* const record = world_.recording()) record->healed();
  effects_.poll();
  for (const auto& [from, to] : blocked_)
    network_.paths().unblock(from, to);
  blocked_.clear();
  for (const auto& [from, to] : all_pairs(hosts()))
    network_.paths().reset_quality(from, to);
  network_.paths().set_normal({});
  network_.names() = {};
  network_.reset_forgotten();
}

}  // namespace atomix::sim
