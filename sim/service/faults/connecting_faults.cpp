// SPDX-License-Identifier: Apache-2.0
// Faults of bandwidth, handshakes, the DNS and distance.
#include "sim/service/faults/cluster_faults.hpp"
#include "sim/world/plans/fault_details.hpp"

#include <absl/strings/str_cat.h>

#include <cstdint>
#include <set>
#include <string>

namespace atomix::sim {

void cluster_faults::hinder_connecting(const fault& f) {
  if (f.kind == fault_kind::thin_link) thin_links(f);
  if (f.kind == fault_kind::slow_handshakes) slow_handshakes(f);
  if (f.kind == fault_kind::stale_dns) swap_addresses(f);
  if (f.kind == fault_kind::dns_outage) silence_dns(f);
  if (f.kind == fault_kind::long_link) lengthen_links(f);
  if (f.kind == fault_kind::followers_only) hide_leader(f);
  if (f.kind == fault_kind::lost_relay) change_relay(f);
  if (f.kind == fault_kind::slow_processors) slow_processors(f);
  if (f.kind == fault_kind::wrong_clock) set_wrong_clock(f);
}

// The round trip is from 370 ms to a second.
void cluster_faults::lengthen_links(const fault& f) {
  if (cluster_.clients() == 0) return;
  link_quality far = network_.paths().normal();
  far.base = (185 + 5 * (f.detail % 64)) * millisecond;
  change_links(f, pairs_around(host_of_client(f), hosts()), far);
}

void cluster_faults::hide_leader(const fault& f) {
  const std::size_t count = cluster_.replicas();
  if (cluster_.clients() == 0 || count < 2) return;
  const std::size_t reached = (cluster_.leader().value_or(0) + 1 + f.detail % (count - 1)) % count;
  host_pairs cut;
  for (std::size_t i = 0; i < count; ++i) {
    if (i == reached) continue;
    cut.emplace_back(host_of_client(f), cluster_.host_of_replica(i));
    cut.emplace_back(cluster_.host_of_replica(i), host_of_client(f));
  }
  partition(f, cut);
}

void cluster_faults::change_relay(const fault& f) {
  const fault first = f.with_duration(f.duration / 2);
  hide_leader(first);
  fault next = first;
  ++next.detail;
  schedule(first.duration, [this, next] { hide_leader(next); });
}

void cluster_faults::slow_processors(const fault& f) {
  const sim_duration step = (100 + 5 * (f.detail % 64)) * microsecond;
  describe(
      to_string(f.kind),
      f.duration,
      {{}, absl::StrCat("each step takes ", step / microsecond, " microseconds")});
  world_.set_step_time(step);
  undo_later(f, [] { return true; }, [this] { world_.set_step_time(cluster_.options().step); });
}

// The error is from a minute to a month, and three of four clocks are ahead.
void cluster_faults::set_wrong_clock(const fault& f) {
  const std::size_t replica = f.detail % 2 == 0 ? cluster_.leader().value_or(0) : replica_of(f);
  const std::int64_t minutes =
      (f.target % 4 == 0 ? -1 : 1) * (std::int64_t{1} << (f.detail / 4 % 16));
  describe(f, replica, absl::StrCat("has a clock that is wrong by ", minutes, " minutes"));
  cluster_.set_clock_error(replica, minutes * 60'000);
  undo_later(f, [] { return true; }, [this, replica] { cluster_.set_clock_error(replica, 0); });
}

void cluster_faults::thin_links(const fault& f) {
  if (cluster_.clients() == 0) return;
  link_quality thin = network_.paths().normal();
  thin.bytes_per_second = bytes_per_second_of(f);
  thin.thin_until = world_.now() + f.duration;
  change_links(f, pairs_around(host_of_client(f), hosts()), thin);
}

void cluster_faults::set_handshake_cost(sim_duration each) {
  for (std::size_t i = 0; i < cluster_.replicas(); ++i)
    network_.greetings().set_cost(cluster_.host_of_replica(i), each);
}

// Hosts are numbered: first the replicas, then the clients.
void cluster_faults::reset_connections_to(std::size_t replica, host_id first_dialler) {
  for (host_id from = first_dialler; from < cluster_.replicas() + cluster_.clients(); ++from)
    network_.reset_connections(from, cluster_.host_of_replica(replica));
}

void cluster_faults::slow_handshakes(const fault& f) {
  const std::uint64_t each_ms = handshake_time_of(f) / millisecond;
  describe(
      to_string(f.kind), f.duration, {{}, absl::StrCat("each handshake takes ", each_ms, " ms")});
  set_handshake_cost(each_ms * millisecond);
  for (std::size_t i = 0; i < cluster_.replicas(); ++i)
    reset_connections_to(i, cluster_.replicas());
  undo_later(f, has_changed(network_.greetings().count()), [this] { set_handshake_cost(0); });
}

// Swaps the replicas' addresses, as when all pods restart and each gets another one's address.
void cluster_faults::swap_addresses(const fault& f) {
  const std::size_t count = cluster_.replicas();
  if (count < 2) return;
  describe(to_string(f.kind), f.duration, {{}, "each replica's name leads to another replica"});
  const std::size_t shift = 1 + f.detail % (count - 1);
  const links& paths = network_.paths();
  for (std::size_t i = 0; i < count; ++i) {
    network_.names().mislead(
        paths.name_of(cluster_.host_of_replica(i)),
        paths.name_of(cluster_.host_of_replica((i + shift) % count)));
    reset_connections_to(i, 0);
  }
  undo_later(
      f, has_changed(network_.counts().dials_misled), [this] { network_.names().update_all(); });
}

void cluster_faults::silence_dns(const fault& f) {
  if (cluster_.replicas() == 0) return;
  describe(to_string(f.kind), f.duration, {{}, "no name server answers for the replicas"});
  std::set<std::string> names;
  for (std::size_t i = 0; i < cluster_.replicas(); ++i)
    names.insert(network_.paths().name_of(cluster_.host_of_replica(i)));
  network_.names().set_outage(std::move(names));
  reset_connections_to(replica_of(f), 0);
  undo_later(f, has_changed(network_.counts().lookups_failed), [this] {
    network_.names().set_outage({});
  });
}

}  // namespace atomix::sim
