// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/roles/network/guest_network.hpp"

#include "sim/guest/roles/start/node_setup.hpp"
#include "sim/world/nodes/name_outages.hpp"
#include "sim/world/recording/recorder.hpp"
#include "sim/world/recording/user_messages.hpp"

#include "raft/base/crc32c.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <functional>
#include <optional>
#include <utility>

namespace atomix::guest {

namespace {

using sim::message_fate;

constexpr std::uint64_t no_arrow = ~std::uint64_t{0};

// Returns nothing for a packet that only acknowledges.
std::string words_of(const packet& p) {
  const std::string ports = absl::StrCat(p.from.port, " to ", p.to.port);
  switch (p.kind) {
    case packet_kind::connect:
      return "connect " + ports;
    case packet_kind::accept:
      return "accept " + ports;
    case packet_kind::reset:
      return "reset " + ports;
    case packet_kind::datagram:
      return "udp " + ports;
    case packet_kind::unreachable:
      return "unreachable " + ports;
    case packet_kind::data:
      break;
  }
  return p.is_last ? "close " + ports : p.bytes.empty() ? "" : ports;
}

std::vector<sim::host_id> hosts_in_order(
    const std::vector<sim::user_node>& nodes, const sim::links& links) {
  std::vector<sim::host_id> all;
  all.reserve(nodes.size());
  for (const sim::user_node& each : nodes)
    all.push_back(links.find(each.name));
  for (sim::host_id other = 0; other < all.front(); ++other)
    all.push_back(other);
  return all;
}

address_book book_of(
    const std::vector<sim::user_node>& nodes,
    const std::vector<sim::host_id>& hosts,
    const sim::links& links) {
  std::vector<named_host> all = names_of(nodes);
  for (std::size_t i = nodes.size(); i < hosts.size(); ++i)
    all.push_back({links.name_of(hosts[i])});
  return address_book{std::move(all)};
}

}  // namespace

guest_network& guest_network::of(const sim::guest_link& link) {
  auto& shared = link.stage.shared<std::optional<guest_network>>();
  return shared ? *shared : shared.emplace(link.parts, link.stage);
}

guest_network::guest::guest(guest_network& all, std::size_t node)
    : stack(node, all.book_, std::bind_front(&guest_network::send, &all, node)),
      names(stack, std::bind_front(&guest_network::fate_of_lookup, &all, node)) {}

guest_network::guest_network(const sim::process_parts& parts, sim::guest_stage& stage)
    : world_(parts.world),
      network_(parts.network),
      links_(network_.paths()),
      stage_(stage),
      hosts_(hosts_in_order(stage.nodes(), links_)),
      book_(book_of(stage.nodes(), hosts_, links_)) {
  const std::vector<sim::user_node>& nodes = stage.nodes();
  for (std::size_t i = 0; i < nodes.size(); ++i)
    if (nodes[i].has_command) guests_.try_emplace(i, *this, i);
  network_.open_half_also(std::bind_front(&guest_network::open_half, this));
  tick();
}

void guest_network::tick() {
  constexpr moment period = 20 * millisecond;
  for (auto& [node, each] : guests_)
    each.stack.pass_time(period);
  world_.after(period, sim::process_id{}, [this] { tick(); });
}

lookup_fate guest_network::fate_of_lookup(std::size_t node) {
  if (stage_.calm_since()) return lookup_fate::answered;
  const auto* const met = stage_.shared<sim::name_outages>().meet(hosts_[node]);
  if (met == nullptr) return lookup_fate::answered;
  return met->is_silent ? lookup_fate::ignored : lookup_fate::failed;
}

// One packet of eight is cut in two, so that readers get parts of writes.
void guest_network::send(std::size_t node, const packet& leaving) {
  const std::optional<std::size_t> to = book_.host_of(leaving.to.ip);
  if (!to || book_.host_of(leaving.from.ip) != node) return;
  if (!guests_.contains(*to)) {
    if (const packet_sink& gateway = guests_.at(node).gateway) gateway(leaving);
    return;
  }
  prng rng = links_.noise(hosts_[node], hosts_[*to]);
  if (leaving.kind != packet_kind::data || leaving.bytes.size() < 2 || links_.calm()
      || !rng.chance(1, 8))
    return carry(leaving, rng);
  packet first = leaving;
  packet rest = leaving;
  first.bytes.resize(rng.between(1, leaving.bytes.size() - 1));
  first.is_last = false;
  rest.bytes.erase(0, first.bytes.size());
  rest.offset = first.end();
  carry(first, rng);
  carry(rest, rng);
}

// Guests never get altered bytes. A checksum drops a datagram, and a connection breaks.
void guest_network::carry(const packet& leaving, prng& rng) {
  constexpr std::uint64_t all_ppm = 1'000'000;
  const sim::host_id from = host_of(leaving.from);
  const sim::host_id to = host_of(leaving.to);
  const sim::sim_time now = world_.now_for_actor();
  sim::link_counts& counts = links_.counts(from, to);
  if (!links_.passes(from, to)) {
    ++counts.swallowed;
    return sim::record_fate(world_, draw(leaving, now), message_fate::swallowed);
  }
  ++counts.carried;
  const auto is_harmed = [&](std::uint32_t ppm) {
    const bool is_hit = ppm != 0 && rng.chance(ppm, all_ppm);
    counts.harmed += is_hit ? 1 : 0;
    return is_hit;
  };
  const sim::link_quality& quality = links_.quality(from, to);
  sim::sim_duration delay = links_.delay(from, to, rng);
  if (is_harmed(quality.corrupt_ppm)) {
    sim::record_fate(world_, draw(leaving, now), message_fate::corrupted);
    const packet reset{packet_kind::reset, leaving.from, leaving.to, leaving.connection};
    if (leaving.kind == packet_kind::data) post(reset, now + delay, message_fate::arrived);
    return;
  }
  if (is_harmed(quality.lost_ppm))
    return sim::record_fate(world_, draw(leaving, now), message_fate::lost);
  if (is_harmed(quality.reordered_ppm)) delay <<= rng.between(1, 6);
  sim::sim_time at = now + delay;
  if (leaving.kind != packet_kind::datagram && !links_.is_worsened(from, to)) {
    sim::sim_time& last =
        guests_.at(position_of(leaving.from)).last_arrival[position_of(leaving.to)];
    at = last = std::max(last, at);
  }
  post(leaving, at, message_fate::arrived);
  if (is_harmed(quality.repeated_ppm))
    post(leaving, now + (delay << rng.between(1, 4)), message_fate::repeated);
}

// The event belongs to no process: the kernel of a paused node still answers.
void guest_network::post(const packet& leaving, sim::sim_time at, message_fate fate) {
  world_.at(at, sim::process_id{}, [this, leaving, arrow = draw(leaving, at), fate] {
    arrive(leaving, arrow, fate);
  });
}

void guest_network::arrive(const packet& arrived, std::uint64_t arrow, message_fate fate) {
  const sim::host_id from = host_of(arrived.from);
  const sim::host_id to = host_of(arrived.to);
  if (!links_.passes(to, to))
    return sim::record_fate(world_, arrow, message_fate::swallowed);  // it has no power
  sim::record_fate(world_, arrow, fate);
  if (arrived.kind != packet_kind::data || arrived.end() > arrived.offset) {
    world_.note(sim::trace_kind::frames, {}, crc32c(arrived.bytes), [&] {
      const std::string bytes =
          arrived.bytes.empty() ? "" : ": " + sim::user_message_words(arrived.bytes, {});
      return absl::StrCat(
          links_.name_of(from), " -> ", links_.name_of(to), " ", words_of(arrived), bytes);
    });
  }
  if (!stack_of(position_of(arrived.to)).receive(arrived)
      && half_open_.contains(arrived.connection))
    network_.count_half_open_met();
}

// `which` picks the end that is lost, bit by bit.
std::size_t guest_network::open_half(sim::host_id host, std::uint64_t which) {
  std::size_t broken = 0;
  for (auto& [node, each] : guests_) {
    each.stack.forget_connections([&, own = node](std::size_t other, std::uint64_t id) {
      if (!guests_.contains(other) || (hosts_[own] != host && hosts_[other] != host)) return false;
      const bool is_lost = ((which >> (id % 6) & 1U) != 0) == (own < other);
      broken += is_lost && half_open_.insert(id).second ? 1U : 0U;
      return is_lost;
    });
  }
  return broken;
}

std::uint64_t guest_network::draw(const packet& leaving, sim::sim_time at) {
  sim::recorder* const record = world_.recording();
  if (record == nullptr) return no_arrow;
  std::string words = words_of(leaving);
  if (words.empty()) return no_arrow;
  return record->sent_packet(
      host_of(leaving.from), host_of(leaving.to), at, std::move(words), leaving.bytes);
}

}  // namespace atomix::guest
