// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/disaster/disaster.hpp"

#include "actors/assembly/snapshot_backup.hpp"
#include "actors/base/parse.hpp"
#include "actors/state/replica_state.hpp"
#include "actors/surviving_directory.hpp"
#include "sim/service/operator/context/extra_server.hpp"
#include "sim/service/operator/disaster/backup_download.hpp"

#include "resources/counter/counter.hpp"
#include "resources/session.pb.h"
#include "resources/store/store.hpp"

#include "raft/storage/snapshots/snapshot_file.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <utility>
#include <vector>

namespace atomix::sim {
namespace {

constexpr index_t first_index{std::uint64_t{1} << 50U};

/// Checks that no session is opened before those of the old cluster are closed.
class session_watch final : public actors::core_observer {
 public:
  explicit session_watch(operator_context& context) : context_(context) {}
  void expect_closed(const std::vector<session_id>& old) { old_ = {old.begin(), old.end()}; }

  void stepped(const raft::core&, const raft::input&, const raft::effects& out) override {
    for (const raft::entry& e : out.committed) {
      if (old_.empty() || e.kind != raft::entry_kind::command) continue;
      const auto entry = actors::parse<log::Entry>(e.data.view());
      if (!entry) continue;
      if (entry->has_close_session()) old_.erase(session_id{entry->close_session().session()});
      if (!entry->has_open_session()) continue;
      context_.report(
          "old sessions end",
          absl::Substitute(
              "a session is opened while the old session $0 is still open", old_.begin()->value()));
    }
  }
  void applied(node_id, const actors::applied_state&) override {}

 private:
  operator_context& context_;
  std::set<session_id> old_;
};

class disaster {
 public:
  /// Creates the data directory on the given disk. It is called again after a failure.
  using preparation = std::function<absl::Status(disk&)>;

  disaster(operator_context& context, const fault& f, std::size_t replica)
      : context_(context),
        cluster_(context.cluster),
        fault_(f),
        replica_(replica),
        rng_(context.world.rng_for("disaster")),
        watch_(context) {}

  /// `source` is the last entry of the old cluster that the new one must have.
  void run(std::unique_ptr<disk> media, const preparation& prepare, raft::entry_id source) {
    if (!lose_cluster()) return;
    actors::replica_setup setup = cluster_.setup_for(cluster_.members()[replica_]);
    setup.members = {cluster_.members()[replica_]};
    servers_.push_back(std::make_unique<extra_server>(context_, setup, std::move(media)));
    prepare_with_disk_errors(prepare);
    if (!prepare_on_good_disk(prepare) || !check_state(source)) return;
    start(0);
    if (rng_.chance(1, 2)) bring_back_old_member();
    if (!wait_for_client()) return;
    check_revisions();
    grow();
    check_end();
  }

 private:
  [[nodiscard]] extra_server& first() const { return *servers_.front(); }
  void report(const char* check, std::string sentence) const {
    context_.report(check, std::move(sentence), cluster_.host_of(replica_).name());
  }
  [[nodiscard]] sim_duration time_limit() const {
    return 20 * second + 40 * cluster_.election_timeout();
  }

  /// Ends all members and clients, except for one client of the operator.
  bool lose_cluster() {
    for (std::size_t i = 0; i < cluster_.clients(); ++i)
      cluster_.all_clients().host_of(i).pause();
    actors::session_options options;
    options.servers = cluster_.addresses();
    options.timeout_ms = 2'500;
    client_ = actors::start_session(context_.system(), context_.actor_world(), options);
    if (!context_.wait_until([this] { return !client_->id().is_none(); }, time_limit()))
      return false;
    context_.announce(
        fault_, {{}, "all members are lost, and a new cluster begins"}, [] { return true; });
    for (std::size_t i = 0; i < cluster_.replicas(); ++i) {
      cluster_.hold(i, true);
      cluster_.end(i, ending::power_loss);
    }
    // The clients of the run are lost, too: their history is complete.
    for (std::size_t i = 0; i < cluster_.clients(); ++i)
      context_.network.paths().set_power(cluster_.host_of_client(i), false);
    return true;
  }

