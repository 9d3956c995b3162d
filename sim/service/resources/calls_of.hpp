// SPDX-License-Identifier: Apache-2.0
/// \file The base of a type's generator: its handle, and the checks of its public calls.
#pragma once

#include "sim/service/resources/call_generator.hpp"
#include "sim/service/resources/expected_call.hpp"
#include "sim/service/resources/listener_check.hpp"

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>

namespace atomix::sim {

/// Whether a listener for changes of the kind `only` (absent: all) gets those of `kind`.
template <class Kind>
[[nodiscard]] bool listens_to(std::optional<Kind> only, Kind kind) {
  return only.value_or(kind) == kind;
}

/// Generators must draw all arguments before a call, because compilers differ in the order of
/// evaluation.
template <class Handle, class Machine>
class calls_of : public call_generator {
 public:
  using call_generator::call_generator;

  void bind(const std::shared_ptr<invoker>& session) override {
    const resource_name resource{parts().resource, std::string{Handle::type_name}};
    monitor_ =
        std::make_shared<call_monitor>(session, resource, messages_of<Machine>(), noise().next());
    monitor_->start();
    events_ = observe_events();
    fenced_.reset();
    handle_.emplace(monitor_, parts().resource);
    default_level_ = consistency::atomic;
    is_temporary_ = false;
  }
  void unbind() override {
    fenced_.reset();
    handle_.reset();
    events_.cancel();
    monitor_.reset();
  }
  void change_default_level(prng& rng) override {
    if constexpr (requires { it().with(default_level_); }) {
      default_level_ = draw_level(rng).value_or(consistency::atomic);
      handle_ = it().with(default_level_);
    }
    if constexpr (requires { it().temporary(); }) {
      is_temporary_ = is_temporary_ || rng.chance(1, 4);
      if (is_temporary_) handle_ = it().temporary();
    }
  }

 protected:
  /// The handle. Within an expected call, it may be a copy with a fence.
  [[nodiscard]] const Handle& it() const {
    if constexpr (requires(grant_fence grant) { handle_->under(grant); }) {
      if (!monitor_->is_capturing()) return *handle_;
      if (const auto grant = by().wrapper().begin_fence(monitor_))
        return fenced_.emplace(handle_->under(*grant));
    }
    return *handle_;
  }
  [[nodiscard]] const handle& untyped() const override { return it(); }
  [[nodiscard]] const std::shared_ptr<call_monitor>& monitor() const override { return monitor_; }
  [[nodiscard]] bool is_bound() const { return handle_.has_value(); }
  /// One more handle of the same session. Requires: `is_bound`.
  [[nodiscard]] Handle another() const {
    Handle made{monitor_, parts().resource};
    if constexpr (requires { made.temporary(); }) return is_temporary_ ? made.temporary() : made;
    return made;
  }
  [[nodiscard]] bool is_temporary() const { return is_temporary_; }
  [[nodiscard]] consistency level_for(freshness level) const {
    return level.value_or(default_level_);
  }
  /// For generators that must see each event before the handle does.
  [[nodiscard]] virtual listening observe_events() { return {}; }

  /// The next public call must send an `Operation` with these fields, in the order of the message,
  /// and return the fields of `Reply`. It must refuse a negative time.
  template <class Operation, class Reply = void, class... Fields>
  [[nodiscard]] expected_call command(const Fields&... fields) const {
    const bool is_invalid = (is_negative(fields) || ...);
    return expect<Reply>({Operation::descriptor(), text_of_all(fields...), {}, is_invalid});
  }
  template <class Operation, class Reply = void, class... Fields>
  [[nodiscard]] expected_call query(freshness level, const Fields&... fields) const {
    return expect<Reply>({Operation::descriptor(), text_of_all(fields...), level_for(level)});
  }

  /// Draws which changes to listen to: additions, removals, or all.
  template <class Kind>
  [[nodiscard]] static std::optional<Kind> draw_kind(prng& rng) {
    const std::uint64_t kind = rng.below(3);
    if (kind == 0) return std::nullopt;
    return kind == 1 ? Kind::added : Kind::removed;
  }
  template <class Kind, class Listener>
  [[nodiscard]] subscription listen_to(std::optional<Kind> only, const Listener& listener) const {
    if (!only) return it().on_change(listener);
    return *only == Kind::added ? it().on_add(listener) : it().on_remove(listener);
  }

 private:
  template <class Field>
  [[nodiscard]] static bool is_negative(const Field& field) {
    if constexpr (std::is_same_v<Field, std::chrono::milliseconds>) return field.count() < 0;
    return false;
  }

  template <class Reply>
  [[nodiscard]] expected_call expect(expected_operation what) const {
    expected_call call{by(), monitor_, std::move(what)};
    if constexpr (!std::is_void_v<Reply>) call.gives<Reply>(text_of_message);
    return call;
  }

  std::shared_ptr<call_monitor> monitor_;
  listening events_;
  std::optional<Handle> handle_;
  mutable std::optional<Handle> fenced_;
  consistency default_level_ = consistency::atomic;
  bool is_temporary_ = false;
};

}  // namespace atomix::sim
