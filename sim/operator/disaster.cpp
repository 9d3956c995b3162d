// SPDX-License-Identifier: Apache-2.0
#include "sim/operator/disaster.hpp"

#include "actors/assembly/snapshot_backup.hpp"
#include "actors/rules/replica_state.hpp"
#include "actors/surviving_directory.hpp"
#include "sim/operator/backup_download.hpp"
#include "sim/operator/extra_server.hpp"

#include "resources/counter/counter.hpp"
#include "resources/session.pb.h"

#include "raft/storage/snapshot_file.hpp"

#include <absl/strings/str_cat.h>

#include <utility>
#include <vector>

namespace atomix::sim {
namespace {

constexpr index_t first_index{std::uint64_t{1} << 50U};

/// No session is opened before those of the old cluster are closed.
class session_watch final : public actors::core_observer {
 public:
  explicit session_watch(operator_desk& desk) : desk_(desk) {}
  void expect_closed(const std::vector<session_id>& old) { old_ = {old.begin(), old.end()}; }

  void stepped(const raft::core&, const raft::input&, const raft::effects& out) override {
    for (const raft::entry& e : out.committed) {
      log::Entry entry;
      if (old_.empty() || e.kind != raft::entry_kind::command) continue;
      if (!entry.ParseFromString(std::string(e.data.view()))) continue;
      if (entry.has_close_session()) old_.erase(session_id{entry.close_session().session()});
      if (!entry.has_open_session()) continue;
      desk_.report(
          "old sessions end",
          absl::StrCat("a client is served while session ", old_.begin()->value(), " holds on"),
          operator_name);
    }
  }
  void applied(node_id, const actors::applied_state&) override {}

 private:
  operator_desk& desk_;
  std::set<session_id> old_;
};

class disaster {
 public:
  /// Makes the data directory on that disk. Called again after a failure.
  using preparation = std::function<absl::Status(disk&)>;

  disaster(operator_desk& desk, const fault& f, std::size_t replica)
      : desk_(desk),
        cluster_(desk.members),
        fault_(f),
        replica_(replica),
        chance_(desk.where.chance_for("disaster")),
        watch_(desk) {}

  /// `source`: the last entry of the old cluster that the new one must have.
  void play(std::unique_ptr<disk> media, const preparation& prepare, raft::entry_id source) {
    if (!lose_cluster()) return;
    actors::replica_setup setup = cluster_.setup_for(cluster_.members()[replica_]);
    setup.members = {cluster_.members()[replica_]};
    servers_.push_back(std::make_unique<extra_server>(desk_, setup, std::move(media)));
    fail_to(prepare);
    if (!succeed_to(prepare) || !check_state(source)) return;
    start(0);
    if (chance_.chance(1, 2)) bring_back_old_member();
    if (!wait_for_client()) return;
    grow();
    check_end();
  }

 private:
  [[nodiscard]] extra_server& first() const { return *servers_.front(); }
  void report(const char* check, std::string sentence) const {
    desk_.report(check, std::move(sentence), first().setup().name);
  }
  [[nodiscard]] sim_duration patience() const {
    return 20 * second + 40 * cluster_.election_timeout();
  }

  /// One client of the old cluster stays.
  bool lose_cluster() {
    for (std::size_t i = 0; i < cluster_.clients(); ++i)
      cluster_.pause_client(i);
    actors::session_options options;
    for (const actors::member& m : cluster_.members())
      options.servers.push_back(m.address);
    options.timeout_ms = 2'500;
    client_ = actors::start_session(desk_.system(), desk_.surroundings(), options);
    if (!desk_.wait_until([this] { return !client_->id().is_none(); }, patience())) return false;
    desk_.tell(fault_, {{}, "all members are lost, and a new cluster begins"}, [] { return true; });
    for (std::size_t i = 0; i < cluster_.replicas(); ++i) {
      cluster_.hold(i, true);
      cluster_.end(i, ending::power_loss);
    }
    // The clients of the run are lost, too: their history is complete.
    for (std::size_t i = 0; i < cluster_.clients(); ++i)
      desk_.net.paths().set_power(cluster_.host_of_client(i), false);
    return true;
  }

