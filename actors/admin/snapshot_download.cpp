// SPDX-License-Identifier: Apache-2.0
// `save_snapshot`: one connection, many parts in flight, each checked as it arrives.
#include "actors/admin/administration.hpp"
#include "actors/admin/member_search.hpp"
#include "actors/admin/server_requests.hpp"
#include "actors/base/member_question.hpp"
#include "actors/runtime/runtime.hpp"

#include "net/address.hpp"
#include "resources/handle/callbacks/callback_guard.hpp"
#include "resources/handle/future.hpp"

#include "raft/storage/snapshots/snapshot_stream.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <deque>
#include <optional>
#include <utility>

namespace atomix {
namespace {

using part_consumer = std::function<absl::Status(std::string_view part, std::uint64_t size)>;

absl::Status pass_part(const part_consumer& take, std::string_view part, std::uint64_t size) {
  absl::Status taken;
  const absl::Status thrown =
      resources::try_callback({"The receiver of a snapshot"}, [&] { taken = take(part, size); });
  return thrown.ok() ? taken : thrown;
}

bool says_it_is_coming(const absl::StatusOr<wire::Response>& answer) {
  return answer.ok() && answer->snapshot().is_coming();
}

class snapshot_download {
 public:
  snapshot_download(
      const actors::route& server,
      std::shared_ptr<net::tls_credentials> tls,
      std::chrono::milliseconds timeout)
      : server_(server), timeout_(timeout), runtime_(std::move(tls)) {
    runtime_.call([&](caf::actor_system&, const actors::world& world) {
      connection_ = std::make_unique<actors::member_connection>(*world.network, server);
      request_.set_client(world.seed | 1U);
    });
    request_.set_bytes_max(part_bytes);
  }
  snapshot_download(const snapshot_download&) = delete;
  snapshot_download& operator=(const snapshot_download&) = delete;
  ~snapshot_download() {
    runtime_.call([this](caf::actor_system&, const actors::world&) {
      connection_.reset();
      progress_connection_.reset();
    });
  }

  absl::Status run(std::uint64_t at_least, const part_consumer& take) {
    request_.set_at_least(at_least);
    ask();
    if (auto s = await_snapshot(); !s.ok()) return s;
    for (;;) {
      const auto part = next_part();
      if (!part.ok()) return part.status();
      const std::uint64_t end = part->offset() + part->data().size();
      const bool is_last = end >= part->size();
      absl::Status intact = check_.add(part->data());
      if (intact.ok() && is_last) intact = check_.finish();
      if (!intact.ok()) return report_damage(part->index(), intact);
      ask_ahead(*part);
      if (auto s = pass_part(take, part->data(), part->size()); !s.ok() || is_last) return s;
    }
  }

 private:
  // 16 MiB in flight allow 100 MB/s at a round trip of 150 ms.
  static constexpr std::uint32_t part_bytes = 1U << 20U;
  static constexpr std::size_t parts_in_flight = 16;

  void ask() {
    const promise<wire::Response> answer;
    answers_.push_back(answer.get_future());
    wire::Request what;
    *what.mutable_snapshot() = request_;
    runtime_.call([&](caf::actor_system&, const actors::world&) {
      connection_->ask(std::move(what), [answer](const auto& r) { answer.set(r); });
    });
  }

  // The server answers this once it has written another piece of the snapshot, or has all of it.
  // Answers come in order on a connection, so the question needs one of its own.
  future<wire::Response> ask_for_progress() {
    const promise<wire::Response> answer;
    wire::Request what;
    wire::SnapshotRequest& question = *what.mutable_snapshot();
    question = request_;
    question.set_client(request_.client() ^ 2U);  // the server keeps one transfer for each id
    question.set_without_data(true);
    runtime_.call([&](caf::actor_system&, const actors::world& world) {
      if (progress_connection_ == nullptr)
        progress_connection_ = std::make_unique<actors::member_connection>(*world.network, server_);
      progress_connection_->ask(std::move(what), [answer](const auto& r) { answer.set(r); });
    });
    return answer.get_future();
  }

