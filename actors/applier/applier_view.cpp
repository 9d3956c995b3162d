// SPDX-License-Identifier: Apache-2.0
// The applier's part of the status. It reads machines directly: their actors run on this thread.
#include "actors/applier/applier.hpp"
#include "actors/rules/session_token.hpp"

#include "resources/election/machine.hpp"
#include "resources/group/machine.hpp"
#include "resources/lock/machine.hpp"

#include <absl/strings/str_cat.h>

#include <utility>

namespace atomix::actors {
namespace {

constexpr std::size_t label_bytes_max = 200;

template <class Machine, class Query, class Reply>
Reply peek_at(const applier_state& s, const resources::machine_host& host) {
  Reply reply;
  reply.ParseFromString(
      host.query({}, s.now, resources::encode_op<typename Machine::queries>(Query{})).result);
  return reply;
}

std::string session_label(const applier_state& s, std::uint64_t session) {
  const std::string principal =
      session_token::parse(s.sessions.token_of(session_id{session})).principal;
  return absl::StrCat(principal, principal.empty() ? "" : ", ", "session ", session);
}

// False: nobody holds it.
bool describe_lock(
    const applier_state& s, const resources::machine_host& host, resource_holder& out) {
  namespace type = resources::lock;
  const auto held = peek_at<type::machine, type::proto::GetState, type::proto::State>(s, host);
  out.holder = session_label(s, held.session());
  out.token = held.token();
  out.count = held.waiting();
  return held.session() != 0;
}

bool describe_election(
    const applier_state& s, const resources::machine_host& host, resource_holder& out) {
  namespace type = resources::election;
  const auto leader = peek_at<type::machine, type::proto::GetLeader, type::proto::Leader>(s, host);
  const auto all =
      peek_at<type::machine, type::proto::GetCandidates, type::proto::Candidates>(s, host);
  out.holder = leader.candidate().empty() ? session_label(s, leader.session())
                                          : leader.candidate().substr(0, label_bytes_max);
  out.token = leader.epoch();
  out.count = static_cast<std::uint64_t>(all.candidates_size());
  return leader.session() != 0;
}

bool describe_group(
    const applier_state& s, const resources::machine_host& host, resource_holder& out) {
  namespace type = resources::group;
  const auto term = peek_at<type::machine, type::proto::GetTerm, type::proto::Term>(s, host);
  const auto all = peek_at<type::machine, type::proto::GetMembers, type::proto::Members>(s, host);
  out.holder = term.leader().substr(0, label_bytes_max);
  out.token = term.term();
  for (const auto& m : all.members()) {
    if (out.count++ < resource_holder::reported_max)
      out.members.push_back(m.member().substr(0, label_bytes_max) + (m.away() ? " (away)" : ""));
  }
  return out.count > 0;
}

std::vector<resource_holder> holders_in(const applier_state& s) {
  struct shown_type {
    decltype(&describe_lock) describe;
    std::size_t count = 0;
  };
  std::map<std::string_view, shown_type> types{
      {"lock", {describe_lock}}, {"election", {describe_election}}, {"group", {describe_group}}};
  std::vector<resource_holder> all;
  for (const auto& [number, slot] : s.slots) {
    const auto type = types.find(slot.host->type_name());
    if (type == types.end() || type->second.count == resource_holder::reported_max) continue;
    resource_holder one{std::string(type->first), slot.name.substr(0, label_bytes_max), {}};
    if (!type->second.describe(s, *slot.host, one)) continue;
    ++type->second.count;
    all.push_back(std::move(one));
  }
  return all;
}

}  // namespace

applier_view view_of(const applier_state& s, const view_request& wanted) {
  applier_view view{s.applied, s.sessions.size(), s.directory.size()};
  if (wanted.with_holders) view.holders = holders_in(s);
  if (wanted.with_queues) view.queues = s.sessions.queues();
  return view;
}

}  // namespace atomix::actors
