// SPDX-License-Identifier: Apache-2.0
/// \file What `fault::detail`, a number below 64, means for each kind. Scenario files hold that
/// number, so these meanings never change.
#pragma once

#include "sim/world/disk/disk_worker.hpp"
#include "sim/world/hosts/fault_target.hpp"
#include "sim/world/plans/fault_plan.hpp"

namespace atomix::sim {

// clang-format off
// Links. A harm has a strength from 1 to 4.
constexpr std::uint32_t strength_of(const fault& f) { return f.detail % 4 + 1; }
constexpr sim_duration added_delay_of(const fault& f) { return f.detail * 4 * millisecond; }
constexpr sim_duration answer_delay_of(const fault& f) { return (300 + f.detail * 20) * millisecond; }
constexpr sim_duration handshake_time_of(const fault& f) { return (50 + f.detail * 25) * millisecond; }
constexpr std::uint64_t bytes_per_second_of(const fault& f) { return 500U << (f.detail % 8); }
constexpr std::uint64_t quarters_cut_by(const fault& f) { return 1 + f.detail % 3; }
constexpr bool cuts_both_ways(const fault& f) { return f.detail == 0; }
constexpr bool cuts_incoming(const fault& f) { return f.detail % 2 == 0; }
constexpr bool resets_connections(const fault& f) { return f.detail % 4 >= 2; }
// A quarter of the firewalls forget only some connections. Each bit stands for every fourth one.
constexpr std::uint64_t connections_kept_by(const fault& f) { return f.detail % 4 == 3 ? f.detail / 4 : 0; }

// The name server of guests is either silent, or answers SERVFAIL.
constexpr bool silences_name_server(const fault& f) { return f.detail % 2 == 0; }

// Processes. Half of the crashes wait for some steps of actors, or for a file call of a user's.
constexpr bool waits_to_crash(const fault& f) { return f.detail % 2 == 1 && f.kind != fault_kind::blackout; }
constexpr bool crashes_only_in_file_call(const fault& f) {
  return f.kind == fault_kind::struck || (f.file_work != 0 && !waits_to_crash(f));
}
constexpr std::uint64_t steps_before_crash(const fault& f) { return waits_to_crash(f) ? f.detail / 2 : 0; }
constexpr std::uint64_t calls_before_crash(const fault& f) {
  return f.kind == fault_kind::struck ? f.detail % 16 : f.detail / 2 % 4;
}
constexpr ending ending_at_point(const fault& f) { return f.detail % 2 == 0 ? ending::power_loss : ending::killed; }
constexpr bool stops_clock(const fault& f) { return f.detail % 2 == 1; }
constexpr bool pauses_before_answer(const fault& f) { return f.detail % 2 == 0; }
constexpr bool lasts_at_leader(const fault& f) { return f.lasting && f.detail % 2 == 1; }

// Clocks. A rate is in parts per million, and a step is between 5 ms and 41 s.
constexpr std::uint64_t clock_rate_of(const fault& f) { return 500'000 + f.detail * 23'000; }
constexpr clock_step clock_step_of(const fault& f) {
  if (f.aim == fault_aim::hosts && f.skew != 0) return {f.skew, f.detail % 2 == 1, true};
  const bool is_back = f.aim == fault_aim::hosts && f.detail >= 42;
  return {(5 * millisecond) << (f.detail % 14), is_back, is_back};
}

// Disks. Only the full disk of a replica has some room left.
constexpr std::uint64_t slowdown_of(const fault& f) { return 4 + f.detail * f.detail / 4; }
constexpr std::uint64_t room_left_by(const fault& f) {
  return f.aim == fault_aim::hosts || f.kind == fault_kind::process_full_disk ? 0 : f.detail * 64;
}
constexpr disk_stall stall_of(const fault& f, sim_time now) {
  return {static_cast<actors::disk_lane>((f.stall - 1) / 2), f.stall % 2 == 0, now + f.duration};
}
constexpr bool is_damage_temporary(const fault& f) { return f.kind == fault_kind::bad_sector && f.detail % 4 >= 2; }
constexpr bool fails_all_reads(const fault& f) { return f.detail % 8 == 0; }
// Not 0: one read in so many fails, so that a file can fail after a part or a check of it has passed.
constexpr std::uint64_t reads_per_error(const fault& f) { return f.detail < 32 || fails_all_reads(f) ? 0 : 8U << (f.detail % 4); }
constexpr bool damages_while_running(const fault& f) { return f.detail % 2 == 0; }

// The operator's faults have two or four variants, which the code of each kind names.
constexpr bool is_first_variant(const fault& f) { return f.detail % 2 == 0; }
constexpr bool is_rare_variant(const fault& f) { return f.detail % 4 == 0; }
constexpr bool is_severe_variant(const fault& f) { return f.detail % 4 >= 2; }
// clang-format on

}  // namespace atomix::sim
