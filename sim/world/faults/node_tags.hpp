// SPDX-License-Identifier: Apache-2.0
/// \file Which of the users' hosts has which tags now: see `context::tag`.
#pragma once

#include "sim/world/plans/fault_plan.hpp"
#include "sim/world/plans/plan_file.hpp"
#include "sim/world/plans/run_hosts.hpp"

#include <bit>
#include <functional>
#include <map>
#include <string>

namespace atomix::sim {

/// Tags are compared as plans spell them.
class node_tags {
 public:
  /// `listener` is called for each host that gets a tag, in the step of its program.
  void listen(std::function<void(host_id, const std::string& tag)> listener) {
    listener_ = std::move(listener);
  }

  void set(host_id host, const std::string& name, bool is_set) {
    const std::string tag = spelled(name);
    std::uint64_t& hosts = holders_[tag];
    hosts = is_set ? hosts | bit_of(host) : hosts & ~bit_of(host);
    if (!is_set) return;
    set_at_[host] = ++count_;
    if (listener_) listener_(host, tag);
  }
  void clear(host_id host) {
    for (auto& [tag, hosts] : holders_)
      hosts &= ~bit_of(host);
  }

  /// The hosts of `group` that have the tag; all of them if it is empty. See `fault_tags::any`.
  [[nodiscard]] std::uint64_t holders(std::uint64_t group, const std::string& tag) const {
    if (tag == fault_tags::any) return with_rarest_tag(group);
    const auto found = holders_.find(tag);
    return tag.empty() ? group : found == holders_.end() ? 0 : group & found->second;
  }
  /// The tags of the host, separated by commas.
  [[nodiscard]] std::string text_of(host_id host) const {
    std::string text;
    for (const auto& [tag, hosts] : holders_)
      if ((hosts & bit_of(host)) != 0) text += (text.empty() ? "" : ", ") + tag;
    return text;
  }

 private:
  // Returns the host of `group` with the rarest tag; among equals, the one that got a tag last.
  [[nodiscard]] std::uint64_t with_rarest_tag(std::uint64_t group) const {
    std::map<std::pair<int, std::uint64_t>, host_id> ranked;
    for (const auto& [tag, hosts] : holders_) {
      for (const host_id host : hosts_in(hosts & group))
        ranked[{std::popcount(hosts & group), ~set_at_.at(host)}] = host;
    }
    return ranked.empty() ? 0 : bit_of(ranked.begin()->second);
  }

  std::map<std::string, std::uint64_t> holders_;
  std::map<host_id, std::uint64_t> set_at_;  // `count_` when it last got a tag
  std::uint64_t count_ = 0;
  std::function<void(host_id, const std::string&)> listener_;
};

}  // namespace atomix::sim
