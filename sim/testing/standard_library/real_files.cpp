// SPDX-License-Identifier: Apache-2.0
// Calls that change real files. No fault reaches those, so a node that keeps its data there would
// pass every power cut. Reading stays real.
#include "sim/testing/standard_library/call_stack.hpp"
#include "sim/testing/standard_library/real_function.hpp"
#include "sim/testing/standard_library/standard_library.hpp"
#include "sim/world/engine/program_environment.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>
#include <fcntl.h>
#include <sys/types.h>

#include <cerrno>
#include <cstdarg>
#include <cstdio>
#include <string_view>
#include <type_traits>

namespace atomix::testing {
namespace {

// Devices and /proc store nothing. Coverage is written when the process exits, maybe in a node.
bool holds_no_data(std::string_view path) {
  const bool is_device = path.starts_with("/dev/") && !path.starts_with("/dev/shm");
  return is_device || path.starts_with("/proc/self/") || path.ends_with(".gcda")
         || path.ends_with(".profraw");
}

// `path` is null for a call on a descriptor. `caller` is the return address of `function`.
bool may_change(const char* function, const char* path, const void* caller) {
  sim::program_environment* const node = sim::running_environment();
  if (node == nullptr || node->may_change_real_files()) return true;
  if (path != nullptr && holds_no_data(path)) return true;
  node->on_real_file(
      absl::StrCat(
          path == nullptr ? "changes a real file" : "changes the real file '" + visible(path) + "'",
          " with ",
          function,
          ". No fault reaches it: use context::files() or context::with_files()"),
      call_stack_from(caller));
  return false;
}

template <class Result>
Result refused() {
  errno = EACCES;
  if constexpr (std::is_pointer_v<Result>) {
    return nullptr;
  } else {
    return -1;
  }
}

// These return a path that `may_change` accepts if the call only reads.
const char* if_it_writes(const char* path, int flags) {
  return (flags & O_ACCMODE) != O_RDONLY || (flags & (O_CREAT | O_TRUNC)) != 0 ? path : "/dev/null";
}

const char* if_it_writes(const char* path, std::string_view mode) {
  const std::string_view letters = mode.substr(0, mode.find(','));
  return letters.find_first_of("wa+") != std::string_view::npos ? path : "/dev/null";
}

bool has_mode(int flags) {
  return (flags & O_CREAT) != 0 || (flags & O_TMPFILE) == O_TMPFILE;
}

}  // namespace

void link_real_files() {}

// The definitions get their symbols from labels, because the C library's headers rename and inline
// these functions, depending on _FORTIFY_SOURCE and _FILE_OFFSET_BITS.
// NOLINTBEGIN(bugprone-macro-parentheses, cert-dcl50-cpp): parameter lists; `open` is variadic
#define ATOMIX_FILE_FUNCTION(Result, name, changed, parameters, arguments)                  \
  ATOMIX_REAL_FUNCTION(name, Result parameters);                                            \
  extern "C" [[gnu::visibility("default")]] Result atomix_##name parameters __asm__(#name); \
  Result atomix_##name parameters {                                                         \
    if (!may_change(#name, changed, __builtin_return_address(0))) return refused<Result>(); \
    return real_##name arguments;                                                           \
  }                                                                                         \
  static_assert(true)

#define ATOMIX_OPEN_FUNCTION(name, parameters, arguments)                                \
  ATOMIX_REAL_FUNCTION(name, int parameters);                                            \
  extern "C" [[gnu::visibility("default")]] int atomix_##name parameters __asm__(#name); \
  int atomix_##name parameters {                                                         \
    va_list passed;                                                                      \
    va_start(passed, flags);                                                             \
    const mode_t mode = has_mode(flags) ? va_arg(passed, mode_t) : 0;                    \
    va_end(passed);                                                                      \
    if (!may_change(#name, if_it_writes(path, flags), __builtin_return_address(0)))      \
      return refused<int>();                                                             \
    return real_##name arguments;                                                        \
  }                                                                                      \
  static_assert(true)

using chars = const char*;

// clang-format off
ATOMIX_OPEN_FUNCTION(open, (chars path, int flags, ...), (path, flags, mode));
ATOMIX_OPEN_FUNCTION(open64, (chars path, int flags, ...), (path, flags, mode));
ATOMIX_OPEN_FUNCTION(openat, (int at, chars path, int flags, ...), (at, path, flags, mode));
ATOMIX_OPEN_FUNCTION(openat64, (int at, chars path, int flags, ...), (at, path, flags, mode));
// NOLINTBEGIN(*-reserved-identifier, cert-dcl37-c, cert-dcl51-cpp): what _FORTIFY_SOURCE calls
ATOMIX_FILE_FUNCTION(int, __open_2, if_it_writes(p, f), (chars p, int f), (p, f));
ATOMIX_FILE_FUNCTION(int, __open64_2, if_it_writes(p, f), (chars p, int f), (p, f));
ATOMIX_FILE_FUNCTION(int, __openat_2, if_it_writes(p, f), (int at, chars p, int f), (at, p, f));
ATOMIX_FILE_FUNCTION(int, __openat64_2, if_it_writes(p, f), (int at, chars p, int f), (at, p, f));
// NOLINTEND(*-reserved-identifier, cert-dcl37-c, cert-dcl51-cpp)
ATOMIX_FILE_FUNCTION(FILE*, fopen, if_it_writes(p, m), (chars p, chars m), (p, m));
ATOMIX_FILE_FUNCTION(FILE*, fopen64, if_it_writes(p, m), (chars p, chars m), (p, m));
ATOMIX_FILE_FUNCTION(FILE*, freopen, if_it_writes(p, m), (chars p, chars m, FILE* f), (p, m, f));
ATOMIX_FILE_FUNCTION(FILE*, freopen64, if_it_writes(p, m), (chars p, chars m, FILE* f), (p, m, f));
ATOMIX_FILE_FUNCTION(int, creat, p, (chars p, mode_t m), (p, m));
ATOMIX_FILE_FUNCTION(int, creat64, p, (chars p, mode_t m), (p, m));
ATOMIX_FILE_FUNCTION(int, mkstemp, p, (char* p), (p));
ATOMIX_FILE_FUNCTION(int, mkstemp64, p, (char* p), (p));
ATOMIX_FILE_FUNCTION(int, mkostemp, p, (char* p, int f), (p, f));
ATOMIX_FILE_FUNCTION(int, mkostemp64, p, (char* p, int f), (p, f));
ATOMIX_FILE_FUNCTION(char*, mkdtemp, p, (char* p), (p));
ATOMIX_FILE_FUNCTION(int, mkdir, p, (chars p, mode_t m), (p, m));
ATOMIX_FILE_FUNCTION(int, mkdirat, p, (int at, chars p, mode_t m), (at, p, m));
ATOMIX_FILE_FUNCTION(int, rename, p, (chars old, chars p), (old, p));
ATOMIX_FILE_FUNCTION(int, renameat, p, (int a, chars old, int b, chars p), (a, old, b, p));
ATOMIX_FILE_FUNCTION(
    int, renameat2, p, (int a, chars old, int b, chars p, unsigned f), (a, old, b, p, f));
ATOMIX_FILE_FUNCTION(int, link, p, (chars old, chars p), (old, p));
ATOMIX_FILE_FUNCTION(int, linkat, p, (int a, chars old, int b, chars p, int f), (a, old, b, p, f));
ATOMIX_FILE_FUNCTION(int, symlink, p, (chars target, chars p), (target, p));
ATOMIX_FILE_FUNCTION(int, symlinkat, p, (chars target, int at, chars p), (target, at, p));
ATOMIX_FILE_FUNCTION(int, remove, p, (chars p), (p));
ATOMIX_FILE_FUNCTION(int, rmdir, p, (chars p), (p));
ATOMIX_FILE_FUNCTION(int, unlink, p, (chars p), (p));
ATOMIX_FILE_FUNCTION(int, unlinkat, p, (int at, chars p, int f), (at, p, f));
ATOMIX_FILE_FUNCTION(int, truncate, p, (chars p, off_t size), (p, size));
ATOMIX_FILE_FUNCTION(int, truncate64, p, (chars p, off64_t size), (p, size));
// A file that the test has opened may take a log. A sync shows that it is meant to hold data.
ATOMIX_FILE_FUNCTION(int, fsync, nullptr, (int file), (file));
ATOMIX_FILE_FUNCTION(int, fdatasync, nullptr, (int file), (file));
// clang-format on
// NOLINTEND(bugprone-macro-parentheses, cert-dcl50-cpp)

}  // namespace atomix::testing