  /// What a failed attempt leaves is not started as a cluster without the data.
  void fail_to(const preparation& prepare) {
    disk& media = first().media();
    const absl::Status error = absl::InternalError("The device reports an error.");
    for (std::uint64_t attempts = chance_.below(3); attempts > 0 && !is_prepared_; --attempts) {
      chance_.chance(1, 2) ? media.fail_next_write(error, chance_.below(8))
                           : media.fail_next_sync(error, chance_.below(8));
      is_prepared_ = prepare(media).ok();
      media.forget_faults();
      if (is_prepared_) return;
      media.complete_syncs();
      chance_.chance(1, 2) ? media.crash() : media.kill();
      check_unfinished(media);
    }
  }

  void check_unfinished(const disk& media) {
    extra_server trial{desk_, first().setup(), media.copy_of_media()};
    const auto names = trial.media().list(data_directory);
    const auto before = recover_copy(media, nullptr);
    const bool has_old_log = before.ok() && !before->recovered.entries.empty();
    if (!names.ok() || names->empty() || has_old_log || !trial.start().ok()) return;
    desk_.wait(100 * millisecond);
    if (trial.is_running() && trial.view().raft.last.index == index_t{2})
      report("unfinished restores do not start", "has founded an empty cluster");
  }

  bool succeed_to(const preparation& prepare) {
    disk& media = first().media();
    const absl::Status done = is_prepared_ ? absl::OkStatus() : prepare(media);
    media.complete_syncs();
    media.crash();
    // An attempt may fail after its last step has taken effect.
    const auto held = recover_copy(media, nullptr);
    if (done.ok() || (held.ok() && held->recovered.start.id.index >= first_index)) return true;
    report("restores can be repeated", "fails on a good disk: " + done.ToString());
    return false;
  }

  bool check_state(raft::entry_id source) {
    const auto held = recover_copy(first().media(), nullptr);
    const index_t begins = held.ok() ? held->recovered.start.id.index : index_t{};
    const std::string path = absl::StrCat(data_directory, "/", raft::snapshot_name(begins));
    const auto state = actors::load_state(first().media(), path, first().setup().registry);
    if (!state.ok()) {
      report("restores keep the state", "cannot be read: " + state.status().ToString());
      return false;
    }
    watch_.expect_closed((*state)->sessions.below(session_id{first_index.value()}));
    std::uint64_t hash = 0;
    for (const auto& [number, machine] : (*state)->machines)
      hash += resources::share_of_hash(number, machine->state_hash());
    // The end of a member's log may never have been committed.
    const raft_properties& old = cluster_.properties();
    const auto known = old.states().find(source.index);
    const bool is_known =
        known != old.states().end() && old.log()[source.index.value() - 1].entry.id == source;
    if (!is_known || known->second.resources == hash) return true;
    report("restores keep the state", absl::StrCat("differs from index ", source.index.value()));
    return false;
  }

  void start(std::size_t server) {
    const absl::Status started = servers_[server]->start(server == 0 ? &watch_ : nullptr);
    if (!started.ok()) report("recovery", "does not start: " + started.ToString());
  }

  /// It greets the new cluster as its own.
  void bring_back_old_member() {
    const std::size_t other = (replica_ + 1) % cluster_.replicas();
    if (other == replica_) return;
    actors::replica_setup setup = cluster_.setup_for(cluster_.members()[other]);
    setup.members = cluster_.members();
    old_member_ =
        std::make_unique<extra_server>(desk_, setup, cluster_.disk_of(other).copy_of_media());
    old_member_->start().IgnoreError();  // its disk may be damaged
  }

  bool wait_for_client() {
    const auto is_back = [this] {
      return client_->id() > session_id{first_index.value()};
    };
    if (desk_.wait_until(is_back, patience())) return true;
    report("clients come back", "has no session of the client: " + client_->server_errors());
    return false;
  }

