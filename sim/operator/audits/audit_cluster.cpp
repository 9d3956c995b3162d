// SPDX-License-Identifier: Apache-2.0
#include "sim/operator/audits/audit_cluster.hpp"

#include "actors/base/status_reply.hpp"
#include "sim/disk/log_damage.hpp"
#include "sim/recording/recorder.hpp"

#include "resources/access/machine.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>

namespace atomix::sim {

audit_cluster::audit_cluster(operator_context& context, prng chance)
    : context_(context), chance_(chance) {
  const host_id here = context_.host();
  context_.network.paths().set_quality(here, here, link_);
}

bool audit_cluster::start() {
  start_servers();
  auditor_ = std::make_unique<audit_client>(
      context_,
      audit_client_setup{"auditor", context_.host(), has_rules_, {}, options_with(60'000)});
  if (has_rules_)
    value_of(access_control{auditor_->session()}.allow({"auditor", access_level::own, ""}));
  for (std::size_t i = chance_.between(2, 3); i > 0; --i)
    clients_.push_back(&add_client(add_host(i)));
  return goes_on();
}

void audit_cluster::end_clients() {
  if (auditor_ != nullptr) auditor_->end();
  for (audit_client& each : all_clients_)
    each.end();
}

// --- Servers

void audit_cluster::start_servers() {
  std::vector<actors::member> members(chance_.chance(1, 2) ? 1 : 3);
  for (std::size_t i = 0; i < members.size(); ++i)
    members[i] = {absl::StrCat("t", i + 1), context_.new_address()};
  actors::replica_setup setup;
  setup.cluster = "audit";
  setup.members = members;
  setup.directory = data_directory;
  setup.segment_bytes = 16U << 10U;
  setup.snapshot_bytes = std::uint64_t{8'192} << chance_.below(6);
  setup.registry = resources::access::with_rules(setup.registry);
  if (has_rules_) setup.tls = tls_mode::require;
  for (const actors::member& m : members) {
    setup.name = m.name;
    setup.listen = m.address;
    servers_.emplace_back(context_, setup, context_.new_disk());
  }
  recover();
}

std::optional<std::size_t> audit_cluster::leader() const {
  std::optional<std::size_t> found;
  term_t highest;
  for (std::size_t i = 0; i < size(); ++i) {
    if (!servers_[i].is_running()) continue;
    const raft::status& core = servers_[i].view().raft;
    if (core.role != raft::role_name::leader || core.state.term < highest) continue;
    found = i;
    highest = core.state.term;
  }
  return found;
}

void audit_cluster::recover() {
  for (extra_server& each : servers_)
    if (!each.is_running()) each.start_or_report(&committed_);
  const auto are_in_step = [this] {
    const auto place = leader();
    return place && std::ranges::all_of(servers_, [&](const extra_server& each) {
             const raft::status& first = servers_[*place].view().raft;
             return each.is_running() && each.view().raft.leader == first.self
                    && each.view().raft.last.term == first.state.term
                    && each.view().applied == first.last.index;
           });
  };
  if (!wait_until(are_in_step, 20 * second)) report("liveness", "the servers get no leader");
}

void audit_cluster::set_sync_time(sim_duration time) {
  for (extra_server& each : servers_)
    each.manner().sync_takes = time;
}

// --- Clients

host_id audit_cluster::add_host(std::size_t number) const {
  links& paths = context_.network.paths();
  const std::string name = absl::StrCat("a", number);
  const host_id added = paths.add_host(name);
  if (recorder* const record = context_.world.recording()) record->add_lane(name, false);
  paths.set_quality(added, context_.host(), link_);
  paths.set_quality(context_.host(), added, link_);
  return added;
}

actors::session_options audit_cluster::options_with(std::uint64_t timeout_ms) const {
  actors::session_options options;
  for (const extra_server& each : servers_)
    options.servers.push_back(each.setup().listen);
  options.timeout_ms = timeout_ms;
  return options;
}

audit_client& audit_cluster::add_client(host_id host) {
  audit_client_setup setup{absl::StrCat("user ", all_clients_.size() + 1), host, has_rules_};
  setup.options = options_with(chance_.chance(3, 4) ? 1'000 : 2'500);
  setup.options.outstanding_max = 64;
  setup.options.operation_bytes_max = 2'048;
  if (chance_.chance(3, 4)) setup.callback_delay = millisecond << chance_.below(5);
  for (const char* prefix : {shared_prefix, free_prefix}) {
    if (!has_rules_) break;
    const access_rule rule{setup.name, access_level::write, prefix};
    value_of(access_control{auditor_->session()}.allow(rule));
  }
  audit_client& added = all_clients_.emplace_back(context_, std::move(setup));
  if (!wait_until([&added] { return added.told().back().state == session_state::connected; }))
    report("liveness", added.name() + " gets no session: " + added.link().server_errors());
  return added;
}

audit_client& audit_cluster::any_client(prng& chance) const {
  std::size_t place = chance.below(clients_.size());
  if (clients_[place]->is_closed()) ++place;  // a round closes at most one client
  return *clients_[place % clients_.size()];
}

void audit_cluster::set_cut_off(const audit_client& client, bool is_cut_off) const {
  links& paths = context_.network.paths();
  const auto change = is_cut_off ? &links::block : &links::unblock;
  (paths.*change)(client.host(), context_.host());
  (paths.*change)(context_.host(), client.host());
}

void audit_cluster::set_level(audit_client& client, access_level level) {
  client.note_level(level);
  value_of(access_control{auditor_->session()}.allow({client.name(), level, shared_prefix}));
}

// --- Rounds

void audit_cluster::begin_round() {
  has_deletion_ = false;
  for (audit_client*& each : clients_) {
    if (each->is_closed()) {
      each->end();
      each = &add_client(each->host());
    }
    if (each->lacks(access_level::write) && chance_.chance(1, 2))
      set_level(*each, access_level::write);
    each->begin_round();
  }
}

void audit_cluster::note_outage_of_all() const {
  for (audit_client* each : clients_)
    each->note_outage();
}

void audit_cluster::check_error(
    const audit_client& client, const char* call, const absl::Status& error) const {
  const bool has_cause =
      error.ok() || (absl::IsAborted(error) && (client.has_lost_session() || has_deletion_))
      || (absl::IsUnavailable(error) && client.expiries() != 0)
      || (absl::IsPermissionDenied(error) && client.has_lacked(access_level::write))
      || (absl::IsFailedPrecondition(error) && client.is_closed());
  if (has_cause) return;
  report(
      "errors have causes",
      absl::StrCat(call, " of ", client.name(), " ends with ", error.ToString()));
}

// --- Waiting

void audit_cluster::wait(sim_duration time) const {
  context_.wait_until([] { return false; }, time, time);
}

// Most waits are short, and only those need fine steps.
bool audit_cluster::wait_until(const condition& holds, sim_duration limit) const {
  const sim_duration first = std::min(limit, 20 * millisecond);
  return context_.wait_until(holds, first, link_.base)
         || context_.wait_until(holds, limit - first, 2 * millisecond);
}

void audit_cluster::pause(prng& chance) const {
  if (chance.chance(2, 3)) wait(chance.between(1, (link_.base * 2) << chance.below(6)));
}

absl::StatusOr<wire::Response> audit_cluster::ask(
    const audit_client& by,
    const extra_server& server,
    const wire::Request& request,
    const std::function<void(const wire::Response&)>& on_answer,
    const std::function<void()>& meanwhile) const {
  const promise<wire::Response> answer;
  actors::member_connection connection{by.network(), server.setup().listen};
  connection.ask(request, [&](const absl::StatusOr<wire::Response>& given) {
    if (given.ok() && on_answer) on_answer(*given);
    answer.set(given);
  });
  if (meanwhile) meanwhile();
  return finish(answer.get_future());
}

std::vector<session_info> audit_cluster::sessions(session_id after) {
  wire::Request request;
  request.mutable_list_sessions()->set_after(after.value());
  const auto answer = ask(*auditor_, leading_server(), request).value_or(wire::Response{});
  std::vector<session_info> all;
  for (const wire::SessionInfo& each : answer.session_list().sessions())
    all.push_back(actors::read_session(each));
  return all;
}

void audit_cluster::expect_success(const absl::Status& how) const {
  if (!how.ok()) report("errors have causes", "a call without a fault ends with " + how.ToString());
}

void audit_cluster::report(const char* check, const std::string& sentence) const {
  context_.report(check, "in the audit, " + sentence, operator_name);
}

}  // namespace atomix::sim
