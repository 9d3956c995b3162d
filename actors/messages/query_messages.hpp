// SPDX-License-Identifier: Apache-2.0
/// \file Queries on their way from the gateway to the applier, and their answers.
#pragma once

#include "net/transport.hpp"
#include "resources/host/machine_host.hpp"

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace atomix::actors {

struct query_order {
  net::connection_id connection;
  std::uint64_t id = 0;
  session_id session;
  std::uint64_t after_sequence = 0;
  index_t seen;
  std::string name;
  std::string type;
  std::string operation;
  /// These two are for `until_events_are_handled`. For `own_after` see `log::Query`; `awaited` has
  /// the last event of each session that the query waits for.
  index_t own_after;
  std::optional<std::map<session_id, std::uint64_t>> awaited;
  /// For the list of resources: which of them the client may see. Null: all.
  std::function<bool(const std::string& name)> is_visible = nullptr;
  std::optional<std::string> reader = {};  ///< the principal of a query `at_member`
  /// The query must not be answered after this time.
  std::optional<std::uint64_t> lease_end_ms = {};
  std::string caller = {};                        ///< see `log::Query`
  std::uint64_t wait = 0;                         ///< its ticket, once it was parked
  std::optional<std::uint64_t> first_touch = {};  ///< see `query_context`
  bool is_atomic = false;
  std::optional<log_time> current_from = {};  ///< see `read_granted`
  bool awaits_time = false;  ///< it has read a time before `current_from`, and is asked again
};
struct query_orders {
  index_t at_least;
  std::vector<query_order> queries;
};
/// From the applier's own timer: the next slice of queries may begin.
struct queries_due {};
/// The applier's timer: parked queries have timed out.
struct waits_due {
  std::uint64_t alarm = 0;
};
struct query_answer {
  net::connection_id connection;
  std::uint64_t id = 0;
  index_t index;
  resources::query_result result;
  std::uint64_t last_event = 0;  ///< this and `is_declined` are as in `wire::QueryReply`
  bool is_declined = false;
  bool lacks_labels = false;  ///< the result is a `log::Catalog` with holders
};
struct query_answers {
  std::vector<query_answer> answers;
};

/// The result of a query that ran on the machine thread.
struct query_done {
  query_order query;
  query_answer answer;
};

}  // namespace atomix::actors
