// SPDX-License-Identifier: Apache-2.0
#include "sim/service/etcd/port_cluster.hpp"

#include "resources/access/machine.hpp"
#include "resources/store/requests.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>

namespace atomix::simulated_etcd {
namespace {

bool waits_for_change(const store_exchange& sent) {
  return sent.as<kv::Changes>().value_or(kv::Changes{}).waits();
}

}  // namespace

// The codes and texts are those of etcd's package rpctypes.
absl::Status etcd_error_for(const absl::Status& error) {
  using enum resources::store::refusal;
  const std::pair<resources::store::refusal, absl::Status> known[] = {
      {no_key, absl::InvalidArgumentError("key is not provided")},
      {missing_key, absl::InvalidArgumentError("key not found")},
      {needless_value, absl::InvalidArgumentError("value is provided")},
      {needless_lease, absl::InvalidArgumentError("lease is provided")},
      {too_many_steps, absl::InvalidArgumentError("too many operations in txn request")},
      {duplicate_key, absl::InvalidArgumentError("duplicate key given in txn request")},
      {unknown_order, absl::InvalidArgumentError("invalid sort option")},
      {unknown_lease, absl::NotFoundError("requested lease not found")},
      {lease_exists, absl::FailedPreconditionError("lease already exists")},
      {lease_too_long, absl::OutOfRangeError("too large lease TTL")},
      {over_quota, absl::ResourceExhaustedError("mvcc: database space exceeded")},
      {compacted, absl::OutOfRangeError("mvcc: required revision has been compacted")},
      {future_revision, absl::OutOfRangeError("mvcc: required revision is a future revision")}};
  for (const auto& [why, there] : known) {
    if (is_error_for(why, error))
      return {there.code(), absl::StrCat("etcdserver: ", there.message())};
  }
  if (absl::IsPermissionDenied(error)) return {error.code(), "etcdserver: permission denied"};
  if (absl::StartsWith(error.message(), "the cluster takes no more data"))
    return absl::ResourceExhaustedError("etcdserver: mvcc: database space exceeded");
  if (is_too_many_at_once(error))
    return absl::ResourceExhaustedError("etcdserver: too many requests");
  if (absl::IsAborted(error) || resources::is_without_session(error))
    return absl::UnavailableError("etcdserver: request timed out");
  return {error.code(), error.message()};
}

// One of the port's sessions. It does not keep the client's session alive.
class port_cluster::tap final : public invoker {
 public:
  tap(std::weak_ptr<port_cluster> owner, server::etcd::traffic kind, bool is_for_caller)
      : owner_(std::move(owner)), kind_(kind), is_for_caller_(is_for_caller) {}

  void command(const resource_name& resource, std::string operation, completion done) override {
    withdrawable_command(resource, std::move(operation), std::move(done), {});
  }
  void withdrawable_command(
      const resource_name& resource,
      std::string operation,
      completion done,
      const withdrawal& how) override {
    store_exchange sent{std::move(operation), std::nullopt, is_for_caller_};
    sent.is_withdrawn = how.is_withdrawn;
    send(resource, std::move(sent), std::move(done));
  }
  void query(
      const resource_name& resource,
      std::string operation,
      consistency level,
      completion done) override {
    send(resource, {std::move(operation), level, is_for_caller_}, std::move(done));
  }
  // A store has no events.
  listener_id listen(const std::string& /*resource*/, event_listener /*listener*/) override {
    return {};
  }
  listener_id watch_state(state_listener listener) override {
    const auto owner = owner_.lock();
    return owner == nullptr ? listener_id{} : owner->session_->watch_state(std::move(listener));
  }
  void forget(listener_id listener) override {
    if (const auto owner = owner_.lock()) owner->session_->forget(listener);
  }
  void when_there_is_room(std::function<void(const absl::Status&)> then) override {
    const auto owner = owner_.lock();
    if (owner == nullptr) return then(closed());
    ++owner->waits_for_room_;
    owner->session_->when_there_is_room(
        [weak = owner_, then = std::move(then)](const absl::Status& how) {
          if (const auto self = weak.lock()) end_wait(*self, how);
          then(how);
        });
  }
  void call_after(std::chrono::milliseconds delay, const std::function<void()>& then) override {
    if (const auto owner = owner_.lock()) owner->session_->call_after(delay, then);
  }

