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

void answer(resource_self self, const resource_queries& in) {
  auto& s = self->state;
  query_answers out;
  out.answers.reserve(in.queries.size());
  for (const auto& q : in.queries) {
    out.answers.push_back(
        {q.connection, q.id, in.index, s.host->query(q.session, in.now, q.operation)});
    name_failures(out.answers.back().result, s.parts.name);
  }
  if (auto failures = failures_in(out); !failures.empty())
    self->send(s.parts.applier, machines_failed{std::move(failures)});
  self->send(s.parts.gateway, std::move(out));
}

}  // namespace

std::vector<resources::machine_failure> failures_in(const query_answers& all) {
  std::vector<resources::machine_failure> found;
  for (const query_answer& a : all.answers)
    if (a.result.has_thrown) found.push_back({a.index, a.result.error});
  return found;
}

resource_actor::behavior_type resource(
    resource_self self,
    const resource_parts& parts,
    const std::shared_ptr<resources::machine_host>& host) {
  self->state.parts = parts;
  self->state.host = host;
  return {
      [=](const resource_work& work) { run(self, work.batch); },
      [=](const resource_queries& in) { answer(self, in); },
  };
}

}  // namespace atomix::actors
