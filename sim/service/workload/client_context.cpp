// SPDX-License-Identifier: Apache-2.0
#include "sim/service/workload/client_context.hpp"

#include "sim/world/hosts/simulated_host.hpp"
#include "sim/world/nodes/event_alarm.hpp"

#include "raft/base/visible_text.hpp"

#include <utility>

namespace atomix::sim {
namespace {

class no_datagrams final : public net::datagram_transport {
  absl::StatusOr<std::unique_ptr<net::datagram_port>> bind(const net::address&, receiver) override {
    return absl::UnimplementedError("a client program has no datagrams: use a process or a node");
  }
};

atomix::task<absl::Status> wait_for_ever(context& /*c*/) {
  const promise<void> never;
  co_return co_await never.get_future();
}

}  // namespace

std::unique_ptr<actors::running_program> start_client_context(
    client_hosts& hosts, std::size_t client, findings& found, actors::program_setup setup) {
  static no_datagrams datagrams;
  const process_id who = hosts.process_of_client(client);
  setup.name = hosts.name_of_client(client);
  setup.stop_timeout = std::chrono::days{365};
  setup.log = [trace = log_to_trace(found.where(), who)](std::string_view line) {
    trace(actors::severity::info, visible(line));
  };
  setup.on_result = [&found, name = setup.name](const absl::Status& result) {
    if (const auto bug = actors::broken_claim_in(result)) found.add(bug->claim, bug->detail, name);
  };
  setup.on_end = [] {
  };
  setup.datagrams = &datagrams;
  setup.alarm = std::make_unique<event_alarm>(found.where(), who);
  std::unique_ptr<actors::running_program> started;
  hosts.on_host(client, [&](caf::actor_system& system, const actors::world& outside) {
    started =
        std::make_unique<actors::running_program>(system, outside, std::move(setup), wait_for_ever);
  });
  return started;
}

}  // namespace atomix::sim
