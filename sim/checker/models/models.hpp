// SPDX-License-Identifier: Apache-2.0
/// \file The models, each defined in the file of its name. Made by `make_model`.
#pragma once

#include "sim/checker/models/model.hpp"

#include <memory>
#include <optional>

namespace atomix::checker {

/// The models of workload.hpp, which have no sequential specification.
inline constexpr const char* other_model_names =
    "list-append, rw-register, sequential, set-full, total-queue, counter-bounds, bank, "
    "bank:overdraft, unique-ids, log";

using model_ptr = std::unique_ptr<model>;

/// Has read and write; with `cas` also cas [from to].
[[nodiscard]] model_ptr make_register_model(const std::optional<value>& initial, bool cas);
/// Has txn, read and write, each with a list of [:read key value] and [:write key value].
[[nodiscard]] model_ptr make_multi_register_model(const std::optional<value>& initial);
/// Has acquire and release, and ignores which process calls.
[[nodiscard]] model_ptr make_mutex_model();
/// Has add, inc, dec, add-and-get and read.
[[nodiscard]] model_ptr make_counter_model(const std::optional<value>& initial);
/// Has get, put, append and delete of one key. A key holds "" at first.
[[nodiscard]] model_ptr make_map_model(const std::optional<value>& initial);
/// Has add, remove, contains and read.
[[nodiscard]] model_ptr make_set_model(const std::optional<value>& initial);
/// Has enqueue and dequeue: first in, first out.
[[nodiscard]] model_ptr make_queue_model(const std::optional<value>& initial);
/// Like the queue model, but a dequeue may return any element.
[[nodiscard]] model_ptr make_unordered_queue_model(const std::optional<value>& initial);
/// Has acquire, which returns a growing token, and release, by the holder or with a token.
[[nodiscard]] model_ptr make_lock_model();
/// The lock model under other names: run and resign.
[[nodiscard]] model_ptr make_election_model();
/// A model made from a built-in machine, such as `machine:lock`.
struct machine_model_entry {
  std::string name;
  model_ptr (*make)(const std::string& name);
};
/// Empty unless the program links `atomix_machine_models`, which fills it before `main`.
[[nodiscard]] std::vector<machine_model_entry>& machine_models();

/// Returns the error "`f` is no operation of a NAME, which has read and write."
[[nodiscard]] absl::Status unknown_operation(
    const operation& op, std::string_view name, std::string_view operations);
/// Checks an operation of a queue. Nil cannot be enqueued, because an empty queue returns it.
[[nodiscard]] absl::Status accepts_queued(const operation& op, std::string_view name);
/// Whether a result only confirms the call: it is nil, repeats the argument, or says "ok".
[[nodiscard]] bool only_confirms(const operation& op);
/// Returns ok if `fits`, or if the call did not succeed. Otherwise it returns the error "`f` needs
/// WHAT as its result, not RESULT."
[[nodiscard]] absl::Status check_result(const operation& op, bool fits, std::string_view what);
/// Returns the error "`f` needs WHAT, not ARGUMENT."
[[nodiscard]] absl::Status wrong_argument(const operation& op, std::string_view what);

}  // namespace atomix::checker
