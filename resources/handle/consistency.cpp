// SPDX-License-Identifier: Apache-2.0
#include "resources/handle/consistency.hpp"

#include "resources/machine/failed_commands.hpp"

#include "raft/base/check.hpp"

#include <absl/strings/cord.h>
#include <absl/strings/string_view.h>

namespace atomix {
namespace {

constexpr absl::string_view room_mark = "atomix/too-many-at-once";

}  // namespace

certainty certainty_of(const absl::Status& status) {
  if (status.ok()) return certainty::done;
  return status.GetPayload(unknown_outcome_payload).has_value() ? certainty::unknown
                                                                : certainty::not_done;
}

absl::Status unknown_outcome(absl::Status status) {
  ATOMIX_CHECK(!status.ok(), "only a failure can have an unknown outcome");
  status.SetPayload(unknown_outcome_payload, absl::Cord());
  return status;
}

absl::Status error_of_reply(absl::StatusCode code, const std::string& text) {
  const absl::Status error{code, text};
  return resources::may_have_changed(code, text) ? unknown_outcome(error) : error;
}

absl::Status too_many_at_once(absl::Status status) {
  status.SetPayload(room_mark, absl::Cord());
  return status;
}

bool is_too_many_at_once(const absl::Status& status) {
  return status.GetPayload(room_mark).has_value();
}

}  // namespace atomix
