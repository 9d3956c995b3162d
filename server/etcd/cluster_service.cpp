// SPDX-License-Identifier: Apache-2.0
#include "server/etcd/cluster_service.hpp"

#include "resources/store/range_read.hpp"
#include "resources/store/requests.hpp"

#include <absl/strings/str_cat.h>

namespace atomix::server::etcd {
namespace {

constexpr const char* cluster_version = "3.5.0";

bool is_learner(const cluster_member& member) {
  return member.kind != member_kind::active || member.status == member_state::catching_up;
}

future<store_revision> publish_url(const backend& of, bool overwrites) {
  const store<> urls{of.cluster().session(traffic::renewals, {}), urls_name};
  return chain<store_revision>(
      urls.get(of.self().name, {.level = consistency::sequential}),
      [urls, overwrites, self = of.self()](const auto& found) {
        return found && (!overwrites || found->value == self.url)
                   ? ready_future<store_revision>(found->modified)
                   : urls.put(self.name, self.url);
      });
}

// Removes the entries of `found` that are not in `names`. Returns false if there were none.
bool remove_all_but(
    const std::set<std::string>& names, const kv::RangeResult& found, const remote& from) {
  bool has_removed = false;
  for (const kv::Entry& each : found.kvs()) {
    if (names.contains(each.key())) continue;
    has_removed = true;
    from.command<kv::RemoveResult>(
        resources::store::request_for<kv::Remove>(each.key()), [](const auto&) {});
  }
  return has_removed;
}

api::MemberList list_of(
    const std::vector<cluster_member>& members, const std::map<std::string, std::string>& urls) {
  api::MemberList list;
  for (const cluster_member& each : members) {
    api::MemberList::Member& listed = *list.add_members();
    listed.set_id(id_of(each.name));
    listed.set_name(each.name);
    listed.add_peerurls("atomix://" + each.address);
    if (urls.contains(each.name)) listed.add_clienturls(urls.at(each.name));
    listed.set_islearner(is_learner(each));
  }
  return list;
}

}  // namespace

// Whether this server is the member of its name. A second one with that name is not admitted, but
// its sessions work.
bool cluster_service::is_the_member() const {
  const member_identity& self = backend_.self();
  return self.address.empty()
         || std::ranges::any_of(backend_.cluster().members(), [&self](const auto& each) {
              return each.name == self.name && each.address == self.address;
            });
}

void cluster_service::tick(std::uint64_t now_ms) {
  if (!leader_seen_ms_ || !backend_.cluster().leader().name.empty()) leader_seen_ms_ = now_ms;
  has_leader_ = now_ms < *leader_seen_ms_ + 3 * backend_.self().election_timeout_ms;
  std::erase_if(transfers_, [](const auto& each) { return each.second.first.expired(); });
  if (!publication_.is_ready()) return;
  is_published_ = is_published_ || publication_.get().ok();
  if (now_ms < next_attempt_ms_) return;
  next_attempt_ms_ = now_ms + 2'000;
  publication_ = publish_url(backend_, is_the_member());
  if (is_serving() && is_the_member()) remove_former_members();
}

// A member that has just joined may lose its URL here, and publishes it again.
void cluster_service::remove_former_members() {
  std::set<std::string> names;
  for (const cluster_member& each : backend_.cluster().members())
    names.insert(each.name);
  if (!names.contains(backend_.self().name) || names == *tidied_for_) return;
  const remote urls{backend_.cluster().session(traffic::renewals, {}), urls_name};
  const auto remove_others = [urls, names, tidied = tidied_for_](
                                 const absl::StatusOr<resources::store::range_answer>& published) {
    if (published.ok() && !remove_all_but(names, published->result, urls)) *tidied = names;
  };
  resources::store::read_range(
      urls,
      {resources::store::request_for<kv::Range>(key_range::all()), consistency::atomic},
      remove_others);
}

std::function<void()> cluster_service::soon(call& c, void (cluster_service::*send)(call&)) {
  std::function<void()> answer = [this, send, weak = c.weak_from_this()] {
    if (const auto open = weak.lock(); open && !open->has_ended()) (this->*send)(*open);
  };
  c.if_late(backend_.timeout_ms(), answer);
  return answer;
}

void cluster_service::list_members(call& c, const api::Empty& /*request*/) {
  known_.read_urls(soon(c, &cluster_service::send_members));
}

void cluster_service::send_members(call& c) {
  std::map<std::string, std::string> urls = known_.urls();
  urls[backend_.self().name] = backend_.self().url;
  api::MemberList list = list_of(backend_.cluster().members(), urls);
  list.members().empty() ? c.finish(no_leader()) : backend_.respond(c, list, 0);
}

void cluster_service::status(call& c, const api::Empty& /*request*/) {
  known_.read_usage(soon(c, &cluster_service::send_status));
}

void cluster_service::send_status(call& c) {
  const kv::Usage& usage = known_.usage();
  const cluster_leader leader = backend_.cluster().leader();
  api::StatusResponse response;
  response.set_version(server_version);
  response.set_dbsize(
      std::max<std::int64_t>(
          1, static_cast<std::int64_t>(usage.data_bytes() + usage.history_bytes())));
  response.set_dbsizeinuse(response.dbsize());
  response.set_leader(id_of(leader.name));
  response.set_raftterm(leader.term);
  response.set_raftindex(known_.index().value());
  response.set_raftappliedindex(known_.index().value());
  if (leader.name.empty()) response.add_errors(std::string{no_leader().message()});
  if (known_.is_full())
    response.add_errors(absl::StrCat("memberID:", id_of(backend_.self().name), " alarm:NOSPACE "));
  for (const cluster_member& each : backend_.cluster().members())
    if (each.name == backend_.self().name) response.set_islearner(is_learner(each));
  backend_.respond(c, response, std::max(usage.revision(), backend_.reported()));
}

// The transfer runs with the caller's access rights, not with this member's.
void cluster_service::move_leader(call& c, const api::MoveLeaderRequest& request) {
  constexpr std::size_t transfers_max = 16;
  if (!is_serving()) return c.finish(no_leader());
  if (transfers_.size() >= transfers_max) return c.finish(too_many_requests());
  const std::vector<cluster_member> members = backend_.cluster().members();
  const auto target = std::ranges::find(
      members, request.targetid(), [](const auto& each) { return id_of(each.name); });
  if (target == members.end() || is_learner(*target))
    return c.finish(absl::FailedPreconditionError("etcdserver: bad leader transferee"));
  const auto done = [this, weak = c.weak_from_this()](const absl::Status& how) {
    if (const auto open = weak.lock()) how.ok() ? confirm(*open) : open->finish(translate(how));
  };
  transfers_[&c] = {
      c.weak_from_this(),
      backend_.cluster().transfer_leadership(target->name, c.principal(), done)};
}

void cluster_service::alarm(call& c, const api::AlarmRequest& request) {
  if (request.action() == api::AlarmRequest::ACTIVATE) {
    return c.finish(
        absl::UnimplementedError(
            "Alarms are not raised by hand. To refuse writes, use `atomix store configure "
            "--quota`."));
  }
  if (request.action() != api::AlarmRequest::GET) return confirm(c);
  known_.read_usage(soon(c, &cluster_service::send_alarms));
}

void cluster_service::send_alarms(call& c) {
  api::AlarmResponse response;
  if (known_.is_full()) {
    api::AlarmResponse::Alarm& raised = *response.add_alarms();
    raised.set_memberid(id_of(backend_.self().name));
    raised.set_alarm(api::AlarmResponse::Alarm::NOSPACE);
  }
  backend_.respond(c, response, backend_.reported());
}

void cluster_service::confirm(call& c) {
  api::Done done;
  backend_.respond(c, done, backend_.reported());
}

void cluster_service::version(call& c, const api::Empty& /*request*/) {
  api::Version response;
  response.set_etcdserver(server_version);
  response.set_etcdcluster(cluster_version);
  c.send(response);
}

void cluster_service::health(call& c, const api::Empty& request) {
  if (known_.is_full()) return send_health(c, "ALARM NOSPACE");
  health_without_space(c, request);
}

void cluster_service::health_without_space(call& c, const api::Empty& /*request*/) {
  if (!is_serving()) return send_health(c, "RAFT NO LEADER");
  if (known_.usage().has_unfinished_import()) return send_health(c, "IMPORT UNFINISHED");
  send_health(c, known_.leader().is_stalled() ? "RAFT NOT COMMITTING" : "");
}

void cluster_service::send_health(call& c, const std::string& trouble) {
  api::Health response;
  response.set_health(trouble.empty() ? "true" : "false");
  response.set_reason(trouble);
  if (!trouble.empty()) c.set_http_status(http_status_of(absl::StatusCode::kUnavailable));
  c.send(response);
}

// NOLINTNEXTLINE(readability-convert-member-functions-to-static): routes call members.
void cluster_service::health_without_leader(call& c, const api::Empty& /*request*/) {
  send_health(c, "");
}

// NOLINTNEXTLINE(readability-convert-member-functions-to-static): routes call members.
void cluster_service::liveness(call& c, const api::Empty& /*request*/) {
  c.send_text(200, "ok\n");
}

void cluster_service::readiness(call& c, const api::Empty& request) {
  if (!is_serving())
    return c.send_text(503, "[-]linearizable_read failed: etcdserver: no leader\n");
  if (known_.leader().is_stalled())
    return c.send_text(503, "[-]commits failed: the leader commits nothing\n");
  readiness_for_local_reads(c, request);
}

void cluster_service::readiness_for_local_reads(call& c, const api::Empty& /*request*/) {
  if (known_.usage().has_unfinished_import())
    return c.send_text(503, "[-]import failed: an import into the store is unfinished\n");
  c.send_text(200, "ok\n");
}

void cluster_service::readiness_as_voter(call& c, const api::Empty& /*request*/) {
  const bool votes = std::ranges::any_of(backend_.cluster().members(), [this](const auto& each) {
    return each.name == backend_.self().name && !is_learner(each);
  });
  if (!votes) return c.send_text(503, "[-]non_learner failed: this member has no vote\n");
  c.send_text(200, "ok\n");
}

api::Serving cluster_service::serving() const {
  api::Serving response;
  response.set_status(is_serving() ? 1 : 2);
  return response;
}

void cluster_service::check_serving(call& c, const api::ServiceName& request) {
  request.service().empty() ? c.send(serving()) : c.finish(absl::NotFoundError("unknown service"));
}

// The stream stays open, and gets each change.
void cluster_service::watch_serving(call& c, const api::ServiceName& request) {
  if (request.service().empty()) return report_serving(c, 0);
  api::Serving unknown;
  unknown.set_status(3);
  c.send(unknown);
}

void cluster_service::report_serving(call& c, int reported) {
  const api::Serving now = serving();
  const bool is_news = now.status() != reported && c.has_room();
  if (is_news) c.send(now);
  c.if_late(0, [this, &c, known = is_news ? now.status() : reported] { report_serving(c, known); });
}

}  // namespace atomix::server::etcd
