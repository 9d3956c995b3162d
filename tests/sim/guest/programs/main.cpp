// SPDX-License-Identifier: Apache-2.0
// Runs the part that its argument names, in the working directory.
#include <map>

#include "tests/sim/guest/programs/show.hpp"

int main(int argc, char** argv) {
  using namespace guest_program;  // NOLINT(google-build-using-namespace)
  const std::map<std::string, void (*)()> parts{
      {"files", use_files},
      {"names", use_names},
      {"locks", use_locks},
      {"mappings", use_mappings},
      {"memory-rules", use_memory_rules},
      {"asynchronous-io", use_asynchronous_io},
      {"terminal-modes", use_terminal_modes},
      {"system-facts", use_system_facts},
      {"processes", use_processes},
      {"signals", use_signals},
      {"threads", use_threads},
      {"pipes", use_pipes},
      {"polls", use_polls},
      {"timers", use_timers},
      {"tcp", use_tcp},
      {"udp", use_udp},
      {"ipv6", use_ipv6},
      {"unix", use_unix_sockets},
      {"named-pipes", use_named_pipes},
      {"terminals", use_terminals},
      {"memory-files", use_memory_files},
      {"process-files", use_process_files},
      {"closed-ports", use_closed_ports},
      {"lock-cycles", use_lock_cycles},
      {"keep-state", keep_state}};
  std::setvbuf(stdout, nullptr, _IOLBF, 0);
  if (argc != 2) return 2;
  if (!parts.contains(argv[1])) return misbehave(argv[1]) ? 0 : 2;
  parts.at(argv[1])();
}
