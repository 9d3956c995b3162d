// SPDX-License-Identifier: Apache-2.0
/// \file What the verbs of semaphores, shared locks and barriers share.
#pragma once

#include "resources/handle/fenced_grant.hpp"

#include "tools/cli/resources/lock_run.hpp"

namespace atomix::tools {

/// The options and the help of a verb `run`.
[[nodiscard]] verb_options options_of_run(verb_option own);
inline constexpr const char* help_of_run =
    "Run a command while holding a grant, with its token in ATOMIX_FENCE. Signals and exit\n"
    "codes are those of `atomix lock run`: 75 if the grant was lost, 1 if it was not free within\n"
    "--wait, 3 if the call failed";

/// Adds `--wait` and `--session-timeout`.
void take_waiting(CLI::App& verb, verb_arguments& into);
/// Returns the value of `--wait`, or else a hundred years.
[[nodiscard]] std::chrono::milliseconds timeout_of(const lock_arguments& a);

/// Waits until `call` is ready, and returns none; or until a signal, and returns 128 + signal.
template <class T>
[[nodiscard]] std::optional<int> await_or_signal(
    const future<T>& call, const signal_source& signals) {
  const auto news = std::make_shared<bell>();
  call.then([news](const auto&) { news->ring(); });
  while (!call.is_ready()) {
    wait_for_any({signals.fd(), news->fd()});
    if (const auto signal = signals.take()) return 128 + *signal;
  }
  return std::nullopt;
}

using grant_request = std::function<future<std::optional<fenced_grant>>(const client&)>;

/// Acquires the grant that `request` asks for, runs the command of `a` while it holds the grant,
/// and releases it. Returns the command's exit code, or one of the codes listed at `lock_run`.
[[nodiscard]] int run_with_grant(const lock_arguments& a, const grant_request& request);

template <class Verbs>
void add_check(Verbs& verbs) {
  verbs.add(
      "check",
      "Whether the grant with TOKEN is held; exit code 1 if not",
      {takes::required("TOKEN", &lock_arguments::token, "From ATOMIX_FENCE"), takes::no_as_answer},
      [](auto& resource, auto& a) { return finish(a, resource.check(index_t{a.token})); });
}

/// For `atomix bench`: awaits the grant and releases it, which makes two writes.
void acquire_and_release(const future<fenced_grant>& call, const std::function<void(bool)>& done);

}  // namespace atomix::tools
