// SPDX-License-Identifier: Apache-2.0
#include "sim/service/etcd/lease_calls.hpp"

namespace atomix::simulated_etcd {
namespace {

using api::LeaseResponse;

LeaseResponse response_about(std::int64_t id, const kv::Leases& reply) {
  LeaseResponse response;
  response.mutable_header()->set_revision(reply.revision());
  response.set_id(id);
  return response;
}

std::int64_t seconds_in(std::uint64_t ms) {
  return static_cast<std::int64_t>(ms / 1'000);
}

// The answers that the renewals so far give. Streams may share them.
std::vector<LeaseResponse> renewals_in(const store_exchanges& sent) {
  std::vector<LeaseResponse> all;
  for (const auto& each : sent) {
    const auto op = each->as<kv::Renew>();
    const auto reply = op ? each->answer<kv::Leases>() : std::nullopt;
    if (!op || !reply) continue;
    for (const std::int64_t id : op->ids()) {
      const auto found = std::ranges::find(reply->leases(), id, &kv::Leases::Lease::id);
      all.push_back(response_about(id, *reply));
      all.back().set_ttl(found == reply->leases().end() ? 0 : seconds_in(found->ttl_ms()));
    }
  }
  return all;
}

}  // namespace

std::string lease_calls::key_with(std::int64_t lease) {
  return absl::StrCat("0lease/", lease);
}

void lease_calls::use_lease() {
  if (lease_.id == 0) return with_lease([this] { caller_.succeed(); });
  const std::int64_t id = rng_.chance(1, 2) ? lease_.id : caller_.draws(lease_.id).shared_lease();
  constexpr std::array<std::int64_t, 6> seconds{-1, 0, 1, 3, 5, 9'000'000'001};
  switch (rng_.below(8)) {
    case 0:
      return revoke(id);
    case 1:
    case 2:
      return read_lease(id);
    case 3:
      return list_leases();
    case 4:
    case 5: {
      const std::int64_t shared = caller_.draws(lease_.id).shared_lease();
      return grant(shared, seconds.at(rng_.below(seconds.size())), nullptr);
    }
    default: {
      const std::size_t streams = rng_.between(1, 2);
      caller_.add_ends(streams - 1);
      for (std::size_t i = 0; i < streams; ++i)
        renew();
    }
  }
}

// The lease has a key that no other client writes, and so shows at which revisions it exists.
void lease_calls::with_lease(const std::function<void()>& then) {
  const sim::sim_duration lifetime = static_cast<std::uint64_t>(lease_.ttl_s) * sim::second;
  if (lease_.id != 0 && port_.now() < lease_.renewed + lifetime) return then();
  const auto unique = -static_cast<std::int64_t>(((port_.now() + 1) * 16) + caller_.number());
  const std::int64_t id = rng_.chance(1, 3) ? unique : 0;
  const auto ttl_s = static_cast<std::int64_t>(rng_.between(2, 6));
  grant(id, ttl_s, [this, then, sent = port_.now()](const LeaseResponse& r) {
    kv::Put put;
    put.set_key(key_with(r.id()));
    put.set_lease(r.id());
    const auto keep = [this, then, own = own_lease{r.id(), r.ttl(), sent}](const kv::PutResult&) {
      lease_ = own;
      then();
    };
    caller_.relay<kv::PutResult, kv::PutResult>(
        rpcs::put, put, as_command(put), std::identity{}, keep);
  });
}

// A lease lasts for at least two seconds.
void lease_calls::grant(
    std::int64_t id, std::int64_t ttl_s, const std::function<void(const LeaseResponse&)>& then) {
  api::GrantRequest request;
  request.set_id(id);
  request.set_ttl(ttl_s);
  const std::int64_t granted_s = std::max<std::int64_t>(ttl_s, 2);
  kv::Grant op;
  op.set_id(id);
  op.set_ttl_ms(static_cast<std::uint64_t>(granted_s) * 1'000);
  const auto answer = [granted_s](const kv::Leases& reply) {
    LeaseResponse response = response_about(reply.leases(0).id(), reply);
    response.set_ttl(granted_s);
    return response;
  };
  caller_.relay<kv::Leases, LeaseResponse>(rpcs::grant, request, as_command(op), answer, then);
}

// Each request of the stream gets one answer, in order.
void lease_calls::renew() {
  std::vector<std::int64_t> ids(rng_.between(1, 8));
  for (std::int64_t& each : ids)
    each = rng_.chance(1, 2) ? caller_.draws(lease_.id).shared_lease() : lease_.id;
  const auto answers = std::make_shared<std::size_t>(0);
  const auto sent = port_.cluster().record();
  const auto check = [=, this, began = port_.now()](const LeaseResponse& answer, const open_call&) {
    const std::size_t position = (*answers)++;
    LeaseResponse got = answer;
    *got.mutable_header() = header_at(answer.header().revision());
    const auto is_it = [bytes = got.SerializeAsString()](const LeaseResponse& due) {
      return due.SerializeAsString() == bytes;
    };
    port_.require(
        position < ids.size() && answer.id() == ids[position]
            && std::ranges::any_of(renewals_in(*sent), is_it),
        "a renewal has the wrong answer " + sim::as_text(got));
    if (answer.id() != lease_.id) return;
    answer.ttl() == 0 ? check_end_of_lease() : void(lease_.renewed = began);
  };
  const auto ended = [=, this](const absl::Status& how, const open_call& c) {
    port_.require(!how.ok() || *answers == ids.size(), "a renewal got no answer");
    const auto explains = [this](const absl::Status& error, const open_call&) {
      return port_.cluster().has_failed_with(std::string{error.message()});
    };
    caller_.check_end(how, c, {.explains = explains});
    caller_.end(how);
  };
  const auto stream =
      port_.open<LeaseResponse>(rpcs::keep_alive, {rng_.chance(1, 5)}, check, ended);
  // Some renewals come after a pause, like those of a client that keeps its lease.
  const sim::sim_duration pause = ids.size() <= 3 ? rng_.below(2) * 450 * sim::millisecond : 0;
  for (std::size_t i = 0; i < ids.size(); ++i) {
    api::LeaseRequest request;
    request.set_id(ids[i]);
    port_.after(i * (pause + 1), [this, stream, request] {
      port_.send(stream, rpcs::keep_alive, request);
    });
  }
  port_.after(((ids.size() - 1) * (pause + 1)) + 1, [stream] { stream->end_input(); });
  if (rng_.chance(1, 4)) port_.stop_reading(stream, 200 * sim::millisecond);
}

void lease_calls::check_end_of_lease() {
  const own_lease ended = std::exchange(lease_, {});
  const sim::sim_duration least = static_cast<std::uint64_t>(ended.ttl_s) * 900 * sim::millisecond;
  port_.require(
      !caller_.are_clocks_trusted() || port_.now() >= ended.renewed + least,
      "a lease has ended early");
}

void lease_calls::revoke(std::int64_t id) {
  if (id == lease_.id) lease_ = {};
  api::LeaseRequest request;
  request.set_id(id);
  kv::Revoke op;
  op.set_id(id);
  const auto answer = [](const kv::Leases& reply) {
    return done_at(reply.revision());
  };
  caller_.relay<kv::Leases, api::Done>(rpcs::revoke, request, as_command(op), answer);
}

// A lease that does not exist has the time -1.
void lease_calls::read_lease(std::int64_t id) {
  api::LeaseRequest request;
  request.set_id(id);
  request.set_keys(rng_.chance(2, 3));
  kv::TimeToLive op;
  op.set_id(id);
  op.set_keys(request.keys());
  const auto answer = [id](const kv::Leases& reply) {
    LeaseResponse response = response_about(id, reply);
    response.set_ttl(reply.leases().empty() ? -1 : seconds_in(reply.leases(0).remaining_ms()));
    if (reply.leases().empty()) return response;
    response.set_grantedttl(seconds_in(reply.leases(0).ttl_ms()));
    *response.mutable_keys() = reply.leases(0).keys();
    return response;
  };
  caller_.relay<kv::Leases, LeaseResponse>(rpcs::time_to_live, request, as_command(op), answer);
}

void lease_calls::list_leases() {
  const relayed_operation wanted{
      resources::encode_op<resources::store::operations::queries>(kv::ListLeases{}),
      consistency::atomic};
  const auto answer = [](const kv::Leases& reply) {
    api::LeaseList list;
    *list.mutable_header() = header_at(reply.revision());
    for (const kv::Leases::Lease& each : reply.leases())
      list.add_leases()->set_id(each.id());
    return list;
  };
  caller_.relay<kv::Leases, api::LeaseList>(rpcs::leases, api::Empty{}, wanted, answer);
}

}  // namespace atomix::simulated_etcd
