// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/invariants/disk_upkeep.hpp"

#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/damage/file_corruption.hpp"
#include "sim/service/damage/whole_files.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <chrono>
#include <utility>

namespace atomix::sim {
namespace {

constexpr sim_duration upkeep_period = 100 * millisecond;

}  // namespace

disk_upkeep::disk_upkeep(operator_context& context)
    : context_(context), watches_(context.cluster.replicas()) {
  poll();
}

void disk_upkeep::poll() {
  context_.world.after(upkeep_period, process_id{}, [this] { poll(); });
  for (std::size_t i = 0; i < watches_.size(); ++i) {
    if (context_.cluster.actors_of(i) == nullptr) continue;
    const process_id now = context_.cluster.host_of(i).id();
    if (watches_[i].process != now)
      watches_[i] = {.process = now, .hindered_at = context_.world.now(), .last_pass = {}};
    check_seal(i, watches_[i]);
    check_scrubber(i, watches_[i]);
  }
}

// A seal is due after ten times the duration of the last write, by a clock that may be slow. A
// pause or a stall makes that write look long, and a full disk has no room for the seal.
void disk_upkeep::check_seal(std::size_t replica, replica_watch& watch) {
  cluster& c = context_.cluster;
  const simulated_host& box = c.host_of(replica);
  const disk_manner& manner = c.manner_of(replica);
  const disk_counts& counts = c.disk_of(replica).counts();
  const sim_time now = context_.world.now();
  const std::uint64_t hindrances = box.clock_jumps() + counts.failed_writes + counts.failed_syncs;
  const bool is_hindered = std::exchange(watch.hindrances, hindrances) != hindrances
                           || !box.is_responsive() || now < manner.stall.until
                           || c.actors_of(replica)->view().damage->is_repairing();
  if (is_hindered) watch.hindered_at = now;
  const sim_time idle_since = manner.log_idle_since;
  if (idle_since <= watch.hindered_at + 2 * upkeep_period
      || now < idle_since + second + 25 * manner.log_latency)
    return;
  if (std::exchange(watch.checked_idle_since, idle_since) == idle_since) return;
  const auto log = scan_cache(c.disk_of(replica), disk::with_corruption::no);
  count_case(conditional::log_sealed, !log || c.is_repairing(replica));
  if (!log || log->is_sealed || c.is_repairing(replica)) return;
  context_.report(
      "damage is noticed",
      absl::StrCat("has not sealed its log, which is idle since ", show_time(idle_since)),
      box.name());
}

// The first pass may have begun before the damage.
void disk_upkeep::check_scrubber(std::size_t replica, replica_watch& watch) {
  cluster& c = context_.cluster;
  const disk& media = c.disk_of(replica);
  if (!media.was_altered()) return;
  const actors::damage_record& record = *c.actors_of(replica)->view().damage;
  // Measured from one fixed moment, the age of the last pass changes only with the next one.
  const auto status = record.status(actors::damage_record::time_point{std::chrono::years{200}});
  const std::uint64_t events = media.alterations().size() + status.found + status.mended;
  const bool has_passed =
      std::exchange(watch.last_pass, status.scrubbed_ms_ago) != status.scrubbed_ms_ago;
  if (std::exchange(watch.events, events) != events || record.is_repairing()) {
    watch.passes = 0;
    return;
  }
  if (!has_passed || ++watch.passes != 2) return;
  // A member that has started with a damaged note must first learn its content from a leader.
  // A snapshot that is being fetched or written is read only when it is complete.
  const bool must_wait = std::ranges::any_of(media.corrupted_files(), [](const auto& file) {
    return file.first == data_path("cluster") || file.first.ends_with(".snapshot.new");
  });
  count_case(conditional::scrubbed_disk, must_wait);
  if (must_wait) return;
  const std::string damage = damage_in_cache(media);
  if (damage.empty()) return c.note_scrubbed(replica);
  context_.report(
      "damage is mended",
      "has read all its files twice, and has not noticed that " + damage,
      c.host_of(replica).name());
}

}  // namespace atomix::sim
