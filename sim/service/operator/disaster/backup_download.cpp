// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/disaster/backup_download.hpp"

#include "actors/assembly/snapshot_backup.hpp"
#include "actors/rules/features.hpp"

#include "raft/base/check.hpp"

#include <absl/strings/substitute.h>

#include <utility>

namespace atomix::sim {

backup_download::backup_download(operator_context& context, std::size_t replica)
    : context_(context),
      member_(context.cluster.host_of(replica).name()),
      connection_(*context.actor_world().network, context.cluster.members()[replica].address) {
  context.note_need({actors::feature_snapshots});
  request_.set_client(context.world.now() | 1U);
  request_.set_at_least(context.cluster.properties().committed().value());
  request_.set_bytes_max(4U << 10U);
  ask();
}

void backup_download::ask() {
  wire::Request what;
  *what.mutable_snapshot() = request_;
  connection_.ask(std::move(what), [this](const absl::StatusOr<wire::Response>& answer) {
    if (answer.ok()) take(answer->snapshot());
  });
}

void backup_download::take(const wire::SnapshotPart& part) {
  const bool is_same = request_.index() == 0 || part.index() == request_.index();
  if (!is_same || part.offset() != bytes_.size() || part.data().empty()) return;
  bytes_ += part.data();
  request_.set_index(part.index());
  request_.set_offset(bytes_.size());
  bytes_.size() < part.size() ? ask() : finish();
}

void backup_download::finish() {
  auto media = context_.new_disk();
  ATOMIX_CHECK(
      media->make_directory("/backups").ok() && media->sync_directory("/").ok(),
      "a new disk can be written to");
  const auto file = media->open(backup_path, raft::open_mode::create);
  ATOMIX_CHECK(file.ok() && (*file)->write(0, bytes_).ok(), "a new disk can be written to");
  const auto found = actors::inspect_snapshot(*media, backup_path);
  if (!found.ok()) return;  // the member's own file is damaged
  if (found->start.id.index.value() < request_.at_least()) {
    context_.report(
        "backups are complete",
        absl::Substitute(
            "the backup ends at index $0, before the committed index $1",
            found->start.id.index.value(),
            request_.at_least()),
        member_);
  }
  media_ = std::move(media);
}

}  // namespace atomix::sim
