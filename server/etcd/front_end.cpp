// SPDX-License-Identifier: Apache-2.0
#include "server/etcd/front_end.hpp"

#include "server/etcd/backup_stream.hpp"
#include "server/etcd/watches/watch_stream.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>

namespace atomix::server::etcd {
namespace {

constexpr std::size_t calls_max = 100'000;
// Of a caller that need not be authenticated. The longest login, with all characters escaped, fits.
constexpr std::size_t anonymous_bytes_max = 16U << 10U;
constexpr const char* own_health_path = "/health?serializable=true";
constexpr const char* spaceless_health_path = "/health?exclude=NOSPACE";

template <class Service, class Request>
class single_request final : public call_handler {
 public:
  using method = void (Service::*)(call&, Request&);

  single_request(Service& service, method serve, call& c)
      : service_(service), serve_(serve), call_(c) {}
  [[nodiscard]] message& request() override { return request_; }
  void on_request() override { (service_.*serve_)(call_, request_); }

 private:
  Service& service_;
  method serve_;
  call& call_;
  std::remove_const_t<Request> request_;
};

template <class Service, class Request>
auto single(
    Service& service, void (Service::*serve)(call&, Request&), bool has_many_responses = false) {
  return [&service, serve, has_many_responses](call& c) {
    c.serve_by(
        std::make_shared<single_request<Service, Request>>(service, serve, c), has_many_responses);
  };
}

absl::Status not_served(const call_head& head) {
  constexpr std::pair<const char*, const char*> remedies[] = {
      {"auth/", "For passwords and rights, use `atomix access`."},
      {"cluster/", "Use `atomix member` and `atomix server --join`."},
      {"/hash", "Members compare their states themselves; see `atomix status`."},
      {"/downgrade", "See `atomix upgrade`."}};
  const std::string sentence = absl::StrCat("Atomix does not serve ", head.path, ". ");
  for (const auto& [part, remedy] : remedies) {
    if (absl::StrContains(absl::AsciiStrToLower(head.path), part))
      return absl::UnimplementedError(sentence + remedy);
  }
  return {
      head.body == encoding::grpc ? absl::StatusCode::kUnimplemented : absl::StatusCode::kNotFound,
      sentence + "Use the KV, Watch, Lease, Lock and Election calls of version 3.5."};
}

std::string route_name_of(const call_head& head) {
  if (head.path != "/health") return head.path;
  if (head.is_serializable) return own_health_path;
  return head.ignores_space ? spaceless_health_path : head.path;
}

}  // namespace

front_end::front_end(cluster_access cluster, member_identity self, const service_limits& limits)
    : backend_(std::move(cluster), std::move(self), limits) {
  constexpr std::size_t margin_bytes = 512U << 10U;  // so that most large writes get etcd's error
  calls_.message_bytes_max = limits.request_bytes + margin_bytes;
  calls_.unread_bytes_max = limits.unread_bytes;
  add_route("KV/Range", {"kv/range"}, single(keys_, &kv_service::range));
  add_route("KV/Put", {"kv/put"}, single(keys_, &kv_service::put));
  add_route("KV/DeleteRange", {"kv/deleterange"}, single(keys_, &kv_service::remove));
  add_route("KV/Txn", {"kv/txn"}, single(keys_, &kv_service::txn));
  add_route("KV/Compact", {"kv/compaction"}, single(keys_, &kv_service::compact));
  add_route("Watch/Watch", {"watch"}, [this](call& c) {
    c.serve_by(open_watches(backend_, feed_, c), true);
  });
  routes_["/etcdserverpb.Watch/Watch"].refuse_token = [this](call& c) {
    c.read_at_most(anonymous_bytes_max);
    c.serve_by(refuse_watches(backend_, c), true);
  };

  add_route("Lease/LeaseGrant", {"lease/grant"}, single(leases_, &lease_service::grant));
  add_route(
      "Lease/LeaseRevoke",
      {"lease/revoke", "kv/lease/revoke"},
      single(leases_, &lease_service::revoke));
  add_route(
      "Lease/LeaseTimeToLive",
      {"lease/timetolive", "kv/lease/timetolive"},
      single(leases_, &lease_service::time_to_live));
  add_route(
      "Lease/LeaseLeases",
      {"lease/leases", "kv/lease/leases"},
      single(leases_, &lease_service::list));
  add_route("Lease/LeaseKeepAlive", {"lease/keepalive"}, [this](call& c) {
    c.serve_by(leases_.open_renewals(c), true);
  });

  const auto authenticate = single(passwords_, &auth_service::authenticate);
  add_route("Auth/Authenticate", {"auth/authenticate"}, authenticate, false);
  add_route("Auth/AuthStatus", {"auth/status"}, single(passwords_, &auth_service::status));
  add_lock_routes();
  add_member_routes();
}

void front_end::add_member_routes() {
  using members = cluster_service;
  add_route(
      "Cluster/MemberList", {"cluster/member/list"}, single(members_, &members::list_members));
  add_route("Maintenance/Status", {"maintenance/status"}, single(members_, &members::status));
  add_route("Maintenance/Alarm", {"maintenance/alarm"}, single(members_, &members::alarm));
  add_route(
      "Maintenance/Defragment", {"maintenance/defragment"}, single(keys_, &kv_service::defragment));
  add_route(
      "Maintenance/MoveLeader",
      {"maintenance/transfer-leadership"},
      single(members_, &members::move_leader));
  add_probe("/grpc.health.v1.Health/Check", single(members_, &members::check_serving));
  routes_["/grpc.health.v1.Health/Watch"] = {single(members_, &members::watch_serving, true)};
  add_probe("/version", single(members_, &members::version));
  add_probe("/health", single(members_, &members::health));
  add_probe(spaceless_health_path, single(members_, &members::health_without_space));
  add_probe(own_health_path, single(members_, &members::health_without_leader));
  add_probe("/livez", single(members_, &members::liveness));
  add_probe("/readyz", single(members_, &members::readiness));
  add_probe("/livez/serializable_read", single(members_, &members::liveness));
  add_probe("/readyz/serializable_read", single(members_, &members::readiness_for_local_reads));
  add_probe("/readyz/linearizable_read", single(members_, &members::readiness));
  add_probe("/readyz/non_learner", single(members_, &members::readiness_as_voter));
  // In etcd this is the alarm CORRUPT. Here, a member whose state is known to be wrong stops.
  add_probe("/readyz/data_corruption", single(members_, &members::liveness));
  if (backend_.cluster().dial_member == nullptr) return;
  add_route("Maintenance/Snapshot", {"maintenance/snapshot"}, [this](call& c) {
    c.serve_by(open_backup(backend_, c), true);
  });
  routes_["/metrics"].serve = [this](call& c) {
    c.serve_by(open_metrics(backend_, known_, counts_, c), false);
  };
  routes_["/metrics"].needs_name = true;
}

void front_end::add_lock_routes() {
  add_route("/v3lockpb.Lock/Lock", {"lock/lock"}, [this](call& c) {
    c.serve_by(locks_.open_lock(c), false);
  });
  add_route("/v3lockpb.Lock/Unlock", {"lock/unlock"}, single(locks_, &lock_service::unlock));
  add_route("/v3electionpb.Election/Campaign", {"election/campaign"}, [this](call& c) {
    c.serve_by(locks_.open_campaign(c), false);
  });
  add_route(
      "/v3electionpb.Election/Proclaim",
      {"election/proclaim"},
      single(locks_, &lock_service::proclaim));
  add_route(
      "/v3electionpb.Election/Resign", {"election/resign"}, single(locks_, &lock_service::resign));
  add_route(
      "/v3electionpb.Election/Leader", {"election/leader"}, single(locks_, &lock_service::leader));
  add_route("/v3electionpb.Election/Observe", {"election/observe"}, [this](call& c) {
    c.serve_by(locks_.open_observation(c), true);
  });
}

void front_end::add_route(
    const char* grpc,
    std::initializer_list<const char*> json,
    const server& serve,
    bool needs_name) {
  const std::string grpc_path = absl::StrCat(*grpc == '/' ? "" : "/etcdserverpb.", grpc);
  const bool reaches_keys = !grpc_path.ends_with("/Status") && !grpc_path.ends_with("/MemberList");
  const route& added = routes_[grpc_path] = {serve, &counts_[grpc_path], needs_name, reaches_keys};
  for (const char* path : json) {
    for (const char* version : {"/v3/", "/v3beta/", "/v3alpha/"})
      routes_[absl::StrCat(version, path)] = added;
  }
}

void front_end::add_probe(const char* path, const server& serve) {
  routes_[path] = {.serve = serve, .answers_at_once = true};
}

std::shared_ptr<call> front_end::open_call(
    caller& from, const call_head& head, std::function<void()> on_output) {
  auto opened = std::make_shared<call>(calls_, from, head, std::move(on_output));
  if (const absl::Status why = dispatch(*opened, head); !why.ok()) opened->refuse(why);
  opened->check_deadlines(members_.has_leader());
  return opened;
}

absl::Status front_end::dispatch(call& c, const call_head& head) {
  if (is_stopped_) return server_stopped();
  const auto found = routes_.find(route_name_of(head));
  const bool is_full = calls_.all.size() > calls_max;
  if (is_full && (found == routes_.end() || !found->second.answers_at_once))
    return too_many_requests();
  // Any web page could make a browser send this, also to a port on loopback.
  if (head.is_from_browser)
    return absl::PermissionDeniedError("requests with an Origin header are refused");
  if (found == routes_.end()) return not_served(head);
  const route& to = found->second;
  if (to.counts == nullptr || !to.needs_name) c.read_at_most(is_full ? 0 : anonymous_bytes_max);
  // As on the admin port, metrics are open unless there is TLS.
  if (to.counts == nullptr && (!to.needs_name || c.connection().principal.empty())) {
    to.serve(c);
    if (is_full) c.end_input();  // waiting for the request would take a place
    return absl::OkStatus();
  }
  if (to.counts != nullptr && head.method != "POST") {
    c.set_http_status(405);
    return absl::UnimplementedError("this call needs the method POST");
  }
  if (to.counts != nullptr) c.count_in(*to.counts);
  if (awaits_logins(c, to, head.token)) {
    c.await_cluster();
    early_.push_back({c.weak_from_this(), &to, head.token, calls_.now_ms});
  } else {
    admit(c, to, head.token);
  }
  return absl::OkStatus();
}

// On a busy machine the leader may confirm the passwords late.
bool front_end::awaits_logins(const call& c, const route& to, const std::string& token) const {
  if (!logins_.is_known()) return !to.needs_name || login_table::needs_table(c.connection(), token);
  return logins_.is_outdated() && logins_.has_passwords() && members_.has_leader()
         && (!to.needs_name || (to.reaches_keys && !token.empty()));
}

void front_end::admit_early_calls() {
  constexpr std::uint64_t confirmation_ms_max = 5'000;
  for (early_call& each : std::exchange(early_, {})) {
    const auto c = each.opened.lock();
    if (c == nullptr || c->has_ended()) continue;
    const bool is_late = logins_.is_known() && calls_.now_ms > each.since_ms + confirmation_ms_max;
    if (!is_late && awaits_logins(*c, *each.to, each.token)) {
      early_.push_back(std::move(each));
    } else {
      admit(*c, *each.to, each.token);
    }
  }
}

void front_end::admit(call& c, const route& to, const std::string& token) {
  if (!to.needs_name) return to.serve(c);
  absl::StatusOr<identity> who = logins_.identify(c.connection(), token);
  const absl::Status admitted = who.ok() ? logins_.check(*who) : who.status();
  if (to.refuse_token && admitted == invalid_token()) return to.refuse_token(c);
  if (!admitted.ok()) return c.refuse(admitted);
  c.run_as(*std::move(who));
  if (to.reaches_keys && has_outdated_token(c)) return c.refuse(no_leader());
  to.serve(c);
}

bool front_end::has_outdated_token(const call& c) const {
  return c.who().by == identity::proof::token && logins_.is_outdated();
}

void front_end::on_logins_changed() {
  for (call* each : calls_.all)
    if (const absl::Status why = logins_.check(each->who()); !why.ok()) each->finish(why);
  admit_early_calls();
}

void front_end::tick(std::uint64_t now_ms) {
  calls_.now_ms = now_ms;
  logins_.tick(now_ms);
  passwords_.tick(now_ms);
  known_.tick(now_ms);
  members_.tick(now_ms);
  feed_.tick(now_ms);
  admit_early_calls();
  for (call* each : calls_.all) {
    if (each->is_stream() && has_outdated_token(*each)) each->finish(no_leader());
    each->check_deadlines(members_.has_leader());
  }
}

void front_end::stop() {
  is_stopped_ = true;
  for (call* each : calls_.all)
    if (each->may_wait_for_ever()) each->finish(server_stopped());
}

}  // namespace atomix::server::etcd
