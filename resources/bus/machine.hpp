// SPDX-License-Identifier: Apache-2.0
/// \file The machine behind `atomix::bus`: the consumers of each topic, and where they are.
#pragma once

#include "resources/bus/bus.pb.h"
#include "resources/machine/listeners.hpp"
#include "resources/machine/machine.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <tuple>

namespace atomix::resources::bus {

class machine {
 public:
  static constexpr std::string_view type_name = "bus";
  using commands = op_list<proto::Consume, proto::StopConsuming, proto::Listen, proto::Unlisten>;
  using read_commands = op_list<proto::Listen, proto::Unlisten, proto::StopConsuming>;
  using undo = op_list<proto::StopConsuming, proto::Unlisten>;
  using queries = op_list<proto::GetConsumers>;
  using events = op_list<proto::Changed, proto::Dismissed>;
  static constexpr std::size_t consumers_max = 10'000;
  static constexpr std::size_t topic_bytes_max = 1024;
  static constexpr std::size_t address_bytes_max = 512;

  void apply(commit_context& c, const proto::Consume& op);
  void apply(commit_context& c, const proto::StopConsuming& op);
  void apply(commit_context& c, const proto::Listen& op) { listeners_.apply(c, op); }
  void apply(commit_context& c, const proto::Unlisten& op) { listeners_.apply(c, op); }
  void query(query_context& c, const proto::GetConsumers& op) const;
  void on_session_closed(commit_context& c, session_id session);
  void on_revoked(commit_context& /*c*/, session_id session) { closed_.insert(session); }
  void settle(commit_context& c);
  void on_deleted(commit_context& c);
  void on_timer(commit_context& /*c*/, timer_key /*key*/) {}
  [[nodiscard]] std::optional<summary_view> summary() const {
    return summary_view{.figures = {{"consumers", consumers_.size()}}};
  }
  auto state() { return std::tie(consumers_, listeners_); }

 private:
  struct consumer {
    session_id session;
    std::uint64_t listener = 0;
    std::string topic;
    std::string address;
    auto state() { return std::tie(session, listener, topic, address); }
  };

  std::map<index_t, consumer> consumers_;
  typed_listeners<events, proto::Listen, proto::Unlisten> listeners_;
  std::set<session_id> closed_;  // sessions closed at this entry, until `settle`
};

}  // namespace atomix::resources::bus
