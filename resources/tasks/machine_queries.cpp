// SPDX-License-Identifier: Apache-2.0
// Counts and lists of tasks.
#include "resources/machine/list_part.hpp"
#include "resources/tasks/machine.hpp"

#include "instrumentation/limit.hpp"

namespace atomix::resources::tasks {

void machine::query(query_context& c, const proto::GetCounts&) const {
  proto::Counts reply;
  reply.set_waiting(tasks_.size() - owners_.size() - failed_.size());
  reply.set_assigned(owners_.size());
  reply.set_failed(failed_.size());
  reply.set_workers(workers_.size());
  c.reply(reply);
}

void machine::query(query_context& c, const proto::GetFailed& op) const {
  proto::Failed reply;
  const auto bytes_of = [this](index_t number) {
    const task& what = tasks_.at(number);
    return what.content.size() + what.reason.size();
  };
  auto at = failed_.upper_bound(index_t{op.after()});
  const auto end =
      end_of_part(at, failed_.end(), op.limit(), bytes_limit(answer_bytes_max), bytes_of);
  if (!end.ok()) return c.fail(end.status());
  for (; at != *end; ++at) {
    const task& what = tasks_.at(*at);
    auto& shown = *reply.add_tasks();
    shown.set_task(at->value());
    shown.set_content(what.content);
    shown.set_tries(what.tries);
    shown.set_reason(what.reason);
  }
  c.reply(reply);
}

void machine::query(query_context& c, const proto::List& op) const {
  proto::Tasks reply;
  const auto bytes_of = [](const auto& entry) {
    const task& what = entry.second;
    return what.content.size() + what.reason.size() + what.key.size();
  };
  auto at = tasks_.upper_bound(index_t{op.after()});
  const auto end =
      end_of_part(at, tasks_.end(), op.limit(), bytes_limit(answer_bytes_max), bytes_of);
  if (!end.ok()) return c.fail(end.status());
  for (; at != *end; ++at) {
    const auto& [number, what] = *at;
    auto& shown = *reply.add_tasks();
    shown.set_task(number.value());
    shown.set_content(what.content);
    shown.set_stage(stage_of(number));
    shown.set_tries(what.tries);
    shown.set_reason(what.reason);
    shown.set_key(what.key);
  }
  c.reply(reply);
}

}  // namespace atomix::resources::tasks
