// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/specified_machine.hpp"

#include "sim/service/resources/operation_words.hpp"
#include "sim/service/resources/resource_type.hpp"

#include "resources/machine/failed_commands.hpp"
#include "resources/map/machine.hpp"

#include <absl/status/status.h>
#include <absl/strings/escaping.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <utility>

namespace atomix::sim {
namespace {

using resources::task;
using resources::task_kind;

bool last_is(const std::vector<task>& tasks, task_kind kind) {
  return !tasks.empty() && tasks.back().kind == kind;
}

const task* command_of(const std::vector<task>& tasks) {
  return last_is(tasks, task_kind::command) ? &tasks.back() : nullptr;
}

// Returns the version that added `command` to a type of the catalog.
resources::type_version first_version_with(std::string_view type, std::string_view command) {
  using map_machine = resources::map::machine;
  const resources::op_list<resources::map::proto::Follow> follow;
  return type == map_machine::type_name
                 && resources::is_one_of<map_machine::commands>(follow, command)
             ? 1
             : 0;
}

// Sorts events by session, because no session can observe the order between sessions.
void sort_by_session(std::vector<specified_event>& events) {
  std::ranges::stable_sort(
      events, [](const auto& one, const auto& other) { return one.to < other.to; });
}

std::string show_bytes(const std::string& bytes) {
  return absl::StrCat("\"", absl::CHexEscape(bytes), "\"");
}

}  // namespace

specified_machine::specified_machine(
    std::string name,
    std::unique_ptr<resources::machine_host> machine,
    resources::type_version version)
    : resource_{std::move(name), std::string(machine->type_name())},
      machine_(std::move(machine)),
      of_user_(dynamic_cast<const user_type*>(machine_.get())),
      plain_(of_user_ == nullptr ? nullptr : of_user_->specification()),
      specification_(plain_ == nullptr ? specify(resource_.type) : nullptr),
      version_(version) {
  if (plain_ != nullptr) plain_->begin_at(version);
  if (specification_ != nullptr) specification_->begin_at(version);
}

resources::batch_results specified_machine::run(
    resources::clock_mark mark, std::vector<task> tasks) {
  if (last_is(tasks, task_kind::upgraded)) version_ = tasks.back().version;
  const auto clock = std::make_shared<const std::vector<resources::clock_mark>>(1, mark);
  const resources::batch work{clock, std::move(tasks)};
  const std::vector<task>& asked = work.tasks;
  const bool removes = last_is(asked, task_kind::deleted);
  const std::optional<std::uint64_t> before = hash_before(work);
  auto results = machine_->run(work);
  if (before) check_refusal(asked.back(), results.replies.front(), *before);
  deadline_ = results.next_deadline;
  if (of_user_ != nullptr) compare_reloaded(work, results);
  if (plain_ != nullptr) {
    compare(mark, command_of(asked), results, run_plain(work));
    if (!removes) compare_state(mark);
  }
  if (specification_ == nullptr) return results;
  compare(mark, command_of(asked), results, specified(mark, asked));
  if (removes && results.retired_revision != specification_->retired_revision())
    object("leaves another revision to later stores than its specification");
  if (removes) return results;
  compare_state(mark);
  const auto other = specification_->next_deadline();
  if (other && (!deadline_ || *other < *deadline_)) deadline_ = other;
  return results;
}

// Returns the hash of a user's machine, if only a command can change its state at this entry.
std::optional<std::uint64_t> specified_machine::hash_before(const resources::batch& work) const {
  const bool is_alone = work.tasks.size() == 1 && !is_due(work.clock->back().time);
  if (of_user_ == nullptr || command_of(work.tasks) == nullptr || !is_alone) return std::nullopt;
  return machine_->state_hash();
}

// A client that gets an error is told that its command had no effect.
void specified_machine::check_refusal(
    const task& command, const resources::task_reply& reply, std::uint64_t before) {
  if (reply.code == absl::StatusCode::kOk || resources::may_have_changed(reply.code, reply.error))
    return;
  if (machine_->state_hash() == before) return;
  object(
      absl::Substitute(
          "refuses $0 at index $1 with $2, but has changed its state or its timers. Refuse a "
          "command before any change; note that [] adds a key to a map",
          call_text(false, command.operation.view()),
          command.index.value(),
          absl::StatusCodeToString(reply.code)),
      refusal_effect_check);
}

specified_machine::done specified_machine::run_plain(const resources::batch& work) {
  resources::batch_results results = plain_->run(work);
  plain_deadline_ = results.next_deadline;
  return done_by(std::move(results));
}

specified_machine::done specified_machine::done_by(resources::batch_results results) {
  done all;
  for (resources::task_reply& reply : results.replies)
    all.answer = specified_answer{reply.code, std::move(reply.result)};
  for (resources::task_event& e : results.events)
    all.events.push_back({e.to, std::move(e.event)});
  sort_by_session(all.events);
  return all;
}

specified_machine::done specified_machine::specified(
    resources::clock_mark mark, const std::vector<task>& tasks) {
  done all;
  specification_->enter(mark.index, mark.time);
  std::set<session_id> ended;
  std::set<session_id> revoked;
  for (const task& t : tasks) {
    if (t.kind == task_kind::session_closed) ended.insert(t.session);
    if (t.kind == task_kind::revoked) revoked.insert(t.session);
  }
  if (!ended.empty() || !revoked.empty()) specification_->revoke(ended, std::move(revoked));
  if (const task* const c = command_of(tasks)) {
    const std::string_view operation = c->operation.view();
    specification_->begin_above(c->used_revision);
    specification_->offer_salt(c->session_salt);
    specification_->act_for(c->principal == nullptr ? "" : *c->principal, c->tenant != nullptr);
    all.answer = version_ < first_version_with(resource_.type, operation)
                     ? specified_answer{absl::StatusCode::kInvalidArgument, {}}
                     : specification_->command(c->session, operation);
  }
  if (last_is(tasks, task_kind::deleted)) specification_->remove();
  if (last_is(tasks, task_kind::upgraded)) specification_->upgrade_to(version_);
  if (last_is(tasks, task_kind::time_of_day))
    specification_->tell_time_of_day(tasks.back().time_of_day_ms);
  all.events = specification_->take_events();
  sort_by_session(all.events);
  return all;
}

void specified_machine::compare(
    resources::clock_mark mark,
    const task* asked,
    const resources::batch_results& seen,
    const done& wanted) {
  const std::string when = absl::StrCat(" at index ", mark.index.value());
  const auto [answer, events] = done_by(seen);
  if (asked != nullptr)
    compare_answer(false, asked->operation.view(), when, *answer, *wanted.answer);
  if (events != wanted.events) {
    object(
        absl::Substitute(
            "publishes to $0$1; its specification: $2",
            events_text(events),
            when,
            events_text(wanted.events)));
  }
}

void specified_machine::compare_state(resources::clock_mark mark) {
  const std::string when = absl::StrCat(" after index ", mark.index.value());
  const bool is_plain = plain_ != nullptr;
  if (is_obsolete() != (is_plain ? plain_->is_obsolete() : specification_->is_obsolete()))
    object(absl::StrCat(is_obsolete() ? "is" : "is not", " removed", when));
  if (!is_plain && awaited_time_of_day() != specification_->awaited_time_of_day())
    object(absl::StrCat("awaits another time of day than its specification", when));
  for (const std::string& question :
       is_plain ? of_user_->empty_queries() : specification_->state_queries())
    compare_query({}, mark.time, question, when, machine_->query({}, mark.time, question));
}

void specified_machine::compare_query(
    session_id session,
    log_time now,
    std::string_view operation,
    const std::string& when,
    const resources::query_result& seen) {
  const specified_answer told{seen.code, seen.result};
  if (specification_ != nullptr)
    compare_answer(true, operation, when, told, specification_->query(operation));
  if (plain_ == nullptr) return;
  const resources::query_result wanted = plain_->query(session, now, operation);
  compare_answer(true, operation, when, told, {wanted.code, wanted.result});
}

bool specified_machine::is_undo(std::string_view operation) {
  const bool seen = machine_->undoes(operation);
  if (specification_ == nullptr || specification_->is_undo(operation) == seen) return seen;
  const std::string said = describe_call(resource_, false, operation).text();
  object(
      seen ? absl::StrCat("treats ", said, " as an undo; its specification does not")
           : absl::StrCat("does not treat ", said, " as an undo; its specification does"));
  return seen;
}

resources::query_result specified_machine::query(
    session_id session, log_time now, std::string_view operation) {
  auto seen = machine_->query(session, now, operation);
  compare_reloaded_query(session, now, operation, seen);
  compare_query(session, now, operation, "", seen);
  return seen;
}

void specified_machine::compare_answer(
    bool is_query,
    std::string_view operation,
    const std::string& when,
    const specified_answer& seen,
    const specified_answer& wanted) {
  if (seen == wanted) return;
  if (is_query && seen.code == absl::StatusCode::kOk && also_allows(operation, seen.result)) return;
  const auto [told, due] = answer_texts(is_query, operation, seen, wanted);
  object(
      absl::Substitute(
          "answers $0$1 with $2; its specification: $3",
          call_text(is_query, operation),
          when,
          told,
          due));
}

std::string specified_machine::contrast(
    bool is_query,
    std::string_view operation,
    const specified_answer& told,
    const specified_answer& due) const {
  const auto [one, other] = answer_texts(is_query, operation, told, due);
  return absl::StrCat(call_text(is_query, operation), " got ", one, ", and should get ", other);
}

std::string specified_machine::call_text(bool is_query, std::string_view operation) const {
  if (of_user_ != nullptr && !operation.empty()) return of_user_->call_text(is_query, operation);
  return describe_call(resource_, is_query, operation).text();
}

std::string specified_machine::events_text(const std::vector<specified_event>& events) const {
  if (events.empty()) return "nobody";
  std::string text;
  for (const specified_event& e : events) {
    const std::string words =
        of_user_ == nullptr ? event_words(resource_.type, e.event) : of_user_->event_text(e.event);
    absl::StrAppend(&text, text.empty() ? "session " : ", session ", e.to.value(), ": ");
    text += words.empty() ? show_bytes(e.event) : words;
  }
  return text;
}

std::pair<std::string, std::string> specified_machine::answer_texts(
    bool is_query,
    std::string_view operation,
    const specified_answer& one,
    const specified_answer& other) const {
  // A refusal has no type. Then the other machine, or the operation without its fields, may show
  // it.
  const google::protobuf::Descriptor* type = nullptr;
  for (const std::string_view tried : {operation, operation.substr(0, 1)}) {
    for (const user_type* asked : {of_user_, dynamic_cast<const user_type*>(plain_.get())})
      if (type == nullptr && asked != nullptr) type = asked->reply_type(is_query, tried);
  }
  const auto in_words = [&](const specified_answer& a) -> std::string {
    if (a.code != absl::StatusCode::kOk) return absl::StatusCodeToString(a.code);
    if (of_user_ != nullptr) return text_of_reply(type, a.result);
    const described_answer described = describe_answer(resource_, is_query, operation, a.result);
    if (described.outcome == checker::certainty::failed) return "no";
    return described.result ? checker::to_text(*described.result) : "yes";
  };
  if (in_words(one) != in_words(other)) return {in_words(one), in_words(other)};
  return {show_bytes(one.result), show_bytes(other.result)};
}

// Keeps only the first disagreement, because later ones follow from it.
void specified_machine::object(const std::string& what, const char* check) {
  if (!disagreement_.empty()) return;
  disagreement_ = absl::StrCat(resource_.type, " ", resource_.name, " ", what);
  violated_check_ = check;
}

}  // namespace atomix::sim
