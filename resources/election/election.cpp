// SPDX-License-Identifier: Apache-2.0
#include "resources/election/election.hpp"

#include "resources/election/machine.hpp"
#include "resources/handle/listen_operations.hpp"
#include "resources/handle/loss_notifier.hpp"
#include "resources/handle/reply.hpp"

#include <cstdint>
#include <utility>
#include <vector>

namespace atomix {
namespace {

namespace election_proto = resources::election::proto;
using election_machine = resources::election::machine;
using resources::decode_as;
using resources::parse_reply;
using resources::reading;

template <class Message>
std::string election_command(const Message& message) {
  return resources::encode_op<election_machine::commands>(message);
}

template <class Message>
std::string election_query(const Message& message) {
  return resources::encode_op<election_machine::queries>(message);
}

std::optional<election_leader> leader_of(const election_proto::Leader& reply) {
  if (reply.epoch() == 0) return std::nullopt;
  return election_leader{session_id{reply.session()}, index_t{reply.epoch()}, reply.candidate()};
}

}  // namespace

/// What a handle and its copies run as. All members but `lost` are used on the session's thread
/// only, where completions, events and changes of state come in order.
struct election::candidacy : std::enable_shared_from_this<candidacy> {
  /// What `run` was called with.
  struct entry {
    std::string operation;
    std::function<void(index_t)> elected;
  };

  std::weak_ptr<invoker> session;
  resource_name resource;
  index_t id;  // none: no candidate
  index_t epoch;
  std::uint64_t number = 0;  // tells apart the handles of a session
  // Of what was led when the session expired or the election was deleted.
  std::shared_ptr<resources::loss_notifier<index_t>> lost;
  entry entered_with;
  // The session expired while this waited for its turn: it enters again in the next one.
  bool enters_again = false;
  bool asks_again = false;  // that entry is on its way
  listening events;
  listening states;
  // While a candidate the session keeps this: it must hear of the election even if all
  // handles are gone. (Nobody here keeps the session: that would be a circle.)
  listening kept;

