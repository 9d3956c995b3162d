// SPDX-License-Identifier: Apache-2.0
#include "server/etcd/backup_stream.hpp"

#include "server/etcd/logins/credentials.hpp"

#include "raft/storage/snapshots/snapshot_file.hpp"
#include "raft/storage/snapshots/snapshot_stream.hpp"

#include <absl/strings/substitute.h>

namespace atomix::server::etcd {
namespace {

// Streams a backup. It asks for the next part when the client has room for it.
class backup_stream final : public call_handler {
 public:
  backup_stream(backend& cluster, call& c) : backend_(cluster), call_(c) {}

  [[nodiscard]] message& request() override { return request_; }
  void on_request() override { begin(); }
  void on_last_request() override { begin(); }
  void on_room() override {
    if (std::exchange(is_paused_, false)) ask();
  }

 private:
  // Never fails with "unavailable", after which etcdctl would retry silently and for ever.
  void fail(const absl::Status& why) {
    if (!absl::IsUnavailable(why)) return call_.finish(why);
    call_.finish(
        absl::FailedPreconditionError(
            absl::Substitute(
                "no backup ($0): ask a member that has data and a leader, or use `atomix snapshot "
                "save --stale`",
                why.message())));
  }
  template <class Use>
  [[nodiscard]] auto unless_failed(Use use) {
    return [this, use, weak = call_.weak_from_this()](const auto& reply) {
      if (weak.expired() || call_.has_ended()) return;
      reply.ok() ? use(*reply) : fail(translate(reply.status()));
    };
  }

  // The backup must have all writes that were confirmed before the call.
  void begin() {
    using resources::store::operations;
    if (std::exchange(has_begun_, true)) return;
    call_.if_late(5'000, [this] { fail(no_leader()); });
    backend_.cluster()
        .session(traffic::reads, {})
        ->query(
            {store_name, std::string{operations::type_name}},
            resources::encode_op<operations::queries>(kv::GetUsage{}),
            consistency::atomic,
            unless_failed([this](const outcome& now) { begin_at(now.index); }));
  }

  void begin_at(index_t index) {
    constexpr std::uint32_t part_bytes = 1U << 20U;
    call_.if_late({}, {});
    wire::SnapshotRequest& wanted = *question_.mutable_snapshot();
    wanted.set_at_least(index.value());
    wanted.set_client(id_of(random_bytes(sizeof(std::uint64_t))) | 1U);
    wanted.set_bytes_max(part_bytes);
    wanted.set_caller(call_.principal());
    member_ = backend_.cluster().dial_member({});
    ask();
  }

  void ask() {
    member_(question_, unless_failed([this](const wire::Response& r) { take(r.snapshot()); }));
  }

  [[nodiscard]] absl::Status check(const wire::SnapshotPart& part) {
    if (part.is_damaged()) return absl::DataLossError(part.error());
    if (!part.error().empty()) return absl::FailedPreconditionError(part.error());
    const std::uint64_t index = question_.snapshot().index();
    if ((index != 0 && part.index() != index) || part.offset() != passed_.bytes()
        || part.data().empty())
      return absl::AbortedError("the member has a newer snapshot by now: save the backup again");
    absl::Status intact = passed_.add(part.data());
    if (intact.ok() && passed_.bytes() >= part.size()) intact = passed_.finish();
    return intact;
  }

  void take(const wire::SnapshotPart& part) {
    if (const absl::Status usable = check(part); !usable.ok()) return call_.finish(usable);
    const bool is_last = passed_.bytes() >= part.size();
    api::SnapshotResponse response;
    response.set_blob(part.data() + (is_last ? raft::padding_for_etcdctl(part.size()) : ""));
    response.set_remaining_bytes(is_last ? 0 : part.size() - passed_.bytes());
    hash_.add(response.blob());
    backend_.respond(call_, response, backend_.reported());
    if (is_last) {
      response.set_blob(hash_.finish());
      call_.send(response);
      return call_.finish(absl::OkStatus());
    }
    question_.mutable_snapshot()->set_index(part.index());
    question_.mutable_snapshot()->set_offset(passed_.bytes());
    is_paused_ = !call_.has_room();
    if (!is_paused_) ask();
  }

  backend& backend_;
  call& call_;
  api::Empty request_;
  member_link member_;
  wire::Request question_;
  raft::snapshot_stream_check passed_;
  sha256 hash_;
  bool has_begun_ = false;
  bool is_paused_ = false;
};

}  // namespace

std::shared_ptr<call_handler> open_backup(backend& cluster, call& c) {
  return std::make_shared<backup_stream>(cluster, c);
}

}  // namespace atomix::server::etcd
