// SPDX-License-Identifier: Apache-2.0
#include "sim/world/plans/plan_names.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>

namespace atomix::sim {
namespace {

constexpr std::string_view tag_prefix = "tag:";

// Returns the names of users' nodes. The role "server" gives "server", "servers", "any-server",
// "each-server", "server1", and so on.
std::vector<plan_target> names_of_nodes(const plan_world& w) {
  using pick = plan_target::pick;
  std::vector<plan_target> all;
  for (std::size_t first = 0; first < w.nodes.size();) {
    const std::string role = spelled(w.nodes[first].role);
    const auto count = static_cast<std::size_t>(
        std::ranges::count(w.nodes, w.nodes[first].role, &user_node::role));
    const auto add = [&](std::string name, pick which, std::size_t number) {
      all.push_back({std::move(name), plan_target::among::nodes, which, number, first, count});
    };
    if (w.nodes[first].name != w.nodes[first].role) add(role, pick::all, 0);
    if (!w.has_cluster || (role != "server" && role != "client")) add(role + "s", pick::all, 0);
    add("any-" + role, pick::any, 0);
    add("each-" + role, pick::each, 0);
    for (std::size_t i = 0; i < count; ++i)
      add(spelled(w.nodes[first + i].name), pick::one, i);
    first += count;
  }
  return all;
}

std::string known_names(const plan_world& w) {
  std::string text;
  for (const plan_target& each : names_of_nodes(w))
    absl::StrAppend(&text, each.name, ", ");
  if (w.has_cluster) {
    text +=
        "n1 to n9, c1 to c9, follower1 to follower8, leader, follower, followers, any, each, "
        "servers, any-client, each-client, clients";
  }
  return w.has_tags() ? text + (w.has_cluster ? ", " : "") + "and tags" : text;
}

// Whether `name` looks like a node's, such as "server7" where there are only three.
bool is_like_a_node(const std::string& name, const plan_world& w) {
  const std::string stem = name.substr(0, name.find_last_not_of("0123456789") + 1);
  return std::ranges::any_of(w.nodes, [&](const user_node& n) { return spelled(n.role) == stem; });
}

bool resolve_name(plan_target& t, const plan_world& w) {
  using among = plan_target::among;
  const std::vector<plan_target> own = names_of_nodes(w);
  if (const auto found = std::ranges::find(own, t.name, &plan_target::name); found != own.end()) {
    t = *found;
    return true;
  }
  if (t.hosts != among::unknown && w.has_cluster) return true;
  const bool may_be_tag = t.hosts == among::unknown || t.name == "leader" || t.name == "follower";
  if (!may_be_tag || !w.has_tags() || is_like_a_node(t.name, w)) return false;
  const std::size_t prefix = t.name.starts_with(tag_prefix) ? tag_prefix.size() : 0;
  t = {t.name.substr(prefix), among::tagged, plan_target::pick::all};
  return !t.name.empty();
}

}  // namespace

absl::Status resolve_names(plan_file& file, const plan_world& w) {
  const auto stays_unknown = [&w](auto& target) {
    return !resolve_name(target, w);
  };
  for (plan_step& step : file.steps) {
    if (!step.when.empty() && !w.has_tags())
      return plan_error(file.path, step.line, "'when' needs an experiment whose nodes have tags");
    if (step.when.starts_with(tag_prefix)) step.when.erase(0, tag_prefix.size());
    for (auto& list : step.lists) {
      const auto wrong = std::ranges::find_if(list, stays_unknown);
      if (wrong == list.end()) continue;
      const std::string said =
          "nobody is called '" + wrong->name + "'; there are " + known_names(w);
      return plan_error(file.path, std::max(wrong->line, step.line), said);
    }
  }
  return absl::OkStatus();
}

}  // namespace atomix::sim
