// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/resources/lock_run.hpp"

#include <absl/strings/str_cat.h>

#include <memory>

#include "tools/cli/jobs/held_command.hpp"
#include "tools/cli/resources/lock_wait.hpp"

namespace atomix::tools {
namespace {

class lock_for_command final : public held_for_command {
 public:
  lock_for_command(const client& c, const lock_arguments& a) : lock_(c, a) {}

  std::optional<int> acquire(const signal_source& signals) override {
    return lock_.acquire(signals);
  }
  [[nodiscard]] std::pair<std::string, std::string> variable() const override {
    return {"ATOMIX_FENCE", absl::StrCat(lock_.token().value())};
  }
  [[nodiscard]] std::string_view as_said() const override { return "the lock is held"; }
  [[nodiscard]] const lock_loss& loss() const override { return lock_.loss(); }
  void release(std::chrono::milliseconds timeout) override { lock_.release(timeout); }

 private:
  awaited_lock lock_;
};

}  // namespace

int lock_run(const lock_arguments& a) {
  return run_while_held(
      a, a.command, [&a](const client& c) { return std::make_unique<lock_for_command>(c, a); });
}

}  // namespace atomix::tools
