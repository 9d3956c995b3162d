// SPDX-License-Identifier: Apache-2.0
// Starts, checks, restores and recoveries with wrong options or directories.
#include "actors/assembly/snapshot_backup.hpp"
#include "actors/surviving_directory.hpp"
#include "sim/disk/whole_files.hpp"
#include "sim/operator/drills/drill_cluster.hpp"
#include "sim/operator/drills/scripted_drills.hpp"

#include "resources/value/value.hpp"

#include "raft/storage/segment.hpp"
#include "raft/storage/snapshot_file.hpp"

#include <utility>

namespace atomix::sim {
namespace {

class start_drill {
 public:
  /// Requires: the only member has this snapshot, and has stopped.
  start_drill(drill_cluster& cluster, index_t snapshot, prng chance)
      : cluster_(cluster), snapshot_(raft::snapshot_name(snapshot)), chance_(chance) {}

  void play() {
    start_with_wrong_options();
    start_at_wrong_addresses();
    start_with_wrong_files();
    start_with_wrong_entry();
    start_with_wrong_snapshots();
    verify_directories();
    restore_wrongly();
  }

 private:
  using enum absl::StatusCode;
  using part_list = std::vector<std::string>;

  [[nodiscard]] const actors::replica_setup& usual() const { return cluster_.leader().setup(); }
  [[nodiscard]] std::unique_ptr<disk> used_disk() const {
    return cluster_.leader().media().copy_of_media();
  }
  [[nodiscard]] absl::Status start(
      const actors::replica_setup& setup, std::unique_ptr<disk> media) const {
    return extra_server{cluster_.context(), setup, std::move(media)}.start();
  }
  /// On an empty disk.
  void expect_invalid(const char* words, const drill_cluster::adjustment& mistake) const {
    actors::replica_setup setup = usual();
    mistake(setup);
    const absl::Status started = start(setup, cluster_.context().new_disk());
    cluster_.expect_error("a start with a wrong option", started, kInvalidArgument, words);
  }

  void start_with_wrong_options() const {
    using setup = actors::replica_setup;
    expect_invalid("listed twice", [](setup& s) { s.members.push_back({s.name, s.listen}); });
    expect_invalid("must name itself", [](setup& s) { s.name = "other"; });
    expect_invalid("needs the list", [](setup& s) { s.members.clear(); });
    expect_invalid("4 KiB", [](setup& s) { s.segment_bytes = (4U << 10U) - 1; });
    expect_invalid("line break", [](setup& s) { s.cluster = "a\nb"; });
    expect_invalid("UUID", [](setup& s) { s.uuid.pop_back(); });
    expect_invalid("--address", [](setup& s) {
      s.address = "0.0.0.0:1";
      s.join = {s.listen};
    });
  }

  void start_at_wrong_addresses() const {
    actors::replica_setup setup = cluster_.setup_for("wildcard");
    setup.address = "[::]:1";
    setup.listen.port = 0;
    const extra_server& running = cluster_.start(setup);
    cluster_.expect_logged(running, "other machines cannot reach wildcard");
    if (!running.is_running()) return;
    setup = usual();
    setup.listen = running.listening_on();
    cluster_.expect_error("a start at a used port", start(setup, used_disk()), kAlreadyExists, "");
  }

  void start_with_wrong_files() const {
    auto media = used_disk();
    write_data_file(*media, "renewed", "uuid\n");
    cluster_.expect_error(
        "a start with a damaged note", start(usual(), std::move(media)), kDataLoss, "renewed");
    media = cluster_.disk_of_format_1(usual());
    media->remove(data_path("identity")).IgnoreError();
    cluster_.expect_error(
        "a start without identity", start(usual(), std::move(media)), kDataLoss, "identity");
    actors::replica_setup setup = usual();
    setup.members.clear();
    cluster_.expect_error(
        "a start of format 1 without a list",
        start(setup, cluster_.disk_of_format_1(usual())),
        kInvalidArgument,
        "does not know them");
  }

  void start_with_wrong_entry() const {
    auto media = used_disk();
    raft::log_options options;
    options.directory = data_directory;
    options.cluster = usual().cluster;
    options.node = usual().name;
    options.segment_bytes = usual().segment_bytes;
    raft::opened_log found;
    if (const auto log = raft::log::open(*media, options, found);
        log.ok() && !found.recovered.entries.empty()) {
      const raft::entry& last = found.recovered.entries.back();
      const raft::entry_id id{last.id.term, last.id.index.next()};
      raft::save_batch batch;
      batch.entries = {
          {id, raft::entry_kind::configuration, last.time, shared_bytes{std::string{"\xff"}}}};
      cluster_.expect_ok("an append", (*log)->append({batch}));
    }
    cluster_.expect_error(
        "a start with an unreadable configuration",
        start(usual(), std::move(media)),
        kDataLoss,
        "no member writes");
  }

