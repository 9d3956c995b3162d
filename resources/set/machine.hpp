// SPDX-License-Identifier: Apache-2.0
/// \file The machine behind `atomix::set`: byte strings, ordered, each with or without a time to
/// live.
#pragma once

#include "resources/machine/expiring_keys.hpp"
#include "resources/machine/listeners.hpp"
#include "resources/machine/machine.hpp"
#include "resources/set/set.pb.h"
#include "resources/state/large_map.hpp"

#include <string>
#include <string_view>
#include <tuple>

namespace atomix::resources::set {

class machine {
 public:
  static constexpr std::string_view type_name = "set";
  static constexpr bool events_only_inform = true;
  using commands = op_list<proto::Add, proto::Remove, proto::Clear, proto::Listen, proto::Unlisten>;
  using read_commands = op_list<proto::Listen, proto::Unlisten>;
  using freeing_commands = op_list<proto::Remove, proto::Clear>;
  using undo = op_list<proto::Unlisten>;
  using queries = op_list<proto::Contains, proto::GetSize, proto::Scan>;
  using events = op_list<proto::Added, proto::Removed, proto::Cleared>;

  void apply(commit_context& c, const proto::Add& op);
  void apply(commit_context& c, const proto::Remove& op);
  void apply(commit_context& c, const proto::Clear& op);
  void apply(commit_context& c, const proto::Listen& op) { listeners_.apply(c, op); }
  void apply(commit_context& c, const proto::Unlisten& op) { listeners_.apply(c, op); }
  void query(query_context& c, const proto::Contains& op) const;
  void query(query_context& c, const proto::GetSize& op) const;
  void query(query_context& c, const proto::Scan& op) const;
  void on_session_closed(commit_context& /*c*/, session_id session) { listeners_.drop(session); }
  void on_deleted(commit_context& c);
  void on_timer(commit_context& c, timer_key key);
  [[nodiscard]] std::optional<summary_view> summary() const {
    return summary_view{.figures = {{"elements", elements_.size()}}};
  }
  auto state() { return std::tie(elements_, expiring_, listeners_); }

 private:
  large_map<std::string, timer_key> elements_;  // each with its timer; 0: no time to live
  expiring_keys expiring_;
  typed_listeners<events, proto::Listen, proto::Unlisten> listeners_;
};

}  // namespace atomix::resources::set
