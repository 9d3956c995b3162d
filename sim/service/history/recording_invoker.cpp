// SPDX-License-Identifier: Apache-2.0
#include "sim/service/history/recording_invoker.hpp"

#include "resources/counter/counter.hpp"
#include "resources/handle/deletion_notice.hpp"
#include "resources/handle/grant_deadline.hpp"
#include "resources/map/map.hpp"
#include "resources/value/value.hpp"

#include <algorithm>
#include <utility>

namespace atomix::sim {
namespace {

// Whether this type sends events only to subscribers. Lock holders and candidates get events
// unasked, and users' machines may do anything.
bool tells_who_asked(std::string_view type) {
  return type == value<std::string>::type_name || type == counter::type_name
         || type == map<std::string, std::string>::type_name;
}

absl::Status run_has_ended() {
  return absl::FailedPreconditionError("this handle belongs to a run that has ended");
}

}  // namespace

recording_invoker::recording_invoker(
    client_history& book,
    std::size_t client,
    std::shared_ptr<actors::session> session,
    bool reopens)
    : forwarding_invoker(session),
      book_(book),
      session_(std::move(session)),
      reopens_(reopens),
      numbers_(std::make_shared<session_numbers>(session_numbers{book.add_session(client)})) {
  // The session outlives its watchers, because it drops them when it ends.
  session_->watch_state(
      [&to = book_, reopens, numbers = numbers_, s = std::weak_ptr<actors::session>(session_)](
          session_state state) {
        const auto alive = s.lock();
        to.session_changed(numbers->present, alive == nullptr ? session_id{} : alive->id(), state);
        if (state != session_state::expired || !reopens) return;
        const bool is_disturbed = to.sessions()[numbers->present].is_disturbed;
        *numbers = {numbers->next ? *numbers->next : to.add_next_session(numbers->present)};
        if (is_disturbed) to.disturb(numbers->present);
      });
}

void recording_invoker::withdrawable_command(
    const resource_name& resource, std::string operation, completion done, const withdrawal& how) {
  if (book_life_.expired()) return done(run_has_ended());
  recorded_call call;
  call.resource = resource;
  completion told = record(std::move(call), operation, std::move(done));
  const withdrawal noted = record_withdrawal(how, book_.calls().size() - 1);
  const std::shared_ptr<listener_set> to = audiences_.at(resource.name);
  to->asked_for = tells_who_asked(resource.type);
  ++to->under_way;
  session_->withdrawable_command(
      resource,
      std::move(operation),
      [to, writes = writes_, name = resource.name, told = std::move(told)](
          absl::StatusOr<outcome> answer) {
        if (answer.ok()) writes->emplace(answer->index, name);
        --to->under_way;
        to->refused = to->refused || !answer.ok();
        if (answer.ok()) to->told = std::max(to->told, answer->index);
        told(std::move(answer));
      },
      noted);
}

withdrawal recording_invoker::record_withdrawal(withdrawal how, std::size_t call) const {
  if (!how.is_withdrawn) return how;
  how.is_withdrawn = [&to = book_, call, asked = how.is_withdrawn, substitute = how.substitute] {
    const bool is_withdrawn = asked();
    if (is_withdrawn) to.note_withdrawn(call, substitute);
    return is_withdrawn;
  };
  return how;
}

void recording_invoker::query(
    const resource_name& resource, std::string operation, consistency level, completion done) {
  if (book_life_.expired()) return done(run_has_ended());
  // This query is about clients, not about the state of the cluster.
  if (operation == until_events_are_handled) {
    book_.add_barrier_type(resource.type);
    return session_->query(resource, std::move(operation), level, record_barrier(std::move(done)));
  }
  recorded_call call;
  call.resource = resource;
  call.is_query = true;
  call.level = level;
  completion told = record(std::move(call), operation, std::move(done));
  session_->query(resource, std::move(operation), level, std::move(told));
}

void recording_invoker::expire() {
  disturb();
  session_->expire();
}

// Once the deadline was seen to pass, calls wait for the next session.
std::size_t recording_invoker::number_for_call() {
  const session_state state = book_.sessions()[numbers_->present].state;
  const bool is_open = state == session_state::connected || state == session_state::suspended;
  const auto until = reopens_ && is_open ? deadline() : nullptr;
  if (until == nullptr || !until->was_seen_passed()) return numbers_->present;
  if (!numbers_->next) numbers_->next = book_.add_next_session(numbers_->present);
  return *numbers_->next;
}

completion recording_invoker::record(
    recorded_call call, const std::string& operation, completion done) {
  static_cast<void>(hear(call.resource.name));
  call.session = number_for_call();
  call.operation = operation;
  const std::size_t position = book_.add_call(std::move(call));
  return [&to = book_, position, done = std::move(done)](absl::StatusOr<outcome> answer) {
    to.add_return(position, answer);
    done(std::move(answer));
  };
}

completion recording_invoker::record_barrier(completion done) {
  return [&to = book_, number = number_for_call(), covers = *writes_, done = std::move(done)](
             absl::StatusOr<outcome> answer) {
    if (answer.ok()) to.add_barrier(number, covers, answer->index);
    done(std::move(answer));
  };
}

// Registers for the events of a resource. This precedes the first call, without which no event
// comes.
const std::shared_ptr<recording_invoker::listener_set>& recording_invoker::hear(
    const std::string& resource) {
  std::shared_ptr<listener_set>& of = audiences_[resource];
  if (of != nullptr) return of;
  of = std::make_shared<listener_set>();
  session_->listen(
      resource,
      [&to = book_, numbers = numbers_, resource, of](index_t index, std::string_view event) {
        recorded_event heard;
        heard.index = index;
        heard.resource = resource;
        heard.event = event;
        heard.wanted = of->wants(index);
        to.add_event(numbers->present, std::move(heard));
      });
  if (!resources::is_deletion_notice(resource, {})) hear(resources::deletion_notices_of(resource));
  return of;
}

listener_id recording_invoker::listen(const std::string& resource, event_listener listener) {
  const std::shared_ptr<listener_set> of = hear(resource);
  const listener_id id = session_->listen(resource, std::move(listener));
  ++of->listening;
  handles_[id] = of;
  return id;
}

void recording_invoker::forget(listener_id listener) {
  if (const auto handle = handles_.extract(listener)) --handle.mapped()->listening;
  session_->forget(listener);
}

}  // namespace atomix::sim
