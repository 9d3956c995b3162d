// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/systems/command_role.hpp"

#include "sim/guest/roles/guests.hpp"
#include "sim/guest/workloads/workload.hpp"
#include "sim/testing/guest_role.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace atomix::guest {

namespace {

class command_role final : public testing::guest_role {
 public:
  explicit command_role(absl::StatusOr<role_settings> settings) : settings_(std::move(settings)) {}

  [[nodiscard]] std::string mistake(const testing::node_options& how) const override {
    if (!settings_.ok()) return std::string{settings_.status().message()};
    if (how.after_faults && calls_a_second() != 0) return "with after_faults it gets no calls";
    return why_guests_are_unsupported();
  }
  void declare(testing::experiment& in) const override {
    if (calls_a_second() == 0) return;
    const testing::command_options& options = settings_->options;
    const workload_facts facts = *facts_of_workload(options.calls);
    if (facts.has_keys) {
      in.linearizable(options.calls + "/*", facts.model);
    } else {
      in.consistent(
          options.calls,
          facts.model,
          options.isolation,
          options.calls == "bank" ? std::optional{value{0}} : std::nullopt);
    }
  }
  [[nodiscard]] std::uint64_t calls_a_second() const override {
    return !settings_.ok() || settings_->options.calls.empty() ? 0 : settings_->options.rate;
  }
  [[nodiscard]] absl::Status prepare(
      const std::vector<sim::user_node>& nodes, std::size_t node) const override {
    return prepare_data(*settings_, nodes, node);
  }
  [[nodiscard]] task<absl::Status> run(
      context& node, const testing::node_options& how) const override {
    return run_guest(node, *settings_, {how.faults, how.after_faults});
  }

 private:
  absl::StatusOr<role_settings> settings_;
};

}  // namespace

program_function program_of_role(absl::StatusOr<role_settings> role) {
  return testing::guest_program{std::make_shared<command_role>(std::move(role))};
}

}  // namespace atomix::guest
