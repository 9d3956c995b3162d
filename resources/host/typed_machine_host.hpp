// SPDX-License-Identifier: Apache-2.0
/// \file Hosts any machine: decodes operations, fires timers, collects replies and events.
/// Internal: installed only because other headers need it.
#pragma once

#include "resources/host/batch_order.hpp"
#include "resources/host/machine_contexts.hpp"
#include "resources/host/machine_facts.hpp"
#include "resources/host/machine_hooks.hpp"
#include "resources/host/machine_host.hpp"
#include "resources/host/timers.hpp"
#include "resources/host/versioned_machine.hpp"
#include "resources/machine/machine.hpp"
#include "resources/machine/revocation.hpp"
#include "resources/machine/state_hash.hpp"
#include "resources/machine/temporary.hpp"
#include "resources/machine/versions.hpp"
#include "resources/state/state_slice.hpp"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

namespace atomix::resources {

template <replicated_machine M>
class typed_machine_host : public machine_facts<M>, private batch_target {
 public:
  [[nodiscard]] batch_results run(const batch& work) override {
    return run_batch(work, timers_, version_, *this);
  }

  [[nodiscard]] query_result query(
      session_id session, log_time now, std::string_view operation) const override {
    return query_again(session, now, operation, std::nullopt);
  }
  [[nodiscard]] query_result query_again(
      session_id session,
      log_time now,
      std::string_view operation,
      std::optional<std::uint64_t> first_touch) const override {
    if (!exists<queries_of<M>>(operation)) return malformed();
    ask_context context{session, now, version_, first_touch};
    const auto ask = [&]<class Running>(const Running& machine) {
      return decode_op(queries_of<Running>{}, operation, [&](const auto& question) {
        context.end_with(query_machine(machine, context, question));
      });
    };
    try {
      if (!machine_.visit(ask)) return malformed();
    } catch (...) {
      context.record_exception(M::type_name, name_of(queries_of<M>{}, operation));
    }
    return context.take();
  }

  [[nodiscard]] bool undoes(std::string_view operation) const override {
    using commands = typename M::commands;
    if (const auto own = listener_command_in(operation)) return !own->adds;
    // Older versions without this command create the resource; do the same.
    if constexpr (has_undo<M>) {
      return exists<commands>(operation)
             && resources::undoes<commands>(typename M::undo{}, operation);
    }
    return false;
  }

  [[nodiscard]] bool is_obsolete() const override {
    if constexpr (may_be_temporary<M>) return machine().is_temporary() && machine().holds_nothing();
    return false;
  }
  [[nodiscard]] bool may_become_obsolete(
      [[maybe_unused]] std::string_view operation) const override {
    if constexpr (may_be_temporary<M>)
      return machine().is_temporary() || M::asks_for_removal(operation);
    return false;
  }
  [[nodiscard]] std::shared_ptr<machine_host> dormant() const override {
    if constexpr (may_be_temporary<M>) {
      static constexpr dormant_kind kind{M::type_name, make_fresh};
      if (machine().holds_nothing() && version_ == version_of<M>)
        return make_dormant_host(kind, *save());
    }
    return nullptr;
  }

  [[nodiscard]] std::optional<holder_view> holder() const override {
    return machine_.visit([]<class Running>(const Running& machine) -> std::optional<holder_view> {
      if constexpr (has_holder<Running>) return machine.holder();
      return std::nullopt;
    });
  }

  [[nodiscard]] std::optional<std::uint64_t> awaited_time_of_day() const override {
    if constexpr (awaits_time_of_day<M>) return machine().awaited_time_of_day();
    return std::nullopt;
  }
  [[nodiscard]] std::optional<summary_view> summary() const override {
    return machine_.visit([]<class Running>(const Running& machine) -> std::optional<summary_view> {
      if constexpr (has_summary<Running>) return machine.summary();
      return has_holder<Running> ? std::nullopt : std::optional{summary_view{}};
    });
  }
  [[nodiscard]] bool is_full() const override { return is_machine_full(machine()); }
  [[nodiscard]] bool has_grants() const override { return machine_has_grants(machine()); }
  [[nodiscard]] bool is_importing() const override { return is_machine_importing(machine()); }
  [[nodiscard]] const M& machine() const { return machine_.newest(); }

  void begin_at(type_version version) override {
    version_ = std::min(version, version_of<M>);
    machine_.begin_at(version_);
  }
  [[nodiscard]] std::optional<type_version> stayed_at() const override {
    return has_stayed_ ? std::optional{version_} : std::nullopt;
  }
  void stay_at(type_version version) override {
    begin_at(version);
    has_stayed_ = true;
  }

