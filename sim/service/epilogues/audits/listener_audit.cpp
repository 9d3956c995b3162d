// SPDX-License-Identifier: Apache-2.0
// Subscriptions: each gap, deletion and denial is told once, and `events_handled` returns when the
// listeners of all other clients have returned.
#include "sim/service/epilogues/audits/audit_subject.hpp"

#include "resources/value/value.hpp"

#include <list>

namespace atomix::sim {
namespace {

class listener_audit final : public audit_subject {
 public:
  using audit_subject::audit_subject;

  void act(audit_client& client, prng& rng) override {
    if (rng.chance(1, 2)) return static_cast<void>(truth_.set(++written_));
    if (listeners_.size() >= 4) listeners_.pop_front();
    listener& one =
        listeners_.emplace_back(listener{client, number{client.session(), truth_.name()}});
    one.changes = one.handle.on_change(
        [heard = one.heard](const auto& change) { *heard = change.new_value.value_or(0); });
    one.changes.on_missed(one.missed);
    one.changes.on_deleted(one.deleted);
    one.changes.on_denied(one.denied);
    one.of_handle = one.handle.on_denied(one.denied_by_handle);
  }

  void destroy() override { static_cast<void>(truth_.destroy()); }

  std::string disagreement() override {
    for (const listener& each : listeners_)
      if (std::string found = of_notices(each); !found.empty()) return found;
    return {};
  }

  void end_round(prng& /*rng*/) override {
    listeners_.remove_if(
        [](const listener& each) { return !each.changes.is_active() || each.by.is_closed(); });
    for (listener& each : listeners_) {
      each.is_new = false;
      each.missed.reset();
    }
    scene().value_of(truth_.set(++written_));
    const sim_time since = scene().now();
    scene().value_of(truth_.events_handled());
    if (scene().now() > since + time_to_tell)
      scene().report("times are kept", "events_handled returns long after the listeners");
    for (const listener& each : listeners_) {
      if (*each.heard == written_) continue;
      scene().report(
          "clients are told", "events_handled returns before " + each.by.name() + " has the event");
    }
  }

 private:
  using number = value<std::uint64_t>;
  struct listener {
    audit_client& by;
    number handle;
    subscription changes = {};
    listening of_handle = {};
    std::shared_ptr<std::uint64_t> heard = std::make_shared<std::uint64_t>(0);
    notice_count missed = {};
    notice_count deleted = {};
    notice_count denied = {};
    notice_count denied_by_handle = {};
    bool is_new = true;  // it began in this round
  };

  [[nodiscard]] std::string of_notices(const listener& one) const {
    const audit_client& by = one.by;
    const bool is_told_of_end = one.deleted.value() + one.denied.value() != 0;
    if (one.changes.is_active() == (is_told_of_end || by.is_closed()))
      return "a subscription of " + by.name() + " ends, or goes on, against what it was told";
    const unsigned deletions = scene().has_deletion() ? 1 : 0;
    const unsigned denials = by.lacks(access_level::read) ? 1 : 0;
    // A new listener may have been registered after the cause.
    const auto due = [&one](unsigned causes) {
      return one.is_new ? 0 : std::min(causes, 1U);
    };
    const unsigned due_denials = by.is_closed() || by.has_outage() ? due(denials) : denials;
    return first_of(
        {one.missed.unless(due(by.is_closed() ? 0 : by.expiries()), by.expiries(), by, "on_missed"),
         one.deleted.unless(due(deletions), deletions, by, "on_deleted"),
         one.denied.unless(due_denials, denials, by, "on_denied"),
         one.denied_by_handle.unless(due(denials), denials, by, "on_denied of a handle")});
  }

  const number truth_{auditor(), shared("value")};
  std::uint64_t written_ = 0;
  std::list<listener> listeners_;
};

}  // namespace

const subject_maker audit_listeners = make_subject<listener_audit>;

}  // namespace atomix::sim
