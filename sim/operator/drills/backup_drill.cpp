// SPDX-License-Identifier: Apache-2.0
// Downloads of a snapshot that go wrong, and those of older clients. A session that ends while the
// snapshot is taken.
#include "sim/disk/whole_files.hpp"
#include "sim/operator/context/session_requests.hpp"
#include "sim/operator/drills/drill_cluster.hpp"
#include "sim/operator/drills/scripted_drills.hpp"

#include "net/wire.pb.h"
#include "resources/session.pb.h"
#include "resources/value/machine.hpp"
#include "resources/value/value.hpp"

#include "raft/storage/snapshot_file.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>

#include <string>
#include <vector>

namespace atomix::sim {
namespace {

class backup_drill {
 public:
  /// Requires: `whole` is all of the leader's newest snapshot.
  backup_drill(const drill_cluster& cluster, const wire::SnapshotPart& whole)
      : cluster_(cluster), index_(whole.index()), bytes_(whole.data()) {}

  void play() const {
    cluster_.expect("a backup is the member's file", read_data_file(media(), name()) == bytes_);
    download_as_older_client();
    report_damage_wrongly();
    ask_for_too_many_parts();
    start_too_many_downloads();
    lose_the_file();
  }

 private:
  using part_list = std::vector<wire::SnapshotPart>;

  [[nodiscard]] disk& media() const { return cluster_.leader().media(); }
  [[nodiscard]] std::string name() const { return raft::snapshot_name(index_t{index_}); }

  [[nodiscard]] static wire::Request request_of(std::uint64_t client, std::uint32_t bytes_max) {
    wire::Request request;
    request.mutable_snapshot()->set_client(client);
    request.mutable_snapshot()->set_bytes_max(bytes_max);
    return request;
  }
  [[nodiscard]] wire::SnapshotPart ask(
      actors::member_connection& over, const wire::Request& request) const {
    return cluster_.ask(over, request).value_or(wire::Response{}).snapshot();
  }
  /// In one frame. Refusals overtake parts.
  [[nodiscard]] part_list ask_at_once(const std::vector<wire::Request>& requests) const {
    part_list parts;
    const auto connection = cluster_.dial();
    for (const wire::Request& request : requests) {
      connection->ask(request, [&parts](const absl::StatusOr<wire::Response>& answer) {
        parts.push_back(answer.value_or(wire::Response{}).snapshot());
      });
    }
    cluster_.expect_soon(
        "each request is answered", [&] { return parts.size() == requests.size(); });
    return parts;
  }
  /// Each part has the first byte, or is refused with these words. Returns how many are refused.
  [[nodiscard]] std::size_t count_refused(const part_list& parts, const char* words) const {
    std::size_t refused = 0;
    for (const wire::SnapshotPart& part : parts) {
      const bool is_refused = absl::StrContains(part.error(), words);
      cluster_.expect("other parts are served", is_refused || part.data() == bytes_.substr(0, 1));
      refused += is_refused ? 1U : 0U;
    }
    return refused;
  }

  void download_as_older_client() const {
    cluster_.expect(
        "an older client gets the file", ask(*cluster_.dial(), request_of(2, 0)).data() == bytes_);
  }

  void report_damage_wrongly() const {
    const auto connection = cluster_.dial();
    wire::Request request = request_of(3, 16);
    cluster_.expect("a part is as asked", ask(*connection, request).data() == bytes_.substr(0, 16));
    request.mutable_snapshot()->set_damaged(index_);
    cluster_.expect("an intact snapshot stays", ask(*connection, request).index() == index_);
    cluster_.expect_logged(cluster_.leader(), "but the file here is intact");
  }

  void ask_for_too_many_parts() const {
    const part_list parts = ask_at_once(std::vector<wire::Request>(200, request_of(4, 1)));
    const std::size_t refused = count_refused(parts, "too many parts");
    cluster_.expect("a client may have 64 reads under way", refused > 0 && refused <= 200 - 64);
  }

