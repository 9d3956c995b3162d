// SPDX-License-Identifier: Apache-2.0
#include "actors/assembly/replica_actors.hpp"

#include "actors/applier/applier.hpp"
#include "actors/assembly/acceptor.hpp"
#include "actors/assembly/actors_end.hpp"
#include "actors/assembly/data_directory.hpp"
#include "actors/assembly/node_log.hpp"
#include "actors/assembly/rejoining.hpp"
#include "actors/base/exceptions.hpp"
#include "actors/base/repeated_warnings.hpp"
#include "actors/base/timer.hpp"
#include "actors/gateway/gateway.hpp"
#include "actors/node/log_writer.hpp"
#include "actors/node/node.hpp"
#include "actors/peers/peers.hpp"
#include "actors/rules/replica_start.hpp"
#include "actors/snapshots/snapshot_keeper.hpp"

#include "raft/storage/damage.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/strip.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <array>
#include <deque>
#include <optional>
#include <utility>

namespace atomix::actors {
namespace {

std::size_t part_bytes_of(const replica_setup& setup) {
  constexpr std::size_t part_bytes_min = 4U << 10U;
  return setup.part_bytes != 0 ? setup.part_bytes : std::max(setup.frame_bytes_max, part_bytes_min);
}

std::size_t slice_bytes_of(const replica_setup& setup) {
  if (setup.slice_bytes != 0) return setup.slice_bytes;
  return std::clamp<std::size_t>(setup.snapshot_bytes / 32, 32, slice_bytes_max);
}

std::optional<direct_answer> read_directly(
    const std::shared_ptr<direct_reads>& of, const direct_query& q) {
  const auto admit = of->admit.lock();
  const auto answer = of->answer.lock();
  query_order order{
      {}, 0, q.session, 0, q.seen, q.resource.name, q.resource.type, q.operation, {}, {}};
  query_answer a;
  if (!admit || !answer || !(*admit)(order) || !(*answer)(order, a)) return std::nullopt;
  if (a.result.code != absl::StatusCode::kOk)
    return direct_answer{error_of_reply(a.result.code, a.result.error), a.last_event};
  return direct_answer{outcome{a.index, std::move(a.result.result)}, a.last_event};
}

class running_replica final : public replica_actors {
 public:
  running_replica(caf::actor_system& system, const world& world, const replica_setup& setup)
      : system_(system), world_(world), setup_(setup) {}

  absl::Status start();
  [[nodiscard]] net::address listening_on() const override { return listening_on_; }
  [[nodiscard]] const replica_view& view() const override { return *view_; }
  void note_directory(bool is_gone) override { view_->directory_is_gone = is_gone; }
  void give_up(const absl::Status& why);
  void abort(const std::exception_ptr& thrown) override {
    reserve_ = std::vector<char>{};
    give_up(status_of_exception(thrown));
  }
  void hand_over(std::function<void(const absl::Status&)> done) override {
    if (!all_.node) return done(absl::UnavailableError("this replica has stopped"));
    caf::anon_send(all_.node, actors::hand_over{node_id{}, std::move(done)});
  }
  void retire(std::function<void()> done) override {
    if (!all_.node) return done();
    caf::anon_send(all_.node, retirement{std::move(done)});
  }
  [[nodiscard]] direct_reader reader() const override {
    return std::bind_front(read_directly, all_.direct);
  }
  [[nodiscard]] std::shared_ptr<applied_index> applied() const override {
    return {all_.direct, &all_.direct->applied};
  }
  void report(const status_scope& scope, std::function<void(member_status)> done) override {
    auto with_acceptor = [levels = std::array{acceptor_->queue(), relays_.queue()},
                          done = std::move(done)](member_status found) {
      found.local.queues.insert(found.local.queues.end(), levels.begin(), levels.end());
      done(std::move(found));
    };
    caf::anon_send(all_.gateway, status_wanted{scope, {}, std::move(with_acceptor)});
  }
  void stop() override {
    is_stopped_ = true;
    caf::anon_send_exit(end_actors(), caf::exit_reason::user_shutdown);
  }
  void close(std::function<void()> done) override {
    if (all_.log_writer) {
      is_stopped_ = true;
      return caf::anon_send(end_actors(), closing_order{std::move(done)});
    }
    stop();
    done();
  }

