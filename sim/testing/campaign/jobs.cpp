// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/campaign/jobs.hpp"

#include "sim/testing/campaign/child_pool.hpp"
#include "sim/testing/campaign/running_test.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace atomix::testing {
namespace {

// GoogleTest keeps a failed EXPECT in the memory of the child, where the test would never see it.
std::string answer_of(const std::function<run_outcome()>& play) {
  const bool had_failed = has_test_failed();
  run_outcome played = play();
  if (played.ok() && !had_failed && has_test_failed()) {
    played.found = {
        expectation_check,
        "an assertion of GoogleTest failed in this run. Its message is in the output above",
        static_cast<sim::sim_time>(played.sums.simulated.count()),
        "the experiment"};
  }
  return to_answer(std::move(played));
}

class ordered_children {
 public:
  explicit ordered_children(const parallel_runs& runs) : runs_(runs), needed_(runs.count) {}

  absl::Status carry_out() {
    for (std::size_t next = 0; next < needed_; ++next) {
      runs_.on_wait(next);
      while (!ended_.contains(next)) {
        if (absl::Status started = fill(); pool_.running() == 0) return started;
        collect();
      }
      runs_.take(next, std::move(ended_.extract(next).mapped()));
    }
    return absl::OkStatus();
  }

 private:
  absl::Status fill() {
    const auto answer = [this] {
      return answer_of([this] { return runs_.play(started_); });
    };
    for (; started_ < needed_ && pool_.running() < runs_.jobs; ++started_) {
      if (absl::Status s = pool_.start(started_, {answer, runs_.hang_limit}); !s.ok()) return s;
    }
    return absl::OkStatus();
  }

  void collect() {
    const auto [number, end] = pool_.wait();
    run_outcome& played = ended_[number] = outcome_of(end);
    if (!played.ok() || !played.difference.empty()) needed_ = std::min(needed_, number + 1);
  }

  const parallel_runs& runs_;
  std::size_t needed_;  // the number of runs that count: none after a failure
  std::size_t started_ = 0;
  child_pool pool_;
  std::map<std::size_t, run_outcome> ended_;  // outcomes that wait for earlier runs
};

}  // namespace

absl::Status play_in_children(const parallel_runs& runs) {
  return ordered_children{runs}.carry_out();
}

absl::StatusOr<run_outcome> play_in_child(
    const std::function<run_outcome()>& play, std::chrono::milliseconds hang_limit) {
  const auto end = run_in_child({[&play] { return answer_of(play); }, hang_limit, true});
  if (!end.ok()) return end.status();
  return outcome_of(*end);
}

}  // namespace atomix::testing