 private:
  static absl::Status closed() { return absl::FailedPreconditionError("the port is closed"); }
  // A call may fail while it waits for room, and so without an exchange of its own.
  static void end_wait(port_cluster& owner, const absl::Status& error) {
    --owner.waits_for_room_;
    if (error.ok()) return;
    const auto failed = std::make_shared<store_exchange>();
    failed->reply = error;
    owner.errors_.emplace(etcd_error_for(error).message());
    for (const auto& each : owner.records_)
      if (const auto list = each.lock()) list->push_back(failed);
  }
  void send(const resource_name& to, store_exchange sent, completion done) const {
    const auto owner = owner_.lock();
    owner == nullptr ? done(closed()) : owner->send(kind_, to, std::move(sent), std::move(done));
  }

  const std::weak_ptr<port_cluster> owner_;
  const server::etcd::traffic kind_;
  const bool is_for_caller_;
};

port_cluster::port_cluster(
    const sim::program_parts& client,
    std::shared_ptr<invoker> session,
    std::function<bool()> is_connected)
    : world_(client.at),
      findings_(client.found),
      process_(client.process),
      client_(client.client),
      number_(client.number),
      session_(std::move(session)),
      is_connected_(std::move(is_connected)),
      noise_(client.at.rng_for("cluster of the port of " + client.client)) {
  // Each client is a member. The last two members have no vote, and no port.
  for (std::size_t i = 0; i < client.clients + 2; ++i)
    members_.push_back({absl::StrCat("member ", i), absl::StrCat("host", i, ":1")});
  members_[client.clients].kind = member_kind::passive;
  members_.back().status = member_state::catching_up;
}

// The port must be destroyed before this object.
server::etcd::cluster_access port_cluster::access() {
  server::etcd::cluster_access made;
  made.session = [this](server::etcd::traffic kind, const std::optional<std::string>& by) {
    require(by.value_or(principal) == principal, "a call runs in the name of another principal");
    return std::make_shared<tap>(weak_from_this(), kind, by.has_value());
  };
  made.leader = [this] {
    return cluster_leader{is_connected_() ? leader : "", term};
  };
  made.members = [this] {
    return members_;
  };
  made.transfer_leadership = [this](
                                 const std::string& to, const std::string& by, const auto& done) {
    require(by == principal, "the leadership is moved in the name of another principal");
    transferee_ = to;
    const absl::Status how = is_denied_ ? absl::PermissionDeniedError("no rule") : absl::OkStatus();
    after(sim::millisecond, [done, how] { done(how); });
    return std::shared_ptr<void>{};
  };
  made.in_background = [this](const std::function<void()>& work, std::function<void()> done) {
    work();
    after(20 * sim::millisecond, std::move(done));
  };
  made.time_of_day_s = [this] {
    return time_of_day_s();
  };
  return made;
}

void port_cluster::after(sim::sim_duration delay, std::function<void()> then) {
  world_.after(delay, process_, [life = weak_from_this(), then = std::move(then)] {
    if (!life.expired()) then();
  });
}

void port_cluster::require(bool holds, const std::string& otherwise) const {
  if (!holds) findings_.add("etcd's port", otherwise, client_);
}

port_knowledge port_cluster::knowledge() const {
  const bool has_leader =
      clock_ms_ < leader_seen_ms_.value_or(clock_ms_) + (3 * election_timeout_ms);
  return {clock_ms_, is_connected_(), has_leader, usage_};
}

std::int64_t port_cluster::time_of_day_s() const {
  return 1'000'000'000 + skipped_s_ + static_cast<std::int64_t>(now() / sim::second);
}

void port_cluster::set_password(const std::string& password) {
  password_.reset();
  if (!password.empty()) password_ = server::etcd::hash_password(principal, password, 1);
  ++change_;
}

void port_cluster::begin_tick(std::uint64_t now_ms) {
  clock_ms_ = now_ms;
  if (!leader_seen_ms_ || is_connected_()) leader_seen_ms_ = now_ms;
}

// Like a leader, this answers the query for passwords after a change, or after a second. In some
// runs it answers only after a change, so the port's passwords grow old.
void port_cluster::end_tick() {
  const bool is_due = known_change_ != change_ || (confirms_ && clock_ms_ >= confirmed_ms_ + 1'000);
  if (!wants_passwords_ || !is_due || !is_connected_() || noise_.chance(1, 2)) return;
  resources::access::proto::Rules reply;
  reply.mutable_logins()->set_last_change(change_);
  if (password_ && known_change_ != change_) *reply.mutable_logins()->add_passwords() = *password_;
  known_change_ = change_;
  confirmed_ms_ = clock_ms_;
  std::exchange(wants_passwords_, nullptr)(outcome{{}, reply.SerializeAsString()});
}

std::shared_ptr<const store_exchanges> port_cluster::record() {
  std::erase_if(records_, [](const auto& each) { return each.expired(); });
  auto made = std::make_shared<store_exchanges>();
  records_.push_back(made);
  return made;
}

void port_cluster::send(
    server::etcd::traffic kind, const resource_name& to, store_exchange sent, completion done) {
  if (to.name == resources::access::system_name) {
    wants_passwords_ = std::move(done);
    return;
  }
  const auto shared = std::make_shared<store_exchange>(std::move(sent));
  if (to.name == server::etcd::store_name) {
    check_rights(kind, *shared);
    for (const auto& each : records_)
      if (const auto list = each.lock()) list->push_back(shared);
    if (shared->level == consistency::local) ++local_reads_;
    if (shared->is_for_caller) ++open_exchanges_;
    if (shared->level && shared->is_for_caller && !waits_for_change(*shared)) ++open_queries_;
    done =
        [weak = weak_from_this(), shared, then = std::move(done)](absl::StatusOr<outcome> reply) {
          shared->reply = reply;
          if (const auto self = weak.lock()) self->on_reply(shared);
          then(std::move(reply));
        };
  }
  if (is_denied_ && shared->is_for_caller)
    return after(sim::millisecond, [done] { done(absl::PermissionDeniedError("no rule")); });
  if (const auto old = stale_reply(kind, *shared))
    return after(sim::millisecond, [done, reply = *old] { done(reply); });
  if (shared->level) return session_->query(to, shared->operation, *shared->level, std::move(done));
  session_->command(to, shared->operation, std::move(done));
}

// With its own rights, the member reads the store's size and all changes, and leaves lock queues.
void port_cluster::check_rights(server::etcd::traffic kind, const store_exchange& sent) const {
  require(
      kind != server::etcd::traffic::writes || sent.level
          || (sent.is_withdrawn && !sent.is_withdrawn()),
      "a write would be repeated after its call has ended, or is withdrawn before");
  if (sent.is_for_caller || sent.as<kv::GetUsage>()) return;
  const auto changes = sent.as<kv::Changes>();
  const auto txn = sent.as<kv::Txn>();
  const bool is_feed = changes && (changes->key().empty() || changes->waits());
  const bool leaves = txn && !sent.level && txn->success_size() == 1
                      && txn->success(0).request_delete_range().key().starts_with('0');
  require(is_feed || leaves, "a call runs with the rights of the member");
}

std::optional<outcome> port_cluster::stale_reply(
    server::etcd::traffic kind, const store_exchange& sent) {
  if (kind != server::etcd::traffic::reads || sent.level != consistency::sequential)
    return std::nullopt;
  const auto found = earlier_replies_.find(sent.operation);
  if (found == earlier_replies_.end() || noise_.chance(1, 2)) return std::nullopt;
  return found->second;
}

void port_cluster::on_reply(const std::shared_ptr<const store_exchange>& ended) {
  if (ended->level && ended->is_for_caller && !waits_for_change(*ended)) --open_queries_;
  if (ended->is_for_caller) --open_exchanges_;
  const absl::StatusOr<outcome> reply = ended->reply.value_or(absl::UnknownError(""));
  if (!reply.ok()) {
    errors_.emplace(etcd_error_for(reply.status()).message());
    if (ended->as<kv::Txn>()) ++gaps_;
    return;
  }
  if (!ended->is_for_caller) {
    // Reads at other levels only wait until this member has applied a write.
    if (ended->as<kv::GetUsage>() && ended->level == consistency::sequential) usage_ = ended;
    return;
  }
  const auto scan = ended->as<kv::Scan>();
  if (scan && !scan->is_sequel() && scan->revision() == 0)
    earlier_replies_[ended->operation] = *reply;
  const auto seen = waits_for_change(*ended) ? ended->answer<kv::Changed>() : std::nullopt;
  if (seen && seen->events().empty() && (seen->compacted() != 0 || seen->position() != 0)) ++gaps_;
}

}  // namespace atomix::simulated_etcd
