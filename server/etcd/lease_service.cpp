// SPDX-License-Identifier: Apache-2.0
#include "server/etcd/lease_service.hpp"

namespace atomix::server::etcd {
namespace {

// Returns at least 1, because 0 means expired. A C++ client may grant less than a second, or no
// TTL.
std::int64_t granted_seconds(const kv::Leases::Lease& lease) {
  return std::max<std::int64_t>(1, static_cast<std::int64_t>(lease.ttl_ms() / 1'000));
}

// One request at a time renews all leases that were asked for meanwhile.
class renewal_stream final : public call_handler {
 public:
  /// All arguments must outlive the stream.
  renewal_stream(backend& cluster, shared_renewals& renewals, call& c)
      : backend_(cluster), renewals_(renewals), call_(c) {}

  [[nodiscard]] message& request() override { return request_; }
  void on_request() override {
    if (waiting_.ids_size() == shared_renewals::ids_max) return call_.finish(too_many_requests());
    waiting_.add_ids(request_.id());
    call_.hold(id_bytes);
    proceed();
  }
  void on_last_request() override {
    is_closed_ = true;
    proceed();
  }
  void on_room() override { proceed(); }

 private:
  static constexpr std::ptrdiff_t id_bytes = 8;

  void proceed() {
    if (!sent_.ids().empty() || !call_.has_room()) return;
    call_.await_cluster(!waiting_.ids().empty());
    if (waiting_.ids().empty()) return is_closed_ ? call_.finish(absl::OkStatus()) : void();
    sent_.Swap(&waiting_);
    const auto receive = while_open(call_, [this](const kv::Leases& known) { answer(known); });
    renewals_.add({call_.weak_from_this(), sent_, receive}, call_.note_renewal());
  }

  void answer(const kv::Leases& known) {
    auto next = known.leases().begin();
    for (const std::int64_t id : sent_.ids()) {
      api::LeaseResponse response;
      response.set_id(id);
      if (next != known.leases().end() && next->id() == id)
        response.set_ttl(granted_seconds(*next++));
      backend_.respond(call_, response, known.revision());
      call_.hold(-id_bytes);
    }
    sent_ = {};
    proceed();
  }

  backend& backend_;
  shared_renewals& renewals_;
  call& call_;
  api::LeaseRequest request_;
  kv::Renew waiting_;
  kv::Renew sent_;
  bool is_closed_ = false;
};

}  // namespace

void lease_service::grant(call& c, const api::GrantRequest& request) {
  constexpr std::int64_t refused_seconds = 9'000'000'001;
  kv::Grant op;
  op.set_id(request.id());
  op.set_ttl_ms(
      static_cast<std::uint64_t>(std::clamp<std::int64_t>(request.ttl(), 2, refused_seconds))
      * 1'000);
  const auto answer = [this, &c](const kv::Leases& granted) {
    api::LeaseResponse response;
    response.set_id(granted.leases(0).id());
    response.set_ttl(granted_seconds(granted.leases(0)));
    backend_.respond(c, response, granted.revision());
  };
  backend_.write<kv::Leases>(c, op, while_open(c, answer));
}

void lease_service::revoke(call& c, const api::LeaseRequest& request) {
  kv::Revoke op;
  op.set_id(request.id());
  const auto answer = [this, &c](const kv::Leases& reply) {
    api::Done done;
    backend_.respond(c, done, reply.revision());
  };
  backend_.write<kv::Leases>(c, op, while_open(c, answer));
}

void lease_service::time_to_live(call& c, const api::LeaseRequest& request) {
  kv::TimeToLive op;
  op.set_id(request.id());
  op.set_keys(request.keys());
  const auto answer = [this, &c, id = request.id()](kv::Leases& found) {
    api::LeaseResponse response;
    response.set_id(id);
    response.set_ttl(-1);
    for (kv::Leases::Lease& lease : *found.mutable_leases()) {
      response.set_ttl(static_cast<std::int64_t>(lease.remaining_ms() / 1'000));
      response.set_grantedttl(granted_seconds(lease));
      response.mutable_keys()->Swap(lease.mutable_keys());
    }
    backend_.respond(c, response, found.revision());
  };
  backend_.write<kv::Leases>(c, op, while_open(c, answer));
}

void lease_service::list(call& c, const api::Empty& /*request*/) {
  const auto answer = [this, &c](const kv::Leases& all) {
    api::LeaseList response;
    for (const kv::Leases::Lease& each : all.leases())
      response.add_leases()->set_id(each.id());
    backend_.respond(c, response, all.revision());
  };
  backend_.store(traffic::reads, c.principal())
      .query<kv::Leases>(kv::ListLeases{}, consistency::atomic, while_open(c, answer));
}

std::shared_ptr<call_handler> lease_service::open_renewals(call& c) {
  std::shared_ptr<shared_renewals>& shared = renewals_[c.principal()];
  if (shared == nullptr)
    shared = std::make_shared<shared_renewals>(backend_.store(traffic::renewals, c.principal()));
  return std::make_shared<renewal_stream>(backend_, *shared, c);
}

}  // namespace atomix::server::etcd
