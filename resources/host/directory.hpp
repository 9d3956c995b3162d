// SPDX-License-Identifier: Apache-2.0
/// \file Which resources a replica has, and which sessions have used them. Replicated state; pure,
/// owned by the applier. A replica may have millions of resources, so the containers are compact.
/// Internal: installed only because other headers need it.
#pragma once

#include "resources/state/large_map.hpp"
#include "resources/state/state.hpp"

#include "raft/base/ids.hpp"

#include <absl/container/btree_map.h>
#include <absl/container/btree_set.h>

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace atomix::resources {

/// Counts resources from 1 in the order of their creation: the order of their results within one
/// entry of the log. A name that is deleted and used again gets a new number.
using resource_number = std::uint64_t;

class directory {
 public:
  struct entry {
    std::string name;
    std::string type;
    /// Live sessions, ascending; preceded by none if the resource is provisional.
    std::vector<session_id> users;
    /// Whether the resource was created for a session that may only read. Such a resource claims
    /// neither the name nor a type, and is removed with its last user.
    [[nodiscard]] bool is_provisional() const { return !users.empty() && users.front().is_none(); }
    auto state() { return std::tie(name, type, users); }
  };

  using by_name = absl::btree_map<std::string_view, resource_number>;

  directory() = default;
  directory(const directory& other) : made_(other.made_), entries_(other.entries_) { on_loaded(); }
  directory(directory&&) = default;
  directory& operator=(const directory&) = delete;
  directory& operator=(directory&&) = default;
  ~directory() = default;

  /// Requires: no resource has that name.
  resource_number add(const std::string& name, const std::string& type);
  /// Requires: the resource exists.
  void remove(resource_number number);
  /// Records a command of `session`. Requires: the resource exists.
  void note_use(resource_number number, session_id session);
  /// Requires: the resource exists.
  void set_provisional(resource_number number, bool is_so);
  /// Forgets the session. Returns the resources that it used, in order.
  std::vector<resource_number> end_session(session_id session);

  [[nodiscard]] std::optional<resource_number> find(std::string_view name) const;
  [[nodiscard]] bool has(resource_number number) const { return entries_.contains(number); }
  [[nodiscard]] const entry& at(resource_number number) const { return entries_.at(number); }
  [[nodiscard]] std::size_t size() const { return entries_.size(); }
  /// The number of sessions that have used any resource.
  [[nodiscard]] std::size_t users() const { return used_.size() - used_.count(session_id{}); }
  /// The resources that each session has used. Provisional ones are also listed under none.
  [[nodiscard]] const auto& used() const { return used_; }
  [[nodiscard]] bool has_provisional() const {
    return !used_.empty() && used_.begin()->first.is_none() && !used_.begin()->second.empty();
  }
  [[nodiscard]] const by_name& names() const { return names_; }

  auto state() { return std::tie(made_, entries_); }
  void on_loaded();

 private:
  resource_number made_ = 0;  // the number of the last resource created
  large_map<resource_number, entry> entries_;
  // Indexes of `entries_`, by name and by session.
  by_name names_;  // the keys point into `entries_`
  std::map<session_id, absl::btree_set<resource_number>> used_;
};

}  // namespace atomix::resources
