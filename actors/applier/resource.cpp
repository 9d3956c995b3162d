// SPDX-License-Identifier: Apache-2.0
#include "actors/applier/resource.hpp"

#include "actors/base/escaped_text.hpp"
#include "actors/base/on_disk.hpp"
#include "actors/rules/core_observer.hpp"

#include "resources/machine/thrown_text.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <utility>

namespace atomix::actors {
namespace {

using resource_self = resource_actor::stateful_pointer<resource_state>;

batch_done run_machine(
    resources::machine_host& host,
    const resources::batch& work,
    const std::string& name,
    core_observer* observer,
    const caf::actor_clock& clock) {
  try {
    const auto began = clock.now();
    resources::batch_results results = host.run(work);
    if (observer != nullptr) observer->applied_tasks(work.tasks.size());
    return {std::move(results), clock.now() - began};
  } catch (const resources::machine_out_of_memory& e) {
    throw resources::machine_out_of_memory{absl::StrCat(e.what(), " '", escaped(name), "'")};
  }
}

void count_commands(resource_state& s, const std::vector<resources::task>& tasks) {
  s.commands.clear();
  const std::string_view type = s.host->type_name();
  for (const resources::task& each : tasks) {
    const bool is_call =
        each.kind == resources::task_kind::command || each.kind == resources::task_kind::deleted;
    if (!is_call) continue;
    const call_kind kind = kind_of_call(type, each.operation.view());
    auto known = std::ranges::find(s.commands, kind, [](const auto& c) { return c.first; });
    if (known == s.commands.end()) known = s.commands.emplace(known, kind, 0);
    ++known->second;
  }
}

void finish(resource_self self, batch_done done) {
  auto& s = self->state;
  resource_results out{s.parts.number, std::move(done.results)};
  // The batch is timed as a whole, so assume for each kind that it took all the time.
  for (const auto& [kind, count] : s.commands)
    out.costs.push_back({kind, done.took / count});
  name_failures(out.results, s.parts.name);
  if (s.parts.observer != nullptr) out.state_hash = s.host->state_hash();
  self->send(s.parts.applier, std::move(out));
}

void run(resource_self self, resource_work& work) {
  auto& s = self->state;
  count_commands(s, work.batch.tasks);
  if (!work.uses_thread) {
    return finish(
        self, run_machine(*s.host, work.batch, s.parts.name, s.parts.observer, self->clock()));
  }
  on_disk(
      *s.parts.threads,
      disk_lane::machines,
      resource_actor{self},
      [host = s.host,
       batch = std::move(work.batch),
       name = s.parts.name,
       observer = s.parts.observer,
       &clock = self->clock()] { return run_machine(*host, batch, name, observer, clock); });
}

}  // namespace

resource_actor::behavior_type resource(
    resource_self self,
    const resource_parts& parts,
    const std::shared_ptr<resources::machine_host>& host) {
  self->state.parts = parts;
  self->state.host = host;
  return {
      [=](resource_work& work) { run(self, work); },
      [=](batch_done& done) { finish(self, std::move(done)); },
  };
}

}  // namespace atomix::actors
