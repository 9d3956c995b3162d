// SPDX-License-Identifier: Apache-2.0
#include "resources/leadership/shard_member.hpp"

#include "resources/handle/callbacks/without_callback_queue.hpp"
#include "resources/handle/retry_when_full.hpp"

#include <absl/strings/str_format.h>

#include <algorithm>
#include <utility>

namespace atomix::resources {
namespace {

constexpr std::chrono::milliseconds pause_after_failed_round{500};
constexpr std::chrono::seconds first_back_off{4};
constexpr unsigned back_off_doublings_max = 4;
constexpr std::chrono::seconds time_to_forget_back_offs{60};

/// The members that take part, in the order in which they joined. The first sets the count.
struct participants {
  std::size_t count = 0;  // 0: there is no member
  std::string first;
  std::vector<std::string> ids;
  std::vector<shard_list> claims;
  std::vector<std::string> leaving;

  explicit participants(const std::vector<group_member>& all) {
    for (const group_member& each : all) {
      auto claim = each.is_away ? std::nullopt : shard_claim::parse(each.data);
      if (!claim) continue;
      if (count == 0) std::tie(count, first) = std::pair{claim->count, each.id};
      if (claim->is_leaving) leaving.push_back(each.id);
      if (claim->count != count || claim->is_leaving) continue;
      ids.push_back(each.id);
      claims.push_back(std::move(claim->shards));
    }
  }
};

}  // namespace

shard_member::shard_member(
    const atomix::group& members,
    shard_options options,
    leader_function<std::size_t>::body work,
    std::shared_ptr<leader_runner> runner)
    : session_(handle_access::session(members)),
      group_(std::make_shared<without_callback_queue>(session_), members.name()),
      options_(std::move(options)),
      runner_(std::move(runner)),
      runs_(std::make_shared<shard_runs>(session_, members.name(), std::move(work), runner_)),
      ended_(session_->callbacks()) {}

void shard_member::start() {
  const own_callbacks internal;
  absl::Status usable = runner_->check();
  if (options_.count == 0 || options_.count > shards_max) {
    usable = absl::InvalidArgumentError(
        absl::StrFormat("There must be 1 to %d shards, not %d.", shards_max, options_.count));
  }
  if (!usable.ok()) {
    end_round(usable);
    return stop(usable);
  }
  runs_->on_failing(refresher());
  const std::weak_ptr<shard_member> weak = weak_from_this();
  listeners_.push_back(when_session_is_over(session_, [weak](const absl::Status& why) {
    if (const auto self = weak.lock()) self->stop(why);
  }));
  listeners_.push_back(group_.on_removed([weak](const std::string& /*id*/) {
    const auto self = weak.lock();
    if (self == nullptr) return;
    {
      const std::lock_guard lock{self->mutex_};
      self->id_.reset();
    }
    self->forget_plan();
    self->refresh();
  }));
  listeners_.emplace_back(session_, session_->watch_state([weak](session_state now) {
    const auto self = weak.lock();
    if (self && now == session_state::expired) self->on_expired();
    if (self && now == session_state::connected) self->refresh();
  }));
  refresh();
}

std::function<void()> shard_member::refresher() {
  return [weak = weak_from_this()] {
    if (const auto self = weak.lock()) self->refresh();
  };
}

void shard_member::refresh() {
  std::unique_lock lock{mutex_};
  is_stale_ = is_in_round_;
  if (is_stopped_ || std::exchange(is_in_round_, true)) return;
  lock.unlock();
  if (!changes_.is_active()) {
    const own_callbacks internal;
    changes_ = group_.on_change([again = refresher()](const group_change&) { again(); });
    changes_.on_missed(refresher());
    changes_.on_deleted(refresher());
  }
  read();
}

void shard_member::join() {
  const group_membership as{options_.member, shard_claim{options_.count, {}}.text()};
  when_ready(group_.join(as), [self = shared_from_this()](const auto& joined) {
    if (!joined.ok()) return self->end_round(joined.status());
    {
      const std::lock_guard lock{self->mutex_};
      self->id_ = joined->id;
    }
    self->read();
  });
}

void shard_member::read() {
  when_ready(group_.members(), [self = shared_from_this()](const auto& all) {
    all.ok() ? self->on_members(*all) : self->end_round(all.status());
  });
}

void shard_member::on_members(const std::vector<group_member>& all) {
  const participants present{all};
  if (present.count != 0 && present.count != options_.count)
    return stay_out(present.first, present.count);
  if (!has_joined()) return join();
  const std::vector<shard_list> plan = plan_shards(options_.count, present.claims);
  std::unique_lock lock{mutex_};
  owners_.assign(plan.empty() ? 0 : options_.count, {});
  for (std::size_t i = 0; i < plan.size(); ++i) {
    for (const std::size_t shard : plan[i])
      owners_[shard] = present.ids[i];
  }
  const auto me =
      static_cast<std::size_t>(std::ranges::find(present.ids, id_) - present.ids.begin());
  const bool takes_part = me != plan.size();
  const bool is_missing = !takes_part && !std::ranges::contains(present.leaving, id_);
  if (is_missing) id_.reset();
  lock.unlock();
  const bool stays_away = !is_missing && backs_off(plan.size() > (takes_part ? 1U : 0U));
  const shard_list wanted = takes_part && !stays_away ? plan[me] : shard_list{};
  runs_->want(wanted);
  if (is_missing) {
    return when_ready(handle_access::leave(group_), [self = shared_from_this()](const auto&) {
      self->end_round(absl::AbortedError("The member was removed."));
    });
  }
  const bool is_claimed = takes_part ? !stays_away && wanted == present.claims[me] : stays_away;
  if (is_claimed) return end_round(absl::OkStatus());
  claim({options_.count, wanted, stays_away});
}

void shard_member::claim(const shard_claim& wanted) {
  when_ready(group_.update(wanted.text()), [self = shared_from_this()](const auto& how) {
    self->end_round(how.status());
  });
}

// The last member keeps its shards, because the cause may pass at any time.
bool shard_member::backs_off(bool has_others) {
  const absl::Status failure = runs_->keeps_failing() ? runs_->last_error() : absl::OkStatus();
  std::unique_lock lock{mutex_};
  if (!has_others) backed_off_for_ = absl::OkStatus();
  if (!has_others || !backed_off_for_.ok() || failure.ok()) return !backed_off_for_.ok();
  backed_off_for_ = failure;
  const std::chrono::seconds pause =
      first_back_off * (1U << std::min(back_offs_in_a_row_++, back_off_doublings_max));
  const std::uint64_t number = ++back_offs_;
  lock.unlock();
  runner_->log(
      absl::StrFormat(
          "This member of '%s' leaves its shards to the others for %d s, because its function "
          "keeps failing: %s",
          group_.name(),
          pause.count(),
          failure.message()));
  session_->call_after(pause, [weak = weak_from_this(), number] {
    if (const auto self = weak.lock()) self->end_back_off(number);
  });
  return true;
}

void shard_member::end_back_off(std::uint64_t number) {
  {
    const std::lock_guard lock{mutex_};
    if (number != back_offs_) return;
    backed_off_for_ = absl::OkStatus();
  }
  session_->call_after(time_to_forget_back_offs, [weak = weak_from_this(), number] {
    const auto self = weak.lock();
    if (self == nullptr) return;
    const std::lock_guard lock{self->mutex_};
    if (number == self->back_offs_) self->back_offs_in_a_row_ = 0;
  });
  refresh();
}

bool shard_member::has_joined() const {
  const std::lock_guard lock{mutex_};
  return id_.has_value();
}

// If it stayed in the group, it would set the count when the members before it have left.
void shard_member::stay_out(const std::string& other, std::size_t count) {
  const absl::Status why = absl::FailedPreconditionError(
      absl::StrFormat(
          "The member '%s' has %d shards, and this one %d. It waits until all such members have "
          "stopped.",
          other,
          count,
          options_.count));
  forget_plan();
  if (!has_joined()) return end_round(why);
  when_ready(handle_access::leave(group_), [self = shared_from_this(), why](const auto&) {
    {
      const std::lock_guard lock{self->mutex_};
      self->id_.reset();
    }
    self->end_round(why);
  });
}

void shard_member::forget_plan() {
  {
    const std::lock_guard lock{mutex_};
    owners_.clear();
  }
  runs_->want({});
}

void shard_member::on_expired() {
  {
    const std::lock_guard lock{mutex_};
    last_error_ = without_cluster();
  }
  forget_plan();
}

void shard_member::end_round(const absl::Status& how) {
  std::unique_lock lock{mutex_};
  const bool was_in_round = std::exchange(is_in_round_, false);
  const bool is_new = last_error_ != how;
  if (!is_stopped_) last_error_ = how;
  const bool is_stale = is_stale_;
  const bool is_stopped = is_stopped_;
  lock.unlock();
  if (is_stopped) return was_in_round ? leave() : void();
  if (how.ok()) return is_stale ? refresh() : void();
  if (is_new && !is_outage(how)) {
    runner_->log(
        absl::StrFormat("This member of '%s' gets no shards: %s", group_.name(), how.message()));
  }
  if (is_refused_for_good(how)) return stop(how);
  session_->call_after(pause_after_failed_round, refresher());
}

void shard_member::stop(const absl::Status& why) {
  std::unique_lock lock{mutex_};
  if (std::exchange(is_stopped_, true)) return;
  if (!why.ok()) last_error_ = why;
  const bool is_in_round = is_in_round_;
  lock.unlock();
  std::vector<future<void>> ends;
  for (const auto& loop : runs_->stop())
    ends.push_back(transform<void>(loop->ended(), [](const auto&) { return absl::OkStatus(); }));
  when_ready(when_all(ends, nullptr), [ended = runs_ended_](const absl::Status&) {
    ended.set(absl::OkStatus());
  });
  when_ready(left_.get_future(), [ended = ended_, why](const absl::Status&) { ended.set(why); });
  if (!is_in_round) leave();
}

// The member stays until its functions have ended, so that no member with another count starts.
void shard_member::leave() {
  changes_.cancel();
  if (has_joined()) static_cast<void>(group_.update(shard_claim{options_.count, {}, true}.text()));
  // This must not own the member: in a killed process the runs never end, and neither is freed.
  when_ready(runs_ended_.get_future(), [from = group_, left = left_](const absl::Status&) {
    when_ready(handle_access::leave(from), [left](const auto&) { left.set(absl::OkStatus()); });
  });
}

future<void> shard_member::finish() {
  stop();
  std::vector<future<void>> returns;
  for (const auto& loop : runs_->stop())
    returns.push_back(loop->finish());
  return when_all(returns, nullptr);
}

std::vector<std::string> shard_member::owners() const {
  const std::lock_guard lock{mutex_};
  return owners_;
}

absl::Status shard_member::last_error() const {
  std::unique_lock lock{mutex_};
  absl::Status own = last_error_.ok() ? backed_off_for_ : last_error_;
  lock.unlock();
  return own.ok() ? runs_->last_error() : own;
}

}  // namespace atomix::resources
