// SPDX-License-Identifier: Apache-2.0
// Repeating tasks whose schedules are replaced. The specification of `tasks` checks each run.
#include "sim/service/workload/library_programs.hpp"
#include "sim/world/engine/time_of_day.hpp"

#include "resources/handle/missing_feature.hpp"
#include "resources/tasks/submission.hpp"
#include "resources/tasks/tasks.hpp"

#include <chrono>
#include <memory>
#include <string>
#include <utility>

namespace atomix::sim {
namespace {

class schedule_program final : public library_program {
 public:
  using library_program::library_program;

  [[nodiscard]] std::string_view name() const override { return "schedules"; }
  void bind(const std::shared_ptr<invoker>& session) override {
    unbind();
    library_program::bind(session);
  }
  void unbind() override {
    worker_.stop();
    is_working_ = false;
    library_program::unbind();
  }

 protected:
  void operate() override {
    prng& rng = parts().rng;
    if (rng.chance(1, 2)) return finish_at_once();
    has_submitted_ = true;
    if (!std::exchange(is_working_, true))
      worker_ = list().work([](const assigned_task<std::string>&) { return absl::OkStatus(); });
    if (rng.chance(1, 16)) return finish_with(list().cancel_key(key));
    // The first time may lie before the last run of the schedule that is replaced.
    const std::uint64_t at_ms = time_of_day_ms_at(at().now()) + 1'000 - rng.below(6'000);
    task_options options{.key = key, .every = std::chrono::milliseconds{rng.between(300, 1'500)}};
    if (rng.chance(3, 4)) options.at = resources::tasks::time_of_day_at(at_ms);
    options.replace = rng.chance(1, 2);
    finish_with(list().submit("task", options));
  }

  void read_outcome() override {
    if (!has_submitted_) return finish_at_once();
    list().cancel_key(key).then([this](const absl::StatusOr<bool>& done) {
      finished(resources::is_missing_feature(done.status()) ? absl::OkStatus() : done.status());
    });
  }

 private:
  static constexpr const char* key = "job";

  [[nodiscard]] tasks<std::string> list() const { return {session(), "schedules"}; }

  task_worker worker_;
  bool is_working_ = false;
  bool has_submitted_ = false;
};

}  // namespace

std::unique_ptr<program> make_schedule_program(program_parts parts, client_holdings& holdings) {
  return std::make_unique<schedule_program>(std::move(parts), holdings);
}

}  // namespace atomix::sim
