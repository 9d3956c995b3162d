// SPDX-License-Identifier: Apache-2.0
#include "sim/service/etcd/member_calls.hpp"

#include <absl/strings/match.h>

namespace atomix::simulated_etcd {
namespace {

bool has_no_vote(const cluster_member& m) {
  return m.kind == member_kind::passive || m.status == member_state::catching_up;
}

kv::Usage usage_in(const port_knowledge& known) {
  return known.usage == nullptr ? kv::Usage{}
                                : known.usage->answer<kv::Usage>().value_or(kv::Usage{});
}

// Whether the store lacks room for a twentieth of its quota, or for an entry of the mean size.
bool lacks_room(const open_call& c) {
  const kv::Usage usage = usage_in(c.at_output.value_or(c.at_start));
  const std::uint64_t quota = usage.limits().quota_bytes();
  const std::uint64_t mean = usage.keys() == 0 ? 0 : usage.data_bytes() / usage.keys();
  return quota != 0 && usage.data_bytes() + std::max(quota / 20, mean) > quota;
}

template <class Response>
bool is_same_but_for_header(const Response& got, Response wanted) {
  *wanted.mutable_header() = got.header();
  return got.SerializeAsString() == wanted.SerializeAsString();
}

}  // namespace

// Another member may not have published its URL yet.
void member_calls::list_members() {
  const auto check = [this](const api::MemberList& got, const open_call&) {
    api::MemberList wanted;
    for (const cluster_member& each : port_.cluster().members()) {
      const int position = wanted.members_size();
      api::MemberList::Member& listed = *wanted.add_members();
      listed.set_id(server::etcd::id_of(each.name));
      listed.set_name(each.name);
      listed.add_peerurls("atomix://" + each.address);
      listed.set_islearner(has_no_vote(each));
      const bool has_url =
          position < got.members_size() && !got.members(position).clienturls().empty();
      if (has_url || each == port_.cluster().self())
        listed.add_clienturls(port_cluster::url_of(each));
    }
    port_.require(
        is_same_but_for_header(got, wanted), "the members are not " + got.ShortDebugString());
    caller_.succeed();
  };
  caller_.ask<api::MemberList>(rpcs::members, api::Empty{}, check, {.has_one_step = true});
}

void member_calls::read_status() {
  const auto check = [this, least = caller_.told()](
                         const api::StatusResponse& got, const open_call& c) {
    const port_knowledge known = c.at_output.value_or(c.at_start);
    const kv::Usage usage = usage_in(known);
    const auto read = known.usage == nullptr ? std::nullopt : known.usage->reply;
    api::StatusResponse wanted;
    wanted.set_version("3.5.24");
    wanted.set_dbsize(
        static_cast<std::int64_t>(
            std::max<std::uint64_t>(1, usage.data_bytes() + usage.history_bytes())));
    wanted.set_dbsizeinuse(wanted.dbsize());
    wanted.set_leader(known.reaches_leader ? server::etcd::id_of(port_cluster::leader) : 0);
    wanted.set_raftterm(port_cluster::term);
    wanted.set_raftindex(read && read->ok() ? (*read)->index.value() : 0);
    wanted.set_raftappliedindex(wanted.raftindex());
    if (!known.reaches_leader) wanted.add_errors("etcdserver: no leader");
    if (lacks_room(c))
      wanted.add_errors(absl::StrCat("memberID:", got.header().member_id(), " alarm:NOSPACE "));
    port_.require(
        is_same_but_for_header(got, wanted) && (least == 1 || got.header().revision() >= least),
        absl::StrCat(
            "the status is ", got.ShortDebugString(), ", not ", wanted.ShortDebugString()));
    caller_.succeed();
  };
  caller_.ask<api::StatusResponse>(rpcs::status, api::Empty{}, check, {.has_one_step = true});
}

void member_calls::use_alarms() {
  using api::AlarmRequest;
  AlarmRequest request;
  if (rng_.chance(1, 2))
    request.set_action(rng_.chance(1, 2) ? AlarmRequest::ACTIVATE : AlarmRequest::DEACTIVATE);
  const auto check = [this, request](const api::AlarmResponse& got, const open_call& c) {
    api::AlarmResponse wanted;
    if (request.action() == AlarmRequest::GET && lacks_room(c)) {
      wanted.add_alarms()->set_alarm(api::AlarmResponse::Alarm::NOSPACE);
      wanted.mutable_alarms(0)->set_memberid(got.header().member_id());
    }
    port_.require(
        is_same_but_for_header(got, wanted), "the alarms are not " + got.ShortDebugString());
    caller_.succeed();
  };
  expected_end wanted{.has_one_step = true};
  if (request.action() == AlarmRequest::ACTIVATE) wanted.refusal = absl::UnimplementedError("");
  caller_.ask<api::AlarmResponse>(rpcs::alarm, request, check, wanted);
}

void member_calls::move_leader() {
  const std::vector<cluster_member>& all = port_.cluster().members();
  const cluster_member target = rng_.chance(1, 6)
                                    ? cluster_member{"stranger", "", member_kind::passive}
                                    : all[rng_.below(all.size())];
  api::MoveLeaderRequest request;
  request.set_targetid(server::etcd::id_of(target.name));
  const auto check = [this, target](const api::Done&, const open_call&) {
    port_.require(
        !has_no_vote(target) && port_.cluster().transferee() == target.name,
        "the leadership went to another member");
    caller_.succeed();
  };
  const auto explains = [this, target, is_denied = port_.cluster().is_denied()](
                            const absl::Status& how, const open_call& c) {
    const bool is_serving = how != absl::UnavailableError("etcdserver: no leader");
    check_serving(is_serving, c);
    if (has_no_vote(target)) {
      return !is_serving
             || how == absl::FailedPreconditionError("etcdserver: bad leader transferee");
    }
    return !is_serving
           || (is_denied && how == absl::PermissionDeniedError("etcdserver: permission denied"));
  };
  caller_.ask<api::Done>(
      rpcs::move_leader, request, check, {.explains = explains, .has_one_step = true});
}

// The port must serve once its URL is published, for as long as it has a leader.
void member_calls::check_serving(bool is_serving, const open_call& c) {
  port_.require(
      c.at_start.has_leader ? is_serving || !was_serving_ : !is_serving,
      is_serving ? "the port is healthy without a leader"
                 : "the port is not healthy, although it has a leader");
  was_serving_ = was_serving_ || is_serving;
}

void member_calls::probe() {
  constexpr std::array paths{
      "/livez",
      "/health?serializable=true",
      "/version",
      "/readyz",
      "/health?exclude=NOSPACE",
      "/health"};
  const std::size_t which = rng_.below(paths.size() + 1);
  if (which == paths.size()) {
    const auto check = [this](const api::Serving& answer, const open_call& c) {
      check_serving(answer.status() == 1, c);
      caller_.succeed();
    };
    caller_.ask<api::Serving>(rpcs::health, api::Empty{}, check, {call_terms{}});
    return;
  }
  const std::string path = paths.at(which);
  port_.probe(paths.at(which), [=, this](int status, const std::string& body, const open_call& c) {
    const bool is_good = status == 200;
    const bool says_so =
        absl::StrContains(body, "\"true\"") || body == "ok\n" || absl::StrContains(body, "3.5.24");
    port_.require((is_good || status == 503) && says_so == is_good, path + " has answered " + body);
    if (which < 3) port_.require(is_good, path + " fails, although the port answers");
    const bool is_full = path == "/health" && lacks_room(c);
    port_.require(
        absl::StrContains(body, "NOSPACE") == is_full, path + " is wrong about the space");
    if (which >= 3 && !is_full) check_serving(is_good, c);
    caller_.succeed();
  });
}

}  // namespace atomix::simulated_etcd
