// SPDX-License-Identifier: Apache-2.0
/// \file Finds mistakes in a machine at compile time, and names the remedy in a short message.
/// Internal: installed only because other headers need it.
#pragma once

#include "resources/machine/hook_check.hpp"
#include "resources/machine/machine.hpp"
#include "resources/machine/versions.hpp"
#include "resources/state/state_check.hpp"

#include <algorithm>
#include <concepts>
#include <utility>

namespace atomix::resources {
namespace detail {

/// Does not compile unless `Claim` holds. The compiler names the `Operation`.
template <class Operation, bool Claim>
struct needs_apply {
  static_assert(Claim, "The machine needs 'void apply(commit_context&, const Operation&)'.");
  static constexpr bool holds = Claim;
};
template <class Operation, bool Claim>
struct needs_query {
  static_assert(Claim, "The machine needs 'void query(query_context&, const Operation&) const'.");
  static constexpr bool holds = Claim;
};

template <class Operation, class Returned>
struct returns_answer {
  static constexpr bool holds = answer<Returned>;
  static_assert(
      holds,
      "apply() and query() must return a Protobuf message, an absl::StatusOr of one, an "
      "absl::Status or nothing.");
};

template <class M, class Operation>
concept applies = requires(M& m, commit_context& context, const Operation& operation) {
  m.apply(context, operation);
};
template <class M, class Operation>
concept answers = requires(const M& m, query_context& context, const Operation& operation) {
  m.query(context, operation);
};

template <class M, class Operation>
constexpr bool check_apply() {
  if constexpr (applies<M, Operation>) {
    using returned = decltype(std::declval<M&>().apply(
        std::declval<commit_context&>(), std::declval<const Operation&>()));
    return returns_answer<Operation, returned>::holds;
  }
  return false;
}
template <class M, class Operation>
constexpr bool check_query() {
  if constexpr (answers<M, Operation>) {
    using returned = decltype(std::declval<const M&>().query(
        std::declval<query_context&>(), std::declval<const Operation&>()));
    return returns_answer<Operation, returned>::holds;
  }
  return false;
}

template <class M, class Commands = typename M::commands, class Queries = queries_of<M>>
inline constexpr bool has_handlers = false;
template <class M, class... Commands, class... Queries>
inline constexpr bool has_handlers<M, op_list<Commands...>, op_list<Queries...>> =
    ((needs_apply<Commands, applies<M, Commands>>::holds && check_apply<M, Commands>()) && ...)
    && ((needs_query<Queries, answers<M, Queries>>::holds && check_query<M, Queries>()) && ...);

template <class M, class List>
inline constexpr bool is_in_order_of_versions = [] {
  constexpr auto versions = first_versions<M>(List{});
  return std::ranges::is_sorted(versions) && (versions.empty() || versions.back() <= version_of<M>);
}();

template <class List, class... Old>
constexpr bool begins_with(op_list<Old...>) {
  [[maybe_unused]] std::size_t place = 0;
  return ((op_position<List, Old>::found && op_position<List, Old>::value == place++) && ...);
}

template <class M>
constexpr auto examine_state() {
  if constexpr (describes_state<M>) {
    return examine<M, version_of<M>>();
  } else {
    return no_state_problem{};
  }
}

template <class M>
constexpr bool check_earlier();

}  // namespace detail

/// True if M is a sound machine. Otherwise this does not compile, and says why.
template <class M>
constexpr bool check_machine() {
  // A plain bool keeps the compiler's message short.
  constexpr bool is_machine = replicated_machine<M>;
  static_assert(
      is_machine,
      "A machine needs a default constructor, 'static constexpr std::string_view type_name', "
      "'using commands = op_list<...>' and 'auto state() { return std::tie(...); }', all public.");
  if constexpr (is_machine) {
    using found = decltype(detail::examine_state<M>());
    static_cast<void>(sizeof(detail::state_report<found::fault, typename found::where>));
    constexpr bool is_in_order = detail::is_in_order_of_versions<M, typename M::commands>
                                 && detail::is_in_order_of_versions<M, queries_of<M>>;
    static_assert(
        is_in_order,
        "Added operations must stand at the end of 'commands' and 'queries', in the order of their "
        "versions, and the machine's 'version' must be at least as high.");
    static_cast<void>(sizeof(detail::hook_report<M>));
    return found::fault == detail::state_fault::none && detail::has_handlers<M> && is_in_order
           && detail::check_earlier<M>();
  }
  return false;
}

template <class M>
constexpr bool detail::check_earlier() {
  if constexpr (has_earlier<M>) {
    using old = typename M::earlier;
    constexpr bool migrates = requires(M& m, commit_context& context, const old& before) {
      { m.migrate(context, before) } -> std::same_as<void>;
    };
    static_assert(migrates, "The machine needs 'void migrate(commit_context&, const earlier&)'.");
    static_assert(
        version_of<old> < version_of<M>, "'version' must be higher than that of 'earlier'.");
    static_assert(
        begins_with<typename M::commands>(typename old::commands{})
            && begins_with<queries_of<M>>(queries_of<old>{}),
        "'commands' and 'queries' must begin with those of 'earlier', in the same order.");
    return migrates && check_machine<old>();
  }
  static_assert(!lacks_earlier<M>, "migrate() needs a public 'using earlier = ...'.");
  return true;
}

}  // namespace atomix::resources
