// SPDX-License-Identifier: Apache-2.0
/// \file `atomix::counter`: one replicated 64-bit number.
#pragma once

#include "resources/handle/handle.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace atomix {

/// The event of `counter::on_change`.
struct counter_change {
  index_t index;               ///< log index of the write
  std::int64_t old_value = 0;  ///< before the change
  std::int64_t new_value = 0;  ///< after the change
};

/// A number that is 0 at first. All arithmetic is done by the cluster, so concurrent calls never
/// lose an update. An addition or subtraction whose result does not fit into 64 bits fails with
/// out_of_range, and changes nothing. Thread-safe.
///
/// Certainty: after a failed write, `certainty_of` tells whether it may have taken effect.
class counter : public handle {
 public:
  /// Identifies this resource type in the log and in `resource_name::type`.
  static constexpr std::string_view type_name = "counter";

  /// A handle to the resource `name`, as from `client::get`. Does not create the resource.
  counter(std::shared_ptr<invoker> session, std::string name)
      : handle(std::move(session), std::move(name), type_name) {}

  /// A copy whose queries ask for `level` unless the call says otherwise.
  [[nodiscard]] counter with(consistency level) const { return asking(*this, level); }
  /// A copy whose commands are sent only while `grant` is held: see `fenced`.
  [[nodiscard]] counter under(const grant_fence& grant) const { return fenced(*this, grant); }

  /// Reads the number; 0 if it was never written.
  [[nodiscard]] future<std::int64_t> get(freshness level = {}) const;
  /// Overwrites the number, whatever it was.
  [[nodiscard]] future<void> set(std::int64_t to) const;
  /// Overwrites the number, and returns the one before.
  [[nodiscard]] future<std::int64_t> get_and_set(std::int64_t to) const;
  /// Sets the number to `update` if it is `expect`. Returns true if the number was set.
  [[nodiscard]] future<bool> compare_and_set(std::int64_t expect, std::int64_t update) const;

  /// Adds `delta`, which may be negative, and returns the new number.
  [[nodiscard]] future<std::int64_t> add_and_get(std::int64_t delta) const;
  /// Adds `delta`, which may be negative, and returns the number before.
  [[nodiscard]] future<std::int64_t> get_and_add(std::int64_t delta) const;
  /// Adds 1, and returns the new number.
  [[nodiscard]] future<std::int64_t> increment_and_get() const { return add_and_get(1); }
  /// Subtracts 1, and returns the new number.
  [[nodiscard]] future<std::int64_t> decrement_and_get() const { return add_and_get(-1); }
  /// Adds 1, and returns the number before.
  [[nodiscard]] future<std::int64_t> get_and_increment() const { return get_and_add(1); }
  /// Subtracts 1, and returns the number before.
  [[nodiscard]] future<std::int64_t> get_and_decrement() const { return get_and_add(-1); }

  /// Calls `listener` after each write.
  [[nodiscard]] subscription on_change(std::function<void(const counter_change&)> listener) const;
};

}  // namespace atomix
