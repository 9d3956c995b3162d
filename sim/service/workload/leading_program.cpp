// SPDX-License-Identifier: Apache-2.0
// Candidates for three roles, and members that share four shards. They come and go for one second
// in five. In between, and after the faults, each role and each shard must have a function.
#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/history/counting_invoker.hpp"
#include "sim/service/workload/leader_turns.hpp"
#include "sim/service/workload/library_programs.hpp"

#include "resources/election/election.hpp"
#include "resources/group/group.hpp"
#include "resources/handle/missing_feature.hpp"
#include "resources/leadership/leadership.hpp"
#include "resources/leadership/shards.hpp"
#include "resources/lock/lock.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <array>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace atomix::sim {
namespace {

constexpr std::size_t shard_count = 4;
constexpr std::array role_names{"lock", "election", "group"};
/// Enough for a function to end, and for the pause after a refusal.
constexpr sim_duration time_to_settle = 2'500 * millisecond;

std::string name_of_shard(std::size_t shard) {
  return absl::StrCat("shard-", shard);
}

class leading_program final : public library_program {
 public:
  using library_program::library_program;

  [[nodiscard]] std::string_view name() const override { return "leading"; }
  void bind(const std::shared_ptr<invoker>& session) override {
    stop_all();
    counted_ = std::make_shared<counting_invoker>(session);
    library_program::bind(counted_);
  }
  void unbind() override {
    stop_all();
    turns_.end_all();
    library_program::unbind();
  }
  [[nodiscard]] bool needs_grants() const override { return turns_.runs_in(*counted_); }

 protected:
  void operate() override {
    prng& rng = parts().rng;
    const bool is_first = !std::exchange(has_called_, true);
    if (is_first || at().now() / second % 5 == 0) return change_candidates(rng);
    if (rng.chance(1, 8)) return release_behind_fence(rng.chance(1, 2));
    check_calm_window();
    check_own_shards();
  }

  bool let_go() override {
    turns_.rest();
    return false;
  }

  void read_outcome() override {
    if (!has_called_) return finish_at_once();
    if (!expiries_in_last_reads_) expiries_in_last_reads_ = 0;
    ask_for_fewer_events(*expiries_in_last_reads_);
    if (const std::string idle = idle_role(0); !idle.empty())
      return finish_at_once(absl::UnavailableError("no function runs for " + idle));
    if (member_) count_checked(conditional::shards_run);
    stop_all();
    const bool have_ended = std::ranges::all_of(ends_, &future<void>::is_ready);
    finish_at_once(
        have_ended ? absl::OkStatus() : absl::UnavailableError("a candidate has not ended"));
  }

  // The cluster may keep a session that has ended, and what it holds, for a whole timeout.
  void session_changed(session_state state) override {
    ++state_changes_;
    if (state == session_state::expired && expiries_in_last_reads_) ++*expiries_in_last_reads_;
    const bool is_over = state == session_state::expired || state == session_state::closed;
    if (is_over && has_called_) unsettle(holdings().timeout_of_sessions);
  }

 private:
  void unsettle(sim_duration longer = 0) {
    sim_time& until = turns_.table().unsettled_until;
    until = std::max(until, at().now() + time_to_settle + longer);
  }

