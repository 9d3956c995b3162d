// SPDX-License-Identifier: Apache-2.0
#include "resources/group/presence.hpp"

#include "resources/handle/reply.hpp"

#include <utility>

namespace atomix {

namespace presence_proto = resources::group::proto;
using presence_machine = resources::group::machine;
using resources::decode_as;
using resources::parse_reply;

void group::presence::start(const std::shared_ptr<invoker>& by, const std::string& name) {
  const std::weak_ptr<presence> weak = weak_from_this();
  session = by;
  resource = {name, std::string(type_name)};
  removed = std::make_shared<resources::loss_notifier<std::string>>(by->notices());
  const listener_id ears = by->listen(name, [weak](index_t at, std::string_view event) {
    if (const auto here = weak.lock()) here->hear(at, event);
  });
  events_ = {by, ears};
  number = ears.value();
  states_ = {by, by->watch_state([weak](session_state state) {
               if (const auto here = weak.lock()) here->follow(state);
             })};
}

void group::presence::joined(
    proto_join as, const proto_joined& answer, decltype(group_membership::on_message) handler) {
  is_member_ = true;
  joins_again_ = false;
  membership_ = std::move(as);
  membership_.set_member(answer.member());
  membership_.set_joined_before(answer.joined());
  on_message_ = std::move(handler);
  removed->hold(answer.member());
  const auto by = session.lock();
  if (by != nullptr) kept_ = {by, by->watch_state([self = shared_from_this()](session_state) {})};
}

void group::presence::left() {
  is_member_ = joins_again_ = false;
  on_message_ = nullptr;
  removed->give_up();
  kept_.cancel();
}

void group::presence::hear(index_t at, std::string_view event) {
  if (const auto done = decode_as<presence_machine::events, presence_proto::Handled>(event)) {
    const auto waits = sent_.extract(index_t{done->message()});
    if (!waits.empty()) waits.mapped()(*done);
    return;
  }
  const bool is_mine = is_member_ || joins_again_;
  const auto message = decode_as<presence_machine::events, presence_proto::Message>(event);
  if (message && is_mine && message->member() == membership_.member()) return handle(*message);
  const auto gone = decode_as<presence_machine::events, presence_proto::Removed>(event);
  if (!gone || !is_mine || gone->member() != membership_.member()) return;
  // Of an earlier membership by the same id: the answer to the next join was here first.
  if (at < index_t{membership_.joined_before()}) return;
  is_member_ = joins_again_ = false;
  removed->lose();
  left();
}

void group::presence::handle(const proto_message& m) {
  const auto by = session.lock();
  const index_t message{m.message()};
  const auto [known, fresh] = received_.try_emplace(message);
  if (by == nullptr || (!fresh && known->second.empty())) return;
  if (!fresh) return answer(message, known->second);
  run_on(by->callbacks(), [self = shared_from_this(), handler = on_message_, m, message] {
    const absl::StatusOr<std::string> said =
        handler ? handler({m.topic(), m.content(), message})
                : absl::UnimplementedError("The member takes no messages.");
    presence_proto::Reply op;
    op.set_message(m.message());
    op.set_member(m.member());
    op.set_failed(!said.ok());
    op.set_content(said.ok() ? *said : std::string(said.status().message()));
    self->answer(message, resources::encode_op<presence_machine::commands>(op));
  });
}

// One that is refused, as too many calls are under way, goes when the message comes again.
void group::presence::answer(index_t message, const std::string& operation) {
  const auto by = session.lock();
  if (by == nullptr) return;
  by->command(
      resource,
      operation,
      [self = shared_from_this(), message, operation](const absl::StatusOr<outcome>& reply) {
        if (certainty_of(reply.status()) == certainty::not_done) {
          self->received_[message] = operation;
        } else {
          self->received_.erase(message);
        }
      });
}

void group::presence::follow(session_state state) {
  if (state == session_state::expired || state == session_state::closed) {
    // A promise may call out, even back to here.
    for (const auto& [message, end] : std::exchange(sent_, {})) {
      end(unknown_outcome(absl::AbortedError(
          "The session ended (" + std::string(to_string(state))
          + ") before all members had answered.")));
    }
  }
  if (state == session_state::closed) return left();
  if (state == session_state::expired) {
    joins_again_ = joins_again_ || std::exchange(is_member_, false);
    return;
  }
  if (joins_again_) join_again();
}

// As soon as the next session is being opened: before what the user calls there.
void group::presence::join_again() {
  const auto by = session.lock();
  if (by == nullptr || std::exchange(asks_again_, true)) return;
  by->command(
      resource,
      resources::encode_op<presence_machine::commands>(membership_),
      [self = shared_from_this()](const absl::StatusOr<outcome>& reply) {
        self->asks_again_ = false;
        self->joined_again(parse_reply<presence_proto::Joined>(reply));
      });
}

void group::presence::joined_again(const absl::StatusOr<proto_joined>& answer) {
  if (!joins_again_) return answer.ok() ? withdraw() : void();
  // The outage lasts; or that session has expired as well, and the next state brings this up.
  if (absl::IsUnavailable(answer.status())) return join_again();
  if (absl::IsAborted(answer.status())) return;
  if (answer.ok()) return joined(membership_, *answer, on_message_);
  // Another member has the id now, or there is no next session.
  removed->lose();
  left();
}

// `leave` was called meanwhile, and could not know of this membership.
void group::presence::withdraw() const {
  presence_proto::Leave op;
  op.set_handle(number);
  if (const auto by = session.lock()) {
    by->command(
        resource,
        resources::encode_op<presence_machine::commands>(op),
        [](const absl::StatusOr<outcome>&) {});
  }
}

}  // namespace atomix
