// SPDX-License-Identifier: Apache-2.0
// Downloads of a snapshot that go wrong. A session that ends while the snapshot is taken.
#include "sim/service/damage/whole_files.hpp"

#include "net/wire.pb.h"
#include "resources/session.pb.h"
#include "resources/value/machine.hpp"
#include "resources/value/value.hpp"

#include "raft/storage/snapshots/snapshot_file.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>

#include <string>
#include <vector>

#include "tests/sim/drills/drill.hpp"

namespace atomix::sim::backup_test {
namespace {

class backup_drill : public drill {
 protected:
  backup_drill() : drill(1) {}

  using part_list = std::vector<wire::SnapshotPart>;

  [[nodiscard]] disk& media() const { return leader().media(); }
  [[nodiscard]] std::string name() const { return raft::snapshot_name(index_t{index_}); }

  [[nodiscard]] static wire::Request request_of(std::uint64_t client, std::uint32_t bytes_max) {
    wire::Request request;
    request.mutable_snapshot()->set_client(client);
    request.mutable_snapshot()->set_bytes_max(bytes_max);
    return request;
  }
  [[nodiscard]] wire::SnapshotPart ask_for_part(
      actors::member_connection& over, const wire::Request& request) const {
    return ask(over, request).value_or(wire::Response{}).snapshot();
  }
  /// In one frame. Refusals overtake parts.
  [[nodiscard]] part_list ask_at_once(const std::vector<wire::Request>& requests) const {
    part_list parts;
    const auto connection = dial();
    for (const wire::Request& request : requests) {
      connection->ask(request, [&parts](const absl::StatusOr<wire::Response>& answer) {
        parts.push_back(answer.value_or(wire::Response{}).snapshot());
      });
    }
    EXPECT_TRUE(wait_until([&] { return parts.size() == requests.size(); }))
        << "each request is answered";
    return parts;
  }
  /// Each part has the first byte, or is refused with these words. Returns how many are refused.
  [[nodiscard]] std::size_t count_refused(const part_list& parts, const char* words) const {
    std::size_t refused = 0;
    for (const wire::SnapshotPart& part : parts) {
      const bool is_refused = absl::StrContains(part.error(), words);
      EXPECT_TRUE(is_refused || part.data() == bytes_.substr(0, 1)) << "other parts are served";
      refused += is_refused ? 1U : 0U;
    }
    return refused;
  }

