// SPDX-License-Identifier: Apache-2.0
// The leases of the generator for stores.
#include "sim/service/resources/store/store_calls.hpp"

namespace atomix {

inline std::string fields_of(const lease_info& lease) {
  return sim::text_of_all(lease.id, lease.ttl, lease.remaining, lease.keys);
}
inline std::string fields_of(const store_lease& lease) {
  return sim::as_text(lease.id());
}

}  // namespace atomix

namespace atomix::sim {
namespace {

// The value that represents the longest duration in the log.
constexpr std::uint64_t endless_lease_ms = 8'999'999'999'999;

std::string name_of_lease(lease_id id) {
  return absl::StrCat("lease ", id);
}

std::vector<store_proto::Leases::Lease> leases_as_shown(const store_proto::Leases& reply) {
  constexpr auto longest = static_cast<std::uint64_t>(std::chrono::milliseconds::max().count());
  std::vector<store_proto::Leases::Lease> all{reply.leases().begin(), reply.leases().end()};
  for (store_proto::Leases::Lease& each : all) {
    if (each.ttl_ms() != endless_lease_ms) continue;
    each.set_ttl_ms(longest);
    if (each.remaining_ms() != 0) each.set_remaining_ms(longest);
  }
  return all;
}

std::string id_of_granted_lease(const store_proto::Leases& reply) {
  return reply.leases().empty() ? "no lease" : as_text(reply.leases(0).id());
}

}  // namespace

void store_calls::use_lease(prng& rng) {
  using leases = store_proto::Leases;
  const std::chrono::milliseconds ttl{rng.chance(1, 32) ? 0 : rng.between(300, 3'000)};
  switch (rng.below(7)) {
    case 0:
      return command<store_proto::Grant>(0, ttl)
          .invalid_if(ttl.count() == 0)
          .gives<leases>(id_of_granted_lease)
          .from(it().keep_lease(ttl), keep(ttl));
    case 1:
      return command<store_proto::Grant>(0, 0)
          .gives<leases>(id_of_granted_lease)
          .from(it().session_lease(), keep({}));
    case 2:
      return grant(rng, ttl);
    case 3:
      return command<store_proto::Renew>(std::vector{lease_})
          .gives<leases>([](const leases& r) { return as_text(!r.leases().empty()); })
          .from(it().renew(lease_));
    case 4:
      return revoke();
    case 5:
      return list_leases(draw_level(rng));
    default:
      return command<store_proto::TimeToLive>(lease_, true)
          .gives<leases>([](const leases& r) {
            return r.leases().empty() ? "nil" : as_text(leases_as_shown(r).front());
          })
          .from(it().lease(lease_));
  }
}

inspection<store_lease> store_calls::keep(std::chrono::milliseconds ttl) {
  const sim_duration lifetime = static_cast<std::uint64_t>(ttl.count()) * millisecond;
  return [this, lifetime, asked = beliefs().now()](const absl::StatusOr<store_lease>& made) {
    if (!made.ok() || !is_bound()) return;
    lease_ = (kept_ = *made).id();
    const std::string name = name_of_lease(lease_);
    belief_ = believe(
        kept_.lost(), {.asked = asked, .item = name, .revoked_as = name, .lifetime = lifetime});
  };
}

void store_calls::grant(prng& rng, std::chrono::milliseconds ttl) {
  const bool is_endless = ttl.count() != 0 && rng.chance(1, 8);
  const auto ms = is_endless ? endless_lease_ms : static_cast<std::uint64_t>(ttl.count());
  command<store_proto::Grant>(0, ms)
      .invalid_if(ms == 0)
      .gives<store_proto::Leases>(id_of_granted_lease)
      .from<lease_id>(
          it().grant(is_endless ? std::chrono::milliseconds::max() : ttl),
          [this](const auto& id) { lease_ = id.value_or(0); });
}

// It is no error for the caller if the lease had already ended.
void store_calls::revoke() {
  store_proto::Revoke op;
  op.set_id(lease_);
  monitor()->begin_capture();
  const future<bool> revoked = it().revoke(lease_);
  const auto sent = monitor()->end_capture();
  const std::string wanted = resources::encode_op<resources::store::machine::commands>(op);
  expect(sent.size() == 1 && sent[0]->operation == wanted, "revoke sent another operation");
  const auto inspect = [this, sent](const absl::StatusOr<bool>& got) {
    if (sent.empty()) return;
    const absl::Status how = sent[0]->reply.value_or(absl::UnknownError("")).status();
    const std::string due = how.ok() || absl::IsNotFound(how) ? as_text(how.ok()) : as_text(how);
    expect(as_text(got) == due, absl::StrCat("revoke returned ", as_text(got), ", not ", due));
  };
  wait_for<bool>(noted(revoked, beliefs().begin_revocation(name_of_lease(lease_))), inspect);
}

void store_calls::list_leases(freshness level) {
  const bool is_atomic = level ? level == consistency::atomic : !has_everything();
  const call_moment asked = beliefs().now();
  query<store_proto::ListLeases>(level)
      .gives<store_proto::Leases>([](const auto& r) { return as_text(leases_as_shown(r)); })
      .from<std::vector<lease_info>>(it().leases(level), [=, this](const auto& all) {
        if (!all.ok() || !is_atomic) return;
        std::vector<std::string> names;
        for (const lease_info& each : *all)
          names.push_back(name_of_lease(each.id));
        beliefs().check_items(names, asked, parts().client);
      });
}

}  // namespace atomix::sim