 private:
  /// Returns the log writer, which the caller must end.
  log_writer_actor end_actors();
  void on_node_failure(const absl::Status& why);
  void restart();
  void start_again();
  void plan_reading_again();
  absl::Status launch();
  absl::StatusOr<opened_directory> become_applicant(const absl::Status& damage);
  [[nodiscard]] world world_of_actors() const;
  node_parts parts_of_node(opened_directory& from);
  [[nodiscard]] snapshot_keeper_parts parts_of_keeper(const opened_directory& from) const;
  void spawn_actors(opened_directory from);
  void introduce_actors();

  caf::actor_system& system_;
  world world_;
  replica_setup setup_;
  const log_sink plain_log_ = world_.log;  // that of `world_` gathers repeated warnings
  std::shared_ptr<replica_view> view_ = std::make_shared<replica_view>();
  replica_refs all_;
  std::unique_ptr<acceptor> acceptor_;
  client_relays relays_{
      world_, setup_, *view_, [this](net::connection_id c) { acceptor_->close(c); }};
  net::address listening_on_;
  bool has_given_up_ = false;
  bool is_stopped_ = false;
  // Freed in order to report a lack of memory.
  std::vector<char> reserve_ = std::vector<char>(256U << 10U);
  std::optional<applicant> applicant_;   // present while the actors run without the directory
  std::unique_ptr<timer> next_reading_;  // of a directory that was unreadable
  std::chrono::seconds reading_pause_{3};
  bool is_reading_again_ = false;  // the applicant restarts without having been admitted
  std::weak_ptr<raft::log> log_;
  std::unique_ptr<actors_end> ending_;  // of the last restart
  std::uint64_t restarts_ = 0;
  std::deque<caf::actor_clock::time_point> failures_;  // the last restarts for damage
};

log_writer_actor running_replica::end_actors() {
  if (acceptor_) acceptor_->shut();
  const auto bye = caf::exit_reason::user_shutdown;
  caf::anon_send_exit(all_.gateway, bye);
  caf::anon_send_exit(all_.peers, bye);
  caf::anon_send_exit(all_.node, bye);
  caf::anon_send_exit(all_.applier, bye);
  caf::anon_send_exit(all_.snapshots, bye);
  return std::exchange(all_, replica_refs{{}, {}, {}, {}, {}, {}, all_.direct}).log_writer;
}

// A replica that cannot write is of no use: it says so and leaves, so that the others
// and the clients go on without it.
void running_replica::give_up(const absl::Status& why) {
  if (std::exchange(has_given_up_, true)) return;
  const std::string text{absl::StripSuffix(why.message(), ".")};
  world_.log(
      severity::error,
      absl::IsFailedPrecondition(why) || absl::IsUnknown(why) || absl::IsDataLoss(why)
          ? absl::StrCat(text, ". It stops.")
          : absl::Substitute(
                "the log cannot be read or written: $0. This replica stops; no vote and no "
                "acknowledged write is lost. Start it again once the cause is removed.",
                text));
  view_->raft.role = raft::role_name::follower;
  view_->raft.leader = {};
  stop();
  if (setup_.on_failure) setup_.on_failure(why);
}

// A disk that damages files faster than the member repairs them needs an operator.
void running_replica::on_node_failure(const absl::Status& why) {
  constexpr std::size_t failures_max = 3;
  constexpr std::chrono::minutes period{10};
  const auto now = system_.clock().now();
  std::erase_if(failures_, [&](const auto& then) { return now - then > period; });
  if (!absl::IsDataLoss(why) || failures_.size() >= failures_max) return give_up(why);
  failures_.push_back(now);
  const std::string plan = "This member gives up its role, and reads its directory again.";
  view_->damage->found_again(plain_log_, raft::cause_of_damage(why), plan);
  restart();
}

void running_replica::restart() {
  if (!all_.node) return;
  ++restarts_;
  view_->raft.role = raft::role_name::follower;
  view_->raft.leader = {};
  caf::anon_send(end_actors(), closing_order{});
  ending_ = std::make_unique<actors_end>(system_, *world_.disk, log_, [this] { start_again(); });
}

void running_replica::start_again() {
  if (is_stopped_) return;
  if (world_.observer != nullptr) world_.observer->restarts();
  const bool is_admitted = !std::exchange(is_reading_again_, false) && applicant_;
  absl::Status started = is_admitted ? applicant_->record_admission() : absl::OkStatus();
  applicant_.reset();
  next_reading_.reset();
  if (started.ok()) started = launch();
  if (!started.ok()) return give_up(started);
  acceptor_->reopen(all_.peers, all_.gateway);
  introduce_actors();
}

// A read error may pass. If it has hit a majority, no leader would ever admit the applicant.
void running_replica::plan_reading_again() {
  next_reading_ = std::make_unique<timer>(system_, [this] {
    if (!all_.node) return;
    is_reading_again_ = true;
    restart();
  });
  next_reading_->set(next_reading_->now() + reading_pause_);
  reading_pause_ = std::min(2 * reading_pause_, std::chrono::seconds{300});
}

world running_replica::world_of_actors() const {
  world chosen = world_;
  chosen.seed += restarts_;
  if (applicant_) chosen.files = &applicant_->memory();
  return chosen;
}

absl::StatusOr<opened_directory> running_replica::become_applicant(const absl::Status& damage) {
  auto begun = applicant::begin(*world_.files, setup_, damage, world_of_actors().seed);
  if (!begun.ok()) return begun.status();
  applicant_.emplace(*std::move(begun));
  // After about a minute and a half, the operator must learn what to do if the error stays.
  const bool may_pass = raft::is_unreadable(damage) && reading_pause_ < std::chrono::minutes{1};
  if (raft::is_unreadable(damage)) plan_reading_again();
  std::string plan =
      "This member has no vote now, and changes no file until a leader of its cluster admits it as "
      "a new member of the same name. That needs a majority of the voters without it.";
  if (may_pass)
    plan.insert(0, "The read error may pass, so this member reads its files again soon. ");
  view_->damage->found_again(plain_log_, raft::cause_of_damage(damage), plan);
  if (may_pass) view_->damage->expect_to_pass();
  return open_directory(world_of_actors(), applicant_->adapt(setup_));
}

absl::Status running_replica::launch() {
  auto opened = open_directory(world_of_actors(), setup_);
  const bool is_damaged = absl::IsDataLoss(opened.status()) || raft::is_unreadable(opened.status());
  if (is_damaged) opened = become_applicant(opened.status());
  if (!opened.ok()) return opened.status();
  if (opened->was_admitted) {
    view_->damage->change_plan(
        plain_log_,
        "A leader has admitted this member, which now gets the data from it. The damaged files are "
        "set aside as *.damaged, and may be deleted.");
  } else if (!applicant_) {
    view_->damage->repaired_all(plain_log_, "The files were intact when they were read again.");
  }
  spawn_actors(*std::move(opened));
  return absl::OkStatus();
}

node_parts running_replica::parts_of_node(opened_directory& from) {
  node_parts parts;
  parts.observer = world_.observer;
  parts.log = plain_log_;
  parts.time_of_day_ms = world_.time_of_day_ms;
  parts.view = view_;
  parts.compare_every = setup_.compare_every;
  parts.compared_bytes = setup_.compared_bytes;
  parts.on_failure = [this](const absl::Status& why) {
    on_node_failure(why);
  };
  add_node_log(parts, setup_.name);
  parts.members = from.members;
  parts.notes = from.notes;
  parts.disk = world_.disk;
  if (from.snapshot != nullptr && from.known.last) {
    parts.old_sessions =
        from.snapshot->sessions.below(session_id{from.known.last->restored_at.value()});
  }
  parts.options =
      core_options(world_of_actors(), setup_, from.found, from.known, parts.members.self);
  parts.mapped = std::make_shared<raft::mapped_entries>(std::move(from.found.mapped));
  parts.is_rejoining = from.was_admitted;
  parts.cluster_name = setup_.cluster;
  parts.cluster_noted = from.notes.read(note::cluster).value_or(note_values{});
  if (applicant_) parts.on_admitted = std::bind_front(&running_replica::restart, this);
  return parts;
}

snapshot_keeper_parts running_replica::parts_of_keeper(const opened_directory& from) const {
  snapshot_keeper_parts parts;
  parts.self = view_->raft.self;
  parts.directory = setup_.directory;
  parts.durable = setup_.durability == raft::durability::disk;
  parts.log_bytes = setup_.snapshot_bytes;
  parts.margin_bytes =
      std::min<std::uint64_t>(from.options.segment_bytes, 16U << 20U);  // filled ahead
  parts.part_bytes = part_bytes_of(setup_);
  parts.log = from.log;
  parts.newest = from.found.recovered.start.id;
  parts.newest_bytes = from.found.snapshot_bytes;
  parts.older = from.found.older_snapshot;
  parts.scrub = setup_.scrub;
  if (applicant_) parts.scrub.every = {};  // its files are in memory
  parts.notes = from.notes;
  parts.damage = view_->damage;
  parts.cluster_name = setup_.cluster;
  parts.has_damaged_snapshot = from.found.has_damaged_snapshot;
  return parts;
}

void running_replica::spawn_actors(opened_directory from) {
  node_parts parts = parts_of_node(from);
  view_->applied = {};
  view_->members = parts.members.listed;
  for (const known_member& m : view_->members)
    if (!m.id.is_none()) view_->names[m.id] = m.name;
  view_->names[parts.options.self] = setup_.name;
  view_->raft.self = parts.options.self;
  world_.on_exception = [this](const std::exception_ptr& thrown) {
    abort(thrown);
  };
  if (restarts_ == 0) world_.log = gather_repeated_warnings(system_, world_.log);
  const world around = world_of_actors();
  parts.slow = {setup_.slow_request, around.log, parts.name_of};
  const snapshot_keeper_parts keeper = parts_of_keeper(from);
  auto recovered = std::make_shared<raft::recovered_state>(std::move(from.found.recovered));
  log_ = from.log;
  log_writer_parts writer{around.disk, from.log, raft::prepare_distance(from.options), around.log};
  // An applicant's log is in memory, and its directory may lack files.
  if (!applicant_) {
    writer.is_directory_gone = [view = view_] {
      return view->directory_is_gone;
    };
  }
  all_.log_writer = system_.spawn(log_writer, writer);
  // `acceptor_` exists before the first connection is accepted.
  const auto hang_up = [this](net::connection_id connection) {
    acceptor_->close(connection);
  };
  all_.peers = system_.spawn(peers, around, setup_, hang_up, from.notes);
  all_.gateway = system_.spawn(gateway, around, setup_, hang_up);
  all_.applier = system_.spawn(
      applier,
      around,
      applier_parts{
          parts.options.self,
          setup_.registry,
          setup_.sessions,
          std::move(from.snapshot),
          setup_.tls.has_value(),
          recovered->entries.empty() ? recovered->start.id : recovered->entries.back().id,
          slice_bytes_of(setup_),
          setup_.machine_thread,
          parts.mapped});
  all_.snapshots = system_.spawn(snapshot_keeper, around, keeper);
  all_.node = system_.spawn(node, parts, std::move(recovered));
}

void running_replica::introduce_actors() {
  const auto introduce = [this](const auto& actor) {
    report_exceptions(actor, world_.on_exception);
    caf::anon_send(actor, all_);
  };
  introduce(all_.log_writer);
  introduce(all_.peers);
  introduce(all_.gateway);
  introduce(all_.applier);
  introduce(all_.snapshots);
  introduce(all_.node);
}

absl::Status running_replica::start() {
  if (auto ok = check_members(setup_); !ok.ok()) return ok;
  if (auto ok = launch(); !ok.ok()) return ok;
  acceptor_ = std::make_unique<acceptor>(system_, all_.peers, all_.gateway, world_);
  acceptor_->use_relays(relays_);
  auto bound = world_.network->listen(setup_.listen, *acceptor_);
  if (!bound.ok()) {
    stop();
    return bound.status();
  }
  listening_on_ = *bound;
  introduce_actors();
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<std::unique_ptr<replica_actors>> replica_actors::start(
    caf::actor_system& system, const world& world, const replica_setup& setup) {
  auto replica = std::make_unique<running_replica>(system, world, setup);
  if (auto ok = replica->start(); !ok.ok()) return ok;
  return replica;
}

}  // namespace atomix::actors
