// SPDX-License-Identifier: Apache-2.0
#include "server/etcd/lock_service.hpp"

#include "server/etcd/waiting_line.hpp"

#include "resources/store/requests.hpp"

namespace atomix::server::etcd {
namespace {

absl::Status no_leader_key() {
  return absl::UnknownError(R"("leader" field must be provided)");
}

kv::Txn query_for_leader(const std::string& name, std::int64_t revision) {
  kv::Txn query;
  kv::Range& range = *query.add_success()->mutable_request_range() = first_in_line(name);
  range.set_revision(revision);
  return query;
}

// `Request` is the request for a lock or for a campaign.
template <class Request>
class contender final : public call_handler {
 public:
  contender(backend& cluster, call& c, place_in_line::on_turn then)
      : place_(std::make_shared<place_in_line>(cluster, c, std::move(then))) {}

  [[nodiscard]] message& request() override { return request_; }
  void on_request() override {
    api::CampaignRequest entry;
    entry.set_name(request_.name());
    entry.set_lease(request_.lease());
    if constexpr (std::is_same_v<Request, api::CampaignRequest>) entry.set_value(request_.value());
    place_->enter(entry);
  }

 private:
  Request request_;
  const std::shared_ptr<place_in_line> place_;
};

// Reads the leader at each revision that changes the queue. After a compaction it continues at the
// current revision.
class observation final : public call_handler {
 public:
  observation(backend& cluster, call& c) : backend_(cluster), call_(c) {}

  [[nodiscard]] message& request() override { return request_; }
  void on_request() override {
    if (name_) return;
    name_ = request_.name();
    read_at(0);
  }
  void on_room() override {
    if (const std::int64_t revision = std::exchange(paused_at_, 0)) go_on_after(revision);
  }

 private:
  void read_at(std::int64_t revision) {
    const auto use = [this, revision, weak = call_.weak_from_this()](
                         const absl::StatusOr<kv::TxnResult>& result) {
      if (weak.expired() || call_.has_ended()) return;
      if (result.ok())
        return on_read(*result, revision != 0 ? revision : result->header().revision());
      if (resources::is_outage(result.status())) return read_at(revision);
      revision != 0 ? read_at(0) : call_.finish(translate(result.status()));
    };
    backend_.store(traffic::watches, call_.principal())
        .query<kv::TxnResult>(
            query_for_leader(name_.value_or(""), revision), consistency::atomic, use);
  }

  void on_read(const kv::TxnResult& result, std::int64_t revision) {
    for (const kv::Entry& leader : result.responses(0).response_range().kvs()) {
      if (std::exchange(reported_, leader.mod_revision()) == leader.mod_revision()) continue;
      api::LeaderResponse response;
      *response.mutable_kv() = leader;
      backend_.respond(call_, response, revision);
    }
    if (call_.has_room()) return go_on_after(revision);
    paused_at_ = revision;
  }

  void go_on_after(std::int64_t revision) {
    await_change(
        backend_,
        call_,
        resources::key_range::prefix(name_.value_or("") + "/"),
        revision,
        [this](std::int64_t changed) { read_at(changed); });
  }

  backend& backend_;
  call& call_;
  api::LeaderRequest request_;
  std::optional<std::string> name_;
  std::int64_t reported_ = 0;  // the revision of the last value
  // The revision at which it waits for the client to read; 0: not paused.
  std::int64_t paused_at_ = 0;
};

}  // namespace

void lock_service::confirm(call& c, std::int64_t revision) {
  api::Done done;
  backend_.respond(c, done, revision);
}

std::shared_ptr<call_handler> lock_service::open_lock(call& c) {
  return std::make_shared<contender<api::LockRequest>>(
      backend_, c, [this, &c](const api::LeaderKey& own, std::int64_t revision) {
        api::LockResponse response;
        response.set_key(own.key());
        backend_.respond(c, response, revision);
      });
}

void lock_service::unlock(call& c, const api::UnlockRequest& request) {
  kv::Remove op;
  op.set_key(request.key());
  backend_.write<kv::RemoveResult>(c, op, while_open(c, [this, &c](const kv::RemoveResult& result) {
                                     confirm(c, result.header().revision());
                                   }));
}

std::shared_ptr<call_handler> lock_service::open_campaign(call& c) {
  return std::make_shared<contender<api::CampaignRequest>>(
      backend_, c, [this, &c](const api::LeaderKey& own, std::int64_t revision) {
        api::CampaignResponse response;
        *response.mutable_leader() = own;
        backend_.respond(c, response, revision);
      });
}

void lock_service::proclaim(call& c, const api::ProclaimRequest& request) {
  if (!request.has_leader()) return c.finish(no_leader_key());
  if (request.ByteSizeLong() > backend_.limits().request_bytes)
    return c.finish(request_too_large());
  kv::Txn txn;
  *txn.add_compare() = is_created_at(request.leader().key(), request.leader().rev());
  kv::Put& put = *txn.add_success()->mutable_request_put();
  put.set_key(request.leader().key());
  put.set_value(request.value());
  put.set_ignore_lease(true);
  const auto answer = [this, &c](const kv::TxnResult& result) {
    result.succeeded() ? confirm(c, result.header().revision())
                       : c.finish(absl::UnknownError("election: not leader"));
  };
  backend_.write<kv::TxnResult>(c, txn, while_open(c, answer));
}

void lock_service::resign(call& c, const api::ProclaimRequest& request) {
  if (!request.has_leader()) return c.finish(no_leader_key());
  kv::Txn txn;
  *txn.add_compare() = is_created_at(request.leader().key(), request.leader().rev());
  txn.add_success()->mutable_request_delete_range()->set_key(request.leader().key());
  backend_.write<kv::TxnResult>(c, txn, while_open(c, [this, &c](const kv::TxnResult& result) {
                                  confirm(c, result.header().revision());
                                }));
}

void lock_service::leader(call& c, const api::LeaderRequest& request) {
  const auto answer = [this, &c](const kv::TxnResult& result) {
    const auto& found = result.responses(0).response_range().kvs();
    if (found.empty()) return c.finish(absl::UnknownError("election: no leader"));
    api::LeaderResponse response;
    *response.mutable_kv() = found[0];
    backend_.respond(c, response, result.header().revision());
  };
  backend_.store(traffic::reads, c.principal())
      .query<kv::TxnResult>(
          query_for_leader(request.name(), 0), consistency::atomic, while_open(c, answer));
}

std::shared_ptr<call_handler> lock_service::open_observation(call& c) {
  return std::make_shared<observation>(backend_, c);
}

}  // namespace atomix::server::etcd
