// SPDX-License-Identifier: Apache-2.0
// Leases, locks and elections of a simulated client of etcd's port.
#include "resources/store/requests.hpp"

#include "tools/sim/port_client.hpp"

namespace atomix::tools {
namespace {

constexpr std::int64_t unknown_lease = -7;

std::string key_with(std::int64_t lease) {
  return absl::StrCat("leased/", lease);
}

}  // namespace

void port_client::use_lease() {
  if (lease_.id == 0) return grant();
  chance_.chance(1, 4) ? revoke() : renew();
}

void port_client::grant() {
  etcd::api::GrantRequest request;
  request.set_ttl(static_cast<std::int64_t>(chance_.between(2, 6)));
  const auto attach_key = [this, request, sent = port_.now()](const etcd::api::LeaseResponse& r) {
    port_.require(r.ttl() == request.ttl(), "a lease got another time to live");
    lease_ = {r.id(), r.ttl(), sent};
    kv::Put put;
    put.set_key(key_with(r.id()));
    put.set_lease(r.id());
    ask<kv::PutResult>("KV/Put", put, [this](const auto&) { succeed(); });
  };
  ask<etcd::api::LeaseResponse>("Lease/LeaseGrant", request, attach_key);
}

// Each request of the stream gets one answer, in order.
void port_client::renew() {
  const auto ids = std::make_shared<std::deque<std::int64_t>>();
  const auto check = [this, ids, sent = port_.now(), own = lease_](const auto& answer) {
    port_.require(!ids->empty() && answer.id() == ids->front(), "renewals are out of order");
    if (!ids->empty()) ids->pop_front();
    const bool is_own = answer.id() == own.id;
    port_.require(
        answer.ttl() == 0 || (is_own && answer.ttl() == own.ttl_s), "a renewal has a wrong time");
    if (is_own) answer.ttl() == 0 ? check_end_of_lease() : void(lease_.renewed = sent);
  };
  const auto stream = port_.open<etcd::api::LeaseResponse>(
      "Lease/LeaseKeepAlive", check, [this, ids](const absl::Status& how) {
        port_.require(!how.ok() || ids->empty(), "a renewal got no answer");
        done_(how);
      });
  for (std::uint64_t left = chance_.between(1, 4); left > 0; --left) {
    etcd::api::LeaseRequest request;
    request.set_id(ids->emplace_back(chance_.chance(1, 3) ? unknown_lease : lease_.id));
    simulated_port::send(stream, request);
  }
  stream->end_input();
}

void port_client::check_end_of_lease() {
  const own_lease ended = std::exchange(lease_, {});
  const sim::sim_duration least = static_cast<std::uint64_t>(ended.ttl_s) * 900 * sim::millisecond;
  port_.require(
      !holdings_.clocks_trusted || port_.now() >= ended.renewed + least, "a lease has ended early");
}

void port_client::revoke() {
  etcd::api::LeaseRequest request;
  request.set_id(std::exchange(lease_, {}).id);
  ask<etcd::api::Done>("Lease/LeaseRevoke", request, [this, id = request.id()](const auto&) {
    const auto range = resources::store::request_for<kv::Range>(key_with(id));
    ask<kv::RangeResult>("KV/Range", range, [this](const kv::RangeResult& found) {
      port_.require(found.kvs().empty(), "the key of a revoked lease is still there");
      succeed();
    });
  });
}

void port_client::lock() {
  if (lease_.id == 0) return grant();
  etcd::api::LockRequest request;
  request.set_name("lock");
  request.set_lease(lease_.id);
  give_up_later(
      ask<etcd::api::LockResponse>("/v3lockpb.Lock/Lock", request, [this](const auto& won) {
        hold("lock", won.key(), won.header().revision());
      }));
}

void port_client::campaign() {
  if (lease_.id == 0) return grant();
  etcd::api::CampaignRequest request;
  request.set_name("election");
  request.set_lease(lease_.id);
  request.set_value(name_);
  give_up_later(
      ask<etcd::api::CampaignResponse>(
          "/v3electionpb.Election/Campaign", request, [this](const auto& won) {
            hold("election", won.leader().key(), won.header().revision());
          }));
}

void port_client::give_up_later(const std::weak_ptr<etcd::call>& waiting) {
  port_.after(chance_.between(10, 1'500) * sim::millisecond, [this, waiting] {
    const auto open = waiting.lock();
    if (open == nullptr || open->has_ended()) return;
    port_.cancel(open);
    succeed();
  });
}

void port_client::hold(const std::string& name, const std::string& key, std::int64_t revision) {
  auto line = resources::store::request_for<kv::Range>(key_range::prefix(name + "/"));
  line.set_revision(revision);
  const auto unlock = [this, key] {
    etcd::api::UnlockRequest request;
    request.set_key(key);
    ask<etcd::api::Done>("/v3lockpb.Lock/Unlock", request, [this](const auto&) { succeed(); });
  };
  ask<kv::RangeResult>("KV/Range", line, [this, key, unlock](const kv::RangeResult& all) {
    const auto first = std::ranges::min_element(all.kvs(), {}, &kv::Entry::create_revision);
    port_.require(first != all.kvs().end() && first->key() == key, key + " has won out of turn");
    port_.after(chance_.below(1'000) * sim::millisecond, unlock);
  });
}

}  // namespace atomix::tools
