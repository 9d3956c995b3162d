// SPDX-License-Identifier: Apache-2.0
/// \file What an object does when operations come one at a time: its sequential specification.
#pragma once

#include "actors/history/value.hpp"
#include "sim/checker/history/history.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::checker {

/// The operations of a history that concern one object, sorted by call. Operations that carry no
/// information are left out.
struct part {
  const history* whole = nullptr;    ///< not owned; must outlive the part
  std::optional<value> key;          ///< which object, if there are many
  std::vector<std::size_t> numbers;  ///< indices into `whole->operations`

  /// The number of operations in this part.
  [[nodiscard]] std::size_t size() const { return numbers.size(); }
  /// Operation `i` of this part. Requires: `i < size()`.
  [[nodiscard]] const operation& at(std::size_t i) const { return whole->operations[numbers[i]]; }
};

/// Why a history cannot be explained: one of its operations, and an explanation. Numbers are those
/// of operations in the history.
struct counterexample {
  std::size_t number = 0;                ///< the operation that cannot be explained
  std::string sentence;                  ///< the reason, for people
  std::vector<std::size_t> others = {};  ///< other operations that the explanation names
  std::optional<value> unknown = {};     ///< a value that was read but never written
};

/// The progress of a search: everything that returned before `position` is already ordered.
struct outlook {
  std::size_t position = 0;  ///< among all calls and returns
  /// The part's operations that were called and will return, but are not ordered yet.
  std::span<const std::uint32_t> waiting;
};

/// The result for a part that was decided without a search.
struct decision {
  bool possible = false;                ///< whether the part is linearizable
  std::vector<std::size_t> order = {};  ///< numbers of the operations, if possible
  std::optional<counterexample> why_not =
      {};  ///< if not possible; if absent, the checker looks for the return to blame
};

/// Sequential specification of one object. One instance serves one check at a time.
class model {
 public:
  model() = default;
  model(const model&) = delete;
  model& operator=(const model&) = delete;
  virtual ~model() = default;

  /// What messages call the object, such as "register".
  [[nodiscard]] virtual std::string_view name() const = 0;
  /// Checks that the model knows `op`. Errors: invalid_argument, with what is expected.
  [[nodiscard]] virtual absl::Status accepts(const operation& op) const = 0;
  /// The state before the first operation.
  [[nodiscard]] virtual value initial() const = 0;
  /// The state after `op`, or nothing if it cannot happen with this result in this state. An
  /// operation of unknown outcome may have any result.
  [[nodiscard]] virtual std::optional<value> step(const value& state, const operation& op) = 0;

  /// Whether `op` never changes the object. It may still change the model's state, which can also
  /// hold what is known about the object.
  [[nodiscard]] virtual bool observes(const operation& op) const = 0;
  /// Whether the operation is always possible, and the state after it does not depend on the state
  /// before, as with a write of a register. That keeps the search quick if many outcomes are
  /// unknown.
  [[nodiscard]] virtual bool overwrites(const operation&) const { return false; }
  /// Whether the operation carries information although it failed.
  [[nodiscard]] virtual bool failed_tells(const operation&) const { return false; }
  /// Whether the model's behaviour depends on which process calls.
  [[nodiscard]] virtual bool knows_callers() const { return false; }

  /// Whether the model takes a process for a session. Then `end-session` ends one.
  [[nodiscard]] virtual bool has_sessions() const { return false; }
  /// Whether `step` does not look at the result of `op`.
  [[nodiscard]] virtual bool ignores_result(const operation&) const { return false; }

  /// Whether the object consists of independent inner objects, which are checked separately.
  /// `touches` is called only if this is true.
  [[nodiscard]] virtual bool divides() const { return false; }
  /// The names of the inner objects that the operation uses; empty: all. See `divides`.
  [[nodiscard]] virtual std::vector<value> touches(const operation&) const { return {}; }

  /// Called once per part before any `step`. The model may learn which differences between states
  /// no operation observes, and merge those states.
  virtual void study(const part&) {}
  /// Undoes `study`: all differences count again, and states are readable again.
  virtual void forget() {}
  /// A search heuristic: operations of lower rank are tried first, and among equals the one that
  /// returns first. It affects only how soon an order is found.
  [[nodiscard]] virtual std::size_t rank(const operation&) const { return 0; }
  /// For pruning: whether no order leads from `state` to the end. False negatives are allowed,
  /// false positives are not.
  [[nodiscard]] virtual bool hopeless(const value&, const outlook&) const { return false; }
  /// The precheck: looks for a proof that no order exists, in about linear time. May miss one.
  [[nodiscard]] virtual std::optional<counterexample> screen(const part&) const {
    return std::nullopt;
  }
  /// Decides a part without a search, if the model has a quick way. Called only if `screen` found
  /// nothing.
  [[nodiscard]] virtual std::optional<decision> decide(const part&) const { return std::nullopt; }
  /// Describes a state, such as "the register holds 3".
  [[nodiscard]] virtual std::string show(const value& state) const;

  /// Takes from `h` the settings that say how its results are read.
  void adopt(const history& h) {
    nil_ = h.nil;
    failed_cas_observes_ = h.failed_cas_observes;
  }

 protected:
  /// Whether this result of a read says nothing about the object.
  [[nodiscard]] bool unobserved(const value& result) const {
    return result.is_nil() && nil_ == nil_result::unobserved;
  }
  /// `history::failed_cas_observes` of the history given to `adopt`.
  [[nodiscard]] bool failed_cas_observes() const { return failed_cas_observes_; }

 private:
  nil_result nil_ = nil_result::observed;
  bool failed_cas_observes_ = false;
};

/// Errors: invalid_argument if an operation has a result that the model ignores, and that does more
///         than confirm the call. Operations that name their model are exempt.
[[nodiscard]] absl::Status check_results_of_writes(const history& h, const model& m);

/// Names of the models that `make_model` knows.
[[nodiscard]] const std::vector<std::string>& model_names();
/// Creates a built-in model. `initial` is the object's initial value; the default depends on the
/// model (nil, 0, "", empty).
/// Errors: invalid_argument if there is no such model, or if it cannot start with `initial`.
[[nodiscard]] absl::StatusOr<std::unique_ptr<model>> make_model(
    std::string_view name, const std::optional<value>& initial = std::nullopt);

}  // namespace atomix::checker
