// SPDX-License-Identifier: Apache-2.0
/// \file What a simulated test consists of: resource types, client programs and invariants.
#pragma once

#include "actors/program/context.hpp"
#include "sim/checker/models/machine_model.hpp"
#include "sim/checker/models/model.hpp"
#include "sim/testing/checked_machine.hpp"
#include "sim/testing/client.hpp"
#include "sim/testing/nodes.hpp"
#include "sim/testing/task.hpp"

#include "resources/machine/machine.hpp"

#include <absl/status/status.h>

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <typeindex>
#include <utility>
#include <vector>

namespace atomix::testing {

/// A call of `context::log`.
struct log_line {
  std::string process;  ///< `context::name`
  std::string text;     ///< as the program passed it
};

/// What a test runs and checks: resource types, client programs and invariants.
/// It is a value that serves one run, so state that its programs share through captures is created
/// with it.
class experiment {
 public:
  /// A client's program, which is called repeatedly at random moments, one call at a time. It must
  /// take all randomness from `client::random`. A call is skipped while the previous one still
  /// runs, so a program may also loop until `client::stopping`.
  using body = std::function<task<>(client&)>;
  /// A `body` with callbacks: it calls `done` once when it ends.
  using callback_body = std::function<void(client&, std::function<void()> done)>;
  /// A client's final check. It is repeated until it returns ok, for up to 30 s after the last
  /// fault.
  using last_look = std::function<task<absl::Status>(client&)>;
  /// Creates a fresh model for `linearizable`.
  using model_maker = std::function<std::unique_ptr<checker::model>()>;

  /// Adds a resource type to the replicas. They always have the built-in types.
  template <class M>
  experiment& machine() {
    if constexpr (resources::check_machine<M>()) static_cast<void>(type_of<M>());
    return *this;
  }
  /// Tests a rolling upgrade of a type. In each run the replicas begin with `Old`, and are
  /// restarted with `New` during the faults; some are rolled back while that is allowed. The
  /// version of `New` is turned on when a call needs it or the operator finishes the upgrade. Until
  /// all replicas have it, such a call fails with invalid_argument.
  template <class Old, class New>
  experiment& upgrade() {
    if constexpr (resources::check_machine<Old>() && resources::check_machine<New>()) {
      static_assert(
          std::string_view{Old::type_name} == New::type_name
              && resources::version_of<Old> <= resources::version_of<New>,
          "upgrade<Old, New>() needs two releases of one type, the older one first.");
      older_types_[std::string(Old::type_name)] = class_of<Old>();
      types_[std::string(New::type_name)] = class_of<New>();
    }
    return *this;
  }
  /// Adds an invariant. `holds` is checked on every replica after each batch of commands, and after
  /// every single one when the log is replayed in the end. Also adds the type, as `machine` does.
  /// During an `upgrade` it is checked only where M runs and M's own version is in force.
  template <resources::replicated_machine M>
  experiment& invariant(std::string claim, std::function<bool(const M&)> holds) {
    type_of<M>().claims.push_back({std::move(claim), std::move(holds)});
    return *this;
  }
  /// Gives the type of the same `type_name` a specification: a second machine that is as plain as
  /// possible. The log is replayed on both, with its time and the ends of sessions. All replies,
  /// codes of refusals and events must be equal. Without a specification, a machine that is wrong
  /// on all replicas passes. Requires: the type is added too, and has the same lists of commands
  /// and queries.
  template <class Plain>
  experiment& specified_by() {
    if constexpr (resources::check_machine<Plain>()) {
      const auto make = [] {
        return std::make_unique<checked_machine_host<Plain>>(
            std::vector<claim_on<Plain>>{}, nullptr);
      };
      specifications_.insert_or_assign(
          std::string(Plain::type_name), specification{make, operations_of<Plain>()});
    }
    return *this;
  }

