// SPDX-License-Identifier: Apache-2.0
#include "sim/faults/fault_actions.hpp"

#include "sim/recording/recorder.hpp"

#include <absl/status/status.h>
#include <absl/strings/str_cat.h>

#include <algorithm>
#include <utility>

namespace atomix::sim {
namespace {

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

}  // namespace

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
  if (idle_.add(f, hosts().name_of(host), why))
    describe(f.with_duration(0), host, absl::StrCat(why, ", so the step does nothing"));
}

// A fault of links or disks acts on a server that comes back in time, so only its end can tell.
void fault_actions::skip_if_down_throughout(const fault& f, const host_pairs& pairs) {
  for (host_id host = 0; f.is_step && host < cluster_.replicas(); ++host) {
    const auto has_host = [host](const auto& pair) {
      return pair.first == host || pair.second == host;
    };
    if (cluster_.is_running(host) || !std::ranges::all_of(pairs, has_host)) continue;
    world_.after(f.duration, process_id{}, [this, f, host, restarts = cluster_.restarts()] {
      if (!cluster_.is_running(host) && cluster_.restarts() == restarts)
        idle_.add(f, hosts().name_of(host), "was down");
    });
  }
}

void fault_actions::partition(const fault& f, const host_pairs& pairs) {
  if (pairs.empty()) return;
  skip_if_down_throughout(f, pairs);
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

// The client still hears that old requests have arrived, while newer ones are lost.
void fault_actions::fade_client(const fault& f) {
  const host_id client = host_of_client(f);
  link_quality late = network_.paths().normal();
  late.base = std::min(f.duration / 2, answer_delay_of(f));
  const std::string words = absl::StrCat("receives ", late.base / millisecond, " ms late");
  describe(to_string(f.kind), f.duration, {{client}, words});
  host_pairs requests;
  for (std::size_t i = 0; i < cluster_.replicas(); ++i) {
    network_.paths().set_quality(cluster_.host_of_replica(i), client, late);
    requests.emplace_back(client, cluster_.host_of_replica(i));
  }
  const fault rest = f.with_duration(f.duration - late.base);
  schedule(late.base, [this, rest, requests] { partition(rest, requests); });
  schedule(f.duration, [this, requests] {
    for (const auto& [from, to] : requests)
      network_.paths().reset_quality(to, from);
  });
}

void fault_actions::change_links(
    const fault& f, const host_pairs& pairs, const link_quality& quality) {
  skip_if_down_throughout(f, pairs);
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

void fault_actions::crash(const fault& f, std::size_t replica, ending how) {
  if (!cluster_.is_running(replica)) return skip(f, replica, "was down already");
  effects_.count_fired(f.kind);
  describe(f, replica, ending_words(how));
  world_.after_actor_steps(
      steps_before_crash(f), [this, kind = f.kind, replica, how, down = f.duration] {
        end_replica(kind, replica, how);
        restart(replica, how == ending::stopped ? down + time_to_hand_over + time_to_stop : down);
      });
}

void fault_actions::crash_at_point(const fault& f, std::size_t replica, std::string_view point) {
  effects_.count_fired(f.kind);
  const ending how = ending_at_point(f);
  describe(f, replica, absl::StrCat(ending_words(how), " at the fault point ", std::string{point}));
  // The current step ends first. Its writes and messages are cut off with the process.
  world_.after_actor_steps(
      1, [this, kind = f.kind, replica, how] { end_replica(kind, replica, how); });
  restart(replica, f.duration);
}

void fault_actions::end_replica(fault_kind kind, std::size_t replica, ending how) {
  const bool led = cluster_.leader() == replica;
  const disk_counts before = cluster_.disk_of(replica).counts();
  cluster_.end(replica, how);
  const disk_counts& after = cluster_.disk_of(replica).counts();
  const bool lost_writes = after.cut_off != before.cut_off || after.pages_lost != before.pages_lost
                           || after.pages_torn != before.pages_torn;
  if (led || lost_writes) effects_.count_mattered(kind);
}

void fault_actions::restart(std::size_t replica, sim_duration after) {
  world_.after(after + 60 * millisecond, process_id{}, [this, replica] {
    if (!is_healed_ || in_core(replica)) cluster_.start_again(replica);
  });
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

void fault_actions::pause_client(const fault& f) {
  if (f.kind != fault_kind::hunted_newcomer) client_pauses_.emplace_back(f).start = world_.now();
  suspend(f, cluster_.computer_of(host_of_client(f)), false);
}

bool fault_actions::was_client_paused(std::size_t client, sim_time at) const {
  return std::any_of(client_pauses_.begin(), client_pauses_.end(), [&](const fault& f) {
    return f.target % cluster_.clients() == client && f.start <= at && at <= f.start + f.duration;
  });
}

void fault_actions::harm_replica(const fault& f, fault_kind effect) {
  const std::size_t replica = replica_of(f);
  computer& box = cluster_.computer_of(replica);
  if (effect == fault_kind::paused) return suspend(f, box, stops_clock(f));
  if (has_trait<kind_facts::of_disk>(effect)) {
    const bool is_error = effect == fault_kind::failed_sync || effect == fault_kind::failed_write;
    if (is_error && !box.is_running()) return skip(f, replica);
    return harm_disk(f, effect, replica, cluster_.disk_of(replica), cluster_.manner_of(replica));
  }
  // The clock of a leader drives the log time, and that of a candidate its elections.
  change_clock(f, box, [=, this, leads = cluster_.leader() == replica, since = world_.now()] {
    return leads || (effect == fault_kind::clock_rate && active_[replica] > since);
  });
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
  const char* const words =
      step.is_back ? "has its time of day set back by " : "has its clock jump ahead by ";
  effects_.open(f.kind, std::move(mattered));
  describe(f.with_duration(0), one.host(), absl::StrCat(words, step.by / millisecond, " ms"));
  one.step_clock(step);
}

void fault_actions::harm_disk(
    const fault& f, fault_kind effect, host_id host, disk& media, disk_manner& manner) {
  const disk_counts& counts = media.counts();
  skip_if_down_throughout(f, {{host, host}});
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

void fault_actions::slow_disks(
    const fault& f, const std::vector<std::size_t>& replicas, std::uint64_t slower) {
  const char* const disks = replicas.size() == 1 ? "has a disk " : "have disks ";
  describe(
      to_string(f.kind), f.duration, {replicas, absl::StrCat(disks, slower, " times as slow")});
  std::vector<condition> worked;
  for (const std::size_t replica : replicas) {
    cluster_.manner_of(replica).slower = slower;
    worked.push_back(has_worked(cluster_.disk_of(replica)));
  }
  const auto mattered = [worked] {
    return std::any_of(worked.begin(), worked.end(), [](const condition& one) { return one(); });
  };
  undo_later(f, mattered, [this, replicas] {
    for (const std::size_t replica : replicas)
      cluster_.manner_of(replica).slower = 1;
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
  set_handshake_cost(0);
  for (std::size_t i = 0; i < cluster_.replicas(); ++i) {
    cluster_.computer_of(i).unpause();
    cluster_.repair_log(i);
    if (!in_core(i)) {
      leave_out(i);
      continue;
    }
    cluster_.manner_of(i).slower = 1;
    cluster_.manner_of(i).sync_takes = 0;
    cluster_.disk_of(i).forget_faults();
    cluster_.computer_of(i).set_clock_rate(1'000'000);
    cluster_.install(i, program_age::newer);
    if (cluster_.is_old(i)) cluster_.end(i, ending::killed);
    cluster_.start_again(i);
  }
}

bool fault_actions::are_all_in_core() const {
  for (std::size_t i = 0; i < cluster_.replicas(); ++i)
    if (!in_core(i)) return false;
  return true;
}

void fault_actions::leave_out(std::size_t replica) {
  const bool is_down = ((core_ >> (replica + 32)) & 1U) != 0;
  const char* const words = is_down || cluster_.is_lost(replica) ? "stays down" : "stays cut off";
  describe("left-out", permanently, {{cluster_.host_of_replica(replica)}, words});
  if (is_down) return cluster_.end(replica, ending::power_loss);
  for (const auto& [from, to] : pairs_around(replica, hosts()))
    network_.paths().block(from, to);
}

}  // namespace atomix::sim
