// SPDX-License-Identifier: Apache-2.0
#include "sim/operator/drills/drill_cluster.hpp"

#include "actors/base/status_reply.hpp"
#include "actors/rules/peer_hello.hpp"

#include "net/wire.pb.h"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>

#include <algorithm>
#include <optional>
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

std::unique_ptr<disk> drill_cluster::disk_of_format_1(const actors::replica_setup& setup) const {
  raft::log_options log;
  log.directory = data_directory;
  log.cluster = setup.cluster;
  log.node = setup.name;
  log.fresh_uuid = context_.new_uuid();
  log.fresh_format = 1;
  log.segment_bytes = setup.segment_bytes;
  for (const actors::member& m : setup.members)
    log.members.push_back(m.name);
  auto media = context_.new_disk();
  cluster_age{}.leave_on(*media, log, {});
  return media;
}

bool drill_cluster::found(std::size_t size, const adjustment& adjust) {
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
    const bool is_old = setup.withheld.contains(actors::feature_format_2);
    start(setup, is_old ? disk_of_format_1(setup) : nullptr);
  }
  return await_leader();
}

bool drill_cluster::await_leader() {
  const auto leads = [](const auto& server) {
    return server->is_running() && server->view().raft.role == raft::role_name::leader;
  };
  expect_soon("the cluster gets a leader", [&] { return std::ranges::any_of(servers_, leads); });
  leader_ = static_cast<std::size_t>(std::ranges::find_if(servers_, leads) - servers_.begin());
  context_.wait(200 * millisecond);  // all know that its first entry is committed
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

refused_client& drill_cluster::start_client(actors::session_options options) {
  options.servers = addresses_;
  clients_.push_back(std::make_unique<refused_client>(context_, options));
  const auto& session = clients_.back()->shared_session();
  expect_text("the first state", std::string{to_string(session->state())}, "connecting");
  expect_soon(
      "a client gets an answer", [&] { return session->state() != session_state::connecting; });
  return *clients_.back();
}

std::shared_ptr<actors::session> drill_cluster::connect(actors::session_options options) {
  options.timeout_ms = 60'000;
  return start_client(std::move(options)).shared_session();
}

std::unique_ptr<actors::member_connection> drill_cluster::dial() const {
  return std::make_unique<actors::member_connection>(
      *context_.actor_world().network, leader().setup().listen);
}

absl::StatusOr<wire::Response> drill_cluster::ask(
    actors::member_connection& over, const wire::Request& request) const {
  const promise<wire::Response> answer;
  over.ask(request, [answer](const absl::StatusOr<wire::Response>& given) { answer.set(given); });
  return finish(answer.get_future());
}

absl::StatusOr<outcome> drill_cluster::call(
    invoker& session, const resource_name& resource, std::string operation, bool is_query) const {
  const promise<outcome> reply;
  const auto done = [reply](const absl::StatusOr<outcome>& given) {
    reply.set(given);
  };
  if (is_query) {
    session.query(resource, std::move(operation), consistency::atomic, done);
  } else {
    session.command(resource, std::move(operation), done);
  }
  return finish(reply.get_future());
}

member_status drill_cluster::status(const status_scope& scope) const {
  wire::Request request;
  request.mutable_status()->set_with_holders(scope.with_holders);
  const absl::StatusOr<wire::Response> answer = ask(request);
  expect_ok("a request for the status", answer.status());
  return answer.ok() ? actors::read_status(answer->status()) : member_status{};
}

wire::SnapshotPart drill_cluster::ask_for_snapshot() const {
  wire::Request request;
  request.mutable_snapshot()->set_client(1);
  request.mutable_snapshot()->set_bytes_max(1U << 20U);
  request.mutable_snapshot()->set_at_least(status().commit);
  return ask(request).value_or(wire::Response{}).snapshot();
}

bool drill_cluster::wait_until(const condition& holds) const {
  return context_.wait_until(holds, 20 * second, 2 * millisecond);
}

void drill_cluster::fail(const std::string& sentence) const {
  context_.report("scripted drill", sentence, operator_name);
}

void drill_cluster::expect(const char* rule, bool holds) const {
  if (!holds) fail(absl::StrCat("it is not true that ", rule));
}

void drill_cluster::expect_soon(const char* rule, const condition& holds) const {
  expect(rule, wait_until(holds));
}

void drill_cluster::expect_ok(const char* what, const absl::Status& got) const {
  expect_error(what, got, absl::StatusCode::kOk, "");
}

void drill_cluster::expect_error(
    const char* what, const absl::Status& got, absl::StatusCode code, const char* words) const {
  if (got.code() == code && absl::StrContains(got.message(), words)) return;
  fail(absl::StrCat(
      what, " ends with ", got.ToString(), ", not with ", absl::Status{code, words}.ToString()));
}

void drill_cluster::expect_text(
    const char* what, const std::string& got, const std::string& wanted) const {
  if (got != wanted) fail(absl::StrCat(what, " is \"", got, "\", not \"", wanted, "\""));
}

void drill_cluster::expect_words(
    const char* what, const std::string& got, const std::string& words) const {
  if (!absl::StrContains(got, words))
    fail(absl::StrCat(what, " is \"", got, "\", without \"", words, "\""));
}

void drill_cluster::expect_logged(const extra_server& by, const std::string& words) const {
  if (!wait_until([&] { return absl::StrContains(by.log(), words); }))
    fail(absl::StrCat(by.setup().name, " does not log \"", words, "\""));
}

void drill_cluster::expect_healthy() const {
  expect_words(
      "the status",
      actors::verdict_sentences(context_.health_of(addresses_)),
      absl::StrCat("Healthy. The cluster survives ", (addresses_.size() - 1) / 2, " more"));
}

void drill_cluster::expect_problem(
    const std::vector<net::address>& servers,
    const std::string& problem,
    const std::string& words) const {
  const actors::cluster_health health = context_.health_of(servers, actors::stuck_after);
  expect_words(
      "the status", actors::verdict_sentences(health), "Not healthy. The cluster survives 0");
  std::string all;
  for (const actors::health_finding& f : health.problems) {
    const std::string name = std::string{actors::name_of_issue(f.issue)} + " " + f.member;
    if (name == problem) return expect_words("the problem", f.sentence, words);
    absl::StrAppend(&all, all.empty() ? "" : ", ", name);
  }
  expect_text("the list of problems", all, problem);
}

}  // namespace atomix::sim
