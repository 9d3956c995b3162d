// SPDX-License-Identifier: Apache-2.0
#include "resources/group/group.hpp"

#include "resources/group/presence.hpp"
#include "resources/handle/collection.hpp"
#include "resources/handle/listen_operations.hpp"
#include "resources/handle/reply.hpp"
#include "resources/handle/resource_names.hpp"
#include "resources/handle/waiting/deadlock_check.hpp"
#include "resources/handle/waiting/pending_requests.hpp"

#include "instrumentation/planted.hpp"

#include <algorithm>
#include <atomic>
#include <utility>

namespace atomix {
namespace {

namespace group_proto = resources::group::proto;
using group_machine = resources::group::machine;
using resources::decode_as;
using resources::parse_reply;
using resources::reading;

group_member member_of(const group_proto::Member& m) {
  return {m.member(), m.data(), index_t{m.joined()}, m.away()};
}

group_term term_of(const group_proto::Term& t) {
  return {
      index_t{t.term()}, t.has_leader() ? std::optional{std::string{t.leader()}} : std::nullopt};
}

std::optional<group_change> change_of(index_t index, std::string_view event) {
  if (const auto e = decode_as<group_machine::events, group_proto::Entered>(event))
    return group_change{group_change_kind::joined, index, member_of(e->member()), {}};
  if (const auto e = decode_as<group_machine::events, group_proto::Changed>(event))
    return group_change{group_change_kind::updated, index, member_of(e->member()), {}};
  if (const auto e = decode_as<group_machine::events, group_proto::Left>(event)) {
    return group_change{
        group_change_kind::left,
        index,
        group_member{e->member(), {}, index_t{e->joined()}, false},
        {}};
  }
  if (const auto e = decode_as<group_machine::events, group_proto::Term>(event))
    return group_change{group_change_kind::term, index, {}, term_of(*e)};
  return std::nullopt;
}

std::vector<group_reply> replies_of(const group_proto::Handled& done) {
  std::vector<group_reply> all;
  for (const group_proto::Handling& each : done.members()) {
    all.push_back({each.member(), each.content()});
    if (!each.failed()) continue;
    all.back().content = absl::AbortedError(
        each.content().empty() ? "The member left before it had answered." : each.content());
  }
  return all;
}

std::string message_to(
    group_proto::Receivers to,
    const std::string& member,
    const std::string& topic,
    std::string content) {
  group_proto::Send op;
  op.set_to(to);
  op.set_member(member);
  op.set_topic(topic);
  op.set_content(std::move(content));
  return resources::encode_op<group_machine::commands>(op);
}

// Fails `won` if the member leads, and is not told so. That happens before version 1, and a client
// cannot ask for the version.
struct term_check {
  group in;
  std::shared_ptr<invoker> session;
  std::string member;
  std::shared_ptr<resources::awaited_grant> won;

  void operator()() const {
    if (won->result().is_ready()) return;
    resources::when_ready(in.leader(), [self = *this](const absl::StatusOr<group_term>& now) {
      if (!now.ok() || now->leader != self.member)
        return self.session->call_after(std::chrono::seconds{5}, self);
      self.session->call_after(std::chrono::seconds{1}, [self] { self.give_up(); });
    });
  }
  void give_up() const {
    if (won->result().is_ready()) return;
    won->end(
        absl::FailedPreconditionError(
            "Leading a group needs `version 1 of group`. Start or upgrade all members, and run: "
            "atomix upgrade finish"));
    static_cast<void>(in.leave());
  }
};

}  // namespace

/// The messages of a session that wait for the answers of the members.
struct group::sent_messages final : resources::pending_requests<std::vector<group_reply>> {
  sent_messages() : pending_requests("before all members had answered") {}
  void depend_on_handles() {
    unpin();
    listen_to_events();
  }