  /// The directory that a failed attempt leaves must not start as an empty cluster.
  void prepare_with_disk_errors(const preparation& prepare) {
    disk& media = first().media();
    const absl::Status error = absl::InternalError("The device reports an error.");
    for (std::uint64_t attempts = rng_.below(3); attempts > 0 && !is_prepared_; --attempts) {
      rng_.chance(1, 2) ? media.fail_next_write(error, rng_.below(8))
                        : media.fail_next_sync(error, rng_.below(8));
      is_prepared_ = prepare(media).ok();
      media.forget_faults();
      if (is_prepared_) return;
      media.complete_syncs();
      rng_.chance(1, 2) ? media.crash() : media.kill();
      check_unfinished(media);
    }
  }

  void check_unfinished(const disk& media) {
    extra_server trial{context_, first().setup(), media.copy_of_media()};
    const auto names = trial.media().list(data_directory);
    const auto before = recover_copy(media);
    const bool has_old_log = before.ok() && !before->recovered.entries.empty();
    if (!names.ok() || names->empty() || has_old_log || !trial.start().ok()) return;
    context_.wait(100 * millisecond);
    // An old directory that has only a snapshot may end at the same index, but has other members.
    if (trial.is_running() && trial.view().raft.last.index == index_t{2}
        && trial.view().members.size() == 1) {
      report("unfinished restores do not start", "has founded an empty cluster");
    }
  }

  bool prepare_on_good_disk(const preparation& prepare) {
    disk& media = first().media();
    const absl::Status done = is_prepared_ ? absl::OkStatus() : prepare(media);
    media.complete_syncs();
    media.crash();
    // An attempt may fail after its last step has taken effect.
    const auto held = recover_copy(media);
    if (done.ok() || (held.ok() && held->recovered.start.id.index >= first_index)) return true;
    report("restores can be repeated", "the restore fails on a healthy disk: " + done.ToString());
    return false;
  }

  bool check_state(raft::entry_id source) {
    const auto held = recover_copy(first().media());
    const index_t begins = held.ok() ? held->recovered.start.id.index : index_t{};
    const std::string path = absl::StrCat(data_directory, "/", raft::snapshot_name(begins));
    const auto state = actors::load_state(first().media(), path, first().setup().registry);
    if (!state.ok()) {
      report(
          "restores keep the state",
          "the restored state cannot be read: " + state.status().ToString());
      return false;
    }
    watch_.expect_closed((*state)->sessions.below(session_id{first_index.value()}));
    std::uint64_t hash = 0;
    for (const auto& [number, machine] : (*state)->machines) {
      hash += resources::share_of_hash(number, machine->state_hash());
      if (machine->type_name() == store_base::type_name)
        stores_.push_back((*state)->directory.at(number).name);
    }
    // The last entries of a member's log may never have been committed.
    const raft_properties& old = cluster_.properties();
    const auto known = old.states().find(source.index);
    const bool is_known = known != old.states().end() && count_upto(old.log(), source.index) != 0
                          && entry_at(old.log(), source.index).entry.id == source;
    if (!is_known || known->second.resources == hash) return true;
    report(
        "restores keep the state",
        absl::StrCat("the restored state differs from that at index ", source.index.value()));
    return false;
  }

  void start(std::size_t server) {
    servers_[server]->start_or_report(server == 0 ? &watch_ : nullptr);
  }

  /// Restarts an old member. It dials the new cluster, which has the address of a former peer.
  void bring_back_old_member() {
    const std::size_t other = (replica_ + 1) % cluster_.replicas();
    if (other == replica_) return;
    actors::replica_setup setup = cluster_.setup_for(cluster_.members()[other]);
    setup.members = cluster_.members();
    old_member_ =
        std::make_unique<extra_server>(context_, setup, cluster_.disk_of(other).copy_of_media());
    old_member_->start().IgnoreError();  // its disk may be damaged
  }

  bool wait_for_client() {
    const auto is_back = [this] {
      return client_->id() > session_id{first_index.value()};
    };
    if (context_.wait_until(is_back, time_limit())) return true;
    report(
        "clients come back",
        "a client of the old cluster gets no session: " + client_->server_errors());
    return false;
  }

  /// Checks that old watches cannot continue. An extra store represents those that the old cluster
  /// created after the backup.
  void check_revisions() {
    if (stores_.empty()) return;
    if (context_.succeeds(atomix::store<>{client_, "lost store"}.put("key", ""), time_limit()))
      stores_.emplace_back("lost store");
    for (const std::string& name : stores_) {
      const atomix::store<> restored{client_, name};
      if (context_.succeeds(restored.history(key_range::all(), 1'000'000), time_limit())) {
        report(
            "restores keep the state",
            "a watch of the old cluster goes on in the store '" + name + "'");
      }
    }
  }

