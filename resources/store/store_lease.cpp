// SPDX-License-Identifier: Apache-2.0
#include "resources/handle/grant_deadline.hpp"
#include "resources/store/remote.hpp"
#include "resources/store/requests.hpp"
#include "resources/store/store_base.hpp"

namespace atomix {
namespace resources::store {
namespace {

using std::chrono::milliseconds;

// Stands for `milliseconds::max()`, which stores refuse. It is not a whole number of seconds, so
// no lease of etcd's clients is taken for it.
constexpr std::uint64_t for_ever_ms = lease_ms_max - 1;

proto::Grant grant_for(milliseconds ttl) {
  proto::Grant op;
  op.set_ttl_ms(ttl == milliseconds::max() ? for_ever_ms : static_cast<std::uint64_t>(ttl.count()));
  return op;
}

absl::Status ttl_not_positive() {
  return absl::InvalidArgumentError("The time to live of a lease must be positive.");
}

absl::Status not_renewed() {
  return absl::DeadlineExceededError("The lease was not renewed in time.");
}

absl::Status session_ended() {
  return absl::AbortedError("The session has ended.");
}

// Renews a lease three times per time to live. A session's lease needs no renewal, but one shows
// whether it was revoked. Everything except `give_up` runs on the session's thread.
class lease_keeper : public std::enable_shared_from_this<lease_keeper> {
 public:
  lease_keeper(const std::shared_ptr<invoker>& session, const std::string& name, milliseconds ttl)
      : session_(session),
        store_(remote{session, name}.patient()),
        ttl_(ttl),
        clock_(session->clock()),
        lost_(session->notices()) {}

  [[nodiscard]] future<void> lost() const { return lost_.get_future(); }
  /// The future of the loss for users, which fails by the clock even without the event loop.
  /// Requires: called after `begin`.
  [[nodiscard]] future<void> lost_by_clock() const {
    return failing_at(deadline_, lost_, ttl_.count() == 0 ? session_ended() : not_renewed());
  }

  /// Call it before the grant or renewal `number` is sent: the lease's time cannot begin earlier.
  /// This client's clock may be slow by a tenth.
  void start_clock(std::uint64_t number) {
    if (ttl_.count() == 0) return;
    const milliseconds trusted = ttl_ - ttl_ / 10;
    if (clock_) promised_ms_ = clock_->now_ms() + static_cast<std::uint64_t>(trusted.count());
    after(trusted, [number](lease_keeper& self) {
      if (self.confirmed_ <= number) self.lost_.set(not_renewed());
    });
  }

  void begin(lease_id id) {
    id_ = id;
    renew_later();
    const auto session = session_.lock();
    if (session == nullptr) return;
    if (ttl_.count() == 0) {
      deadline_ = session->deadline();
    } else if (clock_) {
      deadline_ = std::make_shared<grant_deadline>(clock_, promised_ms_);
    }
    const auto follow = [weak = weak_from_this()](session_state now) {
      if (const auto self = weak.lock()) self->on_state(now);
    };
    states_ = {session, session->watch_state(follow)};
  }

  void give_up() const {
    lost_.set(absl::CancelledError("The lease was given up."));
    proto::Revoke op;
    op.set_id(id_);
    store_.command<proto::Leases>(op, [](const auto&) {});
  }

 private:
  void after(milliseconds delay, const std::function<void(lease_keeper&)>& then) {
    store_.call_after(delay, [weak = weak_from_this(), then] {
      if (const auto self = weak.lock()) then(*self);
    });
  }

  void on_state(session_state now) {
    is_suspended_ = now == session_state::suspended;
    if (is_suspended_ || now == session_state::connected) return;
    if (now == session_state::closed || ttl_.count() == 0) return lost_.set(session_ended());
    // If no new session follows, no timer runs any more, so this check must report the loss.
    if (now == session_state::expired) check_session();
  }

  void check_session() const {
    store_.command<proto::Leases>(proto::Renew{}, [lost = lost_](const auto& reply) {
      if (absl::IsFailedPrecondition(reply.status())) lost.set(reply.status());
    });
  }

