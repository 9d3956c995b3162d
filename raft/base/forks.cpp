// SPDX-License-Identifier: Apache-2.0
#include "raft/base/forks.hpp"

#include "raft/base/blocking.hpp"
#include "raft/base/signal_mask.hpp"

#include <pthread.h>
#include <unistd.h>

#include <array>
#include <bit>
#include <cstddef>
#include <utility>

namespace atomix {
namespace {

constexpr std::size_t word_bits = 64;
constexpr std::size_t descriptors_max = std::size_t{1} << 20U;  // Linux's default limit

// The child reads these without a lock.
std::atomic<int> living_watches = 0;
std::array<std::atomic<std::uint64_t>, descriptors_max / word_bits> marked_descriptors;

void mark_descriptor(int descriptor, bool is_ours) {
  const auto number = static_cast<std::size_t>(descriptor);
  if (descriptor < 0 || number >= descriptors_max) return;
  const std::uint64_t bit = std::uint64_t{1} << (number % word_bits);
  if (is_ours) {
    marked_descriptors[number / word_bits] |= bit;
  } else {
    marked_descriptors[number / word_bits] &= ~bit;
  }
}

void close_marked_descriptors() {
  for (std::size_t word = 0; word < marked_descriptors.size(); ++word) {
    if (marked_descriptors[word].load(std::memory_order_relaxed) == 0) continue;
    for (std::uint64_t bits = marked_descriptors[word].exchange(0); bits != 0; bits &= bits - 1)
      ::close(static_cast<int>(word * word_bits) + std::countr_zero(bits));
  }
}

}  // namespace

std::atomic<std::uint32_t> fork_mark::forks = 0;

absl::Status inherited_by_fork() {
  return absl::FailedPreconditionError(
      "This process was made by fork, and the client or replica belongs to its parent. Connect "
      "again in this process, or fork before you connect.");
}

fork_watch::fork_watch() {
  [[maybe_unused]] static const int installed = ::pthread_atfork(nullptr, nullptr, enter_child);
  ++living_watches;
}

fork_watch::~fork_watch() {
  --living_watches;
}

void fork_watch::enter_child() {
  if (living_watches.exchange(0) == 0) return;
  ++fork_mark::forks;
  close_marked_descriptors();
  // A callback may have forked: its thread is the child's main thread now.
  leave_library_thread();
  listen_to_blocking(nullptr);
  allow_blocking(true);
}

closed_in_children::closed_in_children(int descriptor) : descriptor_(descriptor) {
  mark_descriptor(descriptor_, true);
}

closed_in_children::closed_in_children(closed_in_children&& other) noexcept
    : descriptor_(std::exchange(other.descriptor_, -1)) {}

closed_in_children& closed_in_children::operator=(closed_in_children&& other) noexcept {
  std::swap(descriptor_, other.descriptor_);
  return *this;
}

closed_in_children::~closed_in_children() {
  mark_descriptor(descriptor_, false);
}

}  // namespace atomix
