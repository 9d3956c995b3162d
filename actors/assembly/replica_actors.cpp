// SPDX-License-Identifier: Apache-2.0
#include "actors/assembly/replica_actors.hpp"

#include "actors/applier/applier.hpp"
#include "actors/assembly/acceptor.hpp"
#include "actors/base/exceptions.hpp"
#include "actors/base/repeated_warnings.hpp"
#include "actors/gateway/gateway.hpp"
#include "actors/node/log_writer.hpp"
#include "actors/node/node.hpp"
#include "actors/peers/peers.hpp"
#include "actors/rules/format_1.hpp"
#include "actors/rules/replica_start.hpp"
#include "actors/snapshots/snapshot_keeper.hpp"

#include "raft/base/permanent_error.hpp"
#include "raft/core/message_check.hpp"
#include "raft/storage/recovery.hpp"
#include "raft/storage/reserve.hpp"
#include "raft/storage/snapshot_file.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/str_join.h>
#include <absl/strings/strip.h>

#include <algorithm>
#include <optional>
#include <set>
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

absl::Status check_list_is_given(
    const replica_setup& setup, const raft::opened_log& found, const log_of_members& known) {
  if (!format_1::has_created(found.made_in) || known.first || !setup.members.empty())
    return absl::OkStatus();
  return permanent(
      absl::InvalidArgumentError(
          absl::StrCat(
              "the list of members is empty, and ", setup.directory, " does not know them yet")));
}

// The log is cut by whole segments, so a small disk needs small ones.
std::uint64_t segment_bytes_for(const world& world, const replica_setup& setup) {
  constexpr std::uint64_t least = 64U << 10U;
  world.files->make_directory(setup.directory).IgnoreError();  // opening the log reports any error
  const auto space = world.files->space(setup.directory);
  if (!space) return setup.segment_bytes;
  return std::min(setup.segment_bytes, std::max(space->total_bytes / 16, least));
}

std::string name_in(const replica_view& view, node_id id) {
  const auto known = view.names.find(id);
  if (known != view.names.end()) return known->second;
  return id.is_none() ? "nobody" : "another member";
}

std::string text_of(const std::vector<known_member>& members) {
  return absl::StrJoin(members, ", ", [](std::string* out, const known_member& m) {
    const std::string note{m.kind == member_kind::active ? "catching up" : to_string(m.kind)};
    absl::StrAppend(out, m.name, m.votes ? "" : " (" + note + ")");
  });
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
  running_replica(const world& world, const replica_setup& setup) : world_(world), setup_(setup) {}

  absl::Status start(caf::actor_system& system);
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
  void report(const status_scope& scope, std::function<void(member_status)> done) override {
    auto with_acceptor = [level = acceptor_->queue(), done = std::move(done)](member_status found) {
      found.local.queues.push_back(level);
      done(std::move(found));
    };
    caf::anon_send(all_.gateway, status_wanted{scope, {}, std::move(with_acceptor)});
  }
  void stop() override {
    if (acceptor_) acceptor_->shut();
    const auto bye = caf::exit_reason::user_shutdown;
    caf::anon_send_exit(all_.gateway, bye);
    caf::anon_send_exit(all_.peers, bye);
    caf::anon_send_exit(all_.node, bye);
    caf::anon_send_exit(all_.applier, bye);
    caf::anon_send_exit(all_.log_writer, bye);
    caf::anon_send_exit(all_.snapshots, bye);
    all_ = {};
  }

 private:
  void say(severity level, const std::string& sentence) const { world_.log(level, sentence); }
  node_parts parts_of_node();
  void introduce_actors();
  absl::Status open_log(raft::opened_log& found, std::shared_ptr<raft::log>& log);
  absl::StatusOr<std::shared_ptr<decoded_snapshot>> load_snapshot(const raft::opened_log& found);
  [[nodiscard]] snapshot_keeper_parts parts_of_keeper(const raft::opened_log& found) const;

  world world_;
  replica_setup setup_;
  std::shared_ptr<replica_view> view_ = std::make_shared<replica_view>();
  replica_refs all_;
  std::unique_ptr<acceptor> acceptor_;
  net::address listening_on_;
  bool has_given_up_ = false;
  // Freed in order to report a lack of memory.
  std::vector<char> reserve_ = std::vector<char>(256U << 10U);
  std::uint64_t log_writer_distance_ = 0;
};

