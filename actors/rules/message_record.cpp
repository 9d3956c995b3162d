// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/message_record.hpp"

#include "actors/base/escaped_text.hpp"
#include "actors/rules/features.hpp"

#include "resources/host/machine_registry.hpp"

#include "raft/base/permanent_error.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <optional>

namespace atomix::actors {
namespace {

// The name of the message follows. This text is on disk.
std::string record_prefix(const std::string& type, const resources::listed_message& message) {
  return absl::StrCat(message.place, " of ", type, " is message ");
}

std::optional<std::string> recorded_name(const raft::configuration& c, const std::string& prefix) {
  const auto found = c.limits.lower_bound(prefix);
  if (found == c.limits.end() || !found->first.starts_with(prefix)) return std::nullopt;
  return found->first.substr(prefix.size());
}

bool is_known_as(const resources::listed_message& message, const std::string& name) {
  return message.name == name || std::ranges::contains(message.former_names, name);
}

}  // namespace

message_record::message_record(const resources::machine_registry& machines) {
  const resources::machine_registry built_in = resources::builtin_machines();
  for (const std::string& type : machines.type_names())
    if (!built_in.knows(type)) by_type_[type] = machines.make(type)->messages();
}

void message_record::write_to(raft::configuration& c) const {
  for (const auto& [type, messages] : by_type_) {
    for (const resources::listed_message& message : messages) {
      const std::string prefix = record_prefix(type, message);
      if (c.features.contains(feature_of_version(type, message.since)) && !recorded_name(c, prefix))
        c.limits[prefix + message.name] = 1;
    }
  }
}

absl::Status message_record::check(const raft::configuration& c) const {
  for (const auto& [type, messages] : by_type_) {
    for (const resources::listed_message& message : messages) {
      const auto recorded = recorded_name(c, record_prefix(type, message));
      if (!recorded || is_known_as(message, *recorded)) continue;
      const std::string why = absl::Substitute(
          "$0 of the type $1 is $2 in this program, but $3 in the cluster, so the log would get "
          "another meaning. Restore the order of the list, and add messages only at its end. If "
          "the message was renamed, let the machine's former_names() return the old name",
          message.place,
          in_quotes(type),
          message.name,
          escaped(*recorded));
      return permanent(absl::FailedPreconditionError(why));
    }
  }
  return absl::OkStatus();
}

}  // namespace atomix::actors
