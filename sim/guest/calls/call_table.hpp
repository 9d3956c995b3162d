// SPDX-License-Identifier: Apache-2.0
/// \file The system calls that are modelled. Each file of this directory adds one family.
///
/// A handler takes the calling thread and the first arguments. A `path_argument` is read from the
/// guest's memory. It returns the result or one of the constants below, or it throws `call_error`.
#pragma once

#include "sim/guest/kernel/node_state.hpp"

#include <sys/syscall.h>

#include <cstdint>
#include <functional>
#include <map>
#include <string>

namespace atomix::guest {

using path_argument = const std::string&;

/// The call has set `thread::waiting`.
inline constexpr word call_waits = -5'000;
/// The real kernel makes the call. Requires: the handler has not used `tracee::call`.
inline constexpr word call_passes = -5'001;
/// The call has replaced the registers, or ended the thread.
inline constexpr word call_does_not_return = -5'002;

/// The manual lists the calls of each level but the first.
enum class support : std::uint8_t { modelled, ignored, refused, missing };

struct call_model {
  std::function<word(thread&)> handle;
  std::string (*show_arguments)(const thread&) = nullptr;
  support level = support::modelled;
};

class call_table {
 public:
  /// All families. The table never changes.
  [[nodiscard]] static const call_table& of_linux();
  [[nodiscard]] static std::string name_of(word number);

  template <class... Arguments>
  void add(long number, word (*handler)(thread&, Arguments...)) {
    models_[number] = {
        [handler](thread& t) {
          return call_with(t, handler, std::index_sequence_for<Arguments...>{});
        },
        [](const thread& t) { return text_of_arguments(t, {kind_of<Arguments>()...}); }};
  }
  /// For calls that always have this result in a simulated node, as they would on Linux.
  void add_constant(std::initializer_list<long> numbers, word result);
  /// For calls that succeed, but do not have their effect.
  void add_ignored(std::initializer_list<long> numbers);

  /// Returns null for a call that is not modelled.
  [[nodiscard]] const call_model* find(word number) const {
    const auto found = models_.find(number);
    return found == models_.end() ? nullptr : &found->second;
  }

 private:
  enum class argument_kind : std::uint8_t { narrow, wide, text };

  template <class Argument>
  static constexpr argument_kind kind_of() {
    if (std::is_same_v<Argument, path_argument>) return argument_kind::text;
    return sizeof(Argument) == sizeof(word) ? argument_kind::wide : argument_kind::narrow;
  }
  template <class Argument>
  static auto take(const thread& t, std::size_t position) {
    if constexpr (std::is_same_v<Argument, path_argument>) {
      return t.real->read_text(t.argument(position));
    } else {
      return static_cast<Argument>(t.argument(position));
    }
  }
  template <class... Arguments, std::size_t... positions>
  static word call_with(
      thread& t,
      word (*handler)(thread&, Arguments...),
      std::index_sequence<positions...> /*all*/) {
    return handler(t, take<Arguments>(t, positions)...);
  }
  [[nodiscard]] static std::string text_of_arguments(
      const thread& t, std::initializer_list<argument_kind> kinds);

  std::map<word, call_model> models_;
};

/// Returns the result of the first attempt, or else makes the thread wait.
[[nodiscard]] word wait_for(thread& t, waiting_call call);
/// Counts a variant of a call that is not modelled, and throws `error`.
[[noreturn]] void refuse_variant(thread& t, const std::string& variant, int error = ENOSYS);
/// Resolves a path that is relative to the descriptor `directory`, which may be AT_FDCWD.
[[nodiscard]] std::string resolve_at(thread& t, int directory, path_argument name, bool follows);
/// Reads the `timespec` at `limit`. Returns the moment that is so far from now; null means never.
[[nodiscard]] moment deadline_after(thread& t, address limit);
/// Blocks the signals at `mask` until the call ends. Does nothing if it is null.
void mask_during_call(thread& t, address mask);

void add_descriptor_calls(call_table& table);
void add_transfer_calls(call_table& table);
void add_name_calls(call_table& table);
void add_status_calls(call_table& table);
void add_storage_calls(call_table& table);
void add_aio_calls(call_table& table);
void add_socket_calls(call_table& table);
void add_message_calls(call_table& table);
void add_poll_calls(call_table& table);
void add_memory_calls(call_table& table);
void add_segment_calls(call_table& table);
void add_process_calls(call_table& table);
void add_identity_calls(call_table& table);
void add_user_calls(call_table& table);
void add_futex_calls(call_table& table);
void add_signal_calls(call_table& table);
void add_time_calls(call_table& table);
void add_pidfd_calls(call_table& table);

/// The part of `fcntl` that concerns locks.
[[nodiscard]] word control_lock(thread& t, int descriptor, int command, address range);
/// The part of `ioctl` that concerns terminals. Other files give ENOTTY.
[[nodiscard]] word control_terminal(thread& t, open_file& file, unsigned request, word argument);
/// The part of `ioctl` that concerns sockets.
[[nodiscard]] word control_socket(thread& t, int descriptor, unsigned request, address argument);

}  // namespace atomix::guest