 private:
  void on_event(index_t /*at*/, std::string_view event) override {
    if (const auto done = decode_as<group_machine::events, group_proto::Handled>(event))
      settle(index_t{done->message()}, replies_of(*done));
  }
  void on_denied(const resources::denial_notice& notice) override {
    if (!notice.may_read) fail_all(unknown_outcome(notice.error()));
  }
};

group::group(const std::shared_ptr<invoker>& session, const std::string& name)
    : handle(resources::session_for_name(session, name), name, type_name),
      presence_(std::make_shared<presence>(*session, name)),
      sent_(resources::shared_observer<sent_messages>(this->session(), {name, type()})) {
  presence_->start(this->session(), {name, type()});
  if (!planted(bug::send_ends_with_handle)) return;
  sent_ = std::make_shared<sent_messages>();
  sent_->start(this->session(), {name, type()});
}

future<group_member> group::join(group_membership as) const {
  async_handler handler;
  if (as.on_message) {
    handler = [answer = std::exchange(as.on_message, nullptr)](const group_message& message) {
      return ready_future<std::string>(answer(message));
    };
  }
  return join_with_handler(std::move(as), std::move(handler));
}

future<group_member> group::join_with_handler(group_membership as, async_handler handler) const {
  if (as.stays.count() < 0) {
    return ready_future<group_member>(absl::InvalidArgumentError(
        "How long a member stays must not be negative; zero means as long as its session."));
  }
  group_proto::Join op;
  if (!as.id.empty()) op.set_member(as.id);
  op.set_data(std::move(as.data));
  op.set_handle(presence_->number());
  op.set_stays_forever(as.stays == group_membership::always);
  if (!op.stays_forever()) op.set_stays_ms(static_cast<std::uint64_t>(as.stays.count()));
  const promise<group_member> joined{callbacks()};
  send_command(
      resources::encode_op<group_machine::commands>(op),
      [here = presence_,
       op,
       joined,
       handler = resources::kept_off_loop(callbacks(), std::move(handler))](const auto& reply) {
        const absl::StatusOr<group_proto::Joined> answer = parse_reply<group_proto::Joined>(reply);
        if (!answer.ok()) return joined.set(answer.status());
        here->joined(op, *answer, handler);
        const std::string& data = op.data().empty() ? answer->kept_data() : op.data();
        joined.set(group_member{answer->member(), data, index_t{answer->joined()}, false});
      },
      after_loss::send);
  return joined.get_future();
}

future<bool> group::leave() const {
  group_proto::Leave op;
  op.set_handle(presence_->number());
  const promise<bool> has_left{callbacks()};
  send_command(
      resources::encode_op<group_machine::commands>(op),
      [here = presence_, has_left, doubt = presence_->lost->doubt()](const auto& reply) {
        const absl::StatusOr<bool> answer = resources::yes_or_no<group_proto::Answer>(reply);
        here->on_leave_answered(answer.status());
        doubt->cancel();
        if (!answer.ok()) return has_left.set(answer);
        here->after_restoring([has_left, answer] { has_left.set(answer); });
      },
      after_loss::send);
  return has_left.get_future();
}

future<bool> group::update(std::string data) const {
  group_proto::Update op;
  op.set_handle(presence_->number());
  op.set_data(data);
  return command<group_machine>(
      op,
      [here = presence_, data = std::move(data)](const auto& reply) {
        absl::StatusOr<bool> answer = resources::yes_or_no<group_proto::Answer>(reply);
        if (answer.ok() && *answer) here->updated(data);
        return answer;
      },
      after_loss::send);
}

future<bool> group::resign() const {
  group_proto::Resign op;
  op.set_handle(presence_->number());
  return command<group_machine>(
      op,
      [here = presence_, doubt = presence_->lost->doubt()](const auto& reply) {
        absl::StatusOr<bool> answer = resources::yes_or_no<group_proto::Answer>(reply);
        if (answer.ok() && *answer) here->resigned(reply->index);
        doubt->cancel();
        return answer;
      },
      after_loss::send);
}

fenced_grant group::leadership(index_t term) const {
  return presence_->grant(term);
}

future<fenced_grant> group::win(group_membership as) const {
  const auto won = std::make_shared<resources::awaited_grant>();
  if (!presence_->await_term(won)) {
    resources::when_ready(
        join(std::move(as)), [self = *this, won](const absl::StatusOr<group_member>& joined) {
          if (!joined.ok()) return won->end(joined.status());
          term_check{self, self.session(), joined->id, won}();
        });
  }
  return won->result().controlled_by(std::make_shared<resources::call_control>([won] {
    if (won->begin_withdrawal()) won->end_withdrawal();
  }));
}

future<bool> group::leave_with_retry() const {
  return presence_->leave_once();
}

future<bool> group::remove_member(const std::string& id) const {
  group_proto::Remove op;
  op.set_member(id);
  return command<group_machine>(op, resources::yes_or_no<group_proto::Answer>);
}

future<std::vector<group_member>> group::members(freshness level) const {
  using list = std::vector<group_member>;
  return query<group_machine>(
      group_proto::GetMembers{},
      level,
      reading<group_proto::Members>([](const group_proto::Members& reply) {
        list all;
        for (const group_proto::Member& m : reply.members())
          all.push_back(member_of(m));
        return all;
      }));
}

future<std::optional<group_member>> group::member(const std::string& id, freshness level) const {
  using maybe = std::optional<group_member>;
  return resources::decoded<maybe>(members(level), [id](const std::vector<group_member>& all) {
    const auto found = std::ranges::find(all, id, &group_member::id);
    return found == all.end() ? maybe{} : maybe{*found};
  });
}

future<group_term> group::leader(freshness level) const {
  return query<group_machine>(group_proto::GetTerm{}, level, reading<group_proto::Term>(term_of));
}

subscription group::on_change(std::function<void(const group_change&)> listener) const {
  // A listener gets a term before its leader does. So this one, which comes first, tells the
  // leader.
  const auto tell_leader = [own = presence_->siblings](index_t at, std::string_view event) {
    if (const auto e = decode_as<group_machine::events, group_proto::Term>(event))
      own->on_term(e->leader(), at, index_t{e->term()});
  };
  const auto& by = unfenced_session();
  const auto first = std::make_shared<listening>(by, by->listen(name(), tell_leader));
  return subscribe(
      resources::listen_operations_of<group_machine::commands>(
          group_proto::Listen{}, group_proto::Unlisten{}),
      [first, listener = std::move(listener)](index_t index, std::string_view event) {
        if (const auto change = change_of(index, event)) listener(*change);
      });
}

listening group::on_removed(const std::function<void(std::string id)>& listener) const {
  return presence_->removed->listen(listener).keeping(std::make_shared<const group>(*this));
}

listening group::on_lost(const std::function<void(index_t term)>& listener) const {
  return presence_->lost->listen(listener).keeping(std::make_shared<const group>(*this));
}

future<std::vector<group_reply>> group::send_and_wait(
    std::string operation, std::function<bool(const std::string&)> is_receiver) const {
  const promise<std::vector<group_reply>> answered{callbacks()};
  const auto number = std::make_shared<std::atomic<std::uint64_t>>(0);
  send_command(
      std::move(operation), [all = sent_, answered, number](const absl::StatusOr<outcome>& reply) {
        const absl::StatusOr<group_proto::Sent> sent = parse_reply<group_proto::Sent>(reply);
        if (!sent.ok()) return answered.set(sent.status());
        if (sent->receivers() == 0) return answered.set(std::vector<group_reply>{});
        *number = sent->message();
        all->wait(index_t{sent->message()}, answered);
        if (planted(bug::send_ends_with_handle)) all->depend_on_handles();
      });
  return resources::failing_in_deadlock(
      answered.get_future(),
      "a message handler",
      [own = presence_->siblings, number, is_receiver = std::move(is_receiver)] {
        return own->holds_up(index_t{number->load()}, is_receiver);
      });
}

future<group_reply> group::send_to_one(std::string operation, const std::string& id) const {
  return resources::decoded<group_reply>(
      send_and_wait(std::move(operation), [id](const std::string& each) { return each == id; }),
      [](const std::vector<group_reply>& all) -> absl::StatusOr<group_reply> {
        if (all.empty()) return absl::NotFoundError("There is no such member to send it to.");
        return all.front();
      });
}

future<std::vector<group_reply>> group::send(const std::string& topic, std::string content) const {
  return send_and_wait(
      message_to(group_proto::ALL, {}, topic, std::move(content)),
      [](const std::string&) { return true; });
}

future<group_reply> group::send_to(
    const std::string& id, const std::string& topic, std::string content) const {
  return send_to_one(message_to(group_proto::MEMBER, id, topic, std::move(content)), id);
}

future<group_reply> group::send_to_next(const std::string& topic, std::string content) const {
  return send_to_one(message_to(group_proto::NEXT, {}, topic, std::move(content)), {});
}

future<std::uint64_t> group::post(const std::string& topic, std::string content) const {
  return command<std::uint64_t>(
      message_to(group_proto::ALL, {}, topic, std::move(content)),
      reading(&group_proto::Sent::receivers));
}

}  // namespace atomix