  /// Two servers join, while hosts fail and the client writes.
  void grow() {
    for (const char* name : {"m2", "m3"}) {
      actors::replica_setup setup = cluster_.setup_for({name, context_.new_address()});
      setup.join = {first().setup().listen};
      servers_.push_back(std::make_unique<extra_server>(context_, setup, context_.new_disk()));
      start(servers_.size() - 1);
    }
    for (int round = 0; round < 6 && !context_.world.halted(); ++round) {
      add(1);
      context_.wait(rng_.between(1, 400) * millisecond);
      const std::size_t victim = rng_.below(servers_.size());
      if (!servers_[victim]->is_running()) continue;
      servers_[victim]->end(rng_.chance(1, 2) ? ending::killed : ending::power_loss);
      context_.wait(rng_.between(1, 400) * millisecond);
      start(victim);
    }
  }

  struct additions {
    std::int64_t asked = 0;
    std::int64_t acknowledged = 0;
    std::optional<std::int64_t> sum;  // the result of the last addition of 0
  };

  void add(std::int64_t amount) {
    // A user's test may run without the counter type.
    if (!first().setup().registry.knows(std::string{counter::type_name})) {
      added_->sum = 0;
      return;
    }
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
    const auto end = [this, begin = context_.world.now()] {
      return std::max(begin, context_.last_long_transfer()) + time_limit();
    };
    while (!context_.world.halted() && context_.world.now() < end()) {
      add(0);
      context_.wait(200 * millisecond);
      health = context_.health_of(addresses);
      // The clients give stores tiny quotas, and leave imports unfinished.
      std::erase_if(health.problems, [](const actors::health_finding& each) {
        return each.issue == actors::health_issue::store_full
               || each.issue == actors::health_issue::importing;
      });
      if (health.is_good() && health.survives == 1 && added_->sum) break;
    }
    if (!health.is_good() || health.survives != 1 || !added_->sum) {
      const std::string why = health.problems.empty() ? "" : health.problems.front().sentence;
      return report("liveness", "the new cluster does not become healthy. " + why);
    }
    if (*added_->sum < added_->acknowledged || *added_->sum > added_->asked) {
      report(
          "restored clusters keep writes",
          absl::Substitute(
              "the counter is $0 after $1 acknowledged additions",
              *added_->sum,
              added_->acknowledged));
    }
  }

  operator_context& context_;
  cluster& cluster_;
  const fault fault_;
  const std::size_t replica_;  // the first new server takes this replica's name and address
  prng rng_;
  session_watch watch_;
  bool is_prepared_ = false;
  std::vector<std::string> stores_;  // the stores in the restored state
  std::shared_ptr<additions> added_ = std::make_shared<additions>();
  std::vector<std::unique_ptr<extra_server>> servers_;
  std::unique_ptr<extra_server> old_member_;
  std::shared_ptr<actors::session> client_;
};

}  // namespace

void restore_after_disaster(operator_context& context, const fault& f, disk& backups) {
  const std::size_t replica = f.target % context.cluster.replicas();
  const actors::member& self = context.cluster.members()[replica];
  const auto saved = actors::inspect_snapshot(backups, backup_path);
  if (!saved.ok()) return context.report("backups are complete", saved.status().ToString());
  const auto restore = [&](disk& media) {
    return actors::restore_snapshot(
        backups,
        backup_path,
        media,
        {data_directory,
         cluster_name,
         self.name,
         self.address.to_string(),
         context.new_uuid(),
         context.new_uuid(),
         first_index});
  };
  disaster{context, f, replica}.run(context.new_disk(), restore, saved->start.id);
}

void recover_after_disaster(
    operator_context& context, const fault& f, std::size_t replica, const disk& image) {
  const actors::member& self = context.cluster.members()[replica];
  const resources::machine_registry machines = context.cluster.setup_for(self).registry;
  const auto copy = image.copy_of_media();
  const auto directory = actors::surviving_directory::open(*copy, data_directory, machines);
  if (!directory.ok() || !directory->summary().damage.empty()) return;  // empty or damaged
  const survivor found = directory->summary();
  index_t begins = first_index;
  const auto recover = [&](disk& media) {
    begins = begins.next();
    return actors::recover_directory(
        media, data_directory, machines, {context.new_uuid(), begins, self.address.to_string()});
  };
  disaster{context, f, replica}.run(
      image.copy_of_media(), recover, {term_t{found.last_term}, index_t{found.last_index}});
}

}  // namespace atomix::sim
