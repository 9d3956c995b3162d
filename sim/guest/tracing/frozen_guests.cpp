// SPDX-License-Identifier: Apache-2.0
// Each address space forks itself, and gets its own copies of the memory that it shares. The new
// processes sleep untraced until the forked simulator adopts them.
#include "sim/guest/base/frozen_guests.hpp"

#include "sim/guest/tracing/own_processor.hpp"
#include "sim/guest/tracing/tracee.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <bit>
#include <ctime>
#include <filesystem>
#include <functional>
#include <iterator>
#include <map>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

namespace atomix::guest {

namespace {

/// Advice that would take memory from a fork, by its flag in /proc, and the advice that undoes it.
struct fork_advice {
  const char* flag;
  word given;
  word undone;
};

constexpr fork_advice all_fork_advice[] = {
    {" dc", MADV_DONTFORK, MADV_DOFORK}, {" wf", MADV_WIPEONFORK, MADV_KEEPONFORK}};

struct frozen_memory {
  std::vector<tracee*> threads;
  std::vector<region> shared;               // the last one is `shared_pages`
  std::vector<std::array<word, 6>> advice;  // the arguments of `madvise`
};

/// By the inode of the original.
using file_copies = std::map<ino_t, real_file>;

bool is_in_memory_file(const region& one) {
  return one.path == real_file::path_in_memory;
}

word protection_of(const region& one) {
  return (one.rights.contains('r') ? PROT_READ : 0) | (one.rights.contains('w') ? PROT_WRITE : 0)
         | (one.rights.contains('x') ? PROT_EXEC : 0);
}

// Returns their descriptors by inode.
std::map<ino_t, int> open_memory_files() {
  std::map<ino_t, int> all;
  for (const auto& each : std::filesystem::directory_iterator{"/proc/self/fd"}) {
    std::error_code gone;
    if (std::filesystem::read_symlink(each.path(), gone) != real_file::path_in_memory) continue;
    struct stat status = {};
    if (::stat(each.path().c_str(), &status) != 0) give_up("find the files of guests");
    all.emplace(status.st_ino, std::stoi(each.path().filename()));
  }
  return all;
}

class forkable_guests final : public frozen_guests {
 public:
  /// Throws `tracing_error`.
  forkable_guests() {
    if (std::distance(std::filesystem::directory_iterator{"/proc/self/task"}, {}) != 1)
      throw tracing_error{"the test has started a thread"};
    for (std::vector<tracee*>& threads : tracee::all_by_memory())
      memories_.push_back(freeze(std::move(threads)));
    std::erase_if(own_regions_, std::not_fn(is_in_memory_file));
    processor_->give_way();
  }

  absl::StatusOr<pid_t> fork() override {
    try {
      return fork_or_throw();
    } catch (const tracing_error& cause) {
      return absl::ResourceExhaustedError(cause.what());
    } catch (const call_error& refused) {
      return absl::ResourceExhaustedError(std::generic_category().message(refused.number));
    }
  }

  [[nodiscard]] std::chrono::nanoseconds cpu_time() const override {
    std::chrono::nanoseconds sum{0};
    for (const frozen_memory& memory : memories_) {
      for (const tracee* const each : memory.threads)
        sum += cpu_time_of(each->id_for_debugger());
    }
    return sum;
  }

 private:
  using successors = std::vector<std::pair<tracee*, pid_t>>;

  static std::chrono::nanoseconds cpu_time_of(pid_t process) {
    clockid_t clock{};
    timespec used{};
    if (::clock_getcpuclockid(process, &clock) == 0) ::clock_gettime(clock, &used);
    return std::chrono::seconds{used.tv_sec} + std::chrono::nanoseconds{used.tv_nsec};
  }

