// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/peer_hello.hpp"

#include "net/wire.pb.h"

namespace atomix::actors {
namespace {

void write_newcomer(const newcomer& n, wire::Newcomer& out) {
  for (const std::string& name : n.expected)
    out.add_expected(name);
  for (const auto& [name, uuid] : n.seen) {
    wire::Newcomer::Seen& seen = *out.add_seen();
    seen.set_name(name);
    seen.set_uuid(uuid);
  }
  out.set_joins(n.joins);
  out.set_replaces(n.replaces);
  out.set_blank(n.is_blank);
  for (const node_id caller : n.reached_by)
    out.add_reached_by(caller.value());
  out.set_log_of(n.log_of);
  out.set_kind(static_cast<std::uint32_t>(n.kind));
  out.set_reserve_at(n.reserve_at.value());
}

newcomer read_newcomer(const wire::Newcomer& in) {
  newcomer n;
  n.expected = {in.expected().begin(), in.expected().end()};
  for (const wire::Newcomer::Seen& seen : in.seen())
    n.seen[seen.name()] = seen.uuid();
  n.joins = in.joins();
  n.replaces = in.replaces();
  n.is_blank = in.blank();
  for (const std::uint64_t caller : in.reached_by())
    n.reached_by.emplace(caller);
  n.log_of = in.log_of();
  n.kind = member_kind_from(in.kind());
  n.reserve_at = index_t{in.reserve_at()};
  return n;
}

}  // namespace

void write(const peer_hello& g, wire::PeerHello& hello) {
  hello.set_from(g.id.value());
  hello.set_name(g.name);
  for (const std::string& feature : g.features)
    hello.add_features(feature);
  hello.set_uuid(g.uuid);
  hello.set_cluster_uuid(g.cluster);
  hello.set_certain(g.is_certain);
  hello.set_address(g.address);
  hello.set_configured(g.configured.value());
  hello.set_configured_term(g.configured_term.value());
  if (g.is_new) write_newcomer(*g.is_new, *hello.mutable_newcomer());
  hello.set_founding(std::string(g.founding.view()));
  hello.set_program(g.program);
  hello.set_is_stopping(g.is_stopping);
  hello.set_is_in_memory(g.is_in_memory);
  hello.set_quorum_hint(g.balance.quorum_hint);
  hello.set_backup_count(g.balance.backup_count);
}

peer_hello read_peer_hello(const wire::PeerHello& hello) {
  peer_hello g;
  g.id = node_id{hello.from()};
  g.name = hello.name();
  g.uuid = hello.uuid();
  g.cluster = hello.cluster_uuid();
  g.is_certain = hello.certain();
  g.address = hello.address();
  g.features = {hello.features().begin(), hello.features().end()};
  g.configured = index_t{hello.configured()};
  g.configured_term = term_t{hello.configured_term()};
  if (hello.has_newcomer()) g.is_new = read_newcomer(hello.newcomer());
  g.founding = shared_bytes{hello.founding()};
  g.program = hello.program();
  g.is_stopping = hello.is_stopping();
  g.balance = {hello.quorum_hint(), hello.backup_count()};
  g.is_in_memory = hello.is_in_memory();
  return g;
}

}  // namespace atomix::actors