  /// Adds a client program. Every client runs all programs, but if there are several, each run
  /// leaves out some of them.
  experiment& program(std::string name, body each_call);
  /// Adds a client program that uses callbacks instead of coroutines; see `program`.
  experiment& callbacks(std::string name, callback_body each_call);
  /// Runs `main` as a process on the host of each client, with a session and a disk of its own.
  /// Faults stop, pause and kill it, and start it again; so does an error that it returns. It is
  /// asked to stop after `in_the_end`.
  experiment& process(std::string name, program_function main);
  /// Like `process`, but `main` runs in the process of each replica, and starts, pauses and ends
  /// with it.
  experiment& process_with_replica(std::string name, program_function main);
  /// Runs `main` on `count` hosts of their own, named after the role: "server1", "server2".
  /// Every kind of fault hits them. After a crash or an error, `main` starts again with only its
  /// files. It is asked to stop some seconds after the faults have ended.
  /// Requires: a role begins with a letter, and has letters, digits, '-' and '_'; at most 40 nodes.
  experiment& nodes(
      std::string role, std::size_t count, program_function main, const node_options& how = {});
  /// The runs have only the `nodes`: no replicas, no clients, and no sessions.
  experiment& without_cluster();
  /// Adds a fault to every run, beside those that are drawn or that a plan file gives.
  experiment& step(fault_step planned);
  /// The test fails unless some run makes this claim of `context::sometimes` true, even if no run
  /// reaches that call.
  experiment& sometimes(std::string claim);
  /// Reports show each message of a channel, and each datagram, as `words` describes it.
  experiment& describe_messages(std::function<std::string(std::string_view message)> words);
  /// `holds` gets the lines of all processes, in the order in which they were written. It may keep
  /// state. This works on real processes too, which share no memory with the test.
  experiment& log_invariant(std::string claim, std::function<bool(const log_line&)> holds);
  /// Sets a check that every client runs once faults and programs have ended.
  experiment& in_the_end(last_look look);

  /// Checks that the calls recorded for `object` with `client::call` are linearizable under a
  /// built-in model: "register", "counter", "set", ... `initial` is the object's initial value.
  /// Requires: the model exists, and accepts `initial`.
  experiment& linearizable(
      std::string object,
      std::string_view model,
      const std::optional<checker::value>& initial = std::nullopt);
  /// `linearizable` with a machine as the model, see `checker::machine_model`. Use it to check code
  /// that wraps the handle. Record the machine's operations under the names of `checker::word_of`.
  template <resources::replicated_machine M>
  experiment& linearizable_as(std::string object) {
    return linearizable(std::move(object), [] {
      return std::make_unique<checker::machine_model<M>>(std::string(M::type_name));
    });
  }
  /// `linearizable` with a user's own model.
  experiment& linearizable(std::string object, model_maker make);
  /// Checks the calls recorded for `object` for anomalies, with one of the models "list-append",
  /// "rw-register", "sequential", "set-full", "total-queue", "counter-bounds", "bank", "unique-ids"
  /// and "log". The first two take an `isolation` level; the default is "strict-serializable".
  /// "sequential" judges all objects that match the pattern together.
  experiment& consistent(
      std::string object,
      std::string_view model,
      std::string_view isolation = {},
      const std::optional<checker::value>& initial = std::nullopt);
  /// Accepts that no model checks the calls on this object or pattern: they are only for reports.
  /// Other calls without a model make the verdict unknown.
  experiment& unchecked(std::string object);

