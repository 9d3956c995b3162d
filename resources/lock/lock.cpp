// SPDX-License-Identifier: Apache-2.0
#include "resources/lock/lock.hpp"

#include "resources/handle/collection.hpp"
#include "resources/handle/fencing/session_releases.hpp"
#include "resources/handle/loss_notifier.hpp"
#include "resources/handle/reply.hpp"
#include "resources/handle/retry_when_full.hpp"
#include "resources/handle/waiting/pending_requests.hpp"
#include "resources/handle/waiting/timed_wait.hpp"
#include "resources/lock/machine.hpp"
#include "resources/lock/session_turns.hpp"

#include "instrumentation/planted.hpp"

#include <atomic>
#include <utility>

namespace atomix {
namespace {

namespace lock_proto = resources::lock::proto;
using lock_machine = resources::lock::machine;
using resources::decode_as;
using resources::parse_reply;
using resources::reading;
using optional_grant = std::optional<lock_grant>;

absl::Status wait_was_cancelled() {
  return absl::CancelledError("The wait for the lock was cancelled.");
}

/// Returns a function that ends the wait of `request` unless `result` is ready. Any thread may call
/// it.
std::function<void()> withdrawal_of(
    std::uint64_t request,
    const future<optional_grant>& result,
    const std::weak_ptr<invoker>& session,
    const std::string& name) {
  return [=] {
    const auto by = session.lock();
    if (by == nullptr || result.is_ready()) return;
    lock_proto::Withdraw op;
    op.set_request(request);
    resources::command_with_retry(
        by,
        {name, std::string{lock_machine::type_name}},
        resources::encode_op<lock_machine::commands>(op),
        resources::ignore_reply,
        [result] { return !result.is_ready(); });
  };
}

}  // namespace

/// What a handle and its copies wait for or hold.
struct lock::requests final : resources::pending_requests<optional_grant> {
  requests(invoker& by, const std::string& name)
      : pending_requests("while it waited for the lock"),
        lost(std::make_shared<resources::loss_notifier<lock_grant>>(by.notices(), name)),
        turns(resources::lock::session_turns::of(by, name)),
        releases(resources::session_releases::of(by, name)) {}

  void on_asked(
      const promise<optional_grant>& result,
      absl::FunctionRef<void(std::uint64_t request)> on_waiting,
      const absl::StatusOr<outcome>& reply) {
    const absl::StatusOr<lock_proto::Asked> answer = parse_reply<lock_proto::Asked>(reply);
    if (!answer.ok()) return result.set(answer.status());
    if (answer->token() != 0) return result.set(hold(index_t{answer->token()}));
    if (answer->request() == 0) return result.set(optional_grant{});
    wait(index_t{answer->request()}, result);
    on_waiting(answer->request());
  }
  [[nodiscard]] lock_proto::Release release_of(std::optional<index_t> token) const {
    lock_proto::Release op;
    if (token) op.set_token(token->value());
    op.set_handle(number());
    return op;
  }

  absl::StatusOr<bool> on_release_answered(index_t token, const absl::StatusOr<outcome>& reply) {
    absl::StatusOr<bool> answer = resources::yes_or_no<lock_proto::Answer>(reply);
    if (answer.ok()) on_released(token);
    return answer;
  }

  /// One `Acquire`. Any thread may call these.
  struct call {
    promise<optional_grant> result;
    resources::call_steps withdrawal{[] {}};
    std::atomic<bool> is_decided = false;  // the command was sent, or never will be
  };
  void send(const std::shared_ptr<call>& one, const std::string& operation) {
    if (one->is_decided.exchange(true)) return;
    if (session() == nullptr) return one->result.set(wait_was_cancelled());
    send_command(operation, [this, alive = shared_from_this(), one](const auto& reply) {
      const auto on_waiting = [&](std::uint64_t request) {
        one->withdrawal.go_on(withdrawal_of(request, one->result.get_future(), session(), name()));
      };
      on_asked(one->result, on_waiting, reply);
    });
  }
  static void cancel(call& one) {
    if (one.is_decided.exchange(true)) return one.withdrawal.cancel();
    one.result.set(wait_was_cancelled());
  }
  void abandon(call& one) {
    turns->begin_giving_up();
    cancel(one);
    resources::when_ready(
        one.result.get_future(),
        [this, alive = shared_from_this()](const absl::StatusOr<optional_grant>& got) {
          if (const optional_grant grant = got.value_or(std::nullopt)) release(*grant);
          turns->end_giving_up();
        });
  }

