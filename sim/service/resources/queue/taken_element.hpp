// SPDX-License-Identifier: Apache-2.0
/// \file Follows the element that one client has removed from a queue. A caller must read it, or it
/// must go back to its place. A close is no excuse.
#pragma once

#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/resources/call_generator.hpp"
#include "sim/service/resources/call_text.hpp"
#include "sim/service/resources/edn_values.hpp"

#include "resources/queue/machine.hpp"

#include <optional>
#include <string>

namespace atomix::sim {

/// Requires: the client asks for an element only when its last one is read or back.
class taken_element {
 public:
  explicit taken_element(calling_client& by) : by_(by) {}

  void on_reply(std::string_view command, const absl::StatusOr<outcome>& reply) {
    using commands = resources::queue::machine::commands;
    if (reply.ok()
        && resources::is_encoded_as<commands, resources::queue::proto::Accept>(command)) {
      const auto accepted = parsed<accepted_element>(reply->result);
      if (accepted.has_value()) expect_none();
      if (accepted.has_value()) unread_ = accepted;
    }
    const auto back = resources::decode_op_as<commands, resources::queue::proto::GiveBack>(command);
    if (!back || !unread_) return;
    if (back->value() != unread_->value() || back->place() != unread_->place())
      by_.report("elements keep their places", as_text(*unread_) + " goes to " + as_text(*back));
    // The session has taken the command, and has ended before it was answered.
    const bool is_cut_short = absl::IsAborted(reply.status());
    if (!reply.ok() && !is_cut_short) return;
    count_case(conditional::given_up_removal, is_cut_short);
    unread_.reset();
  }
  void on_read() { unread_.reset(); }

  void on_close_begun() { close_began_ = by_.present_time(); }
  /// An outage excuses the loss: one that ends the session, or that outlasts the close.
  void on_session_ended(bool has_expired) {
    const auto began = std::exchange(close_began_, std::nullopt);
    const bool is_outage = has_expired || (began && by_.present_time() > *began + longest_close);
    if (is_outage && std::exchange(unread_, std::nullopt))
      count_exempt(conditional::given_up_removal);
  }

  [[nodiscard]] bool is_unread() const { return unread_.has_value(); }
  void expect_none() {
    if (const auto lost = std::exchange(unread_, std::nullopt))
      by_.report("elements are kept", as_text(lost->value()) + " was neither read nor put back");
  }

 private:
  using accepted_element = resources::queue::proto::Accepted;
  /// A close waits for a second, by a clock that may be fast.
  static constexpr sim_duration longest_close = 900 * millisecond;

  calling_client& by_;
  std::optional<accepted_element> unread_;
  std::optional<sim_time> close_began_;
};

}  // namespace atomix::sim
