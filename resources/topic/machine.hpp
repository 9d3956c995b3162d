// SPDX-License-Identifier: Apache-2.0
/// \file The machine behind `atomix::topic`: it keeps no messages, only the sessions that listen.
/// The sessions keep what their clients have not received yet.
#pragma once

#include "resources/machine/listeners.hpp"
#include "resources/machine/machine.hpp"
#include "resources/topic/topic.pb.h"

#include <string_view>
#include <tuple>

namespace atomix::resources::topic {

class machine {
 public:
  static constexpr std::string_view type_name = "topic";
  using commands = op_list<proto::Publish, proto::Listen, proto::Unlisten>;
  using read_commands = op_list<proto::Listen, proto::Unlisten>;
  using undo = op_list<proto::Unlisten>;
  using queries = op_list<proto::GetSubscribers>;
  using events = op_list<proto::Message>;

  void apply(commit_context& c, const proto::Publish& op);
  void apply(commit_context& c, const proto::Listen& op) { listeners_.apply(c, op); }
  void apply(commit_context& c, const proto::Unlisten& op) { listeners_.apply(c, op); }
  void query(query_context& c, const proto::GetSubscribers& op) const;
  void on_session_closed(commit_context& /*c*/, session_id session) { listeners_.drop(session); }
  void on_timer(commit_context& /*c*/, timer_key /*key*/) {}
  auto state() { return std::tie(listeners_); }

 private:
  [[nodiscard]] proto::Subscribers subscribers() const;

  typed_listeners<events, proto::Listen, proto::Unlisten> listeners_;
};

}  // namespace atomix::resources::topic