  /// Two servers join, while machines fail and the client writes.
  void grow() {
    for (const char* name : {"m2", "m3"}) {
      actors::replica_setup setup = cluster_.setup_for({name, desk_.new_address()});
      setup.join = {first().setup().listen};
      servers_.push_back(std::make_unique<extra_server>(desk_, setup, desk_.new_disk()));
      start(servers_.size() - 1);
    }
    for (int round = 0; round < 6 && !desk_.where.halted(); ++round) {
      add(1);
      desk_.wait(chance_.between(1, 400) * millisecond);
      const std::size_t victim = chance_.below(servers_.size());
      if (!servers_[victim]->is_running()) continue;
      servers_[victim]->end(chance_.chance(1, 2) ? ending::killed : ending::power_loss);
      desk_.wait(chance_.between(1, 400) * millisecond);
      start(victim);
    }
  }

  struct additions {
    std::int64_t asked = 0;
    std::int64_t acknowledged = 0;
    std::optional<std::int64_t> sum;  // as the last addition of 0 has found it
  };

  void add(std::int64_t amount) {
    if (!first().setup().registry.knows(std::string{counter::type_name}))
      return void(added_->sum = 0);
    added_->asked += amount;
    counter{client_, "after the disaster"}.add_and_get(amount).then(
        [added = added_, amount](const absl::StatusOr<std::int64_t>& sum) {
          if (sum.ok()) added->acknowledged += amount;
          if (sum.ok() && amount == 0) added->sum = *sum;
        });
  }

  void check_end() {
    std::vector<net::address> addresses;
    addresses.reserve(servers_.size());
    for (const auto& server : servers_)
      addresses.push_back(server->setup().listen);
    actors::cluster_health health;
    const sim_time end = desk_.where.now() + patience();
    while (!desk_.where.halted() && desk_.where.now() < end) {
      add(0);
      desk_.wait(200 * millisecond);
      health = desk_.health_of(addresses);
      if (health.is_good() && health.survives == 1 && added_->sum) break;
    }
    if (!health.is_good() || health.survives != 1 || !added_->sum) {
      const std::string why = health.problems.empty() ? "" : health.problems.front().sentence;
      return report("liveness", "the new cluster does not become healthy. " + why);
    }
    if (*added_->sum < added_->acknowledged || *added_->sum > added_->asked) {
      report(
          "restored clusters keep writes",
          absl::StrCat("counts ", *added_->sum, " of ", added_->acknowledged, " additions"));
    }
  }

  operator_desk& desk_;
  cluster& cluster_;
  const fault fault_;
  const std::size_t replica_;  // whose name and address the first server has
  prng chance_;
  session_watch watch_;
  bool is_prepared_ = false;
  std::shared_ptr<additions> added_ = std::make_shared<additions>();
  std::vector<std::unique_ptr<extra_server>> servers_;
  std::unique_ptr<extra_server> old_member_;
  std::shared_ptr<actors::session> client_;
};

}  // namespace

void restore_after_disaster(operator_desk& desk, const fault& f, disk& backups) {
  const std::size_t replica = f.target % desk.members.replicas();
  const actors::member& self = desk.members.members()[replica];
  const auto saved = actors::inspect_snapshot(backups, backup_path);
  if (!saved.ok()) return desk.report("backups are complete", saved.status().ToString(), self.name);
  const auto restore = [&](disk& media) {
    return actors::restore_snapshot(
        backups,
        backup_path,
        media,
        {data_directory,
         cluster_name,
         self.name,
         self.address.to_string(),
         desk.new_uuid(),
         desk.new_uuid(),
         first_index});
  };
  disaster{desk, f, replica}.play(desk.new_disk(), restore, saved->start.id);
}

void recover_after_disaster(
    operator_desk& desk, const fault& f, std::size_t replica, const disk& image) {
  const actors::member& self = desk.members.members()[replica];
  const resources::machine_registry machines = desk.members.setup_for(self).registry;
  const auto copy = image.copy_of_media();
  const auto directory = actors::surviving_directory::open(*copy, data_directory, machines);
  if (!directory.ok()) return;  // it was empty or damaged then
  const survivor found = directory->summary();
  index_t begins = first_index;
  const auto recover = [&](disk& media) {
    begins = begins.next();
    return actors::recover_directory(
        media, data_directory, machines, {desk.new_uuid(), begins, self.address.to_string()});
  };
  disaster{desk, f, replica}.play(
      image.copy_of_media(), recover, {term_t{found.last_term}, index_t{found.last_index}});
}

}  // namespace atomix::sim
