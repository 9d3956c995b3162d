// SPDX-License-Identifier: Apache-2.0
/// \file Which resources a replica has, and which sessions have used them. Replicated state; pure,
/// owned by the applier.
#pragma once

#include "resources/state/large_map.hpp"
#include "resources/state/state.hpp"

#include "raft/base/ids.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>

namespace atomix::resources {

/// Counts resources from 1 in the order of their creation: the order of their results within one
/// entry of the log. A name that is deleted and used again gets a new number.
using resource_number = std::uint64_t;

class directory {
 public:
  struct entry {
    std::string name;
    std::string type;
    std::set<session_id> users;  ///< live sessions only
    auto state() { return std::tie(name, type, users); }
  };

  /// Requires: there is none of that name.
  resource_number add(const std::string& name, const std::string& type);
  /// Requires: it exists.
  void remove(resource_number number);
  /// Records a command of `session`. Requires: the resource exists.
  void note_use(resource_number number, session_id session);
  /// Forgets the session. Returns the resources that it used.
  std::set<resource_number> end_session(session_id session);

  [[nodiscard]] std::optional<resource_number> find(std::string_view name) const;
  [[nodiscard]] bool has(resource_number number) const { return entries_.contains(number); }
  [[nodiscard]] const entry& at(resource_number number) const { return entries_.at(number); }
  [[nodiscard]] std::size_t size() const { return entries_.size(); }
  /// Sessions that have used anything.
  [[nodiscard]] std::size_t users() const { return used_.size(); }
  /// By name.
  [[nodiscard]] const std::map<std::string, resource_number, std::less<>>& names() const {
    return names_;
  }

  auto state() { return std::tie(made_, entries_); }
  void on_loaded();

 private:
  resource_number made_ = 0;  // the last one
  large_map<resource_number, entry> entries_;
  // The same, by name and by session.
  std::map<std::string, resource_number, std::less<>> names_;
  std::map<session_id, std::set<resource_number>> used_;
};

}  // namespace atomix::resources
