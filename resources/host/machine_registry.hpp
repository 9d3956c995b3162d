// SPDX-License-Identifier: Apache-2.0
/// \file Which types of resource a replica knows: those of the catalog and those of the user.
#pragma once

#include "resources/host/machine_host.hpp"
#include "resources/host/typed_machine_host.hpp"
#include "resources/machine/machine_check.hpp"

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace atomix::resources {

/// The resource types that a replica can run.
/// A value: made at start, handed to the applier. All replicas of a cluster must know the same
/// types.
class machine_registry {
 public:
  /// Creates a machine in its initial state, inside its host.
  using factory = std::function<std::unique_ptr<machine_host>()>;

  /// Adds a user's machine under its `type_name`, replacing any machine of that name.
  template <class M>
  machine_registry& add() {
    // After a mistake nothing more is compiled, so the message stays short.
    if constexpr (check_machine<M>())
      add(std::string(M::type_name), [] { return std::make_unique<typed_machine_host<M>>(); });
    return *this;
  }
  /// Adds a type with a custom host, for tests.
  machine_registry& add(std::string type_name, factory make_one) {
    factories_.insert_or_assign(std::move(type_name), std::move(make_one));
    return *this;
  }
  /// A fresh resource of the type, or null if there is no such type.
  [[nodiscard]] std::unique_ptr<machine_host> make(std::string_view type_name) const {
    const auto found = factories_.find(type_name);
    return found == factories_.end() ? nullptr : found->second();
  }
  /// A fresh resource at an earlier version of the type, or null if there is no such type.
  [[nodiscard]] std::unique_ptr<machine_host> make(
      std::string_view type_name, type_version version) const {
    std::unique_ptr<machine_host> host = make(type_name);
    if (host != nullptr) host->begin_at(version);
    return host;
  }
  /// Whether a type of this name was added.
  [[nodiscard]] bool knows(std::string_view type_name) const {
    return factories_.find(type_name) != factories_.end();
  }
  /// The names of all added types, sorted.
  [[nodiscard]] std::vector<std::string> type_names() const {
    std::vector<std::string> names;
    names.reserve(factories_.size());
    for (const auto& [name, make_one] : factories_)
      names.push_back(name);
    return names;
  }

 private:
  std::map<std::string, factory, std::less<>> factories_;
};

/// Returns a registry of all built-in types.
[[nodiscard]] machine_registry builtin_machines();
/// Returns `machines` with built-in types that pause only where the user asks for it. For a replica
/// whose time moves only on request.
[[nodiscard]] machine_registry without_default_pauses(machine_registry machines);

}  // namespace atomix::resources