  void change_candidates(prng& rng) {
    unsettle();
    if (rng.chance(1, 48)) {
      turns_.fail_until(at().now() + 1'500 * millisecond);
      unsettle(8 * second);
    } else if (rng.chance(1, 3)) {
      toggle_role(rng.below(role_names.size()));
    } else if (member_) {
      if (rng.chance(1, 2)) leave_shards();
    } else {
      join_shards(rng.chance(1, 2) ? rng.below(300) * millisecond : 0);
    }
    finish_at_once();
  }

  // After a short visit, shards go back to members whose functions are still ending.
  void join_shards(sim_duration visit) {
    member_id_ = absl::StrCat(parts().client, " ", ++joins_);
    const auto work =
        [this, weak = std::weak_ptr{session()}](
            std::size_t shard, const std::stop_token& stop, const fenced_grant& grant) {
          return begin_turn(weak, name_of_shard(shard), stop, grant);
        };
    member_.emplace(group{session(), "workers"}, shard_options{shard_count, member_id_}, work);
    if (visit == 0) return;
    after(visit, [this, join = joins_] {
      if (join == joins_) leave_shards();
    });
  }

  void leave_shards() {
    if (!member_) return;
    ends_.push_back(member_->ended());
    member_.reset();
    unsettle();
  }

  void toggle_role(std::size_t role) {
    std::optional<leadership>& candidate = candidates_.at(role);
    if (candidate) {
      ends_.push_back(candidate->ended());
      return candidate.reset();
    }
    const auto lead = [this, role, weak = std::weak_ptr{session()}](
                          const std::stop_token& stop, const fenced_grant& grant) {
      return begin_turn(weak, role_names.at(role), stop, grant);
    };
    group_membership member;
    member.id = absl::StrCat(parts().client, " ", ++candidacies_);
    if (role == 0) candidate.emplace(lock{session(), "leading lock"}, lead);
    if (role == 1) candidate.emplace(election{session(), "leading election"}, member.id, lead);
    if (role == 2) candidate.emplace(group{session(), "leading group"}, member, lead);
  }

  future<void> begin_turn(
      const std::weak_ptr<invoker>& of,
      const std::string& role,
      const std::stop_token& stop,
      const fenced_grant& grant) {
    const auto alive = of.lock();
    if (alive == nullptr || session() == nullptr) return ready_future<void>(absl::OkStatus());
    return turns_.begin(alive, role, stop, grant);
  }

  // When the cluster releases what an expired session held, the next session gets an event for each
  // role and shard. A tiny `events_max` then ends that session too, and so on for ever.
  void ask_for_fewer_events(unsigned expiries) {
    if (expiries >= 1 && member_) {
      count_exempt(conditional::shards_run);
      leave_shards();
    }
    for (std::size_t role = 1; expiries >= 2 && role < candidates_.size(); ++role)
      if (candidates_.at(role)) toggle_role(role);
  }

  void stop_all() {
    leave_shards();
    for (std::size_t role = 0; role < candidates_.size(); ++role)
      if (candidates_.at(role)) toggle_role(role);
  }

  /// Returns a role or shard that this client stands for, and that has had no function for `pause`.
  [[nodiscard]] std::string idle_role(sim_duration pause) {
    std::vector<std::string> wanted;
    const auto can_stand = [](const auto& one) {
      return one && !resources::is_missing_feature(one->last_error());
    };
    for (std::size_t role = 0; role < candidates_.size(); ++role)
      if (can_stand(candidates_.at(role))) wanted.emplace_back(role_names.at(role));
    for (std::size_t shard = 0; shard < shard_count && can_stand(member_); ++shard)
      wanted.push_back(name_of_shard(shard));
    const auto idle = std::ranges::find_if(wanted, [this, pause](const std::string& name) {
      const role_table::role& role = turns_.table().roles[name];
      return role.running == 0 && role.last_end + pause <= at().now();
    });
    return idle == wanted.end() ? "" : *idle;
  }

  // A session that its client gave up during the faults may live for a timeout after them.
  void check_calm_window() {
    const sim_time now = at().now();
    const fault_free_window& calm = holdings().calm;
    const bool is_calm =
        calm.holds_at(now)
        && now + time_to_find_back > calm.begin + holdings().timeout_of_sessions + time_to_settle;
    // A full cluster refuses candidates. The last reads show that they enter once it has room.
    const auto lacks_room = [](const auto& candidate) {
      return candidate && absl::IsResourceExhausted(candidate->last_error());
    };
    const bool is_refused = lacks_room(member_) || std::ranges::any_of(candidates_, lacks_room);
    const bool applies = is_calm && now >= turns_.table().unsettled_until && member_;
    if (applies) count_case(conditional::shards_run, is_refused);
    if (is_refused) return unsettle();
    const std::string idle = applies ? idle_role(time_to_settle) : "";
    if (idle.empty()) return;
    report("roles have leaders", "no function runs for " + idle + ", although no fault is active");
  }

  // This holds during faults too. A query follows the commands of its session, so if a shard's lock
  // is free again and again, then this member does not ask for it.
  void check_own_shards() {
    if (!member_ || !member_->last_error().ok()) return finish_at_once();
    const std::vector<std::string> owners = member_->owners();
    std::size_t shard = 0;
    while (
        shard < owners.size()
        && (owners[shard] != member_id_ || turns_.table().roles[name_of_shard(shard)].running != 0))
      ++shard;
    if (shard == owners.size()) return finish_at_once();
    lock{session(), "workers/" + name_of_shard(shard)}
        .state(consistency::atomic)
        .then([this, shard, asked = at().now(), calls = counted_, earlier = counted_->commands()](
                  const absl::StatusOr<lock_state>& now) {
          // If the answer to its release was lost, the member waits until it has sent that again.
          const bool awaits_answer = calls->answered_commands() < earlier;
          if (awaits_answer && now.ok()) count_case(conditional::shards_run, true);
          if (now.ok()) on_idle_shard(shard, now->holder.is_none() && !awaits_answer, asked);
          finished(now.status());
        });
  }

  // An answer may be late because frames were lost. It says nothing of the time after `asked`.
  void on_idle_shard(std::size_t shard, bool could_run, sim_time asked) {
    constexpr unsigned sightings_max = 4;
    role_table& table = turns_.table();
    const situation now{
        shard, table.roles[name_of_shard(shard)].turns, state_changes_, table.unsettled_until};
    if (std::exchange(idle_in_, now) != now || !could_run) {
      idle_since_ = at().now();
      sightings_ = 0;
    }
    if (++sightings_ > sightings_max && asked > idle_since_ + 1'500 * millisecond
        && asked > table.unsettled_until) {
      report(
          "roles have leaders",
          absl::StrCat(
              name_of_shard(shard),
              " belongs to this member and is free, but does not run since ",
              show_time(idle_since_)));
    }
  }

  // Any handle of the session may release the lock. The fence must close at once.
  void release_behind_fence(bool waits_for_release) {
    const lock mine{session(), "fence"};
    mine.try_acquire().then([this, mine, waits_for_release](const auto& got) {
      if (got.ok() && got->has_value() && session() != nullptr)
        write_around_release(mine.grant_of(**got), waits_for_release);
      finished(got.status());
    });
  }

  void write_around_release(const fenced_grant& grant, bool waits_for_release) {
    turns_.write(session(), "fence", grant);
    const future<bool> released = lock{session(), "fence"}.release();
    const auto write = [this, grant, released, weak = std::weak_ptr{session()}] {
      if (const auto alive = weak.lock())
        expect_fenced_off(turns_.write(alive, "fence", grant), released);
    };
    if (!waits_for_release) write();
    released.then([write, grant, waits_for_release](const absl::StatusOr<bool>& done) {
      if (waits_for_release) write();
      if (!done.ok()) static_cast<void>(grant.release());
    });
  }

  void expect_fenced_off(const future<std::int64_t>& written, const future<bool>& released) {
    written.then([this, released](const absl::StatusOr<std::int64_t>& result) {
      if (result.ok() && released.is_ready() && released.get().value_or(false))
        report("fenced writes", "a write was applied after the release of its grant");
    });
  }

  /// A shard, and what else must stay the same while it counts as idle.
  using situation = std::tuple<std::size_t, std::uint64_t, std::uint64_t, sim_time>;

  std::shared_ptr<counting_invoker> counted_;
  leader_turns turns_{parts(), holdings(), [this] { return leaving(); }};
  std::array<std::optional<leadership>, role_names.size()> candidates_;
  std::optional<shards> member_;
  std::string member_id_;
  std::vector<future<void>> ends_;  // of the candidates and members that were stopped
  bool has_called_ = false;
  std::uint64_t joins_ = 0;
  std::uint64_t candidacies_ = 0;
  std::uint64_t state_changes_ = 0;
  std::optional<unsigned> expiries_in_last_reads_;  // none: those have not begun
  situation idle_in_;
  sim_time idle_since_ = 0;
  unsigned sightings_ = 0;
};

}  // namespace

std::unique_ptr<program> make_leading_program(program_parts parts, client_holdings& holdings) {
  return std::make_unique<leading_program>(std::move(parts), holdings);
}

}  // namespace atomix::sim
