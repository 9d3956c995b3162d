// SPDX-License-Identifier: Apache-2.0
/// \file Consecutive log entries of one session.
#pragma once

#include "actors/rules/peer_hello.hpp"

#include "resources/counter/machine.hpp"
#include "resources/host/session_table.hpp"
#include "resources/session.pb.h"

#include "raft/core/configuration.hpp"
#include "raft/core/entry.hpp"

namespace atomix::actors {

class log_builder {
 public:
  static constexpr session_id session{1};

  /// Must be the first entry.
  [[nodiscard]] raft::entry opening() {
    log::Entry e;
    e.mutable_open_session()->set_timeout_ms(10'000);
    return entry_of(e);
  }
  [[nodiscard]] raft::entry entry_of(const log::Entry& e) {
    raft::entry made;
    made.id = {term_t{1}, index_t{++last_}};
    made.time = log_time{last_};
    made.data = shared_bytes{e.SerializeAsString()};
    return made;
  }
  template <class Machine = resources::counter::machine, class Operation>
  [[nodiscard]] raft::entry command(const Operation& operation, const std::string& name = "n") {
    log::Entry e;
    auto& c = *e.mutable_command();
    c.set_session(session.value());
    c.set_sequence(++sequence_);
    c.set_resource(name);
    c.set_type(std::string(Machine::type_name));
    c.set_operation(resources::encode_op<typename Machine::commands>(operation));
    return entry_of(e);
  }
  [[nodiscard]] raft::entry snapshots_on() {
    resources::session_limits limits;
    limits.events_max = 2;
    raft::configuration all_can;
    all_can.cluster = "c";
    all_can.features = {feature_snapshots};
    for (const char* type : {"atomix.barrier", "counter", "election", "group", "lock"})
      all_can.features.insert(feature_of_type(type));
    all_can.features.insert(feature_of_version("atomix.barrier", 1));
    all_can.limits = limits.by_name();
    raft::entry change = entry_of({});
    change.kind = raft::entry_kind::configuration;
    change.data = shared_bytes{raft::encode(all_can)};
    return change;
  }
  [[nodiscard]] raft::entry addition(const std::string& name = "n") {
    resources::counter::proto::Add add;
    add.set_delta(1);
    return command(add, name);
  }
  [[nodiscard]] raft::entry acknowledgement(std::uint64_t events) {
    log::Entry e;
    e.mutable_keep_alive()->set_session(session.value());
    e.mutable_keep_alive()->set_events_seen(events);
    return entry_of(e);
  }

 private:
  std::uint64_t last_ = 0;
  std::uint64_t sequence_ = 0;
};

}  // namespace atomix::actors
