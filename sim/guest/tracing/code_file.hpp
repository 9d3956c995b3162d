// SPDX-License-Identifier: Apache-2.0
/// \file A program or library on the host, and the instructions in it at which a thread can be
/// held.
#pragma once

#include "sim/guest/base/real_file.hpp"

#include <sys/user.h>

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace atomix::guest {

struct instruction_facts {
  bool calls = false;
  bool is_atomic = false;
  std::optional<address> accessed = {};  ///< absent if that is nothing, or the thread's own data
};

class code_file {
 public:
  /// Throws the `call_error` of `open`.
  explicit code_file(const std::string& real_path) : file_(real_file::for_reading(real_path)) {}

  /// Returns the four bytes at `offset`.
  [[nodiscard]] std::uint32_t code_at(word offset) const {
    return plain_from<std::uint32_t>(file_.read(offset, sizeof(std::uint32_t)));
  }
  /// Returns the offsets of all calls and accesses to memory, in order. The first call decodes the
  /// whole file. Returns none if the file's table of functions does not fit its code.
  [[nodiscard]] const std::vector<word>& candidates();
  /// Whether it has none, or their functions are less than a tenth of its code.
  [[nodiscard]] bool has_too_few_candidates();
  /// What the instruction at `offset` does with these registers.
  [[nodiscard]] instruction_facts facts_at(word offset, user_regs_struct registers) const;

 private:
  real_file file_;
  std::optional<std::vector<word>> candidates_;
  word code_bytes_ = 0;
  word decoded_bytes_ = 0;
};

}  // namespace atomix::guest