  // The rest is for the simulator.
  /// What `program` or `callbacks` has added. Exactly one of its two functions is set.
  struct named_program {
    std::string name;    ///< as the test gave it
    callback_body call;  ///< set by `callbacks`
    body coroutine;      ///< set by `program`
  };
  /// For the simulator: the client programs, in the order in which they were added.
  [[nodiscard]] const std::vector<named_program>& programs() const { return programs_; }
  /// What `process` or `process_with_replica` has added.
  struct named_process {
    std::string name;             ///< as the test gave it
    program_function main;        ///< called at each start of the process
    bool embeds_replica = false;  ///< it runs in the process of a replica
  };
  /// For the simulator: the processes, in the order in which they were added.
  [[nodiscard]] const std::vector<named_process>& processes() const { return processes_; }
  /// What `nodes` has added.
  struct named_role {
    std::string name;       ///< as the test gave it
    std::size_t count = 0;  ///< the number of its nodes
    program_function main;  ///< called at each start of a node
    node_options how;       ///< as the test gave them
  };
  /// For the simulator: the roles, in the order in which they were added.
  [[nodiscard]] const std::vector<named_role>& roles() const { return roles_; }
  /// False after `without_cluster`.
  [[nodiscard]] bool has_cluster() const { return has_cluster_; }
  /// For the simulator: what `step` has added.
  [[nodiscard]] const std::vector<fault_step>& steps() const { return steps_; }
  /// For the simulator: what `sometimes` has added.
  [[nodiscard]] const std::vector<std::string>& sometimes_claims() const { return sometimes_; }
  /// For the simulator: the function of `describe_messages`; empty if there is none.
  [[nodiscard]] const std::function<std::string(std::string_view)>& message_words() const {
    return message_words_;
  }
  /// For the simulator: what `log_invariant` has added.
  [[nodiscard]] const std::vector<claim_on<log_line>>& log_claims() const { return log_claims_; }
  /// For the simulator: the function of `in_the_end`; empty if there is none.
  [[nodiscard]] const last_look& look() const { return look_; }
  /// For the simulator: the models of `linearizable`, by object.
  [[nodiscard]] const std::map<std::string, model_maker>& models() const { return models_; }
  /// For the simulator: what `unchecked` has added.
  [[nodiscard]] const std::vector<std::string>& unchecked_objects() const { return unchecked_; }
  /// For the simulator: the types that replicas run. They report violated invariants to `broken`.
  [[nodiscard]] resources::machine_registry machines(const claim_listener& broken) const;
  /// Like `machines`, but with the types from before the upgrade.
  [[nodiscard]] resources::machine_registry older_machines(const claim_listener& broken) const;
  /// Whether `upgrade` was called.
  [[nodiscard]] bool has_upgrade() const { return !older_types_.empty(); }
  /// Whether one of the added types has a version above 0.
  [[nodiscard]] bool has_versions() const;
  /// Says why the experiment cannot be run; empty if it is valid.
  [[nodiscard]] std::string mistake() const;
  /// Describes an encoded operation of this type for histories. The result is empty unless the user
  /// added the type.
  [[nodiscard]] told_operation tell(
      const std::string& type, bool is_query, std::string_view operation) const;

 private:
  struct specification {
    specification_maker make;
    std::type_index operations;
  };

  template <class M>
  std::shared_ptr<machine_type> class_of() {
    auto& known = classes_[typeid(M)];
    if (known == nullptr) known = std::make_shared<machine_type_of<M>>();
    return known;
  }
  template <class M>
  machine_type_of<M>& type_of() {
    const std::shared_ptr<machine_type> known = class_of<M>();
    types_.try_emplace(std::string(M::type_name), known);
    return static_cast<machine_type_of<M>&>(*known);
  }

  std::map<std::type_index, std::shared_ptr<machine_type>> classes_;
  std::map<std::string, std::shared_ptr<machine_type>> types_;  // the types that replicas run
  // The types before the upgrade.
  std::map<std::string, std::shared_ptr<machine_type>> older_types_;
  std::map<std::string, specification> specifications_;  // by type
  std::vector<named_program> programs_;
  std::vector<named_process> processes_;
  std::vector<named_role> roles_;
  bool has_cluster_ = true;
  std::vector<fault_step> steps_;
  std::vector<std::string> sometimes_;
  std::function<std::string(std::string_view)> message_words_;
  std::vector<claim_on<log_line>> log_claims_;
  last_look look_;
  std::map<std::string, model_maker> models_;
  std::vector<std::string> unchecked_;
};

/// Creates the experiment. It is called once per run, and must always return an equal experiment.
using experiment_maker = std::function<experiment()>;

}  // namespace atomix::testing
