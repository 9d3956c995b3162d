// SPDX-License-Identifier: Apache-2.0
#include "actors/client.hpp"

#include "actors/admin/server_requests.hpp"
#include "actors/base/member_question.hpp"
#include "actors/client_options.hpp"
#include "actors/runtime/runtime.hpp"
#include "actors/runtime/user_log.hpp"
#include "actors/session/owner_calls.hpp"
#include "actors/session/session.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/strip.h>
#include <absl/strings/substitute.h>

#include <atomic>
#include <functional>
#include <optional>
#include <utility>

namespace atomix {

namespace {

constexpr std::chrono::milliseconds close_timeout{1500};

// Without a leader there is no session, but a member may still answer queries.
bool wait_until_usable(actors::session& session, const client_options& options) {
  std::chrono::milliseconds left = options.connect_timeout;
  if (!options.read_from.empty()) {
    const auto first = std::min(left, std::chrono::milliseconds{actors::first_session_ms});
    const bool is_late = actors::wait_for_session(session, first) == session_state::connecting;
    if (is_late && actors::status_of(options.read_from, first, options.tls).ok()) return true;
    left -= first;
  }
  const session_state reached = actors::wait_for_session(session, left);
  // A session takes up to seven round trips: three to a follower, three to the leader, and its own.
  const std::chrono::milliseconds timeout = session.answer_timeout();
  const bool is_distant = reached == session_state::connecting && timeout > std::chrono::seconds{1};
  return (is_distant ? actors::wait_for_session(session, 3 * timeout) : reached)
         == session_state::connected;
}

absl::Status why_not_connected(const actors::session& session, std::chrono::milliseconds timeout) {
  const std::string server_errors = session.server_errors();
  if (session.state() == session_state::closed) {
    return absl::FailedPreconditionError(
        absl::StrCat(
            "no session: ", server_errors.empty() ? "the client is closed" : server_errors));
  }
  const std::string errors{absl::StripSuffix(server_errors, ".")};
  return absl::UnavailableError(
      absl::Substitute(
          "no session within $0 ms: $1$2 Are a majority of the replicas running, and are these "
          "their addresses?",
          timeout.count(),
          errors.empty() ? "no server answered" : errors,
          errors.ends_with('?') ? "" : "."));
}

void log_states(const std::shared_ptr<actors::session>& session, const actors::log_sink& log) {
  session->watch_state([weak = std::weak_ptr{session}, log](session_state now) {
    const bool is_bad = now == session_state::suspended || now == session_state::expired;
    const auto alive = weak.lock();
    std::string line = alive == nullptr || alive->id().is_none()
                           ? std::string{"the session"}
                           : absl::StrCat("session ", alive->id().value());
    absl::StrAppend(&line, " is ", std::string{to_string(now)});
    if (const std::string errors = alive && is_bad ? alive->server_errors() : ""; !errors.empty())
      absl::StrAppend(&line, ". Last errors: ", errors);
    log(is_bad ? actors::severity::warning : actors::severity::info, line);
  });
}

}  // namespace

struct client::parts {
  // The session is destroyed before the runtime whose actors it talks to.
  std::shared_ptr<actors::runtime> runtime;
  std::shared_ptr<actors::session> session;
  actors::user_queues queues;
  client_options options;
  std::atomic<bool> closed{false};
  const fork_mark origin;

  [[nodiscard]] static absl::StatusOr<std::unique_ptr<parts>> with_own_runtime(
      const client_options& options) {
    auto p = std::make_unique<parts>();
    p->options = options;
    const auto credentials = net::tls_credentials::open(options.tls);
    if (!credentials.ok()) return credentials.status();
    absl::Status started = actors::with_runtime([&] {
      p->runtime = std::make_shared<actors::runtime>(
          *credentials, nullptr, actors::sink_for_user(options.log));
      return absl::OkStatus();
    });
    if (!started.ok()) return started;
    return p;
  }
  enum class handed_out : std::uint8_t { at_once, with_session };
  [[nodiscard]] absl::Status start_session(handed_out when) {
    auto translated = actors::session_options_from(options);
    if (!translated.ok()) return translated.status();
    queues = runtime->queues(options.executor);
    translated->new_thread = queues.new_thread;
    translated->is_used_at_once = when == handed_out::at_once;
    if (options.callback_threads || options.executor) {
      translated->callbacks = queues.callbacks;
      translated->notices = queues.notices;
    }
    runtime->call([&](caf::actor_system& system, const actors::world& world) {
      session = actors::start_session(system, world, *translated);
      if (!world.log.discards()) log_states(session, world.log);
    });
    return absl::OkStatus();
  }

