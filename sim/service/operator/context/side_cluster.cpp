// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/context/side_cluster.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>

#include <utility>

namespace atomix::sim {

side_cluster::side_cluster(operator_context& context, const char* name, const char* check)
    : context_(context), name_(name), check_(check) {
  set_delay(link_quality{}.base);
}

void side_cluster::set_delay(sim_duration one_way, bool is_fine) {
  fine_step_ = is_fine ? one_way : 0;
  const host_id here = context_.host();
  context_.network.paths().set_quality(here, here, {one_way});
}

actors::replica_setup side_cluster::setup_for(const std::string& name) const {
  actors::replica_setup setup;
  setup.cluster = name_;
  setup.name = name;
  setup.listen = context_.new_address();
  setup.members = {{name, setup.listen}};
  setup.directory = data_directory;
  setup.segment_bytes = 16U << 10U;
  return setup;
}

void side_cluster::start_members(
    std::size_t size,
    const adjustment& adjust,
    const disk_source& disk_for,
    actors::core_observer* observer) {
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
    start(setup, disk_for ? disk_for(setup) : nullptr, observer);
  }
}

std::optional<std::size_t> side_cluster::present_leader() const {
  std::optional<std::size_t> found;
  for (std::size_t i = 0; i < size(); ++i) {
    if (!member(i).is_running() || member(i).view().raft.role != raft::role_name::leader) continue;
    if (!found || member(i).view().raft.state.term >= member(*found).view().raft.state.term)
      found = i;
  }
  return found;
}

bool side_cluster::await_leader() {
  expect("the cluster gets a leader", wait_until([this] { return present_leader().has_value(); }));
  leader_ += present_leader().value_or(0);
  context_.wait(200 * millisecond);  // lets all members learn that the first entry is committed
  return goes_on();
}

extra_server& side_cluster::start(
    const actors::replica_setup& setup,
    std::unique_ptr<disk> media,
    actors::core_observer* observer) {
  if (media == nullptr) media = context_.new_disk();
  servers_.push_back(std::make_unique<extra_server>(context_, setup, std::move(media)));
  servers_.back()->start_or_report(observer);
  return *servers_.back();
}

standalone_client& side_cluster::start_client(actors::session_options options) {
  options.servers = addresses_;
  clients_.push_back(std::make_unique<standalone_client>(context_, options));
  const auto& session = clients_.back()->shared_session();
  expect("a new session is connecting", to_string(session->state()) == "connecting");
  expect("a client gets an answer", wait_until([&] {
           return session->state() != session_state::connecting;
         }));
  return *clients_.back();
}

std::shared_ptr<actors::session> side_cluster::connect(actors::session_options options) {
  options.timeout_ms = 60'000;
  return start_client(std::move(options)).shared_session();
}

absl::StatusOr<wire::Response> side_cluster::ask(
    actors::member_connection& over,
    const wire::Request& request,
    const std::function<void(const wire::Response&)>& on_answer,
    const std::function<void()>& meanwhile) const {
  const promise<wire::Response> answer;
  over.ask(request, [answer, on_answer](const absl::StatusOr<wire::Response>& given) {
    if (given.ok() && on_answer) on_answer(*given);
    answer.set(given);
  });
  if (meanwhile) meanwhile();
  return finish(answer.get_future());
}

// Most waits are short, and only those need fine steps.
bool side_cluster::wait_until(const condition& holds, sim_duration limit) const {
  const sim_duration first = fine_step_ == 0 ? 0 : std::min(limit, 20 * millisecond);
  return context_.wait_until(holds, first, fine_step_)
         || context_.wait_until(holds, limit - first, 2 * millisecond);
}

void side_cluster::expect_status(
    const char* what, const absl::Status& got, absl::StatusCode code, const char* words) const {
  if (got.code() == code && absl::StrContains(got.message(), words)) return;
  const absl::Status due{code, words};
  report(
      check_,
      absl::StrFormat("%s ends with %s, not with %s", what, got.ToString(), due.ToString()));
}

}  // namespace atomix::sim
