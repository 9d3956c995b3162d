// SPDX-License-Identifier: Apache-2.0
/// \file The machine behind `atomix::queue`: elements in the order of their positions in the log,
/// and requests that wait for one.
///
/// Since version 1 a request is only told that an element is ready, and its client accepts it with
/// another command. So a client that has died or given up takes nothing with it.
///
/// Invariant: while a request waits, there are no more elements than requests that are ready
/// (except between a session's closing and `settle`).
#pragma once

#include "resources/machine/backlog_limit.hpp"
#include "resources/machine/listeners.hpp"
#include "resources/machine/machine.hpp"
#include "resources/machine/versions.hpp"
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
      proto::Unlisten,
      proto::Accept,
      proto::Withdraw,
      proto::GiveBack>;
  static constexpr type_version version = 1;
  using added = op_list<added_in<1, proto::Accept, proto::Withdraw, proto::GiveBack>>;
  using read_commands = op_list<proto::Listen, proto::Unlisten, proto::Withdraw>;
  using freeing_commands =
      op_list<proto::Poll, proto::Take, proto::Remove, proto::Clear, proto::GiveBack>;
  using undo = op_list<proto::Unlisten, proto::Accept, proto::Withdraw>;
  using queries = op_list<proto::GetFirst, proto::Contains, proto::GetSize, proto::Scan>;
  using events = op_list<
      proto::Added,
      proto::Removed,
      proto::Cleared,
      proto::Given,
      proto::TimedOut,
      proto::Deleted,
      proto::Ready>;
  static constexpr std::size_t requests_max = 100'000;  ///< waiting requests

  void apply(commit_context& c, const proto::Offer& op);
  void apply(commit_context& c, const proto::Poll& op);
  void apply(commit_context& c, const proto::Take& op);
  void apply(commit_context& c, const proto::Remove& op);
  void apply(commit_context& c, const proto::Clear& op);
  void apply(commit_context& c, const proto::Configure& op);
  void apply(commit_context& c, const proto::Listen& op) { listeners_.apply(c, op); }
  void apply(commit_context& c, const proto::Unlisten& op) { listeners_.apply(c, op); }
  void apply(commit_context& c, const proto::Accept& op);
  void apply(commit_context& c, const proto::Withdraw& op);
  void apply(commit_context& c, const proto::GiveBack& op);
  void query(query_context& c, const proto::GetFirst& op) const;
  void query(query_context& c, const proto::Contains& op) const;
  void query(query_context& c, const proto::GetSize& op) const;
  void query(query_context& c, const proto::Scan& op) const;
  void on_session_closed(commit_context& c, session_id session);
  void on_revoked(commit_context& c, session_id session);
  void settle(commit_context& c) { serve(c); }
  void on_deleted(commit_context& c);
  void on_timer(commit_context& c, timer_key key);
  void on_loaded();
  [[nodiscard]] std::optional<summary_view> summary() const {
    return summary_view{
        .figures = {
            {"elements", elements_.size()},
            {"bytes", bytes_},
            {"waiting", waiting_.size() + ready_.size()}}};
  }
  auto state() {
    return fields(elements_, waiting_, elements_max_, listeners_, since<1>(ready_, accepting_));
  }

 private:
  using elements = large_map<index_t, std::string>;

  using requests = std::map<index_t, session_id>;  // in the order of arrival

  void add(commit_context& c, index_t place, const std::string& value);
  std::string take_out(commit_context& c, elements::iterator at);
  /// Offers each element that is not reserved yet to a waiting request.
  void serve(commit_context& c);
  void make_ready(commit_context& c, index_t request);
  void end_request(commit_context& c, index_t request);

  elements elements_;  // by place
  requests waiting_;
  requests ready_;
  // Waiting and ready requests that must accept; true: it has timed out.
  std::map<index_t, bool> accepting_;
  std::uint64_t elements_max_ = 0;  // as configured; 0: not configured yet
  typed_listeners<events, proto::Listen, proto::Unlisten> listeners_;
  std::size_t bytes_ = 0;  // the size of all elements; derived from `elements_`
};

}  // namespace atomix::resources::queue
