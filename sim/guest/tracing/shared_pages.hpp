// SPDX-License-Identifier: Apache-2.0
/// \file The memory that the simulator shares with all processes of a node: the clock, the vDSO,
/// the edges that they have taken, and what the simulator needs to make system calls in a guest.
#pragma once

#include "sim/guest/base/real_file.hpp"
#include "sim/guest/tracing/clock_page.hpp"
#include "sim/guest/tracing/edge_map.hpp"

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

namespace atomix::guest {

class shared_pages {
 public:
  static constexpr word size = 13 * page_bytes;
  /// The instructions `syscall; int3`. The filter lets all calls from here pass.
  static constexpr address gate = shared_pages_address + page_bytes;
  static constexpr std::string_view gate_code = "\x0f\x05\xcc";
  static constexpr address vdso = gate + page_bytes;
  /// Where `put` copies to.
  static constexpr address scratch = shared_pages_address + 256;

  shared_pages();
  shared_pages(const shared_pages&) = delete;
  shared_pages& operator=(const shared_pages&) = delete;
  ~shared_pages();

  [[nodiscard]] int descriptor() const { return file_.descriptor(); }
  [[nodiscard]] clock_page& clock() { return *static_cast<clock_page*>(memory_); }
  /// Stores an argument of a system call until the next `put`. Requires: less than 3 KiB.
  address put(std::string_view bytes);
  /// Returns the slots of the `edge_map` that were set since the last call.
  [[nodiscard]] std::vector<std::uint32_t> take_new_edges();

 private:
  real_file file_ = real_file::in_memory();
  void* memory_ = nullptr;
  std::unique_ptr<edge_map> taken_edges_;  // null until there is one
};

}  // namespace atomix::guest
