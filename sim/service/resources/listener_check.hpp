// SPDX-License-Identifier: Apache-2.0
/// \file The check of one subscription: its listener gets exactly the events of the session that it
/// asked for, decoded, in order, and none after its end. It learns of each gap by `on_missed`,
/// and of a deletion by `on_deleted`.
#pragma once

#include "sim/service/resources/call_generator.hpp"
#include "sim/service/resources/call_monitor.hpp"

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace atomix::sim {

/// Requires: owned by a shared pointer; `expect`, the subscription and `watch` are called in this
///           order.
class listener_check : public std::enable_shared_from_this<listener_check> {
 public:
  /// What the listener must get for an event of the session, as text. Empty: nothing.
  using meaning = std::function<std::string(const any_message&)>;
  using meanings = std::function<std::deque<std::string>(const any_message&)>;

  listener_check(calling_client& by, bool reads) : by_(by), reads_(reads) {}

  void expect(const std::shared_ptr<call_monitor>& monitor, meaning of_event);
  /// Like `expect`, for events that each stand for several.
  void expect_several(const std::shared_ptr<call_monitor>& monitor, meanings of_event);
  void watch(const subscription& made);
  /// The client waits for `ready` of the subscription.
  void wait_until_ready() const;
  /// Checks an event that the listener got. Returns whether it reads the resource now; such a read
  /// must include the change.
  [[nodiscard]] bool hear(index_t at, const std::string& text, const absl::Status& status = {});
  /// Call this when the subscription was cancelled.
  void end();

 private:
  void on_notice(index_t at);
  void check_delivered();
  void report_listener(const std::string& sentence) const;

  calling_client& by_;
  bool reads_;
  std::shared_ptr<call_monitor> monitor_;
  listening events_;
  listening notices_;
  listening states_;
  std::uint64_t listener_ = 0;
  std::optional<future<void>> ready_;
  index_t due_at_;
  std::deque<std::string> due_;
  bool is_deletion_due_ = false;
  index_t last_;
  bool has_gap_ = false;      // there is a gap that `on_missed` has not reported yet
  std::uint64_t delays_ = 0;  // the delays of its registration that `on_missed` has reported
  bool has_ended_ = false;
};

}  // namespace atomix::sim
