// SPDX-License-Identifier: Apache-2.0
/// \file The machine host of any `replicated_machine`: decodes operations, fires timers, collects
/// replies and events.
#pragma once

#include "resources/host/machine_contexts.hpp"
#include "resources/host/machine_host.hpp"
#include "resources/host/timers.hpp"
#include "resources/host/versioned_machine.hpp"
#include "resources/machine/machine.hpp"
#include "resources/machine/state_hash.hpp"
#include "resources/machine/versions.hpp"
#include "resources/state/state_slice.hpp"

#include "raft/base/check.hpp"

#include <algorithm>
#include <iterator>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

namespace atomix::resources {

template <replicated_machine M>
class typed_machine_host final : public machine_host {
 public:
  [[nodiscard]] std::string_view type_name() const override { return M::type_name; }

  [[nodiscard]] batch_results run(const batch& work) override {
    batch_results results;
    run_context context{timers_, results, version_};
    const auto& clock = *work.clock;
    auto mark = clock.begin();
    for (auto i = work.tasks.begin(); i != work.tasks.end(); ++i) {
      const task& next = *i;
      fire_through(context, clock, mark, next.index);
      const auto at = std::lower_bound(clock.begin(), clock.end(), next.index, before_index);
      ATOMIX_CHECK(
          at != clock.end() && at->index == next.index, "the clock of a batch has all its tasks");
      run_task(context, *at, next);
      const auto following = std::next(i);
      if (closes(next) && (following == work.tasks.end() || !close_together(next, *following)))
        settle(context);
    }
    if (!clock.empty()) fire_through(context, clock, mark, clock.back().index);
    results.next_deadline = timers_.next_deadline();
    return results;
  }

