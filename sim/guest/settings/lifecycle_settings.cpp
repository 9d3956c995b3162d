// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/settings/lifecycle_settings.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/numbers.h>
#include <absl/strings/strip.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstring>
#include <string>

namespace atomix::guest {

namespace {

absl::Status read_restart(const std::string& text, restart_policy& into) {
  if (text == "always" || text == "unless-stopped") return absl::OkStatus();
  into.after_success = false;
  if (text == "no") into.failures_max = 0;
  absl::string_view count = text;
  if (text == "no" || text == "on-failure"
      || (absl::ConsumePrefix(&count, "on-failure:")
          && absl::SimpleAtoi(count, &into.failures_max)))
    return absl::OkStatus();
  return wrong_option("restart", R"(give "always", "no", "on-failure" or "on-failure:3")");
}

absl::Status read_signal(const std::string& text, int& into) {
  constexpr int first_real_time = 34;  // what programs call SIGRTMIN
  constexpr int last = 64;
  if (text.empty()) return absl::OkStatus();
  const std::string upper = absl::AsciiStrToUpper(text);
  const absl::string_view name = absl::StripPrefix(upper, "SIG");
  for (into = 1; into <= last; ++into) {
    const char* const known = ::sigabbrev_np(into);
    if (name == std::to_string(into) || (known != nullptr && name == known)
        || name == "RTMIN+" + std::to_string(into - first_real_time))
      return absl::OkStatus();
  }
  return wrong_option("stop_signal", "'" + visible(text) + "' is no signal, such as SIGINT");
}

absl::Status complete_health(testing::command_options& options) {
  using std::chrono::seconds;
  constexpr std::chrono::milliseconds longest = std::chrono::hours{1};
  constexpr std::size_t retries_max = 100'000;
  testing::command_options::health_check& health = options.health;
  if (health.command == "none") health.command.clear();
  if (health.command.empty()) return absl::OkStatus();
  for (const auto time :
       {health.interval, health.timeout, health.start_period, health.start_interval}) {
    if (time.count() < 0 || time > longest)
      return wrong_option("health", "a duration is at most 1 hour");
  }
  if (health.interval.count() == 0) health.interval = seconds{30};
  if (health.timeout.count() == 0) health.timeout = seconds{30};
  if (health.start_interval.count() == 0) health.start_interval = seconds{5};
  const auto retries =
      static_cast<int>(std::min(health.retries == 0 ? 3 : health.retries, retries_max));
  options.start_timeout += std::min(health.start_period + retries * health.interval, longest);
  options.recovery_timeout += health.start_period;
  return absl::OkStatus();
}

}  // namespace

absl::Status complete_lifecycle(role_settings& role) {
  constexpr std::size_t open_files_max = 1U << 20U;
  testing::command_options& options = role.options;
  for (const auto& [other, condition] : options.depends_on) {
    if (condition != "started" && condition != "ready" && condition != "completed")
      return wrong_option("depends_on", R"(a condition is "started", "ready" or "completed")");
  }
  options.open_files = std::min(options.open_files, open_files_max);
  absl::Status all = read_restart(options.restart, role.restart);
  all.Update(read_signal(options.stop_signal, role.stop_signal));
  all.Update(complete_health(options));
  return all;
}

}  // namespace atomix::guest
