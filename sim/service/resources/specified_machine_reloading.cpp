// SPDX-License-Identifier: Apache-2.0
// A user's machine must do the same as a copy that has just been loaded from its saved state.
#include "sim/service/resources/specified_machine.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

namespace atomix::sim {
namespace {

constexpr const char* remedy_of_lost_state =
    ". Name every data member in state(), or rebuild it in on_loaded(); and use no clock, random "
    "number or static variable";

}  // namespace

void specified_machine::compare_reloaded(
    const resources::batch& work, const resources::batch_results& seen) {
  if (resources::machine_host* const copy = reloaded_.copy()) {
    const done own = done_by(seen);
    const done other = done_by(copy->run(work));
    const auto differ = [&](const std::string& what, const std::string& after_loading) {
      object(
          absl::Substitute(
              "$0 at index $1; after a snapshot: $2$3",
              what,
              work.clock->back().index.value(),
              after_loading,
              remedy_of_lost_state),
          reloading_check);
    };
    if (own.answer && other.answer && *own.answer != *other.answer) {
      const std::string_view command = work.tasks.back().operation.view();
      const auto [told, loaded] = answer_texts(false, command, *own.answer, *other.answer);
      differ(absl::StrCat("answers ", call_text(false, command), " with ", told), loaded);
    }
    if (own.events != other.events)
      differ("publishes to " + events_text(own.events), events_text(other.events));
  }
  reloaded_.follow(*machine_, *of_user_, version_);
}

void specified_machine::compare_reloaded_query(
    session_id session,
    log_time now,
    std::string_view operation,
    const resources::query_result& seen) {
  if (reloaded_.copy() == nullptr) return;
  const resources::query_result found = reloaded_.copy()->query(session, now, operation);
  const specified_answer own{seen.code, seen.result};
  const specified_answer other{found.code, found.result};
  if (own == other) return;
  const auto [told, loaded] = answer_texts(true, operation, own, other);
  object(
      absl::Substitute(
          "answers $0 with $1; after a snapshot: $2$3",
          call_text(true, operation),
          told,
          loaded,
          remedy_of_lost_state),
      reloading_check);
}

}  // namespace atomix::sim
