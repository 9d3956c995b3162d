// SPDX-License-Identifier: Apache-2.0
/// \file The operator's ordinary work: transfers of leadership, removals and replacements.
#pragma once

#include "sim/service/operator/requests/admin_client.hpp"

#include <functional>
#include <memory>

namespace atomix::sim {

class member_changes {
 public:
  member_changes(operator_context& context, admin_client& admin)
      : context_(context), admin_(admin) {}

  // Faults. Each begins at once, or not at all if the cluster is not ready for it.
  void transfer_leadership(const fault& f);
  void remove_members(const fault& f);
  void replace_member(const fault& f);

  /// Removes a replica from the cluster. Like `atomix member remove`, it asks the next leader if
  /// the outcome is not known. `done` gets the last answer. The replica joins again `away` after
  /// its removal.
  /// Requires: there is a leader.
  void remove(
      std::size_t replica, sim_duration away, std::function<void(const absl::Status&)> done);
  /// Ends the replica. At its next start it has another name, and replaces the member that it was.
  /// Returns false if the cluster is not ready for that.
  [[nodiscard]] bool replace(std::size_t replica, ending how);

  /// If all replicas are healed, they must become the voters of the cluster. Lets the world run.
  void await_members();

 private:
  struct removal {
    std::size_t replica = 0;
    sim_time until = 0;  // the request is not repeated after this time
    std::function<void(const absl::Status&)> done;
    bool may_have_begun = false;  // an earlier request may have begun the removal
  };

  void transfer_once(const fault& f, prng rng);
  void ask_leader(const std::shared_ptr<removal>& r);
  void on_answer(const std::shared_ptr<removal>& r, const absl::Status& answer);
  void remove_by_fault(const fault& f, std::size_t replica);
  [[nodiscard]] bool are_replicas_the_voters() const;

  operator_context& context_;
  admin_client& admin_;
};

}  // namespace atomix::sim
