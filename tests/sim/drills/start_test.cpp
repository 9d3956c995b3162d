// SPDX-License-Identifier: Apache-2.0
// Starts, checks, restores and recoveries with wrong options or directories.
#include "actors/assembly/snapshot_backup.hpp"
#include "actors/surviving_directory.hpp"
#include "sim/service/damage/whole_files.hpp"

#include "resources/value/value.hpp"

#include "raft/storage/log/segment.hpp"
#include "raft/storage/snapshots/snapshot_file.hpp"

#include <utility>

#include "tests/sim/drills/drill.hpp"

namespace atomix::sim::start_test {
namespace {

class start_drill : public drill {
 protected:
  start_drill() : drill(1) {}

  using part_list = std::vector<std::string>;

  [[nodiscard]] const actors::replica_setup& usual() const { return leader().setup(); }
  [[nodiscard]] std::unique_ptr<disk> used_disk() const { return leader().media().copy_of_media(); }
  [[nodiscard]] absl::Status try_start(
      const actors::replica_setup& setup, std::unique_ptr<disk> media) const {
    return extra_server{context(), setup, std::move(media)}.start();
  }
  /// On an empty disk.
  [[nodiscard]] ::testing::AssertionResult is_invalid(
      const char* words, const adjustment& mistake) const {
    actors::replica_setup setup = usual();
    mistake(setup);
    return is_error(try_start(setup, context().new_disk()), kInvalidArgument, words);
  }

  /// The snapshot has other parts, and correct checksums.
  [[nodiscard]] absl::Status start_with(const raft::log_start& head, const part_list& parts) const {
    auto media = used_disk();
    if (const auto file = raft::snapshot_writer::create(*media, data_path(snapshot_), head, true);
        file.ok()) {
      for (const std::string& part : parts)
        EXPECT_TRUE(is_ok((*file)->add(part)));
      EXPECT_TRUE(is_ok((*file)->finish()));
    }
    return try_start(usual(), std::move(media));
  }

  /// Leaves the only member stopped, with entries behind a snapshot. Returns the snapshot's name.
  [[nodiscard]] std::string use_and_stop() {
    const value<std::string> text{connect(), "text"};
    EXPECT_TRUE(succeeds(text.set(random_bytes(rng_, 40))));
    const index_t snapshot{ask_for_snapshot().index()};
    EXPECT_FALSE(snapshot.is_none()) << "a member takes a snapshot on request";
    EXPECT_TRUE(succeeds(text.set("behind the snapshot")));
    leader().end(ending::power_loss);
    return raft::snapshot_name(snapshot);
  }

