// SPDX-License-Identifier: Apache-2.0
#include "actors/base/refusal.hpp"

#include "net/frame.hpp"
#include "net/wire.pb.h"

namespace atomix::actors {

std::string refusal_frame(const absl::Status& why, refusal_kind kind) {
  wire::Refusal refusal;
  refusal.set_is_from_member(kind == refusal_kind::from_member);
  refusal.set_removed(kind == refusal_kind::removed);
  refusal.set_is_copy(kind == refusal_kind::copy);
  refusal.set_is_second_restore(kind == refusal_kind::second_restore);
  refusal.set_code(static_cast<std::uint32_t>(why.code()));
  refusal.set_message(std::string(why.message()));
  std::string bytes;
  net::append_message_frame(bytes, net::frame_type::refusal, refusal);
  return bytes;
}

absl::Status status_from_wire(std::uint32_t code, const std::string& text) {
  constexpr auto last = static_cast<std::uint32_t>(absl::StatusCode::kUnauthenticated);
  return absl::Status{
      code == 0 || code > last ? absl::StatusCode::kUnknown : static_cast<absl::StatusCode>(code),
      text};
}

}  // namespace atomix::actors