  [[nodiscard]] frozen_memory freeze(std::vector<tracee*> threads) const {
    tracee& first = *threads.front();
    frozen_memory memory{std::move(threads), {}, {}};
    for (const region& each : regions_of(first.id_for_debugger(), region_details::with_flags)) {
      for (const fork_advice& advice : all_fork_advice) {
        if (!each.flags.contains(advice.flag)) continue;
        first.call(SYS_madvise, {each.begin, each.end - each.begin, advice.undone});
        memory.advice.push_back({each.begin, each.end - each.begin, advice.given});
      }
      if (!is_in_memory_file(each)) continue;
      // Its unchanged pages would not show what a fork writes to the file.
      if (!each.rights.ends_with('s') || !files_.contains(each.inode))
        throw tracing_error{"a guest has a private mapping of a file that it can change"};
      memory.shared.push_back(each);
    }
    // A guest reads the path of each copy from the present pages, so those are replaced last.
    std::ranges::stable_partition(
        memory.shared, [](const region& each) { return each.begin != shared_pages_address; });
    return memory;
  }

  pid_t fork_or_throw() {
    file_copies copies;
    for (const auto& [inode, descriptor] : files_)
      copies.emplace(inode, real_file::copy_of(descriptor));
    successors all;
    for (const frozen_memory& memory : memories_)
      all.append_range(fork_memory(memory, copies));
    const pid_t parent = ::getpid();
    const pid_t child = ::fork();
    if (child < 0) give_up("fork the simulator", "See ulimit -u");
    if (child == 0) take_over(all, copies, parent);
    return child;
  }

  static successors fork_memory(const frozen_memory& memory, const file_copies& copies) {
    std::vector<std::unique_ptr<tracee>> twins;
    for (tracee* const each : memory.threads) {
      const bool is_first = twins.empty();
      twins.push_back((is_first ? *each : *twins.front()).clone_as(*each, !is_first));
    }
    for (const region& each : memory.shared) {
      twins.front()->map(
          copies.at(each.inode).descriptor(),
          each.flags.contains(" mw"),
          {each.begin,
           each.end - each.begin,
           protection_of(each),
           MAP_SHARED | MAP_FIXED,
           0,
           each.offset});
    }
    for (const std::array<word, 6>& arguments : memory.advice)
      twins.front()->call(SYS_madvise, arguments);
    successors all;
    for (std::size_t i = 0; i < twins.size(); ++i)
      all.emplace_back(memory.threads[i], twins[i]->release());
    return all;
  }

  // No destructor may run after an error, because it would kill the guests of the parent.
  void take_over(const successors& all, const file_copies& copies, pid_t parent) const {
    try {
      if (::prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || ::getppid() != parent) ::_exit(1);
      replace_files(copies);
      processor_->choose();
      for (const auto& [thread, process] : all) {
        processor_->pin(process);
        thread->adopt(process);
      }
    } catch (...) {
      ::_exit(1);
    }
  }

  void replace_files(const file_copies& copies) const {
    for (const auto& [inode, descriptor] : files_) {
      if (::dup3(copies.at(inode).descriptor(), descriptor, O_CLOEXEC) < 0)
        give_up("replace a file of a guest");
    }
    for (const region& each : own_regions_) {
      const void* const mapped = ::mmap(
          std::bit_cast<void*>(each.begin),
          to_size(each.end - each.begin),
          static_cast<int>(protection_of(each)),
          MAP_SHARED | MAP_FIXED,
          files_.at(each.inode),
          each.offset);
      if (mapped == MAP_FAILED) give_up("map the clock of a guest");
    }
  }

  std::shared_ptr<own_processor> processor_ = own_processor::of_this_thread();
  std::map<ino_t, int> files_ = open_memory_files();
  std::vector<region> own_regions_ = regions_of(::getpid());
  std::vector<frozen_memory> memories_;
};

}  // namespace

absl::StatusOr<std::unique_ptr<frozen_guests>> freeze_guests() {
  try {
    return std::make_unique<forkable_guests>();
  } catch (const tracing_error& cause) {
    return absl::FailedPreconditionError(cause.what());
  } catch (const call_error& refused) {
    return absl::FailedPreconditionError(std::generic_category().message(refused.number));
  }
}

}  // namespace atomix::guest