  /// Releases only once, so it waits while too many calls are under way. Any thread may call it.
  future<bool> release(lock_grant grant) {
    const auto by = session();
    const promise<bool> released{by == nullptr ? nullptr : by->callbacks()};
    const auto doubt = std::make_shared<listening>(lost->state_of(grant)->doubt());
    const auto done = [this, released, grant, doubt](const absl::StatusOr<outcome>& reply) {
      const absl::StatusOr<bool> answer = on_release_answered(grant.token, reply);
      doubt->cancel();
      released.set(answer);
    };
    send_with_retry(
        resources::encode_op<lock_machine::commands>(release_of(grant.token)), done, {});
    return released.get_future();
  }

  /// Reports a grant that ended with the session or the resource. Thread-safe.
  const std::shared_ptr<resources::loss_notifier<lock_grant>> lost;
  const std::shared_ptr<resources::lock::session_turns> turns;
  const std::shared_ptr<resources::session_releases> releases;

 private:
  void on_event(index_t /*at*/, std::string_view event) override {
    using events = lock_machine::events;
    if (const auto e = decode_as<events, lock_proto::Granted>(event)) {
      const index_t request{e->request()};
      if (is_waiting(request)) settle(request, hold(index_t{e->token()}));
    }
    if (const auto e = decode_as<events, lock_proto::TimedOut>(event))
      settle(index_t{e->request()}, optional_grant{});
    if (const auto e = decode_as<events, lock_proto::Withdrawn>(event))
      settle(index_t{e->request()}, wait_was_cancelled());
    if (const auto e = decode_as<events, lock_proto::Released>(event))
      on_released(index_t{e->token()});
    if (const auto e = decode_as<events, lock_proto::Deleted>(event)) on_deleted(*e);
  }
  /// If `token` is none, any held grant is released.
  void on_released(index_t token) {
    if (planted(bug::old_release_forgets_grant)) token = {};
    if (!held_ || (!token.is_none() && held_->token != token)) return;
    held_.reset();
    update_pin();
    lost->give_up();
  }
  [[nodiscard]] bool holds_grants() const override { return held_.has_value(); }

  void on_deleted(const lock_proto::Deleted& e) {
    if (held_ && held_->token == index_t{e.token()}) on_unseen_deletion();
    settle(
        index_t{e.request()},
        absl::AbortedError("The lock was deleted while this request waited for it."));
  }
  void on_unseen_deletion() override {
    held_.reset();
    update_pin();
    lost->lose();
  }
  void on_state(session_state state) override {
    if (state != session_state::expired && state != session_state::closed) return;
    const bool was_held = std::exchange(held_, std::nullopt).has_value();
    pending_requests::on_state(state);
    if (!was_held) return;
    if (state == session_state::expired) return lost->lose();
    lost->give_up();
  }
  optional_grant hold(index_t token) {
    held_ = lock_grant{token};
    pin();
    lost->hold(*held_, deadline());
    turns->set_holder(std::static_pointer_cast<requests>(shared_from_this()));
    return held_;
  }