  /// The snapshot has other parts, and correct checksums.
  [[nodiscard]] absl::Status start_with(const raft::log_start& head, const part_list& parts) const {
    auto media = used_disk();
    if (const auto file = raft::snapshot_writer::create(*media, data_path(snapshot_), head, true);
        file.ok()) {
      for (const std::string& part : parts)
        cluster_.expect_ok("a write", (*file)->add(part));
      cluster_.expect_ok("a write", (*file)->finish());
    }
    return start(usual(), std::move(media));
  }

  void start_with_wrong_snapshots() {
    const auto media = used_disk();
    const auto file = raft::snapshot_reader::open(*media, data_path(snapshot_));
    if (!file.ok()) return cluster_.expect_ok("opening the snapshot", file.status());
    part_list intact;
    while (const auto part = (*file)->next().value_or(std::nullopt))
      intact.push_back(*part);
    const raft::log_start& head = (*file)->start();
    cluster_.expect_ok("a start with the same snapshot", start_with(head, intact));
    for (std::size_t i = 0; i < intact.size(); ++i) {
      part_list parts = intact;
      parts[i].resize(chance_.below(parts[i].size()));
      // The first part describes the fields of the second one.
      const absl::StatusCode code = i == 0 ? kFailedPrecondition : kDataLoss;
      cluster_.expect_error("a start with a cut part", start_with(head, parts), code, "snapshot");
    }
    intact.emplace_back("more");
    cluster_.expect_error(
        "a start with one more part", start_with(head, intact), kDataLoss, "whole");
    actors::replica_setup setup = usual();
    setup.registry.add(std::string{value<std::string>::type_name}, [] {
      return resources::make_machine_host("counter");
    });
    cluster_.expect_error(
        "a start with another machine", start(setup, used_disk()), kFailedPrecondition, "'value'");
  }

  void verify_directories() const {
    const auto verify = [](disk& media) {
      return raft::verify_log(media, data_directory).status();
    };
    auto media = cluster_.context().new_disk();
    media->make_directory(data_directory).IgnoreError();
    cluster_.expect_error("verifying an empty directory", verify(*media), kNotFound, "no log");
    media = used_disk();
    media->overwrite(data_path(snapshot_), 0, "?");
    cluster_.expect_error("verifying a damaged snapshot", verify(*media), kDataLoss, "snapshot");
    media = used_disk();
    const auto log = recover_copy(*media, nullptr);
    if (!log.ok()) return cluster_.expect_ok("reading the log", log.status());
    media->overwrite(data_path(raft::segment_name(log->current)), log->position, "torn");
    cluster_.expect_error("verifying a torn write", verify(*media), kDataLoss, "incomplete");
    cluster_.expect_ok("a start after a torn write", start(usual(), std::move(media)));
  }

  void restore_wrongly() const {
    const auto media = used_disk();
    const auto log = recover_copy(*media, nullptr);
    if (!log.ok()) return cluster_.expect_ok("reading the log", log.status());
    const std::string uuid = cluster_.context().new_uuid();
    const index_t saved = log->recovered.start.id.index;
    const actors::restored_member as{"/new", "drill", "t1", "t1:1", uuid, uuid, saved};
    cluster_.expect_error(
        "a restore that would repeat numbers",
        actors::restore_snapshot(*media, data_path(snapshot_), as),
        kInvalidArgument,
        "must begin behind");
    const index_t last = log->index.last();
    cluster_.expect_error(
        "a recovery that would repeat numbers",
        actors::recover_directory(*media, data_directory, usual().registry, {uuid, last}),
        kInvalidArgument,
        "must begin after");
    cluster_.expect_error(
        "a recovery without a machine",
        actors::recover_directory(*media, data_directory, {}, {uuid, last.next()}),
        kFailedPrecondition,
        "uses the resource type 'value'");
  }

  drill_cluster& cluster_;
  const std::string snapshot_;
  prng chance_;
};

}  // namespace

void run_start_drill(operator_context& context, prng chance) {
  drill_cluster cluster{context};
  if (!cluster.found(1)) return;
  const value<std::string> text{cluster.connect(), "text"};
  cluster.value_of("set", text.set(random_bytes(chance, 40)));
  const index_t snapshot{cluster.ask_for_snapshot().index()};
  cluster.expect("a member takes a snapshot on request", !snapshot.is_none());
  cluster.value_of("set", text.set("behind the snapshot"));
  cluster.leader().end(ending::power_loss);
  if (!context.world.halted()) start_drill{cluster, snapshot, chance}.play();
}

}  // namespace atomix::sim
