// SPDX-License-Identifier: Apache-2.0
/// \file The machine behind `atomix::topic`: it keeps no messages, only the sessions that listen.
/// The sessions keep what their clients have not received yet.
#pragma once

#include "resources/machine/listeners.hpp"
#include "resources/machine/machine.hpp"
#include "resources/machine/temporary.hpp"
#include "resources/machine/versions.hpp"
#include "resources/topic/topic.pb.h"

#include <string_view>
#include <tuple>

namespace atomix::resources::topic {

class machine {
 public:
  static constexpr std::string_view type_name = "topic";
  static constexpr bool events_only_inform = true;
  using commands = op_list<proto::Publish, proto::Listen, proto::Unlisten, proto::Prune>;
  static constexpr type_version version = 1;
  using added = op_list<added_in<1, proto::Prune>>;
  using read_commands = op_list<proto::Listen, proto::Unlisten>;
  using undo = op_list<proto::Unlisten, proto::Prune>;
  using queries = op_list<proto::GetSubscribers>;
  using events = op_list<proto::Message>;

  void apply(commit_context& c, const proto::Publish& op);
  void apply(commit_context& c, const proto::Listen& op);
  void apply(commit_context& c, const proto::Unlisten& op) { listeners_.apply(c, op); }
  void apply(commit_context& c, const proto::Prune& op);
  void query(query_context& c, const proto::GetSubscribers& op) const;
  void on_session_closed(commit_context& /*c*/, session_id session) { listeners_.drop(session); }
  void on_timer(commit_context& /*c*/, timer_key /*key*/) {}
  [[nodiscard]] bool holds_nothing() const { return listeners_.empty(); }
  [[nodiscard]] bool is_temporary() const { return is_temporary_; }
  [[nodiscard]] static bool asks_for_removal(std::string_view operation);
  [[nodiscard]] std::optional<summary_view> summary() const {
    if (listeners_.empty()) return std::nullopt;
    return summary_view{.figures = {{"subscribers", listeners_.sessions()}}};
  }
  auto state() { return fields(listeners_, since<1>(is_temporary_)); }

 private:
  [[nodiscard]] proto::Subscribers subscribers() const;

  typed_listeners<events, proto::Listen, proto::Unlisten> listeners_;
  bool is_temporary_ = false;
};

}  // namespace atomix::resources::topic
