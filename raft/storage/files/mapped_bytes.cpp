// SPDX-License-Identifier: Apache-2.0
#include "raft/storage/files/mapped_bytes.hpp"

#include <sys/mman.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <memory>
#include <utility>

namespace atomix::raft {
namespace {

constexpr std::size_t mapped_bytes_min = 256U << 10U;
// The most mappings to make: a quarter of Linux's default limit for a process, because the
// allocator needs mappings too.
constexpr int mappings_max = 16'384;

std::atomic<int>& mappings() {
  static std::atomic<int> count{0};
  return count;
}

// Reads the pages in, so that a disk error is reported now and not as a SIGBUS at the first access.
bool populate([[maybe_unused]] void* start, [[maybe_unused]] std::size_t length) {
#ifdef MADV_POPULATE_READ
  return ::madvise(start, length, MADV_POPULATE_READ) == 0;
#else
  return false;
#endif
}

}  // namespace

std::optional<shared_bytes> map_bytes(int fd, std::uint64_t offset, std::size_t size) {
  if (size < mapped_bytes_min || mappings() >= mappings_max) return std::nullopt;
  const std::size_t skipped = offset % static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
  const std::size_t length = skipped + size;
  void* const start =
      ::mmap(nullptr, length, PROT_READ, MAP_SHARED, fd, static_cast<off_t>(offset - skipped));
  if (start == MAP_FAILED) return std::nullopt;
  ++mappings();
  std::shared_ptr<const void> owner{start, [length](void* mapped) {
                                      ::munmap(mapped, length);
                                      --mappings();
                                    }};
  if (!populate(start, length)) return std::nullopt;
  return shared_bytes{std::move(owner), {static_cast<const char*>(start) + skipped, size}};
}

// A kernel that cannot populate has mapped nothing.
bool mapping_check::is_readable(std::string_view bytes) {
  const auto page = static_cast<std::uintptr_t>(::sysconf(_SC_PAGESIZE));
  const auto first = reinterpret_cast<std::uintptr_t>(bytes.data());
  if (bytes.empty() || mappings() == 0 || (first >= begin_ && first + bytes.size() <= end_))
    return true;
  const std::uintptr_t begin = first / page * page;
  const std::uintptr_t end = (first + bytes.size() + page - 1) / page * page;
  // NOLINTNEXTLINE(performance-no-int-to-ptr): the start of the first page
  const bool has_failed = !populate(reinterpret_cast<void*>(begin), end - begin);
  if (has_failed && (errno == EFAULT || errno == EHWPOISON)) return false;
  begin_ = begin;
  end_ = end;
  return true;
}

}  // namespace atomix::raft
