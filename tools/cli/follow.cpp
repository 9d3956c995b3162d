// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/follow.hpp"

#include "command_line/stop_signals.hpp"

#include <atomic>
#include <memory>
#include <optional>
#include <utility>

namespace atomix::tools {
namespace {

// What listeners share with the main thread; listeners may outlive the wait by a moment.
struct feed {
  bell news;
  std::atomic<std::uint64_t> printed{0};
  std::atomic<bool> over{false};  // the session has ended
  std::atomic<bool> deleted{false};
  std::atomic<bool> expired{false};  // the session has expired, and the next one will be opened
  promise<void> denied;
  session_id closed;  // the last session that was reported as closed by an administrator
};

subscription watched(subscription made, const std::shared_ptr<feed>& shared) {
  made.on_missed([] { say("Watching again: changes may have been missed."); });
  made.on_deleted([shared] {
    shared->deleted = true;
    shared->news.ring();
  });
  made.on_denied([shared](const absl::Status& why) {
    shared->denied.set(why);
    shared->news.ring();
  });
  return made;
}

// Waits for the subscription, which registers again by itself after an outage.
absl::Status await_resumption(const subscription& made, const follow_arguments& a) {
  absl::Status how = made.ready().get_for(a.timeout).value_or(absl::OkStatus());
  if (absl::IsFailedPrecondition(how) || absl::IsPermissionDenied(how)) return how;
  say("The resource was deleted. Watching again: changes may have been missed.");
  return absl::OkStatus();
}

// Returns the exit code, if the session or the right to read has ended.
std::optional<int> check_session(const client& c, feed& shared) {
  if (const auto denial = shared.denied.get_future(); denial.is_ready()) return fail(denial.get());
  const bool has_expired = shared.expired.exchange(false);
  const bool is_over = shared.over;
  if (!c.last_refusal().ok() || (is_over && is_turned_away(c))) return exit_failed;
  if (is_over) return fail("The session is over: the cluster was out of reach too long.");
  const session_id closed = c.closed_by_administrator();
  if (has_expired && std::exchange(shared.closed, closed) != closed) {
    say("An administrator has closed the session; opening the next one.");
  } else if (has_expired) {
    say("The cluster was out of reach too long; waiting for it.");
  }
  return std::nullopt;
}

}  // namespace

int follow(
    const follow_arguments& a,
    const std::function<subscription(const client&, const line_sink&)>& subscribe) {
  const stop_signals signals;
  const auto shared = std::make_shared<feed>();
  return with_client(a, signals, [&](const client& c) {
    c.on_state_change([shared, resumes = a.reopen](session_state now) {
      if (now != session_state::expired && now != session_state::closed) return;
      (now == session_state::expired && resumes ? shared->expired : shared->over) = true;
      shared->news.ring();
    });
    const line_sink print = [shared, format = a.output, most = a.count](const record& line) {
      if (most != 0 && shared->printed >= most) return;
      print_record(format, line);
      ++shared->printed;
      shared->news.ring();
    };
    subscription listening = watched(subscribe(c, print), shared);
    const absl::Status ready = await(listening.ready(), a.timeout);
    if (!ready.ok()) return fail(ready);
    say("watching; Ctrl-C ends it.");
    while (true) {
      if (signals.take()) return static_cast<int>(exit_ok);
      if (a.count != 0 && shared->printed >= a.count) return static_cast<int>(exit_ok);
      // `check_output` later tells a closed pipe from a failed write.
      if (is_reader_gone() || has_output_failed()) return static_cast<int>(exit_ok);
      if (const auto code = check_session(c, *shared)) return *code;
      const bool is_deleted = shared->deleted.exchange(false);
      if (is_deleted && !a.reopen)
        return fail("The resource was deleted. With --resume, watching goes on.");
      if (is_deleted) listening = watched(subscribe(c, print), shared);
      if (const auto why = is_deleted ? await_resumption(listening, a) : absl::OkStatus();
          !why.ok())
        return fail(why);
      wait_for_any({signals.fd(), shared->news.fd(), reader_gone_fd()});
      shared->news.clear();
    }
  });
}

}  // namespace atomix::tools
