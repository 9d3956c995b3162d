// SPDX-License-Identifier: Apache-2.0
/// \file A host for a user's machine that checks invariants while it runs. For `experiment`.
/// Internal: installed only because other headers need it.
#pragma once

#include "actors/history/value.hpp"
#include "sim/checker/models/machine_words.hpp"

#include "resources/host/machine_registry.hpp"
#include "resources/host/typed_machine_host.hpp"
#include "resources/machine/machine.hpp"

#include "raft/base/ids.hpp"

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace atomix::testing {

/// Is called when an invariant does not hold after everything up to `index` was applied.
using claim_listener = std::function<void(const std::string& claim, index_t index)>;

/// An operation as it is written in histories, see `checker::word_of`.
struct told_operation {
  std::string f;  ///< the operation's name; empty if it is malformed
  std::string argument;
  checker::value value = {};  ///< `argument` as a value
};

/// One type of resource of an experiment.
class machine_type {
 public:
  machine_type() = default;
  machine_type(const machine_type&) = delete;
  machine_type& operator=(const machine_type&) = delete;
  virtual ~machine_type() = default;
  virtual void add_to(
      resources::machine_registry& machines, const claim_listener& broken) const = 0;
  [[nodiscard]] virtual told_operation tell(bool is_query, std::string_view operation) const = 0;
  [[nodiscard]] virtual std::string_view name() const = 0;
  [[nodiscard]] virtual resources::type_version version() const = 0;
  [[nodiscard]] virtual bool has_claims() const = 0;
};

/// An invariant of a machine.
template <class M>
struct claim_on {
  std::string claim;
  std::function<bool(const M&)> holds;
};

/// A server's machine host that also checks the invariants after each batch.
template <class M>
class checked_machine_host final : public resources::typed_machine_host<M> {
  using plain_host = resources::typed_machine_host<M>;

 public:
  checked_machine_host(std::vector<claim_on<M>> claims, claim_listener broken)
      : claims_(std::move(claims)), broken_(std::move(broken)) {}

  [[nodiscard]] resources::batch_results run(const resources::batch& work) override {
    resources::batch_results results = plain_host::run(work);
    for (const resources::task& each : work.tasks)
      if (each.kind == resources::task_kind::upgraded) in_force_ = each.version;
    // Skip the check before M's version is in force: an earlier class holds the state, or added
    // fields have no meaning yet.
    if (work.clock->empty() || in_force_ < this->own_version() || this->stayed_at()) return results;
    for (const claim_on<M>& each : claims_) {
      if (!each.holds(this->machine())) broken_(each.claim, work.clock->back().index);
    }
    return results;
  }
  void begin_at(resources::type_version version) override {
    in_force_ = version;
    plain_host::begin_at(version);
  }
  /// A dormant host wakes up as a plain one, which would not check the invariants.
  [[nodiscard]] std::shared_ptr<resources::machine_host> dormant() const override {
    return claims_.empty() ? plain_host::dormant() : nullptr;
  }

 private:
  std::vector<claim_on<M>> claims_;
  claim_listener broken_;
  resources::type_version in_force_ = resources::newest_version;
};

template <resources::replicated_machine M>
class machine_type_of final : public machine_type {
 public:
  std::vector<claim_on<M>> claims;

  void add_to(resources::machine_registry& machines, const claim_listener& broken) const override {
    machines.add(std::string(M::type_name), [checks = claims, broken] {
      return std::make_unique<checked_machine_host<M>>(checks, broken);
    });
  }

  [[nodiscard]] told_operation tell(bool is_query, std::string_view operation) const override {
    told_operation told;
    const auto tell_one = [&](const auto& message) {
      const checker::value argument = checker::value_of(message);
      told.f = checker::word_of(message);
      told.value = argument;
      if (!argument.is_nil()) told.argument = checker::to_text(argument);
    };
    static_cast<void>(
        is_query ? resources::decode_op(resources::queries_of<M>{}, operation, tell_one)
                 : resources::decode_op(typename M::commands{}, operation, tell_one));
    return told;
  }
  [[nodiscard]] std::string_view name() const override { return M::type_name; }
  [[nodiscard]] resources::type_version version() const override {
    return resources::version_of<M>;
  }
  [[nodiscard]] bool has_claims() const override { return !claims.empty(); }
};

}  // namespace atomix::testing
