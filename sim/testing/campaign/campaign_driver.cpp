// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/campaign/campaign_driver.hpp"

#include "sim/run/interruption.hpp"
#include "sim/testing/campaign/child_pool.hpp"

#include <sys/wait.h>

#include <algorithm>
#include <csignal>
#include <map>
#include <optional>
#include <set>
#include <utility>

namespace atomix::testing {
namespace {

bool was_killed(const child_end& end) {
  return !end.answer && WIFSIGNALED(end.status)
         && (WTERMSIG(end.status) == SIGKILL || WTERMSIG(end.status) == SIGTERM);
}

class campaign_driver {
 public:
  campaign_driver(
      std::uint64_t count, const isolation& where, const campaign_steps& steps, progress_file* file)
      : count_(count), where_(where), steps_(steps), progress_(file) {}

  absl::Status carry_out() {
    started_ = next_ = progress_ == nullptr ? 0 : progress_->loaded_runs();
    absl::Status status;
    while (next_ < count_ && !is_interrupted()) {
      if (ended_.contains(next_)) {
        if (!take_next()) return absl::OkStatus();
        continue;
      }
      status = start_more();
      if (started_ == next_) break;
      status = absl::OkStatus();
      await_one();
    }
    children_.end_all();
    // A violation counts even if a signal came later in its run. But the signal of a terminal also
    // reaches children, and may have caused theirs.
    if (ended_.contains(next_) && where_.jobs == 0 && !ended_.at(next_).ok() && !take_next())
      return absl::OkStatus();
    if (progress_ != nullptr) progress_->save(next_);
    return status;
  }

 private:
  [[nodiscard]] bool is_interrupted() const {
    return sim::is_interrupted() || (steps_.gives_up && steps_.gives_up());
  }

  // Returns why the next run has not begun, if that is an error.
  absl::Status start_more() {
    const std::size_t jobs = std::max<std::size_t>(where_.jobs, 1);
    for (; started_ < count_ && started_ - next_ - ended_.size() < jobs; ++started_) {
      if (absl::Status s = start(started_); !s.ok()) return s;
    }
    return absl::OkStatus();
  }

  absl::Status start(std::uint64_t run) {
    absl::Status ready = steps_.prepare ? steps_.prepare(run) : absl::OkStatus();
    return ready.ok() && where_.jobs != 0 ? start_child(run) : ready;
  }

  absl::Status start_child(std::uint64_t run) {
    const auto answer = [this, run] {
      return answer_of(std::bind_front(steps_.run, run));
    };
    return children_.start(run, {answer, where_.hang_limit});
  }

  void await_one() {
    if (steps_.on_wait) steps_.on_wait(next_);
    if (where_.jobs == 0) {
      ended_.emplace(next_, steps_.run(next_));
      return;
    }
    const auto child = children_.wait(steps_.gives_up);
    if (!child) return;
    const auto& [run, end] = *child;
    // An operator or the kernel may have killed it. The run is to blame only if that happens twice.
    const bool is_repeated =
        was_killed(end) && !is_interrupted() && killed_.insert(run).second && start_child(run).ok();
    if (!is_repeated) ended_.emplace(run, outcome_of(end));
  }

  // Returns whether the campaign goes on.
  bool take_next() {
    run_outcome outcome = std::move(ended_.extract(next_).mapped());
    const bool has_failed = !outcome.ok() || !outcome.difference.empty();
    if (progress_ != nullptr && has_failed) progress_->save(next_);
    const bool goes_on = steps_.take(next_++, std::move(outcome));
    if (!goes_on) children_.end_all();
    if (progress_ != nullptr && goes_on) progress_->save_if_due(next_);
    return goes_on;
  }

  std::uint64_t count_;
  const isolation& where_;
  const campaign_steps& steps_;
  progress_file* progress_;  // may be null
  child_pool children_;
  std::map<std::uint64_t, run_outcome> ended_;  // outcomes that wait for earlier runs
  std::set<std::uint64_t> killed_;              // runs whose first child was killed
  std::uint64_t next_ = 0;                      // the first run that was not taken
  std::uint64_t started_ = 0;                   // the first run that has not begun
};

}  // namespace

absl::Status drive_campaign(
    std::uint64_t count,
    const isolation& where,
    const campaign_steps& steps,
    progress_file* progress) {
  return campaign_driver{count, where, steps, progress}.carry_out();
}

}  // namespace atomix::testing
