// SPDX-License-Identifier: Apache-2.0
/// \file Compares the states of nodes that have applied the same entries, and says where they
/// differ. Nodes reach an index at different times, so the first one leaves a copy of what changed.
#pragma once

#include "actors/rules/core_observer.hpp"

#include "resources/host/machine_registry.hpp"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace atomix::sim {

class equal_states {
 public:
  struct witness {
    std::string name;
    index_t snapshot;  ///< the last snapshot that its process has loaded; none: no snapshot
  };
  using resource_list = std::vector<actors::applied_resource>;

  /// Sets the types of all programs that the nodes run. They must outlive this object.
  void know_machines(std::vector<const resources::machine_registry*> all) {
    programs_ = std::move(all);
  }

  /// How the state differs from that of the first node at this index; empty if it does not.
  [[nodiscard]] std::string compare(
      witness who, const actors::applied_state& now, const resource_list& all);
  /// The state at each index, as the first node to reach it had it.
  [[nodiscard]] const std::map<index_t, actors::applied_state>& states() const { return states_; }

 private:
  using hash_shares = std::vector<std::pair<std::uint64_t, std::uint64_t>>;  // by resource number
  struct first_report {
    witness by;
    std::shared_ptr<const hash_shares> shares;
  };

  void keep_copies(const resource_list& all);
  void keep_copy(const actors::applied_resource& r);
  /// Loads the saved copy of a resource. Returns null if it is gone, or never existed.
  [[nodiscard]] std::unique_ptr<resources::machine_host> load_copy(
      const actors::applied_resource& like, std::uint64_t share) const;
  [[nodiscard]] std::string differing_field(
      const actors::applied_resource& own, std::uint64_t other_share) const;
  [[nodiscard]] std::string differing_resource(
      const resource_list& all, const hash_shares& others, const std::string& other) const;

  std::vector<const resources::machine_registry*> programs_;
  std::map<index_t, actors::applied_state> states_;
  std::map<index_t, first_report> first_reports_;
  std::shared_ptr<const hash_shares> last_shares_;
  std::uint64_t last_hash_ = 0;                  // the sum of the last shares
  std::map<std::uint64_t, std::string> copies_;  // by share
  std::deque<std::uint64_t> copied_;             // the keys of `copies_`, the oldest first
  std::size_t copied_bytes_ = 0;
  std::set<std::uint64_t> not_copied_;  // resources that are too large, or cannot be saved
};

}  // namespace atomix::sim
