// SPDX-License-Identifier: Apache-2.0
/// \file Finds hooks of a machine that would never be called, at compile time.
/// Internal: installed only because other headers need it.
#pragma once

#include "resources/machine/machine.hpp"
#include "resources/machine/revocation.hpp"
#include "resources/machine/versions.hpp"

#include <type_traits>

namespace atomix::resources::detail {

struct hook_names {
  int on_session_closed, on_timer, on_upgrade, on_revoked, on_deleted, on_cluster_restored,
      on_loaded, migrate;
};
// If M has a member of such a name, even a private one, the name is ambiguous here.
template <class M>
struct with_hook_names : std::conditional_t<std::is_final_v<M>, op_list<>, M>, hook_names {};

// False for a hook that is private, or has other parameters.
template <class M, class Both = with_hook_names<M>>
inline constexpr bool has_usable_hooks =
    (hears_closings<M> || requires { &Both::on_session_closed; })
    && (hears_revocations<M> || requires { &Both::on_revoked; })
    && (hears_timers<M> || requires { &Both::on_timer; })
    && (hears_upgrades<M> || requires { &Both::on_upgrade; })
    && (hears_deletion<M> || requires { &Both::on_deleted; })
    && (hears_restores<M> || requires { &Both::on_cluster_restored; })
    && (requires(M m) { m.on_loaded(); } || requires { &Both::on_loaded; });

// True if M has `migrate` but no `earlier`. Only for a machine with versions: in others, `migrate`
// may mean something else.
template <class M, class Both = with_hook_names<M>>
inline constexpr bool lacks_earlier =
    version_of<M> != 0 && !has_earlier<M> && !requires { &Both::migrate; };

// C++ cannot list the members of a class, so these look for likely names.
template <class M>
concept misspells_closings = !hears_closings<M> && (
    requires { &M::on_session_close; } || requires { &M::on_session_end; }
    || requires { &M::on_session_ended; } || requires { &M::on_session_expired; }
    || requires { &M::on_closed; } || requires { &M::on_close; } || requires { &M::session_closed; }
    || requires { &M::onSessionClosed; } || requires { &M::OnSessionClosed; });
template <class M>
concept misspells_timers = !hears_timers<M> && (
    requires { &M::on_timeout; } || requires { &M::on_timers; } || requires { &M::on_timer_fired; }
    || requires { &M::onTimer; } || requires { &M::OnTimer; });
template <class M>
concept misspells_other_hook = (!hears_deletion<M> && requires { &M::on_delete; })
                               || (!hears_revocations<M> && requires { &M::on_revoke; })
                               || (!hears_upgrades<M> && requires { &M::on_upgraded; })
                               || (!hears_restores<M> && requires { &M::on_restored; })
                               || (!requires { &M::on_loaded; } && requires { &M::on_load; });

/// Does not compile if a hook of M would never be called.
template <class M>
struct hook_report {
  // Plain bools keep the compiler's messages short.
  static constexpr bool are_usable = has_usable_hooks<M>;
  static constexpr bool are_spelt_right =
      !misspells_closings<M> && !misspells_timers<M> && !misspells_other_hook<M>;
  static_assert(
      are_usable,
      "A hook is private, or has other parameters than on_session_closed(commit_context&, "
      "session_id), on_revoked(commit_context&, session_id), on_timer(commit_context&, timer_key), "
      "on_upgrade(commit_context&), on_deleted(commit_context&), "
      "on_cluster_restored(commit_context&) or on_loaded().");
  static_assert(
      are_spelt_right,
      "A public member looks like a misspelt hook, and would never be called. The hooks are "
      "on_session_closed, on_revoked, on_timer, on_upgrade, on_deleted, on_cluster_restored and "
      "on_loaded. If it is no hook, make it private.");
};

}  // namespace atomix::resources::detail