  /// Makes all later calls fail. The future is ready when the cluster has answered.
  [[nodiscard]] future<void> begin_close() const {
    const bool may_wait = !runtime->is_within() && !queues.callbacks->is_here();
    session->finish_work(may_wait ? options.task_grace : std::chrono::milliseconds{0});
    const promise<void> done;
    session->close([done] { done.set(absl::OkStatus()); });
    return done.get_future();
  }
  // Waits for the cluster's answer, except on an event loop.
  void close() {
    if (origin.is_inherited() || closed.exchange(true)) return;
    const auto done = begin_close();
    if (!may_block()) return;
    (void)done.get_for(close_timeout);
    release_closed_session();
  }
  // Releases a session that an administrator has closed. This waits until the client closes,
  // because its user may still work with what the session holds.
  void release_closed_session() const {
    const actors::closed_session last = session->last_closed();
    if (last.id.is_none()) return;
    wire::Request what;
    what.mutable_end_session()->set_session(last.id.value());
    what.mutable_end_session()->set_is_own(true);
    const promise<void> answered;
    std::shared_ptr<void> question;
    runtime->call([&](caf::actor_system&, const actors::world& world) {
      question = actors::ask_member(
          *world.network, {last.leader, last.relayed_to}, what, [answered](const auto&) {
            answered.set(absl::OkStatus());
          });
    });
    (void)answered.get_future().get_for(std::chrono::seconds{1});
    runtime->call([&](caf::actor_system&, const actors::world&) { question.reset(); });
  }
  static void end(std::unique_ptr<parts> p) {
    // In a forked child the threads and the session belong to the parent, so leak them.
    if (p->origin.is_inherited())
      return static_cast<void>(p.release());  // NOLINT(bugprone-unused-return-value)
    if (!p->runtime->is_within()) {
      p->close();
      return p->queues.finish();
    }
    // A callback cannot wait for the end of its own thread, so another thread does.
    const actors::runtime& host = *p->runtime;
    auto closing = p->begin_close();
    host.run_detached([closing = std::move(closing), last = std::shared_ptr{std::move(p)}] {
      (void)closing.get_for(close_timeout);
      last->release_closed_session();
      last->queues.finish();
    });
  }
};

client::client(std::unique_ptr<parts> p) : parts_(std::move(p)) {}
client::client(client&&) noexcept = default;
// NOLINTNEXTLINE(bugprone-exception-escape): an exception ends the process
client& client::operator=(client&& other) noexcept {
  std::swap(parts_, other.parts_);
  if (this != &other && other.parts_) other.close();
  return *this;
}

client::~client() {
  if (parts_) parts::end(std::move(parts_));
}

absl::StatusOr<client> client::connect(const client_options& options) {
  auto p = parts::with_own_runtime(options);
  if (!p.ok()) return p.status();
  return open(*std::move(p));
}

absl::StatusOr<client> client::start(const client_options& options) {
  auto p = parts::with_own_runtime(options);
  if (!p.ok()) return p.status();
  if (absl::Status s = (*p)->start_session(parts::handed_out::at_once); !s.ok()) return s;
  return client{*std::move(p)};
}

future<void> client::connected() const {
  const promise<void> result{parts_->session->callbacks()};
  const auto timeout = parts_->options.connect_timeout;
  const auto fail = [result, timeout, weak = std::weak_ptr{parts_->session}] {
    if (const auto alive = weak.lock()) result.set(why_not_connected(*alive, timeout));
  };
  const auto on_state = [result, fail](session_state now) {
    if (now == session_state::connected) result.set(absl::OkStatus());
    if (now == session_state::closed) fail();
  };
  const auto states =
      std::make_shared<listening>(parts_->session, parts_->session->watch_state(on_state));
  resources::when_ready(result.get_future(), [states](const absl::Status&) { states->cancel(); });
  if (!result.get_future().is_ready()) parts_->session->call_after(timeout, fail);
  return result.get_future();
}

absl::StatusOr<client> client::another() const {
  if (parts_->origin.is_inherited()) return inherited_by_fork();
  auto p = std::make_unique<parts>();
  p->options = parts_->options;
  p->runtime = parts_->runtime;
  return open(std::move(p));
}

absl::StatusOr<client> client::open(std::unique_ptr<parts> p) {
  check_blocking_is_allowed();
  if (absl::Status s = p->start_session(parts::handed_out::with_session); !s.ok()) return s;
  if (wait_until_usable(*p->session, p->options)) return client{std::move(p)};
  absl::Status why = why_not_connected(*p->session, p->options.connect_timeout);
  if (absl::IsUnavailable(why)) parts::end(std::move(p));
  return why;
}

absl::StatusOr<client> client::connect(std::string_view servers) {
  client_options options;
  options.servers = {std::string(servers)};
  return connect(options);
}

absl::StatusOr<std::shared_ptr<invoker>> client::open_session() const {
  absl::StatusOr<client> opened = another();
  if (!opened.ok()) return opened.status();
  const auto owner = std::make_shared<client>(*std::move(opened));
  invoker* const session = owner->parts_->session.get();
  return std::shared_ptr<invoker>{owner, session};
}

std::shared_ptr<invoker> client::session() const {
  return parts_->session;
}
session_state client::state() const {
  return parts_->session->state();
}
absl::Status client::last_refusal() const {
  return parts_->session->last_refusal();
}
session_id client::closed_by_administrator() const {
  return parts_->session->last_closed().id;
}
void client::on_state_change(state_listener listener) const {
  actors::notify_of_states(parts_->session, std::move(listener));
}
listening client::watch_state(state_listener listener) const {
  const auto is_wanted = std::make_shared<std::atomic<bool>>(true);
  const listener_id id = actors::notify_of_states(
      parts_->session, [is_wanted, listener = std::move(listener)](session_state now) {
        if (*is_wanted) listener(now);
      });
  return listening{[is_wanted, id, weak = std::weak_ptr{parts_->session}] {
    *is_wanted = false;
    if (const auto alive = weak.lock()) alive->forget(id);
  }};
}

cluster_view client::cluster() const {
  return parts_->session->cluster();
}

void client::close() {
  parts_->close();
}

future<std::vector<resource_name>> client::resources() const {
  return resources_after("", 0);
}

future<std::vector<resource_name>> client::resources_after(
    const std::string& after, std::size_t count, const std::string& prefix) const {
  return actors::resources_after(*parts_->session, after, count, prefix);
}

future<std::vector<labelled_session>> client::labels_at(
    const std::string& name, const std::vector<session_id>& sessions) const {
  return actors::labels_at(*parts_->session, name, sessions);
}

future<bool> client::exists(const std::string& name) const {
  return actors::resource_exists(*parts_->session, name);
}

}  // namespace atomix