  [[nodiscard]] query_result query(
      session_id session, log_time now, std::string_view operation) const override {
    if (!exists<queries_of<M>>(operation)) return malformed();
    ask_context context{session, now, version_};
    const auto ask = [&]<class Running>(const Running& machine) {
      return decode_op(queries_of<Running>{}, operation, [&](const auto& question) {
        query_machine(machine, context, question);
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
    // A program that lacks the command creates the resource, and so must this one.
    if constexpr (has_undo<M>) {
      return exists<commands>(operation)
             && resources::undoes<commands>(typename M::undo{}, operation);
    }
    return false;
  }

  [[nodiscard]] bool only_reads(std::string_view operation) const override {
    using commands = typename M::commands;
    if constexpr (has_read_commands<M>)
      return is_one_of<commands>(typename M::read_commands{}, operation);
    return false;
  }

  [[nodiscard]] std::optional<holder_view> holder() const override {
    return machine_.visit([]<class Running>(const Running& machine) -> std::optional<holder_view> {
      if constexpr (has_holder<Running>) return machine.holder();
      return std::nullopt;
    });
  }

  [[nodiscard]] const M& machine() const { return machine_.newest(); }

  [[nodiscard]] type_version own_version() const override { return version_of<M>; }
  [[nodiscard]] type_version version_with(
      operation_kind kind, std::string_view operation) const override {
    return kind == operation_kind::query
               ? resources::version_with<M, queries_of<M>>(operation)
               : resources::version_with<M, typename M::commands>(operation);
  }
  void begin_at(type_version version) override {
    version_ = std::min(version, version_of<M>);
    machine_.begin_at(version_);
  }

  [[nodiscard]] std::uint64_t state_hash() const override {
    hashing_walk hash;
    hash.use_version(version_);
    machine_.visit([&](const auto& machine) { walk_machine(machine, hash); });
    walk_state(timers_, hash);
    return hash.value();
  }
  void walk_slice(state_slice& slice) const override {
    slice.use_version(version_);
    machine_.visit([&]<class Running>(const Running& machine) {
      if constexpr (walks_state<Running>) {
        machine_host::walk_slice(slice);
      } else {
        resources::walk_slice(std::tie(machine, timers_), slice);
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
      if constexpr (describes_state<Running>) walk_state(std::tie(machine, timers_), walk);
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
        return from.ended_well();
      }
      return false;
    });
  }

 private:
  using clock_marks = std::vector<clock_mark>;
  static bool before_index(const clock_mark& mark, index_t index) { return mark.index < index; }

  static query_result malformed() {
    return {
        absl::StatusCode::kInvalidArgument,
        "The " + std::string(M::type_name)
            + " does not know this operation. The client may be newer" + " than the server.",
        {}};
  }

  // False: a later version has added it. It is then refused as older programs refuse it.
  template <class List>
  [[nodiscard]] bool exists(std::string_view operation) const {
    return version_ == version_of<M> || resources::version_with<M, List>(operation) <= version_;
  }
  template <class... Messages>
  static std::string name_of(op_list<Messages...>, std::string_view operation) {
    const std::vector<std::string> names{Messages::default_instance().GetTypeName()...};
    return names.at(static_cast<unsigned char>(operation.front()));
  }

  // Calls a hook of the machine that holds the state.
  template <class Hook>
  void call(run_context& context, std::string_view name, const Hook& hook) {
    try {
      machine_.visit(hook);
    } catch (...) {
      context.record_exception(M::type_name, name);
    }
  }

  // Fires what is due at each entry from `mark` up to the one at `last`, and moves `mark` behind
  // it. What is set by a firing timer for now or the past waits for the next entry: no endless
  // loop.
  void fire_through(
      run_context& context,
      const clock_marks& clock,
      clock_marks::const_iterator& mark,
      index_t last) {
    const auto end = std::upper_bound(mark, clock.end(), last, after_index);
    while (const auto deadline = timers_.next_deadline()) {
      mark = std::lower_bound(mark, end, *deadline, too_early);
      if (mark == end) break;
      for (const timers::due_timer& timer : timers_.due(mark->time)) {
        if (!timers_.take(timer)) continue;
        context.enter(*mark, nullptr);
        fire(context, timer.second);
      }
      ++mark;
    }
    mark = end;
  }
  static bool too_early(const clock_mark& mark, log_time time) { return mark.time < time; }
  static bool after_index(index_t index, const clock_mark& mark) { return index < mark.index; }

  static bool closes(const task& t) { return t.kind == task_kind::session_closed; }
  static bool close_together(const task& one, const task& other) {
    return closes(one) && closes(other) && one.index == other.index;
  }

  void run_task(run_context& context, clock_mark mark, const task& next) {
    switch (next.kind) {
      case task_kind::command:
        context.enter(mark, &next);
        return apply(context, next);
      case task_kind::session_closed:
        context.enter(mark, nullptr);
        return close(context, next.session);
      case task_kind::deleted:
        context.enter(mark, nullptr);
        return end(context);
      case task_kind::upgraded:
        context.enter(mark, nullptr);
        return upgrade(context, next.version);
    }
  }
  void apply(run_context& context, const task& command) {
    const std::string_view operation = command.operation.view();
    const auto decode = [&]<class Running>(Running& machine) {
      return decode_op(typename Running::commands{}, operation, [&](const auto& decoded) {
        machine.apply(context, decoded);
      });
    };
    try {
      if (exists<typename M::commands>(operation) && machine_.visit(decode)) return;
    } catch (...) {
      return context.record_exception(M::type_name, name_of(typename M::commands{}, operation));
    }
    context.fail(absl::InvalidArgumentError(malformed().error));
  }
  void fire(run_context& context, timer_key key) {
    call(context, "on_timer", [&]<class Running>(Running& machine) {
      if constexpr (hears_timers<Running>) {
        machine.on_timer(context, key);
      } else {
        throw std::logic_error("the machine has set a timer, and lacks on_timer()");
      }
    });
  }
  void close(run_context& context, session_id session) {
    call(context, "on_session_closed", [&]<class Running>(Running& machine) {
      if constexpr (hears_closings<Running>) machine.on_session_closed(context, session);
    });
  }
  void settle(run_context& context) {
    call(context, "settle", [&]<class Running>(Running& machine) {
      if constexpr (settles<Running>) machine.settle(context);
    });
  }
  void end(run_context& context) {
    call(context, "on_deleted", [&]<class Running>(Running& machine) {
      if constexpr (hears_deletion<Running>) machine.on_deleted(context);
    });
    timers_ = {};  // nothing that was set fires any more
  }
  void upgrade(run_context& context, type_version to) {
    while (version_ < std::min(to, version_of<M>)) {
      context.use_version(++version_);
      try {
        machine_.upgrade(context);
      } catch (...) {
        context.record_exception(
            M::type_name, "the upgrade to version " + std::to_string(version_));
      }
    }
  }

  versioned_machine<M> machine_;
  timers timers_;
  type_version version_ = version_of<M>;  // that is in force
};

}  // namespace atomix::resources