  optional_grant held_;
};

lock::lock(const std::shared_ptr<invoker>& session, const std::string& name)
    : handle(session, name, type_name), requests_(std::make_shared<requests>(*session, name)) {
  requests_->start(session, {name, type()});
}

future<lock_grant> lock::acquire() const {
  return resources::decoded<lock_grant>(
      ask(std::nullopt), [](const optional_grant& grant) -> absl::StatusOr<lock_grant> {
        if (grant) return *grant;
        return unknown_outcome(absl::InternalError("The wait ended without a grant."));
      });
}

future<optional_grant> lock::try_acquire() const {
  return ask(std::chrono::milliseconds{0});
}

future<optional_grant> lock::try_acquire(std::chrono::milliseconds timeout) const {
  if (timeout.count() >= 0) return ask(timeout);
  return ready_future<optional_grant>(
      absl::InvalidArgumentError("The time to wait must not be negative."));
}

future<optional_grant> lock::ask(std::optional<std::chrono::milliseconds> timeout) const {
  lock_proto::Acquire op;
  op.set_wait_forever(!timeout);
  if (timeout) op.set_wait_ms(static_cast<std::uint64_t>(timeout->count()));
  op.set_handle(requests_->number());
  op.set_temporary(is_temporary());
  const auto one = std::make_shared<requests::call>();
  one->result = promise<optional_grant>{callbacks()};
  requests_->turns->when_free(
      [all = requests_, one, operation = resources::encode_op<lock_machine::commands>(op)] {
        all->send(one, operation);
      });
  const auto cancel = [one] {
    requests::cancel(*one);
  };
  const auto abandon = [all = requests_, one] {
    all->abandon(*one);
  };
  return resources::limit_wait(
      unfenced_session(),
      timeout,
      one->result.get_future().controlled_by(
          std::make_shared<resources::call_control>(cancel, abandon)));
}

future<bool> lock::prune() const {
  return command<lock_machine>(lock_proto::Prune{}, resources::yes_or_no<lock_proto::Answer>);
}

future<bool> lock::cancel() const {
  return command<lock_machine>(
      lock_proto::Withdraw{}, resources::yes_or_no<lock_proto::Answer>, after_loss::send);
}

future<bool> lock::release() const {
  return release_token(std::nullopt);
}

future<bool> lock::release(lock_grant grant) const {
  return release_token(grant.token);
}

future<bool> lock::release_token(std::optional<index_t> token) const {
  const auto doubt = token ? std::make_shared<listening>(
                                 holder_of({*token}).requests_->lost->state_of({*token})->doubt())
                           : requests_->lost->doubt();
  const auto any = token ? std::make_shared<listening>() : requests_->releases->begin();
  return command<lock_machine>(
      requests_->release_of(token),
      [requests = requests_, token, doubt, any](const auto& reply) {
        auto answer = requests->on_release_answered(token.value_or(index_t{}), reply);
        if (answer.value_or(false)) requests->releases->record(reply->index);
        doubt->cancel();
        any->cancel();
        return answer;
      },
      after_loss::send);
}

future<bool> lock::release_with_retry(lock_grant grant) const {
  if (planted(bug::busy_hold_keeps_lock)) return release(grant);
  return requests_->release(grant);
}

lock lock::holder_of(lock_grant granted) const {
  lock found = *this;
  const auto last = std::static_pointer_cast<requests>(requests_->turns->holder());
  if (last != nullptr && last->lost->state_of(granted)->is_in_force()) found.requests_ = last;
  return found;
}

fenced_grant lock::grant_of(lock_grant granted) const {
  const auto owner = holder_of(granted).requests_;
  const auto release = [requests = owner, granted] {
    return requests->release(granted);
  };
  return fenced_grant{std::make_shared<const resources::grant_parts>(resources::grant_parts{
      granted.token,
      owner->lost->state_of(granted),
      unfenced_session(),
      name(),
      release,
      owner->releases})};
}

future<lock_state> lock::state(freshness level) const {
  return query<lock_machine>(
      lock_proto::GetState{}, level, reading<lock_proto::State>([](const lock_proto::State& reply) {
        return lock_state{session_id{reply.session()}, index_t{reply.token()}, reply.waiting()};
      }));
}

future<bool> lock::check(index_t token) const {
  lock_proto::Check op;
  op.set_token(token.value());
  return query<lock_machine>(op, consistency::atomic, resources::yes_or_no<lock_proto::Answer>);
}

bool lock::is_held(lock_grant grant) const {
  return requests_->lost->is_held(grant);
}

listening lock::on_lost(const std::function<void(lock_grant)>& listener) const {
  return requests_->lost->listen(listener).keeping(std::make_shared<const lock>(*this));
}

}  // namespace atomix
