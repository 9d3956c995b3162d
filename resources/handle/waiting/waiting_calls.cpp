// SPDX-License-Identifier: Apache-2.0
#include "resources/handle/waiting/waiting_calls.hpp"

#include "resources/handle/reply.hpp"

namespace atomix::resources {
namespace {

absl::StatusOr<index_t> result_of_wait(const waiting::proto::Ended& e) {
  using waiting::proto::Ended;
  if (e.how() == Ended::WITHDRAWN) return absl::CancelledError("The wait was cancelled.");
  if (e.how() == Ended::DELETED)
    return absl::AbortedError("The resource was deleted while this call waited.");
  if (e.how() == Ended::TOO_LARGE)
    return absl::FailedPreconditionError("There are fewer permits now than this call asks for.");
  return index_t{e.token()};
}

}  // namespace

std::shared_ptr<waiting_calls> waiting_calls::of(
    const std::shared_ptr<invoker>& session, const resource_name& resource) {
  return shared_observer<waiting_calls>(session, resource);
}

std::shared_ptr<call_control> waiting_calls::send(
    std::string operation, const promise<index_t>& token, bool grants) {
  const auto steps = std::make_shared<call_steps>([] {});
  const future<index_t> result = token.get_future();
  send_command(std::move(operation), [=, calls = shared()](const absl::StatusOr<outcome>& reply) {
    const auto asked = parse_reply<waiting::proto::Asked>(reply);
    if (!asked.ok()) return token.set(asked.status());
    const index_t request{asked->request()};
    if (request.is_none()) return token.set(index_t{asked->token()});
    calls->wait(request, token);
    steps->go_on([calls, request, result] { calls->withdraw(request, result); });
  });
  const auto abandon = [=, calls = shared()] {
    steps->cancel();
    const own_callbacks internal;
    result.then([calls, grants](const absl::StatusOr<index_t>& got) {
      if (grants && got.ok() && !got->is_none()) calls->release(*got);
    });
  };
  return std::make_shared<call_control>([steps] { steps->cancel(); }, abandon);
}

void waiting_calls::withdraw(index_t request, const future<index_t>& token) {
  waiting::proto::Withdraw op;
  op.set_request(request.value());
  send_with_retry(
      encode_op<waiting_commands>(op), ignore_reply, [token] { return !token.is_ready(); });
}

future<bool> waiting_calls::release(index_t token) {
  const auto by = session();
  const promise<bool> released{by == nullptr ? nullptr : by->callbacks()};
  waiting::proto::Release op;
  op.set_token(token.value());
  const auto done = [this, token, released](const absl::StatusOr<outcome>& reply) {
    // A refusal may come on the caller's thread.
    if (reply.ok()) {
      if (const auto ended = held_.extract(token)) ended.mapped()->give_up();
      update_pin();
    }
    released.set(yes_or_no<waiting::proto::Answer>(reply));
  };
  send_with_retry(encode_op<waiting_commands>(op), done, [] { return true; });
  return released.get_future();
}

fenced_grant waiting_calls::hold(index_t token) {
  const auto state = holding::until(deadline());
  held_.emplace(token, state);
  pin();
  return fenced_grant{std::make_shared<const grant_parts>(
      grant_parts{token, state, session(), name(), [calls = shared(), token] {
                    return calls->release(token);
                  }})};
}

void waiting_calls::lose_grants() {
  const auto lost = std::exchange(held_, {});
  update_pin();
  for (const auto& [token, each] : lost)
    each->lose();
}

void waiting_calls::on_event(index_t /*at*/, std::string_view event) {
  const auto e = decode_as<waiting_events, waiting::proto::Ended>(event);
  if (!e) return;
  const index_t request{e->request()};
  if (const auto lost = held_.extract(request)) {
    update_pin();
    return lost.mapped()->lose();
  }
  settle(request, result_of_wait(*e));
}

void waiting_calls::on_state(session_state state) {
  if (state == session_state::expired) lose_grants();
  if (state == session_state::closed) {
    for (const auto& [token, each] : std::exchange(held_, {}))
      each->give_up();
  }
  pending_requests::on_state(state);
}

}  // namespace atomix::resources
