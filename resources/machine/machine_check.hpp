// SPDX-License-Identifier: Apache-2.0
/// \file Finds mistakes in a machine at compile time, and names the remedy in a short message.
/// Internal: installed only because other headers need it.
#pragma once

#include "resources/machine/machine.hpp"
#include "resources/machine/revocation.hpp"
#include "resources/machine/versions.hpp"
#include "resources/state/state_check.hpp"

#include <algorithm>
#include <concepts>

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

template <class M, class Operation>
concept applies = requires(M& m, commit_context& context, const Operation& operation) {
  m.apply(context, operation);
};
template <class M, class Operation>
concept answers = requires(const M& m, query_context& context, const Operation& operation) {
  m.query(context, operation);
};

template <class M, class Commands = typename M::commands, class Queries = queries_of<M>>
inline constexpr bool has_handlers = false;
template <class M, class... Commands, class... Queries>
inline constexpr bool has_handlers<M, op_list<Commands...>, op_list<Queries...>> =
    (needs_apply<Commands, applies<M, Commands>>::holds && ...)
    && (needs_query<Queries, answers<M, Queries>>::holds && ...);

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

struct hook_names {
  int on_session_closed, on_timer, on_upgrade, on_revoked, migrate;
};
template <class M>
struct with_hook_names : std::conditional_t<std::is_final_v<M>, op_list<>, M>, hook_names {};

// A hook that is private, or has other parameters, would never be called. If M has a member of
// that name, the name is ambiguous in `Both`.
template <class M, class Both = with_hook_names<M>>
inline constexpr bool has_usable_hooks =
    (hears_closings<M> || requires { &Both::on_session_closed; })
    && (hears_revocations<M> || requires { &Both::on_revoked; })
    && (hears_timers<M> || requires { &Both::on_timer; })
    && (hears_upgrades<M> || requires { &Both::on_upgrade; });

// True if M has `migrate` but no `earlier`. Only for a machine with versions: in others, `migrate`
// may mean something else.
template <class M, class Both = with_hook_names<M>>
inline constexpr bool lacks_earlier =
    version_of<M> != 0 && !has_earlier<M> && !requires { &Both::migrate; };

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
    static_assert(
        detail::has_usable_hooks<M>,
        "A hook is private, or has other parameters than on_session_closed(commit_context&, "
        "session_id), on_revoked(commit_context&, session_id), "
        "on_timer(commit_context&, timer_key) or on_upgrade(commit_context&).");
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