  const std::string snapshot_ = use_and_stop();
};

TEST_P(start_drill, wrong_options_are_refused) {
  using setup = actors::replica_setup;
  EXPECT_TRUE(
      is_invalid("listed twice", [](setup& s) { s.members.push_back({s.name, s.listen}); }));
  EXPECT_TRUE(is_invalid("must name itself", [](setup& s) { s.name = "other"; }));
  EXPECT_TRUE(is_invalid("needs the list", [](setup& s) { s.members.clear(); }));
  EXPECT_TRUE(is_invalid("4 KiB", [](setup& s) { s.segment_bytes = (4U << 10U) - 1; }));
  EXPECT_TRUE(is_invalid("line break", [](setup& s) { s.cluster = "a\nb"; }));
  EXPECT_TRUE(is_invalid("UUID", [](setup& s) { s.uuid.pop_back(); }));
  EXPECT_TRUE(is_invalid("--address", [](setup& s) {
    s.address = "0.0.0.0:1";
    s.join = {s.listen};
  }));
}

TEST_P(start_drill, a_wildcard_address_is_logged_and_a_used_port_is_refused) {
  actors::replica_setup setup = setup_for("wildcard");
  setup.address = "[::]:1";
  setup.listen.port = 0;
  const extra_server& running = start(setup);
  EXPECT_TRUE(logs(running, "other machines cannot reach wildcard"));
  ASSERT_TRUE(running.is_running());
  setup = usual();
  setup.listen = running.replica().listening_on();
  EXPECT_TRUE(is_error(try_start(setup, used_disk()), kAlreadyExists, ""))
      << "a start at a used port";
}

TEST_P(start_drill, damaged_and_missing_files_are_refused) {
  auto media = used_disk();
  write_data_file(*media, "renewed", "uuid\n");
  EXPECT_TRUE(is_error(try_start(usual(), std::move(media)), kDataLoss, "renewed"))
      << "a start with a damaged note";
  media = disk_of_format_1(usual());
  media->remove(data_path("identity")).IgnoreError();
  EXPECT_TRUE(is_error(try_start(usual(), std::move(media)), kDataLoss, "identity"))
      << "a start without identity";
  actors::replica_setup setup = usual();
  setup.members.clear();
  EXPECT_TRUE(
      is_error(try_start(setup, disk_of_format_1(usual())), kInvalidArgument, "does not know them"))
      << "a start of format 1 without a list";
}

TEST_P(start_drill, an_unreadable_configuration_is_refused) {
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
    EXPECT_TRUE(is_ok((*log)->append({batch})));
  }
  EXPECT_TRUE(is_error(try_start(usual(), std::move(media)), kDataLoss, "no member writes"))
      << "a start with an unreadable configuration";
}

TEST_P(start_drill, a_snapshot_with_other_parts_or_machines_is_refused) {
  const auto media = used_disk();
  const auto file = raft::snapshot_reader::open(*media, data_path(snapshot_));
  ASSERT_TRUE(is_ok(file.status()));
  part_list intact;
  while (const auto part = (*file)->next().value_or(std::nullopt))
    intact.push_back(*part);
  const raft::log_start& head = (*file)->start();
  EXPECT_TRUE(is_ok(start_with(head, intact))) << "a start with the same snapshot";
  for (std::size_t i = 0; i < intact.size(); ++i) {
    // The first part describes the fields of the second one.
    const absl::StatusCode code = i == 0 ? kFailedPrecondition : kDataLoss;
    part_list parts = intact;
    for (int cuts = 0; cuts < 8; ++cuts) {
      parts[i] = intact[i].substr(0, cuts == 0 ? 0 : rng_.below(intact[i].size()));
      EXPECT_TRUE(is_error(start_with(head, parts), code, "snapshot"))
          << "part " << i << " is cut to " << parts[i].size() << " bytes";
    }
  }
  intact.emplace_back("more");
  EXPECT_TRUE(is_error(start_with(head, intact), kDataLoss, "whole"))
      << "a start with one more part";
  actors::replica_setup setup = usual();
  setup.registry.add(std::string{value<std::string>::type_name}, [] {
    return resources::make_machine_host("counter");
  });
  EXPECT_TRUE(is_error(try_start(setup, used_disk()), kFailedPrecondition, "'value'"))
      << "a start with another machine";
}

TEST_P(start_drill, log_verify_names_what_is_wrong) {
  const auto verify = [](disk& media) {
    return raft::verify_log(media, data_directory).status();
  };
  auto media = context().new_disk();
  media->make_directory(data_directory).IgnoreError();
  EXPECT_TRUE(is_error(verify(*media), kNotFound, "no log")) << "verifying an empty directory";
  media = used_disk();
  media->overwrite(data_path(snapshot_), 0, "?");
  EXPECT_TRUE(is_error(verify(*media), kDataLoss, "snapshot")) << "verifying a damaged snapshot";
  media = used_disk();
  const auto log = recover_copy(*media);
  ASSERT_TRUE(is_ok(log.status()));
  media->overwrite(data_path(raft::segment_name(log->current)), log->position, "torn");
  EXPECT_TRUE(is_error(verify(*media), kDataLoss, "incomplete")) << "verifying a torn write";
  EXPECT_TRUE(is_ok(try_start(usual(), std::move(media)))) << "a start after a torn write";
}

TEST_P(start_drill, wrong_restores_and_recoveries_are_refused) {
  const auto media = used_disk();
  const auto log = recover_copy(*media);
  ASSERT_TRUE(is_ok(log.status()));
  const std::string uuid = context().new_uuid();
  const index_t saved = log->recovered.start.id.index;
  const actors::restored_member as{"/new", "drill", "t1", "t1:1", uuid, uuid, saved};
  EXPECT_TRUE(is_error(
      actors::restore_snapshot(*media, data_path(snapshot_), as),
      kInvalidArgument,
      "must begin behind"))
      << "a restore that would repeat numbers";
  const index_t last = log->index.last();
  EXPECT_TRUE(is_error(
      actors::recover_directory(*media, data_directory, usual().registry, {uuid, last}),
      kInvalidArgument,
      "must begin after"))
      << "a recovery that would repeat numbers";
  EXPECT_TRUE(is_error(
      actors::recover_directory(*media, data_directory, {}, {uuid, last.next()}),
      kFailedPrecondition,
      "uses the resource type 'value'"))
      << "a recovery without a machine";
}

class init_drill : public drill {
 protected:
  static constexpr std::uint64_t clock_us = std::uint64_t{1} << 50U;

  void order_all() const {
    wire::Request request;
    request.mutable_init_cluster()->set_begins_behind(clock_us);
    for (const net::address& at : addresses()) {
      actors::member_connection connection{*context().actor_world().network, at};
      EXPECT_TRUE(is_ok(ask(connection, request).status()));
    }
  }
};

TEST_P(init_drill, the_log_begins_at_the_clock_whenever_the_power_fails) {
  start_members(variant<std::size_t>({3, 1}), [](actors::replica_setup& setup) {
    setup.no_new_cluster = true;
  });
  context().wait(2 * second);
  ASSERT_FALSE(present_leader().has_value());
  order_all();
  context().wait(rng_.between(1, 20) * millisecond, millisecond);
  for (std::size_t i = 0; i < size(); ++i) {
    member(i).end(ending::power_loss);
    ASSERT_TRUE(is_ok(member(i).start()));
  }
  context().wait(2 * second);
  order_all();
  ASSERT_TRUE(await_leader());
  const auto session = connect();
  EXPECT_TRUE(succeeds(value<std::string>{session, "v"}.set("x")));
  context().wait(second);
  for (std::size_t i = 0; i < size(); ++i)
    EXPECT_GT(member(i).view().applied.value(), clock_us);
  EXPECT_TRUE(is_healthy());
}

INSTANTIATE_TEST_SUITE_P(seeds, init_drill, drill_seeds());
INSTANTIATE_TEST_SUITE_P(seeds, start_drill, drill_seeds());

}  // namespace
}  // namespace atomix::sim::start_test
