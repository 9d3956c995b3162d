// SPDX-License-Identifier: Apache-2.0
/// \file The machine behind `atomix::election`: candidates in the order in which they came; the
/// first of them leads.
///
/// Invariant: there is a leader while there are candidates (except between a session's closing and
/// `settle`).
#pragma once

#include "resources/election/election.pb.h"
#include "resources/machine/listeners.hpp"
#include "resources/machine/machine.hpp"
#include "resources/machine/temporary.hpp"
#include "resources/machine/versions.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <tuple>

namespace atomix::resources::election {

class machine {
 public:
  static constexpr std::string_view type_name = "election";
  using commands = op_list<proto::Run, proto::Resign, proto::Listen, proto::Unlisten, proto::Prune>;
  static constexpr type_version version = 1;
  using added = op_list<added_in<1, proto::Prune>>;
  using read_commands = op_list<proto::Listen, proto::Unlisten, proto::Resign>;
  using undo = op_list<proto::Resign, proto::Unlisten, proto::Prune>;
  using queries = op_list<proto::GetLeader, proto::IsLeader, proto::GetCandidates>;
  using events = op_list<proto::Elected, proto::LeaderChanged, proto::Resigned, proto::Deleted>;

  void apply(commit_context& c, const proto::Run& op);
  void apply(commit_context& c, const proto::Resign& op);
  void apply(commit_context& c, const proto::Listen& op);
  void apply(commit_context& c, const proto::Unlisten& op) { listeners_.apply(c, op); }
  void apply(commit_context& c, const proto::Prune& op);
  void query(query_context& c, const proto::GetLeader& op) const;
  void query(query_context& c, const proto::IsLeader& op) const;
  void query(query_context& c, const proto::GetCandidates& op) const;
  [[nodiscard]] std::optional<holder_view> holder() const;
  [[nodiscard]] bool has_grants() const { return !candidates_.empty(); }
  void on_session_closed(commit_context& c, session_id session);
  void on_revoked(commit_context& c, session_id session);
  void settle(commit_context& c);
  void on_deleted(commit_context& c);
  void on_timer(commit_context& c, timer_key key);
  [[nodiscard]] bool holds_nothing() const { return candidates_.empty() && listeners_.empty(); }
  [[nodiscard]] bool is_temporary() const { return is_temporary_; }
  [[nodiscard]] static bool asks_for_removal(std::string_view operation);
  auto state() {
    return fields(leading_, epoch_, last_epoch_, candidates_, listeners_, since<1>(is_temporary_));
  }
  void on_loaded();

 private:
  struct candidate {
    session_id session;
    std::string text;
    std::uint64_t handle = 0;
    auto state() { return std::tie(session, text, handle); }
  };

  [[nodiscard]] proto::Leader leader() const;
  void tell_listeners(commit_context& c) const;
  void leave(session_id session);
  void lead(const commit_context& c, index_t candidacy);
  void pass_on(commit_context& c);

  std::map<index_t, candidate> candidates_;    // by candidacy index, which is the order of arrival
  std::map<session_id, index_t> candidacies_;  // the candidacy of each session
  index_t leading_;                            // the leader's candidacy, or none
  index_t epoch_;                              // the leader's epoch
  index_t last_epoch_;                         // the epoch of the most recent leader
  typed_listeners<events, proto::Listen, proto::Unlisten> listeners_;
  bool is_temporary_ = false;
};

}  // namespace atomix::resources::election
