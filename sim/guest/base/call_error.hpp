// SPDX-License-Identifier: Apache-2.0
/// \file The numbers that system calls take and return, and their errors.
#pragma once

#include <cerrno>
#include <cstdint>
#include <exception>
#include <stdexcept>
#include <string_view>

namespace atomix::guest {

/// A register of a guest: a size, an offset, or a result.
using word = std::int64_t;
/// A place in the memory of a guest.
using address = word;

inline constexpr word page_bytes = 4096;

/// Ends a system call, which then returns this `errno`.
struct call_error : std::exception {
  explicit call_error(int error) : number(error) {}
  int number;
};

/// The real host cannot run or trace a guest.
struct tracing_error : std::runtime_error {
  using std::runtime_error::runtime_error;
};

inline void require(bool holds, int error) {
  if (!holds) throw call_error{error};
}

[[nodiscard]] inline std::size_t to_size(word number) {
  require(number >= 0, EINVAL);
  return static_cast<std::size_t>(number);
}

[[nodiscard]] constexpr word whole_pages(word bytes) {
  return (bytes + page_bytes - 1) / page_bytes * page_bytes;
}

template <class Plain>
[[nodiscard]] std::string_view bytes_of(const Plain& object) {
  return {reinterpret_cast<const char*>(&object), sizeof object};
}

/// Returns the beginning of `bytes` as that type. What is missing is zero.
template <class Plain>
[[nodiscard]] Plain plain_from(std::string_view bytes) {
  Plain object{};
  bytes.copy(reinterpret_cast<char*>(&object), sizeof object);
  return object;
}

}  // namespace atomix::guest