  [[nodiscard]] std::uint64_t state_hash() const override {
    hashing_walk hash;
    hash.use_version(version_);
    machine_.visit([&](const auto& machine) { walk_machine(machine, hash); });
    walk_state(timers_, hash);
    walk_listeners(hash);
    return hash.value();
  }
  void walk_slice(state_slice& slice) const override {
    slice.use_version(version_);
    machine_.visit([&]<class Running>(const Running& machine) {
      if constexpr (walks_state<Running>) {
        machine_host::walk_slice(slice);
      } else if (listeners_.empty()) {
        resources::walk_slice(std::tie(machine, timers_), slice);
      } else if constexpr (takes_listeners<M>) {
        resources::walk_slice(std::tie(machine, timers_, listeners_), slice);
      }
    });
  }
  [[nodiscard]] std::optional<std::string> save() const override {
    state_writer writer;
    return walk_saved(writer) ? std::optional{writer.take()} : std::nullopt;
  }
  [[nodiscard]] bool walk_saved(state_walk& walk) const override {
    walk.use_version(version_);
    return machine_.visit([&]<class Running>(const Running& machine) {
      if constexpr (describes_state<Running>) {
        walk_state(std::tie(machine, timers_), walk);
        walk_listeners(walk);
      }
      return describes_state<Running>;
    });
  }
  [[nodiscard]] std::string state_shape() const override {
    return machine_.visit([&]<class Running>(const Running&) {
      if constexpr (describes_state<Running>)
        return shape_of<std::tuple<Running&, timers&>>(version_);
      return std::string{};
    });
  }
  [[nodiscard]] bool load(std::string_view bytes) override {
    state_reader from{bytes};
    return read(from);
  }
  [[nodiscard]] bool read(state_reader& from) override {
    from.use_version(version_);
    return machine_.visit([&]<class Running>(Running& machine) {
      if constexpr (describes_state<Running>) {
        auto all = std::tie(machine, timers_);
        load_state(all, from);
        return from.ended_well() || read_listeners(from);
      }
      return false;
    });
  }

 private:
  using machine_facts<M>::listener_command_in;
  using machine_facts<M>::name_of;

  // Listeners follow the timers, and only if there are any. So they are no part of the shape.
  void walk_listeners(state_walk& walk) const {
    if (!listeners_.empty()) walk_state(listeners_, walk);
  }
  bool read_listeners(state_reader& from) {
    if constexpr (takes_listeners<M>) load_state(listeners_, from);
    return !listeners_.empty() && from.ended_well();
  }

  static std::unique_ptr<machine_host> make_fresh() {
    return std::make_unique<typed_machine_host>();
  }

  [[nodiscard]] query_result malformed() const {
    return unknown_operation(M::type_name, stayed_at());
  }

  // Whether the current version has the operation. If not, it is refused as older releases refuse
  // it.
  template <class List>
  [[nodiscard]] bool exists(std::string_view operation) const {
    return version_ == version_of<M> || resources::version_with<M, List>(operation) <= version_;
  }

  void run_task(run_context& context, const task& next) override {
    switch (next.kind) {
      case task_kind::command:
        return apply(context, next);
      case task_kind::session_closed:
        listeners_.drop(next.session);
        return hooks(context).close(next.session);
      case task_kind::deleted:
        hooks(context).end();
        timers_ = {};  // no timer fires after the deletion
        return;
      case task_kind::upgraded:
        return upgrade(context, next.version);
      case task_kind::revoked:
        return hooks(context).revoke(next.session);
      case task_kind::restored:
        return hooks(context).restore();
      case task_kind::time_of_day:
        return tell_time_of_day(context, next.time_of_day_ms);
    }
  }
  void apply(run_context& context, const task& command) {
    const std::string_view operation = command.operation.view();
    if (const auto own = listener_command_in(operation)) {
      if (own->adds) return listeners_.add(command.session, own->listener);
      return listeners_.remove(command.session, own->listener);
    }
    const auto decode = [&]<class Running>(Running& machine) {
      return decode_op(typename Running::commands{}, operation, [&](const auto& decoded) {
        context.end_with(apply_to_machine(machine, context, decoded));
      });
    };
    try {
      if (exists<typename M::commands>(operation) && machine_.visit(decode)) return;
    } catch (...) {
      return context.record_exception(M::type_name, name_of(typename M::commands{}, operation));
    }
    context.fail(absl::InvalidArgumentError(malformed().error));
  }
  void fire(run_context& context, timer_key key) override { hooks(context).fire(key); }
  void settle(run_context& context) override { hooks(context).settle(); }
  [[nodiscard]] event_audience audience() const override {
    return audience_of(events_of<M>{}, takes_listeners<M> ? &listeners_ : nullptr);
  }
  machine_hooks<M> hooks(run_context& context) { return {machine_, context}; }

  void tell_time_of_day(run_context& context, std::uint64_t ms) {
    const std::optional<std::uint64_t> awaited = awaited_time_of_day();
    if (awaited && ms >= *awaited) hooks(context).tell_time_of_day(ms);
  }
  void upgrade(run_context& context, type_version to) {
    has_stayed_ = false;
    while (!has_stayed_ && version_ < std::min(to, version_of<M>)) {
      const type_version next = version_ + 1;
      context.use_version(next);
      try {
        machine_.upgrade(context, to);
      } catch (...) {
        context.record_exception(M::type_name, "the upgrade to version " + std::to_string(next));
      }
      has_stayed_ = machine_.needs_migration(next);
      if (!has_stayed_) version_ = next;
    }
    context.use_version(version_);
  }

  versioned_machine<M> machine_;
  timers timers_;
  listeners listeners_;                   // empty unless `takes_listeners`
  type_version version_ = version_of<M>;  // the version in force, unless `has_stayed_`
  bool has_stayed_ = false;
};

}  // namespace atomix::resources
