// SPDX-License-Identifier: Apache-2.0
/// \file One thread of a guest: a real child process under ptrace, which stands still unless
/// `resume` runs.
///
/// Threads are processes that share their memory. The real kernel knows none of a guest's
/// descriptors, signals or ids: a seccomp filter stops each system call that concerns more than
/// private memory, or whose result differs between versions of Linux.
#pragma once

#include "sim/guest/tracing/regions.hpp"
#include "sim/guest/tracing/shared_pages.hpp"

#include <sys/types.h>
#include <sys/user.h>

#include <array>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <cstring>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::guest {

/// Up to this size, each version of Linux finds the same place for a mapping. Some align larger
/// ones for huge pages.
inline constexpr word small_mapping_bytes_max = (word{2} << 20U) - page_bytes;

enum class stop_kind : std::uint8_t {
  call,       ///< it wants to make a system call
  fault,      ///< an instruction has failed: see `tracee::fault`
  busy_wait,  ///< it loops until another thread changes its memory
  spinning,   ///< it has used up its processor time
};

/// When a thread that makes no system call counts as spinning.
struct spin_limit {
  std::chrono::milliseconds cpu_time;
  /// If this is true, a spin at a lock ends much sooner: the held thread cannot release it.
  std::function<bool()> is_thread_held;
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
  [[nodiscard]] stop_kind resume(bool passes_call, const spin_limit& limit);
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
  [[nodiscard]] std::vector<region> regions() const { return regions_of(id_); }

  // For `frozen_guests`.
  /// Returns the living ones of this thread of the simulator, in groups that share their memory.
  [[nodiscard]] static std::vector<std::vector<tracee*>> all_by_memory();
  /// Like `clone`, but the twin gets all registers of `model`, and can only be released.
  [[nodiscard]] std::unique_ptr<tracee> clone_as(const tracee& model, bool shares_memory);
  /// Leaves the process asleep and untraced, and returns its id. A child of the simulator may adopt
  /// it. It ends with the simulator.
  [[nodiscard]] pid_t release();
  /// Forgets the present process, and traces that one in its place.
  void adopt(pid_t released);

 private:
  tracee(pid_t id, shared_pages& pages);

  void confine();
  void set_options() const;
  void start_cpu_timer();
  [[nodiscard]] std::unique_ptr<tracee> clone_without_timer(bool shares_memory);
  /// Like `call`, but returns an error as the kernel does.
  word try_call(long number, const std::array<word, 6>& arguments);
  [[nodiscard]] int wait();
  void load(const user_regs_struct& all) const;

  pid_t id_;                 // 0 once it is reaped
  std::uint64_t memory_;     // equal for those that share their memory
  bool is_adopted_ = false;  // since its last `resume`, so it does not stand at its system call
  shared_pages& pages_;
  address gate_ = shared_pages::gate;
  user_regs_struct registers_{};
  siginfo_t fault_{};
};

}  // namespace atomix::guest
