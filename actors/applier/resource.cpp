// SPDX-License-Identifier: Apache-2.0
#include "actors/applier/resource.hpp"

#include "actors/base/escaped_text.hpp"

#include "resources/machine/thrown_text.hpp"

#include "raft/base/planted.hpp"

#include <absl/strings/str_cat.h>

#include <utility>

namespace atomix::actors {
namespace {

using resource_self = resource_actor::stateful_pointer<resource_state>;

void run(resource_self self, const resources::batch& work) {
  auto& s = self->state;
  resource_results out;
  out.resource = s.parts.number;
  try {
    out.results = s.host->run(work);
  } catch (const resources::machine_out_of_memory& e) {
    throw resources::machine_out_of_memory{
        absl::StrCat(e.what(), " '", escaped(s.parts.name), "'")};
  }
  if (planted(bug::exception_stops_applier) && !out.results.failures.empty()) return;
  name_failures(out.results, s.parts.name);
  if (s.parts.hash_states) out.state_hash = s.host->state_hash();
  self->send(s.parts.applier, std::move(out));
}

}  // namespace

resource_actor::behavior_type resource(
    resource_self self,
    const resource_parts& parts,
    const std::shared_ptr<resources::machine_host>& host) {
  self->state.parts = parts;
  self->state.host = host;
  return {
      [=](const resource_work& work) { run(self, work.batch); },
  };
}

}  // namespace atomix::actors
