// SPDX-License-Identifier: Apache-2.0
/// \file One thread of a guest: a real child process under ptrace, which stands still unless
/// `resume` runs.
///
/// Threads are processes that share their memory. The real kernel knows none of a guest's
/// descriptors, signals or ids: a seccomp filter stops each system call that concerns more than
/// private memory, or whose result differs between versions of Linux.
#pragma once

#include "sim/guest/tracing/shared_pages.hpp"

#include <sys/types.h>
#include <sys/user.h>

#include <array>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <cstring>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::guest {

/// Up to this size, each version of Linux finds the same place for a mapping. Some align larger
/// ones for huge pages.
inline constexpr word small_mapping_bytes_max = (word{2} << 20U) - page_bytes;

/// A range of a guest's memory, as /proc/PID/maps has it.
struct region {
  address begin = 0;
  address end = 0;
  std::string rights;  ///< such as "r-xp"
  word offset = 0;
  std::string file_id;  ///< device and inode; empty without a file
  std::string path;
};

enum class stop_kind : std::uint8_t {
  call,       ///< it wants to make a system call
  fault,      ///< an instruction has failed: see `tracee::fault`
  busy_wait,  ///< it loops until another thread changes its memory
  spinning,   ///< it has used up its processor time
};

/// All functions may throw `tracing_error`. Use an object only on the thread that made it.
class tracee {
 public:
  /// Starts the program in the open file `program`, which stops before its first instruction.
  /// Throws the `call_error` of `execve`.
  [[nodiscard]] static std::unique_ptr<tracee> launch(
      int program,
      const std::vector<std::string>& arguments,
      const std::vector<std::string>& environment,
      shared_pages& pages);
  tracee(const tracee&) = delete;
  tracee& operator=(const tracee&) = delete;
  /// Kills the process.
  ~tracee();

  /// Returns a stopped twin with the same registers.
  [[nodiscard]] std::unique_ptr<tracee> clone(bool shares_memory);
  /// Runs up to the next stop. The system call at which it stands reaches the real kernel only with
  /// `passes_call`, and then the registers must be unchanged.
  [[nodiscard]] stop_kind resume(bool passes_call, std::chrono::milliseconds cpu_limit);
  /// Runs one instruction, which is no system call. Returns false if that faults.
  [[nodiscard]] bool step();
  /// Like `step`, after the registers have been changed.
  void step_from_registers();
  /// Makes a real system call in the guest, and returns its result or throws its error.
  word call(long number, const std::array<word, 6>& arguments);
  /// `mmap` of an open file of the simulator. `arguments` are those of `mmap`.
  address map(int descriptor, bool may_write, std::array<word, 6> arguments);

  /// Changes take effect at `resume`.
  [[nodiscard]] user_regs_struct& registers() { return registers_; }
  [[nodiscard]] user_fpregs_struct vector_registers() const;
  void set_vector_registers(const user_fpregs_struct& all) const;
  [[nodiscard]] const siginfo_t& fault() const { return fault_; }
  /// Returns the real id of the process, whose real registers then equal `registers`.
  [[nodiscard]] pid_t id_for_debugger() const;

  // Memory. But for `read_some`, these throw EFAULT.
  [[nodiscard]] std::string read_some(address from, word size) const;
  [[nodiscard]] std::string read(address from, word size) const;
  [[nodiscard]] std::string read_text(address from) const;
  void write(address to, std::string_view bytes) const;
  template <class Plain>
  [[nodiscard]] Plain get(address from) const {
    Plain object;
    std::memcpy(&object, read(from, sizeof object).data(), sizeof object);
    return object;
  }
  /// Does nothing if `to` is null.
  template <class Plain>
  void put(address to, const Plain& object) const {
    if (to != 0) write(to, bytes_of(object));
  }
  /// Writes also into read-only memory. Requires: at most 8 bytes, within one page.
  void overwrite_code(address at, std::string_view code) const;
  /// Like `overwrite_code`, for any number of bytes.
  void overwrite_region(address at, std::string_view code) const;
  [[nodiscard]] std::vector<region> regions() const;

 private:
  tracee(pid_t id, shared_pages& pages) : id_(id), pages_(pages) {}

  void confine();
  void start_cpu_timer();
  [[nodiscard]] int wait();
  void load(const user_regs_struct& all) const;

  pid_t id_;  // 0 once it is reaped
  shared_pages& pages_;
  address gate_ = shared_pages::gate;
  user_regs_struct registers_{};
  siginfo_t fault_{};
};

}  // namespace atomix::guest
