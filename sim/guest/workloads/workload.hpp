// SPDX-License-Identifier: Apache-2.0
/// \file The calls that the simulator sends to guests: see docs/use/guest_calls.md.
#pragma once

#include "actors/history/value.hpp"

#include "raft/base/prng.hpp"

#include <absl/status/statusor.h>

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>

namespace atomix::guest {

using checker::value;

struct guest_call {
  std::string f;
  std::string key = {};  ///< empty: the call has none
  value argument = {};
};

/// How the calls of a workload are judged.
struct workload_facts {
  const char* name;
  const char* model;
  bool has_keys;  ///< each key is an object of its own
};
/// Errors: invalid_argument, with the names of all workloads.
[[nodiscard]] absl::StatusOr<workload_facts> facts_of_workload(const std::string& name);

/// The calls of one kind in one run. All nodes that make them share the object.
class workload {
 public:
  /// Requires: `facts_of_workload` knows the name; `keys` is not 0.
  [[nodiscard]] static std::unique_ptr<workload> make(const std::string& name, std::size_t keys);

  explicit workload(std::size_t keys) : keys_(keys) {}
  workload(const workload&) = delete;
  workload& operator=(const workload&) = delete;
  virtual ~workload() = default;

  /// The node makes these calls. It may be added again.
  void add_node(std::size_t node) { last_calls_done_.try_emplace(node); }
  [[nodiscard]] virtual guest_call draw(prng& rng, std::size_t node) = 0;
  /// Returns the node's next call after the faults, or nothing at the end. A call that has not
  /// succeeded is returned again.
  [[nodiscard]] virtual std::optional<guest_call> last_call(std::size_t node);
  /// Returns the result for the model; nothing if the call has had no effect.
  /// Errors: invalid_argument, with what the answer should be.
  [[nodiscard]] virtual absl::StatusOr<std::optional<value>> on_ok(
      std::size_t node, const guest_call& call, const value& told) = 0;
  /// Follows `on_ok` for a last call.
  /// Errors: data_loss, with what is missing; unavailable if the call is to be repeated later.
  /// That message says what the node still lacks.
  [[nodiscard]] virtual absl::Status on_last_result(
      std::size_t node, const std::optional<value>& result);
  virtual void on_fail(std::size_t /*node*/, const guest_call& /*call*/) {}
  /// Returns a call that may happen by itself from now on, because the node has ended.
  [[nodiscard]] virtual std::optional<guest_call> on_end(std::size_t /*node*/) {
    return std::nullopt;
  }
  /// Returns why the run proves nothing, whatever the answers are.
  [[nodiscard]] virtual std::optional<std::string> doubt() const { return std::nullopt; }

 protected:
  [[nodiscard]] static std::string key_name(std::size_t number) {
    return "k" + std::to_string(number + 1);
  }
  [[nodiscard]] std::size_t keys() const { return keys_; }
  [[nodiscard]] std::size_t nodes() const { return last_calls_done_.size(); }
  [[nodiscard]] std::string draw_key(prng& rng) const { return key_name(rng.below(keys_)); }
  /// No two calls of a run write the same value.
  [[nodiscard]] std::int64_t fresh_value() { return ++last_value_; }
  [[nodiscard]] std::size_t& last_calls_done(std::size_t node) { return last_calls_done_[node]; }

 private:
  std::size_t keys_;
  std::int64_t last_value_ = 0;
  std::map<std::size_t, std::size_t> last_calls_done_;  // for each node
};

using answer = absl::StatusOr<std::optional<value>>;
/// Returns `told`, or the error that it should be `expected`.
[[nodiscard]] answer accept_if(bool fits, const value& told, const char* expected);
/// Accepts the answer to a call that returns nothing.
[[nodiscard]] answer accept_confirmation(const guest_call& call, const value& told);
[[nodiscard]] bool is_integer(const value& v);
[[nodiscard]] bool is_list_of_integers(const value& v);

[[nodiscard]] std::unique_ptr<workload> make_object_workload(
    const std::string& name, std::size_t keys);
/// Returns null if `name` is none of the workloads that demand less than linearizability.
[[nodiscard]] std::unique_ptr<workload> make_weak_workload(
    const std::string& name, std::size_t keys);
[[nodiscard]] std::unique_ptr<workload> make_log_workload(std::size_t keys);
[[nodiscard]] std::unique_ptr<workload> make_transaction_workload(
    const std::string& name, std::size_t keys);

}  // namespace atomix::guest
