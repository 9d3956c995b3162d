// SPDX-License-Identifier: Apache-2.0
#include "sim/service/invariants/redundant_traffic.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <variant>

namespace atomix::sim {
namespace {

template <class Message>
bool sends(const raft::effects& out, node_id to) {
  return std::any_of(out.urgent.begin(), out.urgent.end(), [&](const raft::outbound& m) {
    return m.to == to && std::holds_alternative<Message>(m.body);
  });
}

}  // namespace

void redundant_traffic::restarted(node_id id) {
  node_facts& node = nodes_[id];
  node.leads = {};
  node.wanted = {};
  node.last_time.reset();
}

void redundant_traffic::stepped(
    const raft::status& now, const raft::input& in, const raft::effects& out) {
  node_facts& node = nodes_[now.self];
  const term_t led = now.role == raft::role_name::leader ? now.state.term : term_t{};
  if (led != node.leads) node.repeated.clear();
  node.leads = led;
  if (!led.is_none()) {
    check_repetitions(node, in, out);
    check_sizes(node, out);
  }
  if (const auto* applied = std::get_if<raft::applied>(&in)) node.wanted = applied->deadline;
  check_time(node, out);
}

void redundant_traffic::check_sizes(const node_facts& leader, const raft::effects& out) {
  for (const raft::outbound& m : out.urgent) {
    const auto* append = std::get_if<raft::append_request>(&m.body);
    if (append == nullptr || append->entries.size() < 2) continue;
    std::size_t bytes = 0;
    for (const raft::entry& e : append->entries)
      bytes += e.data.size();
    bytes -= append->entries.back().data.size();
    if (bytes <= append_bytes_max_) continue;
    findings_.add(
        "appends are bounded",
        absl::StrFormat(
            "sends %d bytes and one more entry to %s in one append, which may carry %d",
            bytes,
            nodes_[m.to].name,
            append_bytes_max_),
        leader.name);
  }
}

/// Checks that a leader repeats entries only if they may be lost. That holds for entries that were
/// in flight on a broken connection, and for those that a follower has not acknowledged since the
/// previous heartbeat although it answers. Heartbeats that reads have caused do not count.
void redundant_traffic::check_repetitions(
    node_facts& leader, const raft::input& in, const raft::effects& out) {
  if (std::holds_alternative<raft::tick>(in)) {
    std::erase_if(
        leader.repeated, [&](const auto& one) { return sends<raft::heartbeat>(out, one.first); });
  }
  if (const auto* lost = std::get_if<raft::peer_lost>(&in)) leader.repeated.erase(lost->peer);
  const auto* got = std::get_if<raft::received>(&in);
  if (got == nullptr || !std::holds_alternative<raft::heartbeat_reply>(got->body)) return;
  const bool loads = std::any_of(
      out.loads.begin(), out.loads.end(), [&](const auto& load) { return load.peer == got->from; });
  if (!loads && !sends<raft::append_request>(out, got->from)) return;
  if (++leader.repeated[got->from] < 2) return;
  findings_.add(
      "redundant appends",
      absl::Substitute(
          "sends entries to $0 again, for the second time since a heartbeat was due",
          nodes_[got->from].name),
      leader.name);
}

void redundant_traffic::check_time(node_facts& node, const raft::effects& out) {
  for (const raft::entry& e : out.save.entries) {
    const bool in_vain =
        node.wanted.is_none() || (node.last_time && *node.last_time >= node.wanted);
    if (!node.leads.is_none() && e.kind == raft::entry_kind::time && in_vain) {
      findings_.add(
          "time entries",
          absl::StrCat("index ", e.id.index.value(), " is a time entry, but no timeout needs it"),
          node.name);
    }
    node.last_time = e.time;
  }
}

}  // namespace atomix::sim