// A replica that cannot write is of no use: it says so and leaves, so that the others
// and the clients go on without it.
void running_replica::give_up(const absl::Status& why) {
  if (std::exchange(has_given_up_, true)) return;
  const std::string text{absl::StripSuffix(why.message(), ".")};
  say(severity::error,
      absl::IsFailedPrecondition(why) || absl::IsUnknown(why)
          ? absl::StrCat(text, ". It stops.")
          : absl::StrCat(
                "the log cannot be read or written: ",
                text,
                ". This replica stops; no vote and no acknowledged write is lost. Start it again "
                "once the cause is removed."));
  view_->raft.role = raft::role_name::follower;
  view_->raft.leader = {};
  stop();
  if (setup_.on_failure) setup_.on_failure(why);
}

node_parts running_replica::parts_of_node() {
  node_parts parts;
  parts.observer = world_.observer;
  parts.log = world_.log;
  parts.time_of_day_ms = world_.time_of_day_ms;
  parts.view = view_;
  parts.compare_every = setup_.compare_every;
  parts.compared_bytes = setup_.compared_bytes;
  parts.name_of = [view = view_](node_id id) {
    return name_in(*view, id);
  };
  parts.on_failure = [this](const absl::Status& why) {
    give_up(why);
  };
  parts.on_leadership = [log = world_.log, view = view_, me = setup_.name](const raft::status& s) {
    const auto role = raft::to_string(s.role);
    log(severity::info,
        absl::StrCat(
            "term ",
            s.state.term.value(),
            ": leader is ",
            name_in(*view, s.leader),
            " (",
            me,
            " is ",
            std::string(role),
            ")."));
  };
  parts.on_members = [log = world_.log](const std::vector<known_member>& members) {
    log(severity::info, absl::StrCat("the members are ", text_of(members), "."));
  };
  parts.on_contradiction = [log = world_.log, view = view_](node_id from, const absl::Status& why) {
    log(severity::warning,
        absl::StrCat(
            "not listening to ",
            name_in(*view, from),
            ": ",
            std::string(why.message()),
            ". Does a member run twice, or was its data directory emptied or put back?"));
  };
  return parts;
}

absl::Status running_replica::open_log(raft::opened_log& found, std::shared_ptr<raft::log>& log) {
  raft::log_options options;
  options.directory = setup_.directory;
  options.cluster = setup_.cluster;
  options.node = setup_.name;
  options.fresh_uuid = setup_.uuid.empty() ? fresh_uuid(world_.seed) : setup_.uuid;
  options.segment_bytes = setup_.segment_bytes = segment_bytes_for(world_, setup_);
  options.level = setup_.durability;
  for (const auto& m : setup_.members)
    options.members.push_back(m.name);
  auto opened = raft::log::open(*world_.files, options, found);
  if (absl::IsResourceExhausted(opened.status())
      && raft::release_reserve(*world_.files, setup_.directory))
    opened = raft::log::open(*world_.files, options, found = {});
  if (!opened.ok()) return opened.status();
  if (const auto sound = raft::check_recovered(found.recovered); !sound.ok()) {
    return raft::damaged(
        absl::StrCat(
            setup_.directory,
            " holds an entry that no member writes: ",
            std::string(sound.message()),
            "."));
  }
  for (const auto& note : found.notes)
    say(severity::warning, note);
  log = std::move(*opened);
  log_writer_distance_ = raft::prepare_distance(options);
  return absl::OkStatus();
}

/// Returns null if there is no snapshot.
absl::StatusOr<std::shared_ptr<decoded_snapshot>> running_replica::load_snapshot(
    const raft::opened_log& found) {
  const index_t index = found.recovered.start.id.index;
  if (index.is_none()) return std::shared_ptr<decoded_snapshot>{};
  const std::string path = absl::StrCat(setup_.directory, "/", raft::snapshot_name(index));
  auto loaded = load_state(*world_.files, path, setup_.registry);
  if (absl::IsDataLoss(loaded.status()))
    return raft::damaged(absl::StrCat(std::string(loaded.status().message()), "."));
  return loaded;
}

