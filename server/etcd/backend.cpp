// SPDX-License-Identifier: Apache-2.0
#include "server/etcd/backend.hpp"

#include "raft/base/check.hpp"

namespace atomix::server::etcd {

// FNV-1a.
std::uint64_t id_of(const std::string& name) {
  std::uint64_t hash = 0xcbf29ce484222325;
  for (const char each : name)
    hash = (hash ^ static_cast<unsigned char>(each)) * 0x100000001b3;
  return name.empty() ? 0 : hash;
}

backend::backend(cluster_access cluster, member_identity self, const service_limits& limits)
    : cluster_(std::move(cluster)), self_(std::move(self)), limits_(limits) {
  ATOMIX_CHECK(cluster_.in_background != nullptr, "the port can check passwords");
}

const backend::entry& backend::entry_for(
    traffic kind, const std::optional<std::string>& principal) {
  const std::pair key{kind, principal};
  if (const auto known = stores_.find(key); known != stores_.end()) return known->second;
  const std::shared_ptr<invoker> session = cluster_.session(kind, principal);
  const remote made{session, store_name};
  const bool is_for_streams = kind == traffic::watches || kind == traffic::renewals;
  return stores_.try_emplace(key, session, is_for_streams ? made.patient() : made).first->second;
}

void backend::send_write(call& c, std::string operation, completion done) {
  using resources::store::operations;
  static const std::string nothing = resources::encode_op<operations::commands>(kv::Renew{});
  entry_for(traffic::writes, c.principal())
      .first->withdrawable_command(
          {store_name, std::string{operations::type_name}},
          std::move(operation),
          std::move(done),
          {end_of{c.weak_from_this()}, nothing});
}

applied_writes& backend::applied() {
  if (applied_ != nullptr) return *applied_;
  const auto has_data = [members = cluster_.members, name = self_.name] {
    return std::ranges::any_of(members(), [&name](const cluster_member& each) {
      return each.name == name && each.kind != member_kind::reserve;
    });
  };
  applied_ = std::make_shared<applied_writes>(
      store(traffic::writes).patient(), applied_writes::member{has_data, cluster_.has_applied});
  return *applied_;
}

void backend::fill(kv::Header& header, std::int64_t revision) {
  reported_ = std::max(reported_, revision);
  header.set_cluster_id(cluster_id_);
  header.set_member_id(member_id_);
  header.set_revision(revision);
  header.set_raft_term(cluster_.leader().term);
}

}  // namespace atomix::server::etcd
