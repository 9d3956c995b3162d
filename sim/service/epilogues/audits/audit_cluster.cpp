// SPDX-License-Identifier: Apache-2.0
#include "sim/service/epilogues/audits/audit_cluster.hpp"

#include "actors/base/status_reply.hpp"

#include "resources/access/machine.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <ranges>

namespace atomix::sim {

audit_cluster::audit_cluster(operator_context& context, prng rng)
    : side_cluster(context, "audit", "errors have causes"), rng_(rng) {
  set_delay(link_.base, true);
}

bool audit_cluster::start() {
  const std::size_t count = rng_.chance(1, 2) ? 1 : 3;
  const auto adjust =
      [this, bytes = std::uint64_t{8'192} << rng_.below(6)](actors::replica_setup& setup) {
        setup.snapshot_bytes = bytes;
        setup.registry = resources::access::with_rules(setup.registry);
        if (has_rules_) setup.tls = tls_mode::require;
      };
  start_members(count, adjust, nullptr, this);
  recover();
  auditor_ = std::make_unique<audit_client>(
      context(),
      audit_client_setup{"auditor", context().host(), has_rules_, {}, options_with(60'000)});
  if (has_rules_)
    value_of(access_control{auditor_->session()}.allow({"auditor", access_level::own, ""}));
  for (std::size_t i = rng_.between(2, 3); i > 0; --i)
    clients_.push_back(&add_client(add_host(i)));
  return goes_on();
}

void audit_cluster::end_clients() {
  if (auditor_ != nullptr) auditor_->end();
  for (audit_client& each : all_clients_)
    each.end();
}

// --- Servers

void audit_cluster::recover() {
  for (std::size_t i = 0; i < size(); ++i)
    if (!member(i).is_running()) member(i).start_or_report(this);
  const auto is_in_step = [this](std::size_t i) {
    if (!present_leader() || !member(i).is_running()) return false;
    const raft::status& first = leading_server().view().raft;
    const actors::replica_view& own = member(i).view();
    return own.raft.leader == first.self && own.raft.last.term == first.state.term
           && own.applied == first.last.index;
  };
  const auto are_in_step = [&] {
    return std::ranges::all_of(std::views::iota(std::size_t{0}, size()), is_in_step);
  };
  if (!wait_until(are_in_step, 20 * second)) report("liveness", "the servers get no leader");
}

void audit_cluster::set_sync_time(sim_duration time) {
  for (std::size_t i = 0; i < size(); ++i)
    member(i).manner().sync_takes = time;
}

// --- Clients

host_id audit_cluster::add_host(std::size_t number) const {
  links& paths = context().network.paths();
  const host_id added = context().add_host(absl::StrCat("a", number));
  paths.set_quality(added, context().host(), link_);
  paths.set_quality(context().host(), added, link_);
  return added;
}

actors::session_options audit_cluster::options_with(std::uint64_t timeout_ms) const {
  actors::session_options options;
  options.servers = addresses();
  options.timeout_ms = timeout_ms;
  return options;
}

audit_client& audit_cluster::add_client(host_id host) {
  audit_client_setup setup{absl::StrCat("user ", all_clients_.size() + 1), host, has_rules_};
  setup.options = options_with(rng_.chance(3, 4) ? 1'000 : 2'500);
  setup.options.outstanding_max = 64;
  setup.options.operation_bytes_max = 2'048;
  if (rng_.chance(3, 4)) setup.callback_delay = millisecond << rng_.below(5);
  for (const char* prefix : {shared_prefix, free_prefix}) {
    if (!has_rules_) break;
    const access_rule rule{setup.name, access_level::write, prefix};
    value_of(access_control{auditor_->session()}.allow(rule));
  }
  audit_client& added = all_clients_.emplace_back(context(), std::move(setup));
  if (!wait_until([&added] { return added.told().back().state == session_state::connected; }))
    report("liveness", added.name() + " gets no session: " + added.link().server_errors());
  return added;
}

audit_client& audit_cluster::any_client(prng& rng) const {
  std::size_t place = rng.below(clients_.size());
  if (clients_[place]->is_closed()) ++place;  // a round closes at most one client
  return *clients_[place % clients_.size()];
}

void audit_cluster::set_cut_off(const audit_client& client, bool is_cut_off) const {
  links& paths = context().network.paths();
  const auto change = is_cut_off ? &links::block : &links::unblock;
  (paths.*change)(client.host(), context().host());
  (paths.*change)(context().host(), client.host());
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
    if (each->lacks(access_level::write) && rng_.chance(1, 2))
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

void audit_cluster::pause(prng& rng) const {
  if (rng.chance(2, 3)) wait(rng.between(1, (link_.base * 2) << rng.below(6)));
}

std::vector<session_info> audit_cluster::sessions(session_id after) {
  wire::Request request;
  request.mutable_list_sessions()->set_after(after.value());
  const auto answer = ask(*auditor_, leading_server(), request).value_or(wire::Response{});
  const auto& listed = answer.session_list().sessions();
  return {std::from_range, listed | std::views::transform(actors::read_session)};
}

}  // namespace atomix::sim
