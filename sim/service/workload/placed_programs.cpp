// SPDX-License-Identifier: Apache-2.0
#include "sim/service/workload/placed_programs.hpp"

#include "sim/run/node_deployment.hpp"
#include "sim/service/history/recording_invoker.hpp"

#include <algorithm>
#include <memory>

namespace atomix::sim {
namespace {

/// `caller` is the position of the process among the clients of the history.
session_opener opener_for(cluster& c, client_history& book, std::size_t caller) {
  return
      [&c, &book, caller](
          caf::actor_system& system, const actors::world& outside, actors::program_setup& setup) {
        actors::session_options options = c.all_clients().session_options(false);
        options.has_one_thread = true;  // as in `atomix::run`
        options.label = setup.name;
        setup.session = actors::start_session(system, outside, options);
        const auto calls = std::make_shared<recording_invoker>(book, caller, setup.session, true);
        calls->disturb();
        setup.calls = calls;
      };
}

}  // namespace

void place_programs(
    std::span<const process_program> programs,
    cluster& c,
    client_history& book,
    user_processes& into) {
  for (const process_program& program : programs) {
    for (std::size_t i = 0; program.embeds_replica && i < c.replicas(); ++i)
      into.add(program, c.host_of(i), opener_for(c, book, c.clients() + i));
    for (std::size_t i = 0; !program.embeds_replica && !program.is_role && i < c.clients(); ++i)
      into.add(program, c.all_clients().host_of(i), opener_for(c, book, i));
  }
  const bool embeds_replicas = std::ranges::any_of(programs, &process_program::embeds_replica);
  std::size_t caller = c.clients() + (embeds_replicas ? c.replicas() : 0);
  place_nodes(programs, into, [&] { return opener_for(c, book, caller++); });
}

}  // namespace atomix::sim
