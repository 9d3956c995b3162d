// SPDX-License-Identifier: Apache-2.0
/// \file Tests the linearizability of a user's resource, in one statement. Needs RapidCheck.
///
///     const auto r = testing::check(testing::linearizability_of<bank::machine>());
#pragma once

#include "sim/testing/generated_operations.hpp"

#include <rapidcheck.h>

#include <type_traits>
#include <utility>

namespace atomix::testing {

/// The generator that is derived from a Protobuf message: few strings, short lists, and numbers
/// that are small or the boundaries of their type.
template <class Operation>
[[nodiscard]] rc::Gen<Operation> operations() {
  return rc::gen::exec([] {
    Operation made;
    fill_operation(made, [](unsigned bound) {
      return *rc::gen::resize(rc::kNominalSize, rc::gen::inRange(0U, bound));
    });
    return made;
  });
}

/// An argument of `linearizability_of` that calls `experiment::specified_by<Plain>`.
template <class Plain>
struct specified_by {};

namespace recipes {

struct no_handle {};

template <class Part, class Operation>
concept generates = std::is_same_v<Part, rc::Gen<Operation>>;
template <class Part, class Handle, class Operation>
concept calls = std::is_invocable_v<const Part&, Handle&, const Operation&>;

template <class Part, class Handle, class... Operations>
constexpr int uses(resources::op_list<Operations...> /*all*/) {
  return (0 + ... + (generates<Part, Operations> || calls<Part, Handle, Operations>));
}

template <class Part>
inline constexpr bool is_specification = false;
template <class Plain>
inline constexpr bool is_specification<specified_by<Plain>> = true;

template <class Plain>
void add_specification(experiment& to, const specified_by<Plain>* /*part*/) {
  to.specified_by<Plain>();
}
inline void add_specification(experiment& /*to*/, const void* /*part*/) {}

template <class Answer>
future<void> without_result(const Answer& answer) {
  if constexpr (std::is_same_v<Answer, future<void>>) {
    return answer;
  } else {
    return transform<void>(answer, [](const auto& result) { return result.status(); });
  }
}

template <class Handle, class Operation, class Part>
void add_part(operation_recipe& recipe, const Part& part) {
  if constexpr (generates<Part, Operation>) {
    recipe.is_derived = !recipe.generate;
    recipe.generate = [part](std::uint64_t seed) {
      return std::make_unique<Operation>(part(rc::Random{seed}, rc::kNominalSize).value());
    };
  } else if constexpr (calls<Part, Handle, Operation>) {
    recipe.call = [part](void* handle, const operation_recipe::message& operation) {
      return without_result(
          part(*static_cast<Handle*>(handle), static_cast<const Operation&>(operation)));
    };
  }
}

template <class Handle, class Operation, class... Parts>
void add_operation(resource_recipe& to, bool is_query, char position, const Parts&... parts) {
  operation_recipe& recipe = to.operations.emplace_back();
  recipe.is_query = is_query;
  recipe.position = position;
  add_part<Handle, Operation>(recipe, operations<Operation>());
  (add_part<Handle, Operation>(recipe, parts), ...);
}

template <class Handle, class... Operations, class... Parts>
void add_operations(
    resource_recipe& to,
    [[maybe_unused]] bool are_queries,
    resources::op_list<Operations...> all,
    [[maybe_unused]] const Parts&... parts) {
  (add_operation<Handle, Operations>(
       to, are_queries, resources::encode_op<decltype(all)>(Operations{}).front(), parts...),
   ...);
}

}  // namespace recipes

/// An experiment in which clients send all commands and queries of `Machine`, with generated
/// fields, listen to its events, and now and then lose their sessions. Each reply must be the one
/// that the machine gives at one moment between call and return. Each of `parts` is one of these:
///
/// - `[](Handle& h, const Operation& op) { return h.call(op.field()); }`: the operation goes
///   through this call, which must send it once, and tell the truth about its outcome.
/// - `rc::Gen<Operation>`: takes the place of the derived generator.
/// - `specified_by<Plain>{}`: the machine must agree with this specification. Without one, the
///   machine is its own model, and no bug of its logic can be found.
template <class Machine, class Handle = recipes::no_handle, class... Parts>
[[nodiscard]] experiment_maker linearizability_of(const Parts&... parts) {
  using commands = typename Machine::commands;
  using queries = resources::queries_of<Machine>;
  static_assert(
      ((recipes::uses<Parts, Handle>(commands{}) + recipes::uses<Parts, Handle>(queries{}) > 0
        || recipes::is_specification<Parts>)
       && ...),
      "Each argument is an rc::Gen<Operation>, or a function of (Handle&, const Operation&), for a "
      "command or query of the machine; or specified_by<Plain>{}.");
  resource_recipe recipe;
  recipe.type = Machine::type_name;
  recipe.takes_listeners = resources::takes_listeners<Machine>;
  recipes::add_operations<Handle>(recipe, false, commands{}, parts...);
  recipes::add_operations<Handle>(recipe, true, queries{}, parts...);
  if constexpr (!std::is_same_v<Handle, recipes::no_handle>) {
    recipe.make_handle = [](const std::shared_ptr<invoker>& session, const std::string& name) {
      return std::make_shared<Handle>(session, name);
    };
  }
  return [recipe] {
    experiment made;
    (recipes::add_specification(made, static_cast<const std::decay_t<Parts>*>(nullptr)), ...);
    return made.machine<Machine>().program(recipe.type, random_operations(recipe));
  };
}

}  // namespace atomix::testing