  // The first part comes only when the snapshot is complete, which may take longer than the
  // timeout. So the timeout applies to each piece that the server writes.
  absl::Status await_snapshot() {
    const auto step = std::min(timeout_, std::chrono::milliseconds{250});
    std::optional<future<wire::Response>> news;
    std::chrono::milliseconds silence{0};
    while (!answers_.front().get_for(step)) {
      if (news && !news->is_ready()) {
        silence += step;
        if (silence >= timeout_) return timed_out();
        continue;
      }
      if (news && !says_it_is_coming(news->get())) break;
      news = ask_for_progress();
      silence = {};
    }
    runtime_.call(
        [this](caf::actor_system&, const actors::world&) { progress_connection_.reset(); });
    return absl::OkStatus();
  }

  [[nodiscard]] absl::Status timed_out() const {
    return absl::DeadlineExceededError(
        absl::StrCat(server_.to_string(), " did not answer within ", timeout_.count(), " ms"));
  }

  // Every part but the last has the size of the first.
  void ask_ahead(const wire::SnapshotPart& latest) {
    request_.set_index(latest.index());
    const std::uint64_t step = latest.data().size();
    while (answers_.size() < parts_in_flight && request_.offset() + step < latest.size()
           && latest.offset() + step < latest.size()) {
      request_.set_offset(request_.offset() + step);
      ask();
    }
  }

  absl::StatusOr<wire::SnapshotPart> next_answer() {
    if (answers_.empty()) return absl::InternalError("the server sent parts of different sizes");
    auto answer = answers_.front().get_for(timeout_);
    answers_.pop_front();
    if (!answer) return timed_out();
    if (!answer->ok()) return answer->status();
    return std::move(*(*answer)->mutable_snapshot());
  }

  absl::StatusOr<wire::SnapshotPart> next_part() {
    auto part = next_answer();
    if (!part.ok()) return part;
    if (part->is_damaged()) return absl::DataLossError(part->error());
    if (!part->error().empty()) return absl::FailedPreconditionError(part->error());
    const bool is_same = request_.index() == 0 || part->index() == request_.index();
    if (!is_same || part->offset() != check_.bytes() || part->data().empty())
      return absl::AbortedError("the server has a newer snapshot by now: begin again");
    return part;
  }

  // Reports a damaged snapshot, and waits for the answer: by then the server has replaced the file.
  absl::Status report_damage(std::uint64_t index, const absl::Status& why) {
    request_.clear_index();
    request_.clear_offset();
    request_.set_without_data(true);
    request_.set_damaged(index);
    ask();
    while (!answers_.empty())
      if (!next_answer().ok()) break;
    return absl::DataLossError(
        absl::StrCat(why.message(), ". The server was asked to check its file and replace it"));
  }

  const actors::route server_;
  const std::chrono::milliseconds timeout_;
  actors::runtime runtime_;
  std::unique_ptr<actors::member_connection> connection_;           // used on the runtime's thread
  std::unique_ptr<actors::member_connection> progress_connection_;  // likewise; may be null
  wire::SnapshotRequest request_;  // the last request that was sent
  std::deque<future<wire::Response>> answers_;
  raft::snapshot_stream_check check_;
};

}  // namespace

absl::Status actors::save_snapshot(
    const std::string& server,
    std::uint64_t at_least,
    std::chrono::milliseconds timeout,
    const part_consumer& take,
    const tls_options& tls) {
  const auto address = actors::parse_route(server);
  if (!address.ok()) return address.status();
  auto credentials = net::tls_credentials::open(tls);
  if (!credentials.ok()) return credentials.status();
  return actors::with_runtime([&] {
    return snapshot_download{*address, *std::move(credentials), timeout}.run(at_least, take);
  });
}

absl::Status administration::save_snapshot(const snapshot_receiver& take) const {
  // A download that has begun is not repeated, because `take` would get its parts twice.
  actors::leading_member source;
  const absl::Status found = at_leader([&source](const actors::leading_member& leader) {
    source = leader;
    return absl::OkStatus();
  });
  return found.ok() ? save_snapshot_of(source.endpoint, source.status.commit, take) : found;
}

absl::Status administration::save_snapshot_of(
    const std::string& server, std::uint64_t at_least, const snapshot_receiver& take) const {
  if (absl::Status ours = check_cluster_of(server); !ours.ok()) return ours;
  return actors::save_snapshot(server, at_least, options_.timeout, take, options_.tls);
}

}  // namespace atomix