  /// The earlier downloads have ended, and count no more.
  void start_too_many_downloads() const {
    cluster_.context().wait(100 * millisecond);
    std::vector<wire::Request> requests;
    for (std::uint64_t client = 100; client <= 200; ++client)
      requests.push_back(request_of(client, 1));
    const std::size_t refused = count_refused(ask_at_once(requests), "too many clients");
    cluster_.expect("100 clients may save a snapshot at once", refused == 1);
    cluster_.context().wait(100 * millisecond);
  }

  void lose_the_file() const {
    write_data_file(media(), name(), "");
    const auto connection = cluster_.dial();
    wire::Request request = request_of(5, 1U << 20U);
    const wire::SnapshotPart first = ask(*connection, request);
    cluster_.expect_words("the answer for an empty file", first.error(), "is cut off");
    request.mutable_snapshot()->set_index(index_);
    const wire::SnapshotPart next = ask(*connection, request);
    cluster_.expect("the client is told to begin again", first.is_damaged() && next.is_damaged());
    request.mutable_snapshot()->set_index(0);
    const wire::SnapshotPart again = ask(*connection, request);
    const std::string path = data_path(raft::snapshot_name(index_t{again.index()}));
    cluster_.expect_ok(
        "the check of the new snapshot", raft::check_snapshot(media(), path).status());
    cluster_.expect("the new snapshot is sent", again.index() >= index_ && !again.data().empty());
  }

  const drill_cluster& cluster_;
  const std::uint64_t index_;
  const std::string bytes_;
};

/// The applier pauses to save a large resource before the last command of a session changes it. The
/// client attaches again meanwhile, so the reply is held back, and the session ends in the same
/// run.
class closing_drill {
 public:
  explicit closing_drill(drill_cluster& cluster) : cluster_(cluster) {}

  void play() {
    const auto writer = cluster_.connect();
    for (const char* name : {"a", "b", "c", "d", "last"})
      cluster_.value_of("set", value<std::string>{writer, name}.set(std::string(4'000, 'x')));
    open_session();
    attach();
    wire::Request backup;
    backup.mutable_snapshot()->set_client(1);
    backup.mutable_snapshot()->set_at_least(cluster_.status().commit);
    cluster_.leader().manner().slower = 100;
    const auto download = cluster_.dial();
    download->ask(backup, [](const auto&) {});
    cluster_.context().wait_until([] { return false; }, pause, pause);
    write_and_close();
    for (int left = 4'000; left > 0 && !has_ended(); --left) {
      if (!cluster_.context().wait_until([this] { return has_ended(); }, pause, pause)) attach();
    }
    cluster_.expect_text("what a closing session hears", heard_, "reply 1 with code 0, end");
  }

 private:
  static constexpr sim_duration pause = 5 * millisecond;

  [[nodiscard]] bool has_ended() const {
    return absl::EndsWith(heard_, "end") || cluster_.context().world.halted();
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
    const auto answer = cluster_.ask(open_request("token", 60'000));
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

  drill_cluster& cluster_;
  std::uint64_t session_ = 0;
  std::uint64_t attempts_ = 0;
  std::string heard_;
  const std::unique_ptr<actors::member_connection> connection_ = cluster_.dial();
};

}  // namespace

void run_backup_drill(operator_context& context, prng chance) {
  run_space_drill(context, chance);
  const auto with_small_slices = [](actors::replica_setup& setup) {
    setup.slice_bytes = 64;
  };
  drill_cluster cluster{context};
  if (chance.chance(1, 3)) {
    if (cluster.found(1, with_small_slices)) closing_drill{cluster}.play();
    return;
  }
  if (!cluster.found(1)) return;
  const value<std::string> text{cluster.connect(), "text"};
  cluster.value_of("set", text.set(random_bytes(chance, 1'000)));
  backup_drill{cluster, cluster.ask_for_snapshot()}.play();
}

}  // namespace atomix::sim
