// SPDX-License-Identifier: Apache-2.0
#include "sim/service/invariants/appended_entries.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <utility>
#include <variant>

namespace atomix::sim {

void appended_entries::stepped(
    const raft::status& now, index_t configured, const raft::input& in, const raft::effects& out) {
  node_facts& node = nodes_[now.self];
  for (const raft::entry& e : out.save.entries)
    check_configuration(node, configured, e);
  const term_t led = now.role == raft::role_name::leader ? now.state.term : term_t{};
  if (std::exchange(node.leads, led) != led) node.waiting = 0;
  if (led.is_none()) return;
  const auto commands_among = [](const auto& all) {
    return static_cast<std::size_t>(std::ranges::count_if(
        all, [](const auto& each) { return each.kind == raft::entry_kind::command; }));
  };
  if (const auto* asked = std::get_if<raft::propose>(&in))
    node.waiting += commands_among(asked->proposals);
  node.waiting -= std::min(node.waiting, commands_among(out.save.entries));
  // Commands may wait only for the end of a leadership transfer.
  if (node.waiting == 0 || !now.successor.is_none()) return;
  findings_.add(
      "accepted commands are appended",
      absl::StrCat(
          "still leads term ", led.value(), ", but has dropped ", node.waiting, " commands"),
      node.name);
}

void appended_entries::check_configuration(
    const node_facts& node, index_t configured, const raft::entry& e) {
  const bool configures = e.kind == raft::entry_kind::configuration;
  if (e.id.index < configured || configures == (e.id.index == configured)) return;
  findings_.add(
      "configurations follow the log",
      absl::Substitute(
          "uses the configuration of index $0, but the entry at index $1$2",
          configured.value(),
          e.id.index.value(),
          configures ? " is a newer one" : " is none"),
      node.name);
}

}  // namespace atomix::sim
