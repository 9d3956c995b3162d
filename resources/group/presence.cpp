// SPDX-License-Identifier: Apache-2.0
#include "resources/group/presence.hpp"

#include "resources/handle/reply.hpp"
#include "resources/handle/retry_when_full.hpp"
#include "resources/handle/serving/pending_answer.hpp"

#include "instrumentation/planted.hpp"

#include <absl/strings/str_cat.h>

#include <utility>

namespace atomix {

namespace presence_proto = resources::group::proto;
using presence_machine = resources::group::machine;
using resources::decode_as;
using resources::parse_reply;

void group::presence::joined(proto_join as, const proto_joined& answer, async_handler handler) {
  is_member_ = true;
  joins_again_ = false;
  membership_ = std::move(as);
  membership_.set_member(answer.member());
  membership_.set_joined_before(answer.joined());
  if (membership_.data().empty()) membership_.set_data(answer.kept_data());
  on_message_ = std::move(handler);
  stands_since_ = index_t{answer.joined()};
  lost->lose();  // ends the term of an earlier membership, if this answer has overtaken its removal
  if (answer.term() != 0) lost->hold(index_t{answer.term()}, deadline());
  removed->hold(answer.member());
  update_pin();
}

void group::presence::left() {
  is_member_ = joins_again_ = false;
  on_message_ = nullptr;
  removed->give_up();
  lost->give_up();
  update_pin();
}

void group::presence::resigned(index_t at) {
  stands_since_ = at;
  lost->give_up();
}

future<bool> group::presence::leave_once() {
  const auto by = session();
  const promise<bool> has_left{by == nullptr ? nullptr : by->callbacks()};
  presence_proto::Leave op;
  op.set_handle(number());
  const auto done = [this, has_left](const absl::StatusOr<outcome>& reply) {
    if (certainty_of(reply.status()) != certainty::not_done) left();
    has_left.set(resources::yes_or_no<presence_proto::Answer>(reply));
  };
  send_with_retry(resources::encode_op<presence_machine::commands>(op), done, {});
  return has_left.get_future();
}

void group::presence::on_event(index_t at, std::string_view event) {
  if (const auto e = decode_as<presence_machine::events, presence_proto::Elected>(event)) {
    if (is_member_ && e->member() == membership_.member() && at > stands_since_)
      lost->hold(index_t{e->term()}, deadline());
    return;
  }
  const bool is_mine = is_member_ || joins_again_;
  const auto message = decode_as<presence_machine::events, presence_proto::Message>(event);
  if (message && is_mine && message->member() == membership_.member()) return handle(*message);
  const auto gone = decode_as<presence_machine::events, presence_proto::Removed>(event);
  if (!gone || !is_mine || gone->member() != membership_.member()) return;
  // Ignore the removal of an earlier membership with the same id: the answer to the next join came
  // first.
  if (at < index_t{membership_.joined_before()}) return;
  end_membership();
}

void group::presence::end_membership() {
  is_member_ = joins_again_ = false;
  lost->lose();
  removed->lose();
  left();
}

void group::presence::on_denied(const resources::denial_notice& /*notice*/) {
  if (is_member_) end_membership();
}

void group::presence::handle(const proto_message& m) {
  const auto by = session();
  const index_t message{m.message()};
  const auto [known, fresh] = received_.try_emplace(message);
  if (by == nullptr || (!fresh && !known->second)) return;
  if (!fresh) return answer(*known->second);
  const auto reply = [this, alive = shared_from_this(), message, member = m.member()](
                         const absl::StatusOr<std::string>& said) {
    presence_proto::Reply op;
    op.set_message(message.value());
    op.set_member(member);
    op.set_failed(!said.ok());
    op.set_content(said.ok() ? *said : std::string(said.status().message()));
    answer(op);
  };
  const auto queue = by->callbacks();
  run_on(queue, [this, reply, queue, handler = on_message_, m] {
    if (!handler) return reply(absl::UnimplementedError("The member takes no messages."));
    resources::await_answer(
        {"A message handler", name(), queue.get()},
        [&] { return handler({m.topic(), m.content(), index_t{m.message()}}); },
        reply);
  });
}

// An answer that is refused is kept, and sent when the message is delivered again. One that is too
// large for a command would be refused each time: the member fails the message instead.
void group::presence::answer(const proto_reply& reply) {
  const auto done = [this, reply](const absl::StatusOr<outcome>& result) {
    // A closed session refuses at once, on the caller's thread.
    if (absl::IsFailedPrecondition(result.status())) return;
    const index_t message{reply.message()};
    if (certainty_of(result.status()) != certainty::not_done) {
      received_.erase(message);
      return;
    }
    proto_reply again = reply;
    if (absl::IsInvalidArgument(result.status())) {
      again.set_failed(true);
      again.set_content(
          absl::StrCat("The member cannot send its answer: ", result.status().message()));
    }
    if (again.content().size() < reply.content().size()) return answer(again);
    received_[message] = reply;
  };
  send_with_retry(resources::encode_op<presence_machine::commands>(reply), done, nullptr);
}

void group::presence::on_state(session_state state) {
  if (state == session_state::closed) return left();
  if (state == session_state::expired) {
    joins_again_ = joins_again_ || std::exchange(is_member_, false);
    if (!planted(bug::group_leader_not_told)) lost->lose();
    return update_pin();
  }
  if (joins_again_) join_again();
}

// Runs while the next session opens, so that it comes before the user's calls there.
void group::presence::join_again() {
  if (std::exchange(is_joining_, true)) return;
  const std::string operation = resources::encode_op<presence_machine::commands>(membership_);
  const auto done = [this, alive = shared_from_this()](const absl::StatusOr<outcome>& reply) {
    is_joining_ = false;
    joined_again(parse_reply<presence_proto::Joined>(reply));
  };
  if (planted(bug::busy_rejoin_is_conflict)) return send_command(operation, done);
  send_restoring(operation, done, [this] { return joins_again_; });
}

void group::presence::joined_again(const absl::StatusOr<proto_joined>& answer) {
  if (!joins_again_) return answer.ok() ? withdraw() : void();
  // The outage lasts; or that session has expired too, and the next state calls `join_again`.
  if (resources::is_without_session(answer.status())) return join_again();
  if (absl::IsAborted(answer.status())) return;
  if (answer.ok()) return joined(membership_, *answer, on_message_);
  // Another member has the id now, or there is no next session.
  removed->lose();
  left();
}

// Withdraws a renewed membership that a call of `leave` has overtaken.
void group::presence::withdraw() {
  presence_proto::Leave op;
  op.set_handle(number());
  send_restoring(
      resources::encode_op<presence_machine::commands>(op), resources::ignore_reply, [this] {
        return !is_member_;
      });
}

}  // namespace atomix
