// SPDX-License-Identifier: Apache-2.0
// Recovery adds one file: a snapshot far ahead of the log, which names a new cluster. The newest
// snapshot counts, so the log begins anew behind it at the next start.
#include "actors/recovery.hpp"

#include "actors/log_replay.hpp"
#include "actors/replica_start.hpp"
#include "actors/snapshot_backup.hpp"

#include "resources/access/machine.hpp"
#include "resources/session.pb.h"

#include "raft/core/configuration.hpp"
#include "raft/storage/directory_scan.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <utility>

namespace atomix {
namespace {

class forced_recovery {
 public:
  explicit forced_recovery(const recovery_options& options)
      : options_(options),
        machines_(resources::access::with_rules(
            options.machines ? *options.machines : resources::builtin_machines())) {
    host_.call([this](caf::actor_system&, const actors::world& outside) { outside_ = outside; });
  }

  absl::Status read_directory() {
    const std::string& directory = options_.directory;
    raft::file_system& files = *outside_.files;
    const auto owner = raft::read_identity(files, directory);
    if (!owner.ok()) return owner.status();
    if (!owner->has_value()) {
      return absl::NotFoundError(
          absl::StrCat(directory, " is not a data directory: name that of a surviving member."));
    }
    owner_ = **owner;
    auto held = files.lock(directory);
    if (!held.ok()) return held.status();
    lock_ = *std::move(held);
    const auto names = files.list(directory);
    if (!names.ok()) return names.status();
    auto found = raft::scan_directory(files, directory, owner_, *names);
    if (!found.ok()) return found.status();
    log_ = std::move(found->log.recovered);
    members_ = actors::configurations_in(log_).last.value_or(raft::configuration{});
    if (!last().id.index.is_none()) return check_types();
    return absl::NotFoundError(
        absl::StrCat("The log in ", directory, " is empty: recover from another member."));
  }

  [[nodiscard]] survivor summary() const {
    survivor found{owner_.node, {}, {}, last().id.term.value(), last().id.index.value()};
    for (const auto& [id, facts] : members_.members)
      (facts.name == owner_.node ? found.address : found.others[facts.name]) = facts.address;
    return found;
  }

  absl::StatusOr<std::uint64_t> write_snapshot() {
    absl::StatusOr<std::shared_ptr<actors::loaded_state>> snapshot{nullptr};
    if (const index_t index = log_.start.id.index; !index.is_none()) {
      const std::string path = absl::StrCat(options_.directory, "/", raft::snapshot_name(index));
      snapshot = actors::load_state(*outside_.files, path, machines_);
    }
    if (!snapshot.ok()) return snapshot.status();
    log_.entries.push_back(founding_entry());
    auto state =
        actors::replay_log(host_, machines_, *std::move(snapshot), std::move(log_.entries));
    if (!state.silent_type.empty()) {
      return absl::FailedPreconditionError(absl::StrCat(
          "Resources of type '",
          state.silent_type,
          "' cannot be saved: add state() to their machine."));
    }
    actors::snapshot_writing file{*outside_.files, options_.directory, std::move(state), true};
    for (;;) {
      const auto is_complete = file.go_on();
      if (!is_complete.ok()) return is_complete.status();
      if (*is_complete) return file.last().index.value();
    }
  }

 private:
  [[nodiscard]] raft::entry last() const {
    if (!log_.entries.empty()) return log_.entries.back();
    return {log_.start.id, raft::entry_kind::time, log_.start.time, {}};
  }

  // Without its machine, the replay would drop the commands of a type.
  [[nodiscard]] absl::Status check_types() const {
    log::Entry decoded;
    for (const raft::entry& e : log_.entries) {
      if (e.kind != raft::entry_kind::command) continue;
      if (!decoded.ParseFromString(std::string(e.data.view())) || !decoded.has_command()) continue;
      const std::string& type = decoded.command().type();
      const bool was_on = members_.cluster.empty()
                              ? !type.ends_with(actors::held_back(""))
                              : members_.features.contains(actors::feature_of_type(type));
      if (!was_on || machines_.knows(type)) continue;
      return absl::FailedPreconditionError(absl::StrCat(
          "The log uses the resource type '",
          type,
          "', which this program does not have. Call atomix::recover in the program that has it."));
    }
    return absl::OkStatus();
  }

  [[nodiscard]] raft::entry founding_entry() const {
    raft::entry e = last();
    e.id.index = actors::first_index_above(std::max(e.id.index.value(), options_.above));
    raft::configuration c = actors::cluster_of_one(
        members_,
        actors::fresh_uuid(outside_.seed),
        actors::id_of(owner_.made_in == 1 ? owner_.node : owner_.uuid),
        {owner_.uuid, owner_.node, summary().address},
        e.id.index);
    c.features.insert({actors::feature_format_2, actors::feature_snapshots});
    if (members_.cluster.empty()) {  // format 1 names no types
      for (const std::string& type : machines_.type_names())
        c.features.insert(actors::feature_of_type(type));
    }
    e.kind = raft::entry_kind::configuration;
    e.data = shared_bytes{raft::encode(c)};
    return e;
  }

  const recovery_options& options_;
  const resources::machine_registry machines_;
  actors::runtime host_{actors::disk_use::posix, nullptr};
  actors::world outside_;
  std::unique_ptr<raft::directory_lock> lock_;
  raft::identity owner_;
  raft::recovered_state log_;
  raft::configuration members_;
};

}  // namespace

absl::StatusOr<std::uint64_t> recover(
    const recovery_options& options, const std::function<absl::Status(const survivor&)>& confirm) {
  if (options.above >= actors::first_index_max)
    return absl::InvalidArgumentError("The log must begin below 2^53: give a lower number.");
  forced_recovery recovery{options};
  if (auto s = recovery.read_directory(); !s.ok()) return s;
  if (auto s = confirm(recovery.summary()); !s.ok()) return s;
  return recovery.write_snapshot();
}

}  // namespace atomix
