// SPDX-License-Identifier: Apache-2.0
/// \file A machine of the user's whose state is looked at while it runs. For `experiment`.
#pragma once

#include "sim/checker/history/value.hpp"
#include "sim/checker/models/machine_words.hpp"

#include "resources/host/machine_registry.hpp"
#include "resources/machine/machine.hpp"

#include "raft/base/ids.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace atomix::testing {

/// Hears of a claim that does not hold after everything up to `index` was applied.
using claim_listener = std::function<void(const std::string& claim, index_t index)>;

/// An operation as histories tell it, see `checker::word_of`.
struct told_operation {
  std::string f;  ///< empty: it is malformed
  std::string argument;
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

/// What must hold of a machine, whatever happened.
template <class M>
struct claim_on {
  std::string claim;
  std::function<bool(const M&)> holds;
};

template <class M>
class checked_machine_host final : public resources::machine_host {
 public:
  checked_machine_host(std::vector<claim_on<M>> claims, claim_listener broken)
      : claims_(std::move(claims)), broken_(std::move(broken)) {}

  [[nodiscard]] std::string_view type_name() const override { return host_.type_name(); }
  [[nodiscard]] resources::batch_results run(const resources::batch& work) override {
    resources::batch_results results = host_.run(work);
    for (const resources::task& each : work.tasks)
      if (each.kind == resources::task_kind::upgraded) in_force_ = each.version;
    // Before its own version, an earlier class holds the state, or added fields have no meaning.
    if (work.clock->empty() || in_force_ < own_version() || stayed_at()) return results;
    for (const claim_on<M>& each : claims_) {
      if (!each.holds(host_.machine())) broken_(each.claim, work.clock->back().index);
    }
    return results;
  }
  [[nodiscard]] resources::query_result query(
      session_id session, log_time now, std::string_view operation) const override {
    return host_.query(session, now, operation);
  }
  [[nodiscard]] resources::query_result query_again(
      session_id session,
      log_time now,
      std::string_view operation,
      std::optional<std::uint64_t> first_touch) const override {
    return host_.query_again(session, now, operation, first_touch);
  }
  [[nodiscard]] bool follows_restores() const override { return host_.follows_restores(); }
  [[nodiscard]] bool hears_time_of_day() const override { return host_.hears_time_of_day(); }
  [[nodiscard]] std::optional<std::uint64_t> awaited_time_of_day() const override {
    return host_.awaited_time_of_day();
  }
  [[nodiscard]] bool undoes(std::string_view operation) const override {
    return host_.undoes(operation);
  }
  [[nodiscard]] std::uint64_t state_hash() const override { return host_.state_hash(); }
  void walk_slice(resources::state_slice& slice) const override { host_.walk_slice(slice); }
  [[nodiscard]] resources::type_version own_version() const override { return host_.own_version(); }
  [[nodiscard]] resources::type_version version_with(
      resources::operation_kind kind, std::string_view operation) const override {
    return host_.version_with(kind, operation);
  }
  void begin_at(resources::type_version version) override {
    in_force_ = version;
    host_.begin_at(version);
  }
  [[nodiscard]] std::optional<resources::type_version> stayed_at() const override {
    return host_.stayed_at();
  }
  void stay_at(resources::type_version version) override { host_.stay_at(version); }
  [[nodiscard]] std::optional<std::string> save() const override { return host_.save(); }
  [[nodiscard]] std::string state_shape() const override { return host_.state_shape(); }
  [[nodiscard]] bool load(std::string_view saved) override { return host_.load(saved); }

 private:
  resources::typed_machine_host<M> host_;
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
