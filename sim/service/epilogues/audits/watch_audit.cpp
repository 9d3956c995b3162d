// SPDX-License-Identifier: Apache-2.0
// Watches and mirrors of a store: they follow it through outages, and end for a reason.
#include "sim/service/epilogues/audits/audit_subject.hpp"

#include "resources/store/store.hpp"

#include <list>

namespace atomix::sim {
namespace {

constexpr const char* watched_key = "key";

class watch_audit final : public audit_subject {
 public:
  explicit watch_audit(audit_cluster& cluster) : audit_subject(cluster) {
    scene().value_of(truth_.put(watched_key, ""));
  }

  void act(audit_client& client, prng& rng) override {
    if (rng.chance(2, 3))
      return static_cast<void>(truth_.put(rng.chance(3, 4) ? watched_key : "other", ""));
    if (followers_.size() >= 3) followers_.pop_front();
    const store<> mine{client.session(), truth_.name()};
    follower& one = followers_.emplace_back(follower{client, mine.mirror(watched_key)});
    one.watch = mine.watch(watched_key, [this, last = one.last](const auto& events) {
      const store_entry<> now = events.at(0).entry.value_or(store_entry<>{});
      if (last->version != 0 && now.version != last->version + 1)
        scene().report("clients are told", "a watch skips or repeats a change");
      *last = now;
    });
  }

  void destroy() override { static_cast<void>(truth_.destroy()); }

  /// A query that waits is asked again after a second.
  [[nodiscard]] sim_duration notice_time() const override { return second; }

  std::string disagreement() override {
    const std::optional<store_entry<>> truth = scene().value_of(truth_.get(watched_key));
    for (const follower& each : followers_) {
      std::string found = first_of({of_watch(each, truth), of_mirror(each, truth)});
      if (!found.empty()) return found;
    }
    return {};
  }

  void end_round(prng& /*rng*/) override {
    followers_.remove_if([this](const follower& each) {
      return each.watch.ended().is_ready() || (scene().has_deletion() && each.is_new);
    });
    const store_revision next = scene().value_of(truth_.usage()).revision + 1;
    std::vector<future<void>> reached;
    for (follower& each : followers_) {
      each.is_new = false;
      reached.push_back(each.mirror.reached(next));
      if (reached.back().is_ready()) report_mirror("reaches a revision that does not exist");
    }
    const store_revision written = scene().value_of(truth_.put(watched_key, ""));
    const sim_time since = scene().now();
    auto call = reached.begin();
    for (const follower& each : followers_) {
      scene().value_of(*call++);
      const auto entry = each.mirror.get(watched_key).value_or(std::nullopt);
      if (!entry || entry->modified != written) report_mirror("lacks a revision that it reached");
    }
    if (scene().now() > since + time_to_tell) report_mirror("gets a change late");
  }

 private:
  using maybe_entry = std::optional<store_entry<>>;
  struct follower {
    audit_client& by;
    store_mirror<> mirror;
    store_watch watch = {};
    std::shared_ptr<store_entry<>> last = std::make_shared<store_entry<>>();
    bool is_new = true;  // it began in this round
  };

  [[nodiscard]] static bool must_end(const audit_client& by) {
    return by.is_closed() || by.lacks(access_level::read);
  }
  [[nodiscard]] static bool explains_end(const audit_client& by, const absl::Status& why) {
    return (absl::IsFailedPrecondition(why) && by.is_closed())
           || (absl::IsPermissionDenied(why) && by.lacks(access_level::read));
  }

  [[nodiscard]] std::string of_watch(const follower& one, const maybe_entry& truth) const {
    const std::string whose = "a watch of " + one.by.name();
    if (one.watch.ended().is_ready()) {
      const absl::Status why = one.watch.ended().get();
      const bool is_deleted = scene().has_deletion()
                              && (absl::IsNotFound(why) || (one.is_new && absl::IsOutOfRange(why)));
      return is_deleted || explains_end(one.by, why) ? "" : whose + " ends with " + why.ToString();
    }
    if (must_end(one.by) || (scene().has_deletion() && !one.is_new)) return whose + " goes on";
    if (!one.watch.ready().is_ready()) return whose + " is not ready";
    const store_revision start = one.watch.ready().get().value_or(0);
    return !truth || truth->modified <= start || *one.last == *truth ? "" : whose + " is behind";
  }

  [[nodiscard]] static std::string of_mirror(const follower& one, const maybe_entry& truth) {
    const absl::StatusOr<maybe_entry> shown = one.mirror.get(watched_key);
    const bool is_right =
        must_end(one.by) ? explains_end(one.by, shown.status()) : shown.ok() && *shown == truth;
    if (is_right) return {};
    return "a mirror of " + one.by.name() + " is wrong: " + shown.status().ToString();
  }

  void report_mirror(const char* what) const {
    scene().report("clients are told", absl::StrCat("a mirror ", what));
  }

  const store<> truth_{auditor(), shared("store")};
  std::list<follower> followers_;
};

}  // namespace

const subject_maker audit_watches = make_subject<watch_audit>;

}  // namespace atomix::sim
