// SPDX-License-Identifier: Apache-2.0
/// \file A machine with the classes of its earlier versions. One of them holds the state.
/// Internal: installed only because other headers need it.
#pragma once

#include "resources/host/migration_context.hpp"
#include "resources/machine/versions.hpp"

#include "raft/base/check.hpp"

#include <memory>
#include <string>
#include <utility>

namespace atomix::resources {

template <class M>
class versioned_machine {
 public:
  /// Requires: the machine is new.
  void begin_at(type_version version) {
    if constexpr (has_earlier<M>) {
      if (version > version_of<typename M::earlier>) return;
      earlier_ = std::make_unique<typename earlier_of<M>::type>();
      earlier_->begin_at(version);
    }
  }

  /// Calls `use` with the machine that holds the state.
  template <class Use>
  auto visit(const Use& use) const {  // NOLINT(modernize-use-nodiscard): it may return void
    if constexpr (has_earlier<M>) {
      if (earlier_ != nullptr) return earlier_->visit(use);
    }
    return use(*machine_);
  }

  /// Upgrades one step to `context.version()`, on the way to `in_force`.
  /// Ensures: if a migration throws, nothing has changed.
  void upgrade(commit_context& context, [[maybe_unused]] type_version in_force) {
    if constexpr (has_earlier<M>) {
      if (context.version() <= version_of<typename M::earlier>)
        return earlier_->upgrade(context, in_force);
      if (earlier_ != nullptr) {
        migration_context held{context, in_force};
        auto filled = std::make_unique<M>();
        filled->migrate(held, earlier_->newest());
        held.commit();
        machine_ = std::move(filled);
        filled_for_ = in_force;
        return earlier_.reset();
      }
    }
    if constexpr (describes_state<M> && version_of<M> != 0) reset_added_fields(context.version());
    if constexpr (hears_upgrades<M>) machine_->on_upgrade(context);
  }

  /// Whether the class that holds the state is too old for this version.
  [[nodiscard]] bool needs_migration(type_version version) const {
    return visit(
        [version]<class Running>(const Running&) { return version_of<Running> < version; });
  }

  /// The machine of the newest class. It is in its initial state while an earlier class holds the
  /// state.
  [[nodiscard]] const M& newest() const { return *machine_; }

 private:
  template <class Any>
  struct earlier_of {
    using type = std::nullptr_t;
  };
  template <has_earlier Any>
  struct earlier_of<Any> {
    using type = versioned_machine<typename Any::earlier>;
  };

  // Added fields hold whatever happened since this replica last loaded a snapshot, which differs
  // between replicas. So all load their state again, as if from a snapshot.
  void reset_added_fields(type_version version) {
    if (version <= filled_for_ || shape_of<M>(version - 1) == shape_of<M>(version)) return;
    const std::string bytes = saved(*machine_, version - 1);
    machine_ = std::make_unique<M>();
    const bool is_loaded = load_from(bytes, *machine_, version - 1);
    ATOMIX_CHECK(is_loaded, "a machine loads what it has saved");
  }

  std::unique_ptr<M> machine_ = std::make_unique<M>();
  std::unique_ptr<typename earlier_of<M>::type> earlier_;  // null: `machine_` holds the state
  type_version filled_for_ = 0;  // the version for which `migrate` filled the machine
};

}  // namespace atomix::resources
