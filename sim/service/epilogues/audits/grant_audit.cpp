// SPDX-License-Identifier: Apache-2.0
// Locks, semaphores and shared locks: the cluster has exactly the grants and the waits that clients
// have not given up, and each loss is told once.
#include "sim/service/epilogues/audits/audit_subject.hpp"

#include "resources/lock/lock.hpp"
#include "resources/semaphore/semaphore.hpp"
#include "resources/shared_lock/shared_lock.hpp"

#include <absl/strings/substitute.h>

#include <algorithm>
#include <list>
#include <utility>

namespace atomix::sim {
namespace {

struct grant_use {
  std::uint64_t held = 0;
  std::uint64_t waiting = 0;
};

// What differs between the types. A grant counts for `amount` in `grant_use::held`.
future<lock_grant> ask_for_grant(const lock& of, std::uint64_t& amount) {
  amount = 1;
  return of.acquire();
}
future<fenced_grant> ask_for_grant(const semaphore& of, std::uint64_t amount) {
  return of.temporary(3).acquire(amount);
}
future<fenced_grant> ask_for_grant(const shared_lock& of, std::uint64_t amount) {
  return amount == 1 ? of.acquire_shared() : of.acquire();
}
grant_use use_in(const lock_state& s) {
  return {s.holder.is_none() ? 0U : 1U, s.waiting};
}
grant_use use_in(const semaphore_state& s) {
  return {s.held, s.waiting};
}
grant_use use_in(const shared_lock_state& s) {
  return {s.has_writer ? 2 : s.readers, s.waiting};
}

template <class Handle>
class grant_audit final : public audit_subject {
 public:
  using audit_subject::audit_subject;

  void act(audit_client& client, prng& rng) override {
    std::vector<request*> open;
    for (request& each : requests_)
      if (&each.by == &client && each.is_open()) open.push_back(&each);
    if (open.size() < (is_lock ? 1 : rng.between(1, 3))) return ask(client, rng);
    request& one = *open[rng.below(open.size())];
    if (one.call && rng.chance(2, 3)) return give_up(one, rng);
    collect(one);
    if (!one.grant || !one.grant->is_held() || rng.chance(1, 3)) return;
    one.is_released = true;
    if (rng.chance(1, 2)) return static_cast<void>(one.grant->release());
    const grant_guard guard{*one.grant};
  }

  void destroy() override { static_cast<void>(truth_.force_destroy()); }

  void before_close(const audit_client& client) override {
    for (request& each : requests_) {
      if (&each.by == &client) collect(each);
      if (&each.by == &client && each.grant && each.grant->is_held()) each.is_released = true;
    }
  }

  [[nodiscard]] bool knows_losses(const audit_client& client) const override {
    return std::ranges::all_of(requests_, [&client](const request& each) {
      return &each.by != &client || !each.grant || each.is_released
             || (each.lost.value() == 1 && (!is_lock || each.lost_by_handle.value() == 1));
    });
  }

  std::string disagreement() override {
    const grant_use truth = use_in(scene().value_of(truth_.state()));
    grant_use believed;
    for (request& each : requests_) {
      collect(each);
      if (each.is_waiting && (each.is_given_up || each.by.is_closed()))
        return "a wait of " + each.by.name() + " goes on after it was given up";
      if (each.is_waiting) ++believed.waiting;
      if (each.grant && each.grant->is_held()) believed.held += each.amount;
      if (std::string found = of_notices(each); !found.empty()) return found;
    }
    if (truth.held == believed.held && truth.waiting == believed.waiting) return {};
    return absl::Substitute(
        "the $0 has $1 held and $2 waiting, but its clients know of $3 and $4",
        truth_.type(),
        truth.held,
        truth.waiting,
        believed.held,
        believed.waiting);
  }

  void end_round(prng& /*rng*/) override {
    requests_.remove_if([](const request& each) { return !each.is_open(); });
  }

 private:
  static constexpr bool is_lock = std::is_same_v<Handle, lock>;
  using granted = std::conditional_t<is_lock, lock_grant, fenced_grant>;
  using result = absl::StatusOr<granted>;

  struct request {
    audit_client& by;
    Handle handle;
    std::uint64_t amount = 1;
    std::optional<future<granted>> call = {};
    std::shared_ptr<std::optional<result>> arrived = std::make_shared<std::optional<result>>();
    std::optional<fenced_grant> grant = {};
    notice_count lost = {};
    notice_count lost_by_handle = {};
    listening of_handle = {};
    bool is_waiting = true;  // as far as the client has looked
    bool is_given_up = false;
    bool is_released = false;  // released or closed while it was held

    [[nodiscard]] bool is_open() const { return is_waiting || (grant && grant->is_held()); }
  };

  void ask(audit_client& client, prng& rng) {
    request& one = requests_.emplace_back(
        request{client, Handle{client.session(), truth_.name()}, rng.between(1, 2)});
    if constexpr (is_lock) one.of_handle = one.handle.on_lost(one.lost_by_handle);
    one.call = ask_for_grant(one.handle, one.amount);
    if (!rng.chance(1, 4)) return;
    scene().pause(rng);
    give_up(one, rng);
  }

  /// Requires: the request has a call.
  void give_up(request& one, prng& rng) {
    if (std::exchange(one.is_given_up, true)) return;
    const std::uint64_t how = rng.below(5);
    if (how == 0) return one.call->cancel();
    const auto go_on = [](const granted&) {
      return ready_future<void>(absl::OkStatus());
    };
    if (how == 4) return chain<void>(*one.call, go_on).cancel();
    const future<granted> call = *std::exchange(one.call, std::nullopt);
    if (how == 1) {
      // The function keeps what it gets.
      const auto keep = [arrived = one.arrived](result got) {
        *arrived = std::move(got);
        return absl::OkStatus();
      };
      return static_cast<void>(transform<void>(call, keep).get_for({}));
    }
    if (how == 2) *one.arrived = call.get_for({});
    one.is_waiting = one.arrived->has_value();
    scene().pause(rng);
  }

  void collect(request& one) {
    if (one.call && one.call->is_ready()) *one.arrived = std::exchange(one.call, {})->get();
    if (!one.is_waiting || !one.arrived->has_value()) return;
    one.is_waiting = false;
    const result& got = **one.arrived;
    if (!absl::IsCancelled(got.status()) || !one.is_given_up)
      scene().check_error(one.by, "a wait for a grant", got.status());
    if (!got.ok()) return;
    if constexpr (is_lock) {
      one.grant = one.handle.grant_of(*got);
    } else {
      one.grant = *got;
    }
    one.grant->on_lost(one.lost);
  }

  [[nodiscard]] static std::string of_notices(const request& one) {
    if (!one.grant) return {};
    const bool is_held = one.grant->is_held();
    if (is_held && (one.is_released || one.by.is_closed()))
      return one.by.name() + " holds a grant that it has given up";
    const unsigned due = is_held || one.is_released || one.by.is_closed() ? 0 : 1;
    const unsigned of_handle = is_lock ? due : 0;
    return first_of(
        {one.lost.unless(due, due, one.by, "on_lost of a grant"),
         one.lost_by_handle.unless(of_handle, of_handle, one.by, "on_lost of a lock")});
  }

  const Handle truth_{auditor(), shared_prefix + std::string{Handle::type_name}};
  std::list<request> requests_;
};

}  // namespace

const subject_maker audit_lock = make_subject<grant_audit<lock>>;
const subject_maker audit_semaphore = make_subject<grant_audit<semaphore>>;
const subject_maker audit_shared_lock = make_subject<grant_audit<shared_lock>>;

}  // namespace atomix::sim