snapshot_keeper_parts running_replica::parts_of_keeper(const raft::opened_log& found) const {
  snapshot_keeper_parts parts;
  parts.self = view_->raft.self;
  parts.directory = setup_.directory;
  parts.durable = setup_.durability == raft::durability::disk;
  parts.log_bytes = setup_.snapshot_bytes;
  parts.margin_bytes = std::min<std::uint64_t>(setup_.segment_bytes, 16U << 20U);  // filled ahead
  parts.part_bytes = part_bytes_of(setup_);
  parts.newest = found.recovered.start.id;
  parts.newest_bytes = found.snapshot_bytes;
  parts.older = found.older_snapshot;
  return parts;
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

absl::Status running_replica::start(caf::actor_system& system) {
  if (auto ok = check_members(setup_); !ok.ok()) return ok;
  if (auto ok = check_start(world_, setup_); !ok.ok()) return ok;
  raft::opened_log found;
  std::shared_ptr<raft::log> log;
  if (auto ok = open_log(found, log); !ok.ok()) return ok;
  auto snapshot = load_snapshot(found);
  if (!snapshot.ok()) return snapshot.status();
  const log_of_members known = configurations_in(found.recovered);
  if (auto ok = check_list_is_given(setup_, found, known); !ok.ok()) return ok;
  if (const std::string differs = compare_lists(setup_, known); !differs.empty())
    say(severity::warning, absl::StrCat(differs, "."));
  const member_notes notes{*world_.files, setup_.directory, found.uuid};
  auto members = members_to_begin_with(setup_, found, known, notes, world_.log);
  if (!members.ok()) return members.status();
  node_parts parts = parts_of_node();
  parts.members = *std::move(members);
  parts.notes = notes;
  parts.disk = world_.disk;
  if (*snapshot != nullptr && known.last)
    parts.old_sessions = (*snapshot)->sessions.below(session_id{known.last->restored_at.value()});
  parts.options = core_options(world_, setup_, found, known, parts.members.self);
  view_->members = parts.members.listed;
  for (const known_member& m : view_->members)
    if (!m.id.is_none()) view_->names[m.id] = m.name;
  view_->names[parts.options.self] = setup_.name;
  view_->raft.self = parts.options.self;
  world_.on_exception = [this](const std::exception_ptr& thrown) {
    abort(thrown);
  };
  world_.log = gather_repeated_warnings(system, world_.log);
  parts.slow = {setup_.slow_request, world_.log, parts.name_of};
  snapshot_keeper_parts keeper = parts_of_keeper(found);
  keeper.log = log;
  auto recovered = std::make_shared<raft::recovered_state>(std::move(found.recovered));

  all_.log_writer =
      system.spawn(log_writer, world_.disk, std::move(log), log_writer_distance_, world_.log);
  // `acceptor_` exists before the first connection is accepted.
  const auto hang_up = [this](net::connection_id connection) {
    acceptor_->close(connection);
  };
  all_.peers = system.spawn(peers, world_, setup_, hang_up, notes);
  all_.gateway = system.spawn(gateway, world_, setup_, hang_up);
  all_.applier = system.spawn(
      applier,
      world_,
      applier_parts{
          parts.options.self,
          setup_.registry,
          setup_.sessions,
          *std::move(snapshot),
          setup_.tls.has_value(),
          recovered->entries.empty() ? recovered->start.id : recovered->entries.back().id,
          slice_bytes_of(setup_),
          setup_.machine_thread});
  all_.snapshots = system.spawn(snapshot_keeper, world_, keeper);
  all_.node = system.spawn(node, parts, std::move(recovered));
  acceptor_ = std::make_unique<acceptor>(system, all_.peers, all_.gateway, world_);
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
  auto replica = std::make_unique<running_replica>(world, setup);
  if (auto ok = replica->start(system); !ok.ok()) return ok;
  return replica;
}

}  // namespace atomix::actors
