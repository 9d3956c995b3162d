// SPDX-License-Identifier: Apache-2.0
// A queue: each element is read once or is still there, and one that was given back is in its
// place.
#include "sim/service/epilogues/audits/audit_subject.hpp"

#include "resources/queue/queue.hpp"

#include <absl/strings/str_join.h>

#include <algorithm>
#include <list>
#include <set>

namespace atomix::sim {
namespace {

class queue_audit final : public audit_subject {
 public:
  using audit_subject::audit_subject;

  void act(audit_client& client, prng& rng) override {
    const numbers mine{client.session(), truth_.name()};
    switch (rng.below(12)) {
      case 0:
        return takes_.push_back({client, mine.take(std::chrono::hours{1})});
      case 1:
        return takes_.push_back({client, mine.poll()});
      case 2:
        takes_.push_back({client, mine.take(std::chrono::hours{1})});
        scene().pause(rng);
        [[fallthrough]];
      case 3:
        return cancel(rng);
      case 4:
      case 5:
      case 6:
        return drop_takes(client, mine, rng);
      case 7:
        return drop_poll(client, mine, rng);
      default:
        unread_.insert(++offered_);
        static_cast<void>(truth_.offer(offered_));
    }
  }

  void destroy() override { static_cast<void>(truth_.destroy()); }

  std::string disagreement() override {
    present_.clear();
    for (const auto& each : scene().value_of(truth_.elements()))
      present_.push_back(each.element);
    takes_.remove_if([this](const take& each) { return collect(each); });
    for (const take& each : takes_) {
      if (each.is_cancelled || each.by.is_closed() || each.by.lacks(access_level::write))
        return "a take of " + each.by.name() + " goes on after its end";
    }
    const std::string text = "the queue has [" + absl::StrJoin(present_, " ") + "]";
    const std::set<std::uint64_t> distinct{present_.begin(), present_.end()};
    if (distinct.size() != present_.size() || !std::ranges::includes(unread_, distinct))
      return text + ", with an element that was read or is there twice";
    if (unread_.size() > present_.size() + may_be_lost())
      return text + " of [" + absl::StrJoin(unread_, " ") + "]";
    return present_.empty() || takes_.empty() ? "" : text + " while a take waits";
  }

  void end_round(prng& /*rng*/) override {
    unread_ = {present_.begin(), present_.end()};
    if (!std::ranges::is_sorted(present_)) {
      scene().report(
          "elements keep their places", "the queue has [" + absl::StrJoin(present_, " ") + "]");
    }
    droppers_.clear();
    unknown_ = 0;
  }

 private:
  using numbers = queue<std::uint64_t>;
  struct take {
    audit_client& by;
    future<numbers::maybe> call;
    bool is_cancelled = false;
  };

  void cancel(prng& rng) {
    if (takes_.empty()) return;
    take& one = rng.chance(1, 2) ? takes_.front() : takes_.back();
    one.is_cancelled = true;
    one.call.cancel();
  }

  /// Drops `take` calls at any step, and in any order.
  void drop_takes(const audit_client& client, const numbers& mine, prng& rng) {
    std::list<future<std::uint64_t>> calls;
    for (std::uint64_t left = rng.between(1, 3); left > 0; --left) {
      calls.push_back(mine.take());
      droppers_.push_back(&client);
    }
    while (!calls.empty()) {
      scene().pause(rng);
      rng.chance(1, 2) ? calls.pop_front() : calls.pop_back();
    }
  }

  void drop_poll(audit_client& client, const numbers& mine, prng& rng) {
    const future<numbers::maybe> call = mine.poll();
    // Half of the callers look for the result before they drop the future.
    if (++dropped_polls_ % 2 == 0 && call.get_for({})) return takes_.push_back({client, call});
    droppers_.push_back(&client);
    scene().pause(rng);
  }

  /// Takes the result of the call. Returns false if that is still in progress.
  [[nodiscard]] bool collect(const take& one) {
    if (!one.call.is_ready()) return false;
    const absl::StatusOr<numbers::maybe> got = one.call.get();
    if (certainty_of(got.status()) == certainty::unknown) ++unknown_;
    if (!absl::IsCancelled(got.status()) || !one.is_cancelled)
      scene().check_error(one.by, "a take", got.status());
    const numbers::maybe element = got.value_or(std::nullopt);
    if (element && unread_.erase(*element) == 0)
      scene().report("elements keep their places", absl::StrCat(*element, " is read twice"));
    return true;
  }

  [[nodiscard]] std::size_t may_be_lost() const {
    if (scene().has_deletion()) return unread_.size();
    const auto cannot_give_back = [](const audit_client* each) {
      return each->has_lost_session() || each->has_lacked(access_level::write);
    };
    return unknown_ + static_cast<std::size_t>(std::ranges::count_if(droppers_, cannot_give_back));
  }

  const numbers truth_{auditor(), shared("queue")};
  std::uint64_t offered_ = 0;
  std::uint64_t dropped_polls_ = 0;
  std::set<std::uint64_t> unread_;
  std::vector<std::uint64_t> present_;  // the elements at the last read
  std::list<take> takes_;
  // The facts of this round:
  std::vector<const audit_client*> droppers_;  // one for each dropped call
  std::size_t unknown_ = 0;
};

}  // namespace

const subject_maker audit_queue = make_subject<queue_audit>;

}  // namespace atomix::sim
