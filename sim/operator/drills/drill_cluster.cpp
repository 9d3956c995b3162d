// SPDX-License-Identifier: Apache-2.0
#include "sim/operator/drills/drill_cluster.hpp"

#include "net/wire.pb.h"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <utility>

namespace atomix::sim {

drill_cluster::drill_cluster(operator_context& context) : context_(context) {
  set_delay(link_quality{}.base);
}

void drill_cluster::set_delay(sim_duration one_way) const {
  const host_id here = context_.host();
  context_.network.paths().set_quality(here, here, {one_way});
}

actors::replica_setup drill_cluster::setup_for(const std::string& name) const {
  actors::replica_setup setup;
  setup.cluster = "drill";
  setup.name = name;
  setup.listen = context_.new_address();
  setup.members = {{name, setup.listen}};
  setup.directory = data_directory;
  setup.segment_bytes = 16U << 10U;
  return setup;
}

bool drill_cluster::found(std::size_t size, const adjustment& adjust, const disk_source& disk_for) {
  std::vector<actors::replica_setup> setups;
  std::vector<actors::member> members;
  for (std::size_t i = 1; i <= size; ++i) {
    setups.push_back(setup_for(absl::StrCat("t", i)));
    members.push_back(setups.back().members.front());
    addresses_.push_back(members.back().address);
  }
  for (actors::replica_setup& setup : setups) {
    setup.members = members;
    if (adjust) adjust(setup);
    start(setup, disk_for ? disk_for(setup) : nullptr);
  }
  return await_leader();
}

bool drill_cluster::await_leader() {
  const auto leads = [](const auto& server) {
    return server->is_running() && server->view().raft.role == raft::role_name::leader;
  };
  if (!wait_until([&] { return std::ranges::any_of(servers_, leads); }))
    fail("the cluster gets no leader");
  leader_ = static_cast<std::size_t>(std::ranges::find_if(servers_, leads) - servers_.begin());
  context_.wait(200 * millisecond);  // lets all members learn that the first entry is committed
  return !context_.world.halted();
}

extra_server& drill_cluster::start(
    const actors::replica_setup& setup, std::unique_ptr<disk> media) {
  if (media == nullptr) media = context_.new_disk();
  servers_.push_back(std::make_unique<extra_server>(context_, setup, std::move(media)));
  servers_.back()->start_or_report();
  return *servers_.back();
}

extra_server& drill_cluster::member(std::size_t i) const {
  return *servers_[(leader_ + i) % addresses_.size()];
}

standalone_client& drill_cluster::start_client(actors::session_options options) {
  options.servers = addresses_;
  clients_.push_back(std::make_unique<standalone_client>(context_, options));
  const auto& session = clients_.back()->shared_session();
  if (to_string(session->state()) != "connecting") fail("a new session is not connecting");
  if (!wait_until([&] { return session->state() != session_state::connecting; }))
    fail("a client gets no answer");
  return *clients_.back();
}

std::shared_ptr<actors::session> drill_cluster::connect(actors::session_options options) {
  options.timeout_ms = 60'000;
  return start_client(std::move(options)).shared_session();
}

absl::StatusOr<wire::Response> drill_cluster::ask(
    actors::member_connection& over, const wire::Request& request) const {
  const promise<wire::Response> answer;
  over.ask(request, [answer](const absl::StatusOr<wire::Response>& given) { answer.set(given); });
  return finish(answer.get_future());
}

bool drill_cluster::wait_until(const condition& holds) const {
  return context_.wait_until(holds, 20 * second, 2 * millisecond);
}

void drill_cluster::fail(const char* sentence) const {
  context_.report(drill_check, sentence, operator_name);
}

}  // namespace atomix::sim
