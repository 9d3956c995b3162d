// SPDX-License-Identifier: Apache-2.0
/// \file Scripts with known outcomes, for what random calls and faults do not reach: mistakes of
/// users and operators, and reports about a cluster. Each runs on servers of its own.
#pragma once

#include "sim/operator/context/operator_context.hpp"

namespace atomix::sim {

class drill_cluster;

/// Runs the drill that the cluster's options name, if any. The replicas and clients of the run are
/// suspended for good. Lets the world run.
void run_scripted_drill(operator_context& context);

// One file each.
void run_handle_drill(operator_context& context, prng chance);
void run_wrong_call_drill(operator_context& context, prng chance);
void run_request_drill(operator_context& context, prng chance);
void run_backup_drill(operator_context& context, prng chance);
void run_start_drill(operator_context& context, prng chance);
void run_machine_drill(operator_context& context, prng chance);
void run_join_drill(operator_context& context, prng chance);
void run_status_drill(operator_context& context, prng chance);
void run_upgrade_drill(operator_context& context, prng chance);
void run_difference_drill(operator_context& context, prng chance);
void run_callback_drill(operator_context& context, prng chance);
void run_kinds_drill(operator_context& context, prng chance);
void run_reads_drill(operator_context& context, prng chance);
/// A share of the runs of `run_request_drill`.
void run_peer_drill(operator_context& context, prng chance);
// Parts of the drills of handles, machines, status, backups, upgrades and differences.
void run_messaging_drill(operator_context& context);
void run_embedding_drill(operator_context& context);
void run_greedy_drill(operator_context& context, prng chance);
void run_space_drill(operator_context& context, prng chance);
void run_migration_drill(operator_context& context);
void run_copied_state_drill(operator_context& context);
// Parts of `run_callback_drill`.
void run_worker_drill(drill_cluster& cluster);
void run_waiting_drill(drill_cluster& cluster);
void run_expiry_drill(drill_cluster& cluster);
void run_delivery_drill(operator_context& context);

}  // namespace atomix::sim