  void renew_later() {
    constexpr milliseconds check_of_session_lease{5'000};
    after(ttl_.count() == 0 ? check_of_session_lease : ttl_ / 3, &lease_keeper::renew);
  }

  void renew() {
    if (lost().is_ready()) return;
    if (is_suspended_ && ttl_.count() == 0) return renew_later();
    start_clock(++sent_);
    proto::Renew op;
    op.add_ids(id_);
    store_.command<proto::Leases>(
        op, [self = shared_from_this()](const auto& reply) { self->on_renewed(reply); });
  }

  void on_renewed(const absl::StatusOr<proto::Leases>& reply) {
    if (is_outage(reply.status())) return renew();
    // The lease still exists, and the rule may come back.
    if (absl::IsPermissionDenied(reply.status())) return renew_later();
    if (!reply.ok()) return lost_.set(reply.status());
    if (reply->leases().empty()) return lost_.set(error_for(refusal::unknown_lease));
    const bool has_own_deadline = deadline_ != nullptr && ttl_.count() != 0;
    if (has_own_deadline && !deadline_->extend(promised_ms_)) return lost_.set(not_renewed());
    confirmed_ = sent_;
    renew_later();
  }

  const std::weak_ptr<invoker> session_;
  const remote store_;
  const milliseconds ttl_;                    // 0: it follows the session
  const std::shared_ptr<alarm_clock> clock_;  // null: only the session's timers count
  const promise<void> lost_;
  std::shared_ptr<grant_deadline> deadline_;
  std::uint64_t promised_ms_ = 0;  // the deadline, if the last request is confirmed
  lease_id id_ = 0;
  std::uint64_t sent_ = 0;  // the number of the last renewal; the grant has the number 0
  std::uint64_t confirmed_ = 0;
  bool is_suspended_ = false;
  listening states_;
};

std::vector<lease_info> leases_in(const proto::Leases& reply) {
  std::vector<lease_info> all;
  for (const proto::Leases::Lease& each : reply.leases()) {
    const auto duration_of = [&each](std::uint64_t ms) {
      return each.ttl_ms() == for_ever_ms && ms != 0 ? milliseconds::max() : milliseconds{ms};
    };
    all.push_back(
        {each.id(),
         duration_of(each.ttl_ms()),
         duration_of(each.remaining_ms()),
         {each.keys().begin(), each.keys().end()}});
  }
  return all;
}

absl::StatusOr<lease_id> granted_in(const absl::StatusOr<outcome>& reply) {
  const auto granted = parse_reply<proto::Leases>(reply);
  if (!granted.ok()) return granted.status();
  if (granted->leases().empty())
    return unknown_outcome(absl::InternalError("The reply has no lease."));
  return granted->leases(0).id();
}

}  // namespace
}  // namespace resources::store

namespace stores = resources::store;

future<store_lease> store_base::keep_lease(std::chrono::milliseconds ttl) const {
  return ttl.count() > 0 ? keep(ttl) : ready_future<store_lease>(stores::ttl_not_positive());
}

future<store_lease> store_base::session_lease() const {
  return keep({});
}

future<store_lease> store_base::keep(std::chrono::milliseconds ttl) const {
  const auto keeper = std::make_shared<stores::lease_keeper>(unfenced_session(), name(), ttl);
  keeper->start_clock(0);
  const auto begin = [keeper](const absl::StatusOr<outcome>& reply) -> absl::StatusOr<store_lease> {
    const auto id = stores::granted_in(reply);
    if (!id.ok()) return id.status();
    keeper->begin(*id);
    store_lease made;
    made.id_ = *id;
    made.lost_ = keeper->lost_by_clock();
    made.keeping_ = std::make_shared<listening>([keeper] { keeper->give_up(); });
    return made;
  };
  return command<stores::operations>(stores::grant_for(ttl), begin, after_loss::send);
}

future<lease_id> store_base::grant(std::chrono::milliseconds ttl) const {
  if (ttl.count() <= 0) return ready_future<lease_id>(stores::ttl_not_positive());
  return command<stores::operations>(stores::grant_for(ttl), stores::granted_in, after_loss::send);
}

future<bool> store_base::renew(lease_id id) const {
  stores::proto::Renew op;
  op.add_ids(id);
  return command<stores::operations>(
      op,
      resources::reading<stores::proto::Leases>(
          [](const auto& reply) { return !reply.leases().empty(); }),
      after_loss::send);
}

future<bool> store_base::revoke(lease_id id) const {
  stores::proto::Revoke op;
  op.set_id(id);
  return command<stores::operations>(
      op, [](const absl::StatusOr<outcome>& reply) -> absl::StatusOr<bool> {
        if (reply.ok() || is_error_for(stores::refusal::unknown_lease, reply.status()))
          return reply.ok();
        return reply.status();
      });
}

future<std::optional<lease_info>> store_base::lease(lease_id id) const {
  stores::proto::TimeToLive op;
  op.set_id(id);
  op.set_keys(true);
  return command<stores::operations>(
      op, resources::reading<stores::proto::Leases>([](const auto& reply) {
        return reply.leases().empty() ? std::nullopt
                                      : std::optional{stores::leases_in(reply).front()};
      }));
}

future<std::vector<lease_info>> store_base::leases(freshness level) const {
  return query<stores::operations>(
      stores::proto::ListLeases{},
      level,
      resources::reading<stores::proto::Leases>(stores::leases_in));
}

}  // namespace atomix
