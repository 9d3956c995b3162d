// SPDX-License-Identifier: Apache-2.0
/// \file The machine behind `atomix::queue`: elements in the order of their places in the log, and
/// requests that wait for one.
///
/// Invariant: while a request waits, there are no elements.
#pragma once

#include "resources/machine/backlog_limit.hpp"
#include "resources/machine/listeners.hpp"
#include "resources/machine/machine.hpp"
#include "resources/queue/queue.pb.h"
#include "resources/state/large_map.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <tuple>

namespace atomix::resources::queue {

class machine {
 public:
  static constexpr std::string_view type_name = "queue";
  using commands = op_list<
      proto::Offer,
      proto::Poll,
      proto::Take,
      proto::Remove,
      proto::Clear,
      proto::Configure,
      proto::Listen,
      proto::Unlisten>;
  using read_commands = op_list<proto::Listen, proto::Unlisten>;
  using undo = op_list<proto::Unlisten>;
  using queries = op_list<proto::GetFirst, proto::Contains, proto::GetSize, proto::Scan>;
  using events = op_list<
      proto::Added,
      proto::Removed,
      proto::Cleared,
      proto::Given,
      proto::TimedOut,
      proto::Deleted>;
  static constexpr std::size_t requests_max = 100'000;  ///< that wait

  void apply(commit_context& c, const proto::Offer& op);
  void apply(commit_context& c, const proto::Poll& op);
  void apply(commit_context& c, const proto::Take& op);
  void apply(commit_context& c, const proto::Remove& op);
  void apply(commit_context& c, const proto::Clear& op);
  void apply(commit_context& c, const proto::Configure& op);
  void apply(commit_context& c, const proto::Listen& op) { listeners_.apply(c, op); }
  void apply(commit_context& c, const proto::Unlisten& op) { listeners_.apply(c, op); }
  void query(query_context& c, const proto::GetFirst& op) const;
  void query(query_context& c, const proto::Contains& op) const;
  void query(query_context& c, const proto::GetSize& op) const;
  void query(query_context& c, const proto::Scan& op) const;
  void on_session_closed(commit_context& c, session_id session);
  void on_deleted(commit_context& c);
  void on_timer(commit_context& c, timer_key key);
  void on_loaded();
  auto state() { return std::tie(elements_, waiting_, elements_max_, listeners_); }

 private:
  using elements = large_map<index_t, std::string>;

  std::string take_out(commit_context& c, elements::iterator at);

  elements elements_;                      // by place
  std::map<index_t, session_id> waiting_;  // by request, in the order of asking
  std::uint64_t elements_max_ = 0;         // as configured; 0: not yet
  typed_listeners<events, proto::Listen, proto::Unlisten> listeners_;
  std::size_t bytes_ = 0;  // of the elements, from which it follows
};

}  // namespace atomix::resources::queue