  [[nodiscard]] wire::SnapshotPart save_a_value() {
    EXPECT_TRUE(succeeds(value<std::string>{connect(), "text"}.set(random_bytes(rng_, 1'000))));
    return ask_for_snapshot();
  }

  const wire::SnapshotPart whole_ = save_a_value();
  const std::uint64_t index_ = whole_.index();
  const std::string bytes_ = whole_.data();
};

/// The applier pauses to save a large resource before the last command of a session changes it. The
/// client attaches again meanwhile, so the reply is held back, and the session ends in the same
/// run.
class closing_drill : public drill {
 protected:
  closing_drill() : drill(1, with_small_slices) {}

  static void with_small_slices(actors::replica_setup& setup) { setup.slice_bytes = 64; }

  static constexpr sim_duration pause = 5 * millisecond;

  [[nodiscard]] bool has_ended() const {
    return absl::EndsWith(heard_, "end") || context().world.halted();
  }
  void send(const wire::Request& request) {
    connection_->ask(request, [this](const absl::StatusOr<wire::Response>& answer) {
      const wire::Response r = answer.value_or(wire::Response{});
      if (r.has_reply())
        absl::StrAppend(&heard_, "reply ", r.reply().sequence(), " with code ", r.reply().code());
      if (r.has_session_gone()) heard_ += ", end";
    });
  }

  void open_session() {
    const auto answer = ask(open_request("token", 60'000));
    session_ = answer.value_or(wire::Response{}).session_opened().session();
  }
  void attach() { send(attach_request(session_, ++attempts_)); }
  void write_and_close() {
    log::Entry entry;
    entry.mutable_command()->set_session(session_);
    entry.mutable_command()->set_sequence(1);
    entry.mutable_command()->set_resource("last");
    entry.mutable_command()->set_type("value");
    entry.mutable_command()->set_operation(
        resources::encode_op<resources::value::machine::commands>(resources::value::proto::Set{}));
    wire::Request request;
    request.mutable_command()->set_session(session_);
    request.mutable_command()->set_sequence(1);
    request.mutable_command()->set_entry(entry.SerializeAsString());
    send(request);
    entry.mutable_close_session()->set_session(session_);
    request.mutable_close_session()->set_session(session_);
    request.mutable_close_session()->set_entry(entry.SerializeAsString());
    send(request);
  }

  std::uint64_t session_ = 0;
  std::uint64_t attempts_ = 0;
  std::string heard_;
  const std::unique_ptr<actors::member_connection> connection_ = dial();
};

TEST_P(backup_drill, a_backup_is_the_file_of_the_member) {
  EXPECT_EQ(read_data_file(media(), name()), bytes_);
}

TEST_P(backup_drill, a_request_without_a_size_of_parts_is_refused) {
  EXPECT_TRUE(contains(ask_for_part(*dial(), request_of(2, 0)).error(), "0.13.0 or later"));
}

TEST_P(backup_drill, an_intact_snapshot_stays_if_a_client_reports_damage) {
  const auto connection = dial();
  wire::Request request = request_of(3, 16);
  EXPECT_EQ(ask_for_part(*connection, request).data(), bytes_.substr(0, 16))
      << "a part is as asked";
  request.mutable_snapshot()->set_damaged(index_);
  EXPECT_EQ(ask_for_part(*connection, request).index(), index_) << "an intact snapshot stays";
  EXPECT_TRUE(logs(leader(), "but the file here is intact"));
}

TEST_P(backup_drill, parts_and_downloads_are_limited) {
  const part_list parts = ask_at_once(std::vector<wire::Request>(200, request_of(4, 1)));
  const std::size_t refused = count_refused(parts, "too many parts");
  EXPECT_TRUE(refused > 0 && refused <= 200 - 64) << "a client may have 64 reads under way";

  // The earlier downloads have ended, and count no more.
  context().wait(100 * millisecond);
  std::vector<wire::Request> requests;
  for (std::uint64_t client = 100; client <= 200; ++client)
    requests.push_back(request_of(client, 1));
  EXPECT_EQ(count_refused(ask_at_once(requests), "too many clients"), 1U)
      << "100 clients may save a snapshot at once";
}

TEST_P(backup_drill, a_lost_snapshot_is_replaced) {
  context().wait(100 * millisecond);  // the first download has ended
  write_data_file(media(), name(), "");
  const auto connection = dial();
  wire::Request request = request_of(5, 1U << 20U);
  const wire::SnapshotPart first = ask_for_part(*connection, request);
  EXPECT_TRUE(contains(first.error(), "is cut off")) << "the answer for an empty file";
  request.mutable_snapshot()->set_index(index_);
  const wire::SnapshotPart next = ask_for_part(*connection, request);
  EXPECT_TRUE(first.is_damaged() && next.is_damaged()) << "the client is told to begin again";
  request.mutable_snapshot()->set_index(0);
  const wire::SnapshotPart again = ask_for_part(*connection, request);
  const std::string path = data_path(raft::snapshot_name(index_t{again.index()}));
  EXPECT_TRUE(is_ok(raft::check_snapshot(media(), path).status()))
      << "the check of the new snapshot";
  EXPECT_TRUE(again.index() >= index_ && !again.data().empty()) << "the new snapshot is sent";
}

TEST_P(closing_drill, a_session_that_ends_during_a_snapshot_gets_its_last_reply) {
  const auto writer = connect();
  for (const char* name : {"a", "b", "c", "d", "last"})
    ASSERT_TRUE(succeeds(value<std::string>{writer, name}.set(std::string(4'000, 'x'))));
  open_session();
  attach();
  wire::Request backup;
  backup.mutable_snapshot()->set_client(1);
  backup.mutable_snapshot()->set_bytes_max(1U << 20U);
  backup.mutable_snapshot()->set_at_least(status().commit);
  leader().manner().slower = 100;
  const auto download = dial();
  download->ask(backup, [](const auto&) {});
  context().wait_until([] { return false; }, pause, pause);
  write_and_close();
  for (int left = 4'000; left > 0 && !has_ended(); --left) {
    if (!context().wait_until([this] { return has_ended(); }, pause, pause)) attach();
  }
  EXPECT_EQ(heard_, "reply 1 with code 0, end") << "what a closing session hears";
}

INSTANTIATE_TEST_SUITE_P(seeds, backup_drill, drill_seeds());
INSTANTIATE_TEST_SUITE_P(seeds, closing_drill, drill_seeds());

}  // namespace
}  // namespace atomix::sim::backup_test
