// SPDX-License-Identifier: Apache-2.0
/// \file The machine behind `atomix::counter`: one number.
#pragma once

#include "resources/counter/counter.pb.h"
#include "resources/machine/listeners.hpp"
#include "resources/machine/machine.hpp"
#include "resources/machine/versions.hpp"

#include <cstdint>
#include <string_view>
#include <tuple>

namespace atomix::resources::counter {

class machine {
 public:
  static constexpr std::string_view type_name = "counter";
  /// Version 1 refuses an addition whose sum does not fit.
  static constexpr type_version version = 1;
  static constexpr bool events_only_inform = true;
  using commands =
      op_list<proto::Set, proto::CompareAndSet, proto::Add, proto::Listen, proto::Unlisten>;
  using read_commands = op_list<proto::Listen, proto::Unlisten>;
  using undo = op_list<proto::Unlisten>;
  using queries = op_list<proto::Get>;
  using events = op_list<proto::Changed>;

  void apply(commit_context& c, const proto::Set& op);
  void apply(commit_context& c, const proto::CompareAndSet& op);
  void apply(commit_context& c, const proto::Add& op);
  void apply(commit_context& c, const proto::Listen& op) { listeners_.apply(c, op); }
  void apply(commit_context& c, const proto::Unlisten& op) { listeners_.apply(c, op); }
  void query(query_context& c, const proto::Get& op) const;
  void on_session_closed(commit_context& /*c*/, session_id session) { listeners_.drop(session); }
  void on_deleted(commit_context& c);
  void on_timer(commit_context& /*c*/, timer_key /*key*/) {}
  [[nodiscard]] std::optional<summary_view> summary() const {
    return summary_view{.figures = {{"listeners", listeners_.sessions()}}};
  }
  auto state() { return std::tie(value_, listeners_); }

 private:
  void move_to(commit_context& c, std::int64_t value);
  void write(commit_context& c, std::int64_t value);

  std::int64_t value_ = 0;
  typed_listeners<events, proto::Listen, proto::Unlisten> listeners_;
};

}  // namespace atomix::resources::counter
