// SPDX-License-Identifier: Apache-2.0
/// \file What the servers of an audit have committed: the truth behind their answers.
#pragma once

#include "actors/base/parse.hpp"
#include "actors/rules/core_observer.hpp"

#include "resources/session.pb.h"

#include "raft/core/configuration.hpp"

#include <set>

namespace atomix::sim {

class commit_record : public actors::core_observer {
 public:
  [[nodiscard]] index_t index() const { return index_; }
  [[nodiscard]] const raft::configuration& members() const { return members_; }
  /// Whether an entry has ended the session at once.
  [[nodiscard]] bool has_closed(session_id session) const { return closed_.contains(session); }
  /// Whether an entry has left the session to expire.
  [[nodiscard]] bool has_marked(session_id session) const { return marked_.contains(session); }

  void stepped(const raft::core&, const raft::input&, const raft::effects& out) override {
    for (const raft::entry& e : out.committed)
      if (e.id.index > index_) add(e);
  }
  void applied(node_id, const actors::applied_state&) override {}

 private:
  void add(const raft::entry& e) {
    index_ = e.id.index;
    if (e.kind == raft::entry_kind::configuration)
      members_ = raft::decode_configuration(e.data.view()).value_or(raft::configuration{});
    if (e.kind != raft::entry_kind::command) return;
    const auto body = actors::parse<log::Entry>(e.data.view());
    if (!body || !body->has_close_session()) return;
    const log::CloseSession& end = body->close_session();
    (end.let_expire() ? marked_ : closed_).insert(session_id{end.session()});
  }

  index_t index_;
  raft::configuration members_;
  std::set<session_id> closed_;
  std::set<session_id> marked_;
};

}  // namespace atomix::sim
