// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/refused_command.hpp"

#include "resources/session.pb.h"

namespace atomix::actors {
namespace {

constexpr std::string_view refusal_mark = "[refused: ";
constexpr std::string_view before_reason = "unknown resource type '[refused: ";
constexpr std::string_view full_disks = "the disks are full";
constexpr std::string_view above_quota = "above the quota";

// Returns the reason in the error of a refused command; empty for other errors.
std::string_view reason_in(std::string_view error) {
  const std::size_t end = error.starts_with(before_reason) ? error.rfind(']') : std::string::npos;
  if (end == std::string::npos) return {};
  return error.substr(before_reason.size(), end - before_reason.size());
}

}  // namespace

void refuse_command(log::Command& command, const std::string& reason) {
  command.set_type(std::string(refusal_mark) + reason + "]");
  command.set_resource(command.type());
}

void refuse_command(log::Command& command, lack_of_space what) {
  refuse_command(command, std::string{what == lack_of_space::on_disks ? full_disks : above_quota});
  command.set_resource("-");
  command.clear_operation();
}

std::string explain(lack_of_space what) {
  return what == lack_of_space::on_disks
             ? "the cluster takes no more data: the disks of a majority of its members could not "
               "hold the next snapshot. Delete data, or make room on the disks"
             : "the cluster takes no more data: its state would exceed the quota. Delete data or "
               "resources, or raise the quota with: atomix quota set";
}

bool is_refused_type(std::string_view type) {
  // Versions before 0.3.0 wrote the second form.
  return type.starts_with(refusal_mark)
         || type.ends_with(", which can be used once all members run the present version");
}

std::string plain_error(std::string error) {
  const std::string_view reason = reason_in(error);
  if (reason == full_disks) return explain(lack_of_space::on_disks);
  if (reason == above_quota) return explain(lack_of_space::in_quota);
  if (reason.empty()) return error;
  return std::string{reason};
}

absl::StatusCode plain_code(absl::StatusCode code, std::string_view error) {
  const std::string_view reason = reason_in(error);
  return reason == full_disks || reason == above_quota ? absl::StatusCode::kResourceExhausted
                                                       : code;
}

}  // namespace atomix::actors
