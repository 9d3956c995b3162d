// SPDX-License-Identifier: Apache-2.0
/// \file How the applier answers queries between runs, and reports what machines throw.
#pragma once

#include "actors/applier/applier.hpp"

#include <vector>

namespace atomix::actors {

void add_queries(applier_self self, query_orders orders);
void forget_queries(applier_state& s);
void forget_queries(applier_state& s, net::connection_id connection);
/// See `direct_reads`.
void offer_direct_reads(applier_self self);

/// Answers the queries that are ready, for one time slice. If the machines have their own thread,
/// it starts one query there, and the applier is busy until `finish_query`.
void answer_queries(applier_self self);
void finish_query(applier_self self, query_done done);
void report_failures(applier_state& s, const std::vector<resources::machine_failure>& failures);

}  // namespace atomix::actors
