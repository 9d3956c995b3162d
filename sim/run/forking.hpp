// SPDX-License-Identifier: Apache-2.0
/// \file Starts the child processes that do runs, and shares memory with them.
#pragma once

#include <sys/mman.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <memory>
#include <new>
#include <type_traits>

namespace atomix::sim {

template <class T>
struct page_unmapper {
  static_assert(std::is_trivially_destructible_v<T>);
  void operator()(T* page) const { ::munmap(page, sizeof(T)); }
};

/// An object that this process shares with the children that it forks later.
template <class T>
using shared_page = std::unique_ptr<T, page_unmapper<T>>;

/// Returns null, and sets `errno`, if there is no memory.
template <class T>
[[nodiscard]] shared_page<T> make_shared_page() {
  void* const page =
      ::mmap(nullptr, sizeof(T), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  return shared_page<T>{page == MAP_FAILED ? nullptr : new (page) T};
}

/// Like `fork`, but the child is killed when its parent ends.
[[nodiscard]] inline pid_t fork_child() {
  std::fflush(nullptr);  // else the child would write the buffered output again
  const pid_t parent = ::getpid();
  const pid_t child = ::fork();
  if (child != 0) return child;
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent) ::_exit(1);
  return 0;
}

}  // namespace atomix::sim
