// SPDX-License-Identifier: Apache-2.0
#include "sim/service/cluster/cluster.hpp"

#include "actors/rules/features.hpp"
#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/damage/snapshot_check.hpp"
#include "sim/world/engine/coordinator.hpp"
#include "sim/world/engine/time_of_day.hpp"
#include "sim/world/recording/recorder.hpp"

#include "raft/base/check.hpp"

#include <caf/actor_system.hpp>

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>

#include <utility>

namespace atomix::sim {
namespace {

constexpr sim_duration restart_after_failure = 2 * second;

// The errors of a faulty simulated disk. A replica that fails with any other error has a bug.
bool blames_device(const absl::Status& why) {
  return absl::IsInternal(why) || absl::IsResourceExhausted(why) || absl::IsAborted(why);
}

}  // namespace

cluster::cluster(
    world& w, network& n, findings& f, const cluster_options& options, program_machines machines)
    : world_(w),
      network_(n),
      findings_(f),
      options_(options),
      programs_(options, std::move(machines)),
      properties_(f),
      durability_(f, properties_.given()) {
  if (options.has_rules()) n.set_default_certificate({administrator_name});
  properties_.check_durability_by(durability_);
  properties_.know_timing(options.timing);
  properties_.know_machines({&programs_.machines(), &programs_.older_machines()});
  properties_.know_waking([this](node_id one) -> quorum_properties::waking {
    const simulated_host& m = host_of(replica_of(one));
    return {m.is_running() ? world_.time_awake(m.id()) : world_.now(), m.clock_jumps()};
  });
  properties_.know_clocks([this](node_id one) { return host_of(replica_of(one)).clock_ms(); });
  properties_.know_links([this](node_id one, node_id other) { return are_linked(one, other); });
  // Addresses are passed on as text, and those with colons are parsed differently.
  const char* const network = w.rng_for("addresses").chance(1, 2) ? "n" : "fd00::";
  for (std::size_t i = 0; i < options.replicas; ++i) {
    members_.push_back(
        {absl::StrCat("n", i + 1), net::address{absl::StrCat(network, i + 1), member_port}});
  }
  for (std::size_t i = 0; i < options.replicas; ++i)
    add_replica(i);
  write_first_entries();
  clients_.start(w, n, traffic_);
}

cluster::~cluster() {
  for (std::size_t i = 0; i < clients(); ++i)
    clients_.host_of(i).end(false);
  for (std::size_t i = 0; i < replicas_.size(); ++i)
    end(i, ending::power_loss);
}

void cluster::add_replica(std::size_t number) {
  const actors::member& self = members_[number];
  auto added = std::unique_ptr<replica_state>(
      new replica_state{{world_, network_, self.name, self.address.host, options_.drift_ppm}});
  added->media = std::make_unique<disk>(
      options_.disk_rng(world_.rng_for("media of " + self.name)), options_.disks);
  added->manner.lies = options_.disks_lie;
  added->manner.has_tiny_steps = options_.slice_bytes != 0;
  added->uuid = absl::StrFormat("00000000-0000-4000-8000-%012d", number);
  if (options_.format_1 != 0) added->format = 1;
  if (((options_.older_programs >> number) & 1U) != 0) added->installed = program_age::older;
  added->observer = std::make_unique<replica_observer>(
      properties_, [this, number](node_id renewed) { on_renumbered(number, renewed); });
  added->observer->on_restart([this, number] { on_restart(number); });
  // Where steps take time, a few queries use up a slice.
  added->observer->on_work([this](std::size_t queries, std::size_t tasks) {
    const sim_duration calls = queries * 600 * microsecond + tasks * options_.step;
    world_.spend(world_.take_time_of_visits() + (options_.step == 0 ? 0 : calls));
  });
  register_node(*added);
  if (recorder* const record = world_.recording()) record->add_lane(self.name, true);
  replicas_.push_back(std::move(added));
}

raft::log_options cluster::log_options_of(const replica_state& m) const {
  raft::log_options log;
  log.directory = data_directory;
  log.cluster = cluster_name;
  log.node = members_[m.box.host()].name;
  log.fresh_uuid = m.uuid;
  log.fresh_format = m.format;
  log.segment_bytes = options_.segment_bytes;
  return log;
}

actors::replica_setup cluster::setup_for(const actors::member& server) const {
  actors::replica_setup setup;
  setup.cluster = cluster_name;
  setup.name = server.name;
  setup.listen = server.address;
  setup.directory = data_directory;
  setup.segment_bytes = options_.segment_bytes;
  setup.sessions = options_.sessions;
  // Clients use at most half of this limit, so only a leak in the gateway reaches it.
  setup.connection.bytes_max = 2 * options_.calls_bytes_max;
  setup.frame_bytes_max = options_.frame_bytes_max;
  setup.registry = machines();
  setup.snapshot_bytes = options_.snapshot_bytes;
  setup.slice_bytes = options_.slice_bytes;
  setup.part_bytes = options_.part_bytes;
  setup.compare_every = std::chrono::milliseconds{options_.compare_ms};
  setup.compared_bytes = options_.compared_bytes;
  setup.timing = options_.timing;
  setup.machine_thread = options_.machine_thread != 0;
  setup.scrub = {std::chrono::milliseconds{options_.scrub_ms}, 16U << 10U};
  if (options_.has_rules()) setup.tls = tls_mode::require;
  if (setup.tls && options_.access_rules == shared_certificate) setup.shared_name = "member";
  return setup;
}

actors::replica_setup cluster::setup_of(std::size_t replica) {
  actors::replica_setup setup = setup_for(members_[replica]);
  const bool is_alone = replicas_[replica]->lists_only_itself;
  setup.no_new_cluster = is_alone || options_.blank != 0;
  setup.members = is_alone ? std::vector{members_[replica]} : members_;
  setup.uuid = replicas_[replica]->uuid;
  setup.replaces = replicas_[replica]->replaces;
  if (((options_.balance_options >> replica) & 1U) != 0) setup.balance = {voters_of_options, 1};
  if (replicas_[replica]->is_old) programs_.make_older(setup);
  for (std::size_t i = 0; replicas_[replica]->joins && i < members_.size(); ++i)
    if (i != replica) setup.join.push_back(members_[i].address);
  setup.on_failure = [this, replica](const absl::Status& why) {
    if (upgrade_if_too_old(replica, why)) return;
    if (absl::IsFailedPrecondition(why) && replicas_[replica]->leaves_cluster)
      return on_removed(replica);
    replica_state& m = *replicas_[replica];
    const bool is_outvoted = m.observer->has_changed_state() && absl::IsFailedPrecondition(why);
    m.lost = m.lost || is_outvoted;
    const bool had_damage = m.had_corruption || m.media->counts().reads_refused != 0;
    const bool harmed = is_outvoted || (had_damage && absl::IsDataLoss(why));
    // A broken invariant arrives as an exception, and is among the findings already.
    const bool must_wait_for_room = options_.space_bytes != 0 && absl::IsResourceExhausted(why);
    if (!harmed && (must_wait_for_room || !blames_device(why)) && findings_.empty())
      findings_.add("log", absl::StrCat("fails: ", why.ToString()), host_of(replica).name());
    on_failed(replica);
  };
  return setup;
}

/// Sometimes the power fails during the recovery or first set-up of the log. Earlier votes and
/// acknowledged entries must survive that.
void cluster::interrupt_start(replica_state& m) {
  if (options_.starts_until_cut == 0 || m.manner.lies || m.had_corruption) return;
  prng rng = world_.rng_for(absl::StrCat("start ", ++m.starts, " of ", m.box.name()));
  if (!rng.chance(1, options_.starts_until_cut)) return;
  raft::log_options options = log_options_of(m);
  for (const actors::member& each : members_)
    options.members.push_back(each.name);
  raft::opened_log found;
  const auto opened = raft::log::open(*m.media, options, found);
  m.media->crash();
}

void cluster::start(std::size_t replica) {
  replica_state& m = *replicas_[replica];
  ATOMIX_CHECK(!m.box.is_running(), "only a replica that does not run is started");
  note_damage_at_start(m);
  m.is_stopping = m.has_closed_log = false;
  m.media->allow_mappings();
  m.observer->hide_corruption_of(*m.media);
  interrupt_start(m);
  m.box.start();
  m.is_old = m.installed == program_age::older;
  m.ran_newer = m.ran_newer || !m.is_old;
  if (m.leaves_cluster && m.format == 1) traffic_.expect_refusals(m.box.id());
  // Other members still dial this address under the replica's former name.
  if (members_[replica].name != m.box.name()) traffic_.expect_refusals(m.box.id());
  m.worker = std::make_unique<disk_worker>(world_, m.box.id(), *m.media, m.manner);
  m.actor_world = actors::world{
      m.box.port(),
      m.media.get(),
      m.worker.get(),
      m.box.rng().next(),
      nullptr,
      m.observer.get(),
  };
  m.actor_world.log = checked_log_of(m);
  m.actor_world.time_of_day_ms = [&m, usual = time_of_day_of(world_, m.actor_world.seed)] {
    return usual() + static_cast<std::uint64_t>(m.clock_error_ms);
  };
  properties_.restarted(m.number);
  if (recorder* const record = world_.recording()) {
    record->started(m.box.host());
    record->clock(m.box.host(), m.box.clock_at_start(), false);
  }
  world_.note(trace_kind::fault, m.box.id(), replica, [] { return std::string{"starts"}; });
  const actors::replica_setup setup = setup_of(replica);
  m.box.port()->show(certificate_for(setup));
  if (options_.starved_actor != 0) {
    const char* const actor = starvable_actors.at(options_.starved_actor - 1);
    // A node that is very late would lose elections.
    const bool is_node = std::string_view{actor} == "node";
    prng rng = m.box.rng().fork();
    const sim_duration longest = (4 * millisecond) << (is_node ? 0 : rng.between(2, 4));
    coordinator::of(m.box.system()).starve({actor, longest, rng});
  }
  auto started = actors::replica_actors::start(m.box.system(), m.actor_world, setup);
  if (!m.manner.lies) m.media->complete_syncs();
  if (started.ok()) {
    m.actors = *std::move(started);
    if (m.actors->view().damage->is_repairing()) return;
    m.starts_unreadable = false;
    note_intact(replica);
    if (has_damaged_log(m))
      findings_.add("recovery", "overlooks the damage of " + m.damaged_segment, m.box.name());
    return;
  }
  if (upgrade_if_too_old(replica, started.status())) return;
  if (has_damaged_log(m) && absl::IsDataLoss(started.status()))
    return on_refusal_for_damage(replica, started.status());
  // After a device error the replica is restarted. Any other error is a violation.
  const bool may_refuse =
      (may_stop_for_damage_ || m.starts_unreadable) && absl::IsDataLoss(started.status());
  if (!may_refuse && !blames_device(started.status())) {
    findings_.add(
        "recovery", absl::StrCat("does not start: ", started.status().ToString()), m.box.name());
  }
  on_failed(replica);
}

void cluster::start_again(std::size_t replica) {
  if (!is_running(replica) && !is_lost(replica) && !replicas_[replica]->is_held) start(replica);
}

void cluster::start_after(std::size_t replica, sim_duration wait) {
  world_.after(wait, process_id{}, [this, replica] { start_again(replica); });
}

void cluster::after_if_alive(std::size_t replica, sim_duration wait, action act) {
  const simulated_host& m = host_of(replica);
  world_.after(wait, process_id{}, [&m, who = m.id(), act = std::move(act)]() mutable {
    if (m.runs(who)) act();
  });
}

void cluster::end(std::size_t replica, ending how) {
  replica_state& m = *replicas_[replica];
  if (!m.box.is_running()) return;
  if (how == ending::stopped && m.actors != nullptr) return stop(replica);
  world_.mix(trace_kind::fault, m.box.id(), static_cast<std::uint64_t>(how));
  const bool has_power = how != ending::power_loss;
  m.box.kill(has_power);
  if (recorder* const record = world_.recording()) record->ended(m.box.host());
  if (has_power) {
    m.media->kill();
  } else {
    m.box.switch_off();
    m.media->crash();
    check_disks_soon();
    report_power_cut(world_, m.box.name(), *m.media);
    if (recorder* const record = world_.recording())
      record->clock(m.box.host(), m.box.clock_at_start(), true);
  }
  m.actors.reset();
  m.worker.reset();
  m.box.end(has_power);
  m.is_old = false;
  ++restarts_;
}

// Checks the disks once for all replicas that lose power at the same moment.
void cluster::check_disks_soon() {
  if (std::exchange(is_disk_check_due_, true)) return;
  world_.after(0, process_id{}, [this] {
    is_disk_check_due_ = false;
    durability_.check(properties_.last_committed(), properties_.committed_under());
    for (const auto& m : replicas_)
      if (!m->box.is_running()) check_snapshots(*m);
  });
}

void cluster::check_snapshots(const replica_state& m) {
  if (world_.halted() || m.manner.lies) return;
  std::string problem = check_snapshot_files(*m.media);
  // With little room, a member removes its older snapshot, which a crash may bring back.
  const bool is_small = ((options_.small_disks >> m.box.host()) & 1U) != 0;
  if (is_small && problem.starts_with("it could not start without snapshot"))
    return count_exempt(conditional::space_limit);
  if (!problem.empty())
    findings_.add("snapshots have a fallback", std::move(problem), m.box.name());
}

void cluster::check_disks() {
  durability_.check_contents(properties_.log(), properties_.committed_under());
  for (const auto& m : replicas_)
    check_snapshots(*m);
}

// As in `replica::stop`, a leader transfers its leadership first, and stops even if that fails.
void cluster::stop(std::size_t replica) {
  replica_state& m = *replicas_[replica];
  const auto leave = [this, replica, &m, who = m.box.id()] {
    if (!m.box.runs(who) || m.actors == nullptr || std::exchange(m.is_stopping, true)) return;
    m.actors->close([&m] {
      const disk_counts& all = m.media->counts();
      m.has_closed_log = all.failed_writes + all.failed_syncs == 0;
    });
    after_if_alive(replica, time_to_stop, [this, replica] { end(replica, ending::killed); });
  };
  m.box.announce(host_event::stopping);
  m.actors->hand_over([this, leave](const absl::Status&) { world_.after(0, process_id{}, leave); });
  world_.after(time_to_hand_over, process_id{}, leave);
}

void cluster::kill_all() {
  for (std::size_t i = 0; i < clients(); ++i)
    clients_.host_of(i).kill(false);
  for (const auto& each : replicas_)
    each->box.kill(false);
}

// Called within an actor, so the process ends in an event of its own.
void cluster::on_failed(std::size_t replica) {
  after_if_alive(replica, 0, [this, replica] {
    end(replica, ending::killed);
    start_after(replica, restart_after_failure);
  });
}

void cluster::install(std::size_t replica, program_age which) {
  replicas_[replica]->installed = which;
  has_gone_back_ = has_gone_back_ || which == program_age::older;
}

bool cluster::upgrade_if_too_old(std::size_t replica, const absl::Status& why) {
  if (!is_old(replica) || !programs_.is_lack_of_feature(why)) return false;
  world_.remark(trace_kind::fault, host_of(replica).name() + " lacks a feature, and is upgraded");
  install(replica, program_age::newer);
  on_failed(replica);
  return true;
}

std::optional<std::size_t> cluster::leader() const {
  std::optional<std::size_t> best;
  term_t newest;
  for (std::size_t i = 0; i < replicas_.size(); ++i) {
    if (replicas_[i]->actors == nullptr) continue;
    const raft::status& seen = replicas_[i]->actors->view().raft;
    if (seen.role != raft::role_name::leader || seen.state.term < newest) continue;
    newest = seen.state.term;
    best = i;
  }
  return best;
}

}  // namespace atomix::sim
