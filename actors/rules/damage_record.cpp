// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/damage_record.hpp"

#include <absl/strings/str_cat.h>

#include <utility>

namespace atomix::actors {

void damage_record::found(const log_sink& log, const std::string& cause, const std::string& plan) {
  ++counts_.found;
  counts_.cause = cause;
  counts_.action = plan;
  counts_.may_pass = false;
  log(severity::error, absl::StrCat("a file is damaged: ", cause, " ", plan));
}

void damage_record::found_again(
    const log_sink& log, const std::string& cause, const std::string& plan) {
  if (is_repairing()) --counts_.found;
  found(log, cause, plan);
}

void damage_record::change_plan(const log_sink& log, const std::string& plan) {
  counts_.may_pass = false;
  if (std::exchange(counts_.action, plan) != plan) log(severity::warning, plan);
}

void damage_record::repaired(const log_sink& log, const std::string& how) {
  if (!is_repairing()) return;
  ++counts_.mended;
  counts_.may_pass = false;
  if (!is_repairing()) counts_.action = how;
  log(severity::warning, absl::StrCat("the damage is mended. ", how, " Check this member's disk."));
}

void damage_record::repaired_all(const log_sink& log, const std::string& how) {
  if (!is_repairing()) return;
  counts_.mended = counts_.found - 1;
  repaired(log, how);
}

damage_status damage_record::status(time_point now) const {
  damage_status all = counts_;
  if (scrubbed_) {
    all.scrubbed_ms_ago =
        static_cast<std::uint64_t>((now - *scrubbed_) / std::chrono::milliseconds{1});
  }
  return all;
}

}  // namespace atomix::actors
