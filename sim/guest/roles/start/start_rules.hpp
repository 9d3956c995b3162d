// SPDX-License-Identifier: Apache-2.0
/// \file Decides when the command of a node starts: after the roles that it depends on, and again
/// after an exit only if its restart policy says so.
#pragma once

#include "sim/guest/roles/verdicts/guest_judge.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace atomix::guest {

class start_rules {
 public:
  enum class fate : std::uint8_t { restarts, completed, stays_down };
  struct dependency {
    std::size_t node = 0;
    std::string condition;
  };

  explicit start_rules(const guest_judge::subject& of);

  /// Returns what the node's first start still waits for.
  [[nodiscard]] std::optional<dependency> awaited() const;
  [[nodiscard]] bool may_start() const { return !own_.has_completed && !awaited(); }
  /// The command has exited by itself, with this status of `wait`.
  [[nodiscard]] fate on_exit(int status);

 private:
  /// What lasts through all lives of a node.
  struct record {
    bool has_completed = false;
    std::size_t failures = 0;
  };
  using records = std::map<std::size_t, record>;
  struct awaited_jobs {
    std::set<std::string> roles;
  };

  [[nodiscard]] bool is_server() const;
  [[nodiscard]] bool has_started(std::size_t node) const {
    return of_.link.stage.shared<guest_endings>()[node].first_start.has_value();
  }

  guest_judge::subject of_;
  record& own_ = of_.link.stage.shared<records>()[of_.link.node];
};

}  // namespace atomix::guest