  void entered(const election_proto::Entered& reply, entry with) {
    id = index_t{reply.candidacy()};
    entered_with = std::move(with);
    enters_again = false;
    lost->hold({});
    const auto by = session.lock();
    if (by != nullptr) kept = {by, by->watch_state([self = shared_from_this()](session_state) {})};
  }
  // Who lost the leadership before its callback began does not begin to lead.
  void lead(index_t since) {
    epoch = since;
    lost->hold(since);
    const auto by = session.lock();
    run_on(
        by == nullptr ? nullptr : by->callbacks(),
        [self = shared_from_this(), since, elected = entered_with.elected] {
          if (elected && self->lost->is_held(since)) elected(since);
        });
  }
  void hear(std::string_view event) {
    const auto e = decode_as<election_machine::events, election_proto::Elected>(event);
    if (e && is_mine(e->candidacy())) return lead(index_t{e->epoch()});
    const auto resigned = decode_as<election_machine::events, election_proto::Resigned>(event);
    if (resigned && is_mine(resigned->candidacy())) give_up();
    const auto gone = decode_as<election_machine::events, election_proto::Deleted>(event);
    if (!gone || !is_mine(gone->candidacy())) return;
    end();
    lost->lose();
  }
  [[nodiscard]] bool is_mine(std::uint64_t run) const {
    return !id.is_none() && index_t{run} == id;
  }
  void follow(session_state state) {
    if (state == session_state::closed) return give_up();
    if (state != session_state::expired) return enters_again ? enter_again() : void();
    if (enters_again) return;
    if (id.is_none() || !epoch.is_none()) {
      end();
      return lost->lose();
    }
    id = {};
    lost->give_up();
    enters_again = true;
  }
  // As soon as the next session is being opened: before what the user calls there.
  void enter_again() {
    const auto by = session.lock();
    if (by == nullptr || std::exchange(asks_again, true)) return;
    by->command(
        resource,
        entered_with.operation,
        [self = shared_from_this()](const absl::StatusOr<outcome>& reply) {
          const absl::StatusOr<election_proto::Entered> answer =
              parse_reply<election_proto::Entered>(reply);
          self->asks_again = false;
          if (!self->enters_again) return answer.ok() ? self->withdraw() : void();
          // The outage lasts; or that session has expired as well, and the next state brings this
          // up.
          if (absl::IsUnavailable(answer.status())) return self->enter_again();
          if (absl::IsAborted(answer.status())) return;
          // Another handle of this client was faster, or there is no next session.
          if (!answer.ok()) return self->end();
          self->entered(*answer, self->entered_with);
          if (answer->epoch() != 0) self->lead(index_t{answer->epoch()});
        });
  }
  // `resign` was called meanwhile, and could not know of this entry.
  void withdraw() const {
    election_proto::Resign op;
    op.set_handle(number);
    if (const auto by = session.lock())
      by->command(resource, election_command(op), [](const absl::StatusOr<outcome>&) {});
  }
  void give_up() {
    end();
    lost->give_up();
  }
  void end() {
    id = {};
    epoch = {};
    entered_with = {};
    enters_again = false;
    kept.cancel();
  }
};

election::election(const std::shared_ptr<invoker>& session, const std::string& name)
    : handle(session, name, type_name), candidacy_(std::make_shared<candidacy>()) {
  const std::weak_ptr<candidacy> weak = candidacy_;
  candidacy_->session = session;
  candidacy_->resource = {name, std::string(type_name)};
  candidacy_->lost = std::make_shared<resources::loss_notifier<index_t>>(session->notices());
  const listener_id ears = session->listen(name, [weak](index_t, std::string_view event) {
    if (const auto one = weak.lock()) one->hear(event);
  });
  candidacy_->events = {session, ears};
  candidacy_->number = ears.value();
  candidacy_->states = {session, session->watch_state([weak](session_state state) {
                          if (const auto one = weak.lock()) one->follow(state);
                        })};
}

future<void> election::run(
    std::string candidate, std::function<void(index_t epoch)> elected) const {
  election_proto::Run op;
  op.set_candidate(std::move(candidate));
  op.set_handle(candidacy_->number);
  const promise<void> entered{callbacks()};
  const std::string operation = election_command(op);
  // The decoded result is only a by-product: who entered hears of that before it is elected.
  static_cast<void>(command<void>(
      operation,
      [one = candidacy_, entered, with = candidacy::entry{operation, std::move(elected)}](
          const absl::StatusOr<outcome>& reply) {
        const absl::StatusOr<election_proto::Entered> answer =
            parse_reply<election_proto::Entered>(reply);
        if (answer.ok()) one->entered(*answer, with);
        entered.set(answer.status());
        if (answer.ok() && answer->epoch() != 0) one->lead(index_t{answer->epoch()});
        return answer.status();
      }));
  return entered.get_future();
}

future<bool> election::resign() const {
  election_proto::Resign op;
  op.set_handle(candidacy_->number);
  return command<bool>(
      election_command(op), [one = candidacy_](const absl::StatusOr<outcome>& reply) {
        absl::StatusOr<bool> answer = resources::yes_or_no<election_proto::Answer>(reply);
        // If the session ended before the answer, it may have resigned: it does not enter again.
        const bool may_have_resigned = certainty_of(answer.status()) == certainty::unknown;
        if (answer.ok() || (one->enters_again && may_have_resigned)) one->give_up();
        return answer;
      });
}

future<bool> election::is_leader(index_t epoch) const {
  election_proto::IsLeader op;
  op.set_epoch(epoch.value());
  return query<bool>(
      election_query(op), consistency::atomic, resources::yes_or_no<election_proto::Answer>);
}

future<std::optional<election_leader>> election::leader(freshness level) const {
  return query<std::optional<election_leader>>(
      election_query(election_proto::GetLeader{}),
      level,
      reading<std::optional<election_leader>, election_proto::Leader>(leader_of));
}

future<std::vector<election_candidate>> election::candidates(freshness level) const {
  using list = std::vector<election_candidate>;
  return query<list>(
      election_query(election_proto::GetCandidates{}),
      level,
      reading<list, election_proto::Candidates>([](const election_proto::Candidates& reply) {
        list result;
        for (const auto& each : reply.candidates())
          result.push_back({session_id{each.session()}, each.candidate()});
        return result;
      }));
}

subscription election::on_change(std::function<void(const election_change&)> listener) const {
  const auto hear = [listener = std::move(listener)](index_t index, std::string_view event) {
    if (const auto e = decode_as<election_machine::events, election_proto::LeaderChanged>(event))
      listener({index, leader_of(e->leader())});
  };
  return subscribe(
      resources::listen_operations_of<election_machine::commands>(
          election_proto::Listen{}, election_proto::Unlisten{}),
      hear);
}

listening election::on_lost(std::function<void(index_t epoch)> listener) const {
  return candidacy_->lost->listen(std::move(listener));
}

}  // namespace atomix
