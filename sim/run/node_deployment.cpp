// SPDX-License-Identifier: Apache-2.0
#include "sim/run/node_deployment.hpp"

#include "sim/world/recording/write_words.hpp"

#include "raft/base/check.hpp"

#include <algorithm>

namespace atomix::sim {

void place_nodes(
    std::span<const process_program> programs,
    user_processes& into,
    const std::function<session_opener()>& next_opener) {
  for (const user_node& node : into.guests().nodes()) {
    const auto program = std::ranges::find_if(
        programs, [&node](const process_program& p) { return p.is_role && p.name == node.role; });
    ATOMIX_CHECK(
        program != programs.end(), "a plan is played with the experiment it was drawn for");
    into.add_node(node, *program, next_opener());
  }
}

void node_deployment::place(
    std::span<const process_program> programs,
    user_processes& into,
    node_faults& /*faults_of_nodes*/) {
  place_nodes(programs, into, [] { return session_opener{}; });
}

void node_deployment::describe_writes(recorder& record, const message_describer& of_users) {
  record.describe_writes([of_users](std::string_view bytes) {
    return write_words(
        bytes, [&of_users](const net::frame& f) { return channel_words(f, of_users); });
  });
}

}  // namespace atomix::sim
