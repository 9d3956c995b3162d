// SPDX-License-Identifier: Apache-2.0
// Leases: the store has those that clients hold. A lease renews itself, ends with its last copy,
// and is lost only for a reason, which its error names.
#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/epilogues/audits/audit_subject.hpp"

#include "resources/store/store.hpp"

#include <algorithm>
#include <list>
#include <map>
#include <set>
#include <vector>

namespace atomix::sim {
namespace {

class lease_audit final : public audit_subject {
 public:
  using audit_subject::audit_subject;

  void act(audit_client& client, prng& rng) override {
    const auto held = std::ranges::find_if(leases_, [&](kept_lease& each) {
      return &each.by == &client && collect(each) && each.lease.is_held();
    });
    if (held == leases_.end() || (leases_.size() < 4 && rng.chance(1, 3))) return keep(client, rng);
    if (rng.chance(1, 4)) {
      const future<void> lost = held->lease.lost();
      leases_.erase(held);
      if (!lost.is_ready()) scene().report("clients are told", "a dropped lease is not lost");
    } else if (rng.chance(1, held->ttl == 0 ? 16 : 4)) {
      held->is_revoked = true;
      static_cast<void>(truth_.revoke(held->lease.id()));
    }
  }

  void destroy() override { static_cast<void>(truth_.destroy()); }

  [[nodiscard]] sim_duration notice_time() const override {
    sim_duration longest = 0;
    for (const kept_lease& each : leases_) {
      if (each.is_revoked || scene().has_deletion())
        longest = std::max(longest, each.ttl == 0 ? 5 * second : each.ttl / 3);
    }
    return longest;
  }

  std::string disagreement() override {
    std::set<lease_id> unknown;
    for (const lease_info& each : scene().value_of(truth_.leases()))
      unknown.insert(each.id);
    // Without a rule, a client can neither renew a lease nor learn of its end.
    leases_.remove_if([this](const kept_lease& each) {
      const bool has_lacked = each.by.has_lacked(access_level::write);
      if (has_lacked && each.call) without_id_.push_back(&each.by);
      return has_lacked;
    });
    std::set<lease_id> lost_in_outage;
    for (kept_lease& each : leases_) {
      if (!collect(each)) return "the grant of a lease goes on";
      each.has_had_outage = each.has_had_outage || each.by.has_outage();
      if (!each.lease.is_held()) {
        check_loss(each);
        if (each.has_had_outage) lost_in_outage.insert(each.lease.id());
      } else if (unknown.erase(each.lease.id()) == 0 || each.by.is_closed()) {
        return each.by.name() + " holds a lease that has ended";
      } else {
        count_checked(conditional::leaked_lease);
      }
    }
    for (const lease_id id : unknown) {
      if (!lost_in_outage.contains(id) && !may_be_left(id))
        return "the store has a lease that no client holds";
    }
    // Revoke the leases that are left over. They would only end with their time to live.
    for (const lease_id id : unknown) {
      count_exempt(conditional::leaked_lease);
      static_cast<void>(truth_.revoke(id));
    }
    return {};
  }

  void end_round(prng& /*rng*/) override {
    // A lease that is lost after the last read is still in the store.
    leases_.remove_if([](const kept_lease& each) { return each.is_checked; });
  }

 private:
  struct kept_lease {
    audit_client& by;
    sim_duration ttl = 0;  // 0: it follows the session
    std::optional<future<store_lease>> call;
    store_lease lease = {};
    bool is_revoked = false;
    bool has_had_outage = false;
    bool is_checked = false;  // its loss was checked
  };

  void keep(audit_client& client, prng& rng) {
    const store<> mine{client.session(), truth_.name()};
    const std::chrono::milliseconds ttl{rng.chance(1, 6) ? 0 : rng.between(600, 2'400)};
    leases_.push_back(
        {client,
         static_cast<sim_duration>(ttl.count()) * millisecond,
         ttl.count() == 0 ? mine.session_lease() : mine.keep_lease(ttl)});
  }

  /// Whether the lease's own client may have failed to revoke it.
  [[nodiscard]] bool may_be_left(lease_id id) const {
    const auto is_hindered = [](const audit_client* by) {
      return by->has_lost_session() || by->has_outage() || by->has_lacked(access_level::write);
    };
    const auto owner = owners_.find(id);
    return owner == owners_.end() ? std::ranges::any_of(without_id_, is_hindered)
                                  : is_hindered(owner->second);
  }

  /// Takes the result of the grant call. Returns false if that is still in progress.
  [[nodiscard]] bool collect(kept_lease& one) {
    if (!one.call) return true;
    if (!one.call->is_ready()) return false;
    const absl::StatusOr<store_lease> got = one.call->get();
    one.call.reset();
    scene().check_error(one.by, "the grant of a lease", got.status());
    one.lease = got.value_or(store_lease{});
    if (got.ok()) owners_[got->id()] = &one.by;
    if (!got.ok()) without_id_.push_back(&one.by);
    return true;
  }

  void check_loss(kept_lease& one) const {
    if (std::exchange(one.is_checked, true) || one.lease.id() == 0) return;
    const absl::Status why = one.lease.lost().get();
    const bool follows_session = one.ttl == 0 && one.by.has_lost_session();
    const bool has_cause = (absl::IsNotFound(why) && (one.is_revoked || scene().has_deletion()))
                           || (absl::IsDeadlineExceeded(why) && one.ttl != 0 && one.has_had_outage)
                           || (absl::IsAborted(why) && (follows_session || one.by.is_closed()))
                           || (absl::IsFailedPrecondition(why) && one.by.is_closed());
    if (has_cause) return;
    scene().report(
        "errors have causes", "a lease of " + one.by.name() + " is lost with " + why.ToString());
  }

  const store<> truth_{auditor(), shared("leases")};
  std::list<kept_lease> leases_;
  std::map<lease_id, const audit_client*> owners_;
  std::vector<const audit_client*> without_id_;  // a client for each grant whose result is unknown
};

}  // namespace

const subject_maker audit_leases = make_subject<lease_audit>;

}  // namespace atomix::sim
