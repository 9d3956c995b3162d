// SPDX-License-Identifier: Apache-2.0
/// \file A tenant's use of a store for which it has rules by key. Most of its ranges lie within its
/// prefix. Half of its calls go through a member's session, as those of etcd's port do.
#pragma once

#include "sim/service/operator/access/observed_session.hpp"
#include "sim/service/operator/context/standalone_client.hpp"

#include "resources/store/store.hpp"

#include <memory>
#include <string>

namespace atomix::sim {

inline constexpr const char* shared_store = "shared";

class store_tenant {
 public:
  /// `own` is the tenant's session.
  store_tenant(
      operator_context& context,
      const std::string& principal,
      std::shared_ptr<observed_session> own,
      std::size_t client);

  /// Makes one random operation.
  void act();
  /// Begins a watch and a mirror of its keys.
  void follow();
  /// Whether the watch or the mirror is still running.
  [[nodiscard]] bool follows() const;

  /// Returns the prefix of the tenant's keys.
  [[nodiscard]] const std::string& home() const { return home_; }
  [[nodiscard]] const observations& trail_at_member() const { return by_member_->trail(); }

 private:
  /// Shared with callbacks, which may outlive the tenant.
  struct progress {
    std::int64_t revision = 1;
    std::size_t under_way = 0;
  };

  const std::string home_;
  prng rng_;
  std::uint64_t values_ = 0;
  const std::shared_ptr<progress> state_ = std::make_shared<progress>();
  const std::shared_ptr<observed_session> own_;
  standalone_client member_;
  const std::shared_ptr<observed_session> by_member_;
  store_watch watch_;
  std::optional<store_mirror<>> mirror_;
};

}  // namespace atomix::sim
