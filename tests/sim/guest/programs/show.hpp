// SPDX-License-Identifier: Apache-2.0
// The programs print what system calls return. It must be the same on Linux and in a guest.
#pragma once

#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <functional>
#include <string>

namespace guest_program {

inline long show(const char* call, long result) {
  std::printf(
      "%s = %s\n", call, result == -1 ? strerrorname_np(errno) : std::to_string(result).c_str());
  return result;
}
#define SHOW(...) ::guest_program::show(#__VA_ARGS__, static_cast<long>(__VA_ARGS__))

inline void show_content(int descriptor) {
  std::string bytes(40, '\0');
  const long size = SHOW(pread(descriptor, bytes.data(), bytes.size(), 0));
  for (long i = 0; i < size; ++i)
    std::printf("%02x", bytes[static_cast<std::size_t>(i)]);
  std::puts(".");
}

inline pid_t start_child(const std::function<void()>& work) {
  const pid_t child = fork();
  if (child != 0) return child;
  work();
  _exit(0);
}

inline int status_of(pid_t child, int options = 0) {
  int status = -1;
  waitpid(child, &status, options);
  return status & ~0x80;  // a core file depends on the host
}

void use_files();
void use_names();
void use_locks();
void use_mappings();
void use_memory_rules();
void use_asynchronous_io();
void use_terminal_modes();
void use_system_facts();
void use_processes();
void use_signals();
void use_threads();
void use_pipes();
void use_polls();
void use_timers();
void use_tcp();
void use_udp();
void use_ipv6();
void use_unix_sockets();
void use_named_pipes();
void use_terminals();
void use_memory_files();
void use_process_files();
void use_closed_ports();
void use_lock_cycles();
[[noreturn]] void keep_state();
/// Prints what differs between versions and builds of Linux.
void ask_for_recent_features();
/// Prints the number in /data/count, and then counts there with these flags of `open` and
/// `pwritev2`.
void count_asynchronously(int file_flags, int write_flags);
/// What only a guest may do. Returns false for an unknown name.
bool misbehave(const std::string& name);

}  // namespace guest_program
