// SPDX-License-Identifier: Apache-2.0
// The system calls that make, copy, change and close descriptors.
#include "sim/guest/calls/call_table.hpp"
#include "sim/guest/files/counter_file.hpp"
#include "sim/guest/files/pipe.hpp"
#include "sim/guest/kernel/lifecycle.hpp"

#include <linux/close_range.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>

#include <array>
#include <map>
#include <memory>

namespace atomix::guest {

namespace {

word sys_close(thread& t, int descriptor) {
  close_descriptor(t.node, *t.owner, descriptor);
  return 0;
}

word sys_close_range(thread& t, unsigned first, unsigned last, unsigned flags) {
  require(first <= last, EINVAL);
  for (const auto& [number, entry] : std::map{t.owner->files.all()}) {
    if (to_size(number) < first || to_size(number) > last) continue;
    t.owner->files.at(number).closes_on_exec = true;
    if ((flags & CLOSE_RANGE_CLOEXEC) == 0) sys_close(t, number);
  }
  return 0;
}

bool is_within_limit(const thread& t, word descriptor) {
  return descriptor >= 0 && to_size(descriptor) < t.owner->limits[RLIMIT_NOFILE].rlim_cur;
}

word sys_dup3(thread& t, int from, int to, int flags) {
  require(from != to && (flags & ~O_CLOEXEC) == 0, EINVAL);
  std::shared_ptr<open_file> file = t.file(from);
  require(is_within_limit(t, to), EBADF);
  if (t.owner->files.all().contains(to)) sys_close(t, to);
  return add_descriptor(*t.owner, std::move(file), flags, to);
}

word sys_pipe2(thread& t, address descriptors, int flags) {
  require((flags & ~(O_CLOEXEC | O_NONBLOCK)) == 0, EINVAL);
  const pipe_ends ends = make_pipe(flags, ++t.node.last_number);
  require(
      is_within_limit(t, t.owner->files.lowest_free(t.owner->files.lowest_free(0) + 1)), EMFILE);
  t.real->put(
      descriptors,
      std::array{
          add_descriptor(*t.owner, ends.reader, flags),
          add_descriptor(*t.owner, ends.writer, flags)});
  return 0;
}

word sys_eventfd2(thread& t, unsigned count, int flags) {
  return add_descriptor(
      *t.owner,
      std::make_shared<counter_file>(flags & O_NONBLOCK, count, (flags & EFD_SEMAPHORE) != 0),
      flags);
}

// Servers such as nginx insist on this request, and work without the signal.
void ask_for_sigio(thread& t) {
  ++t.node.missing_calls["the sending of SIGIO"];
}

word sys_fcntl(thread& t, int descriptor, int command, word argument) {
  constexpr int large_file = 0100000;  // the headers define it as 0
  descriptor_table::entry& entry = t.owner->files.at(descriptor);
  const auto number = static_cast<int>(argument);
  switch (command) {
    case F_DUPFD:
    case F_DUPFD_CLOEXEC:
      require(is_within_limit(t, number), EINVAL);
      return add_descriptor(*t.owner, entry.file, command == F_DUPFD ? 0 : O_CLOEXEC, number);
    case F_GETFD:
      return entry.closes_on_exec ? FD_CLOEXEC : 0;
    case F_SETFD:
      entry.closes_on_exec = (number & FD_CLOEXEC) != 0;
      return 0;
    case F_GETFL:
      return entry.file->flags() | (S_ISREG(entry.file->status().mode) ? large_file : 0);
    case F_SETFL:
      if ((number & O_ASYNC) != 0) ask_for_sigio(t);
      entry.file->set_flags(number);
      return 0;
    case F_GETPIPE_SZ:
      require(S_ISFIFO(entry.file->status().mode), EBADF);
      return pipe_capacity;
    case F_SET_RW_HINT:
    case F_SETOWN:
      return 0;
    default:
      return control_lock(t, descriptor, command, argument);
  }
}

// No device has further requests, and no file system can clone files.
word sys_ioctl(thread& t, int descriptor, unsigned request, address argument) {
  descriptor_table::entry& entry = t.owner->files.at(descriptor);
  open_file& file = *entry.file;
  if (request == FIOCLEX || request == FIONCLEX) {
    entry.closes_on_exec = request == FIOCLEX;
  } else if (request == FIONBIO) {
    file.set_flags(
        (file.flags() & ~O_NONBLOCK) | (t.real->get<int>(argument) != 0 ? O_NONBLOCK : 0));
  } else if (request == FIONREAD) {
    t.real->put(argument, static_cast<int>(file.bytes_to_read()));
  } else if (request == FIOASYNC) {
    if (t.real->get<int>(argument) != 0) ask_for_sigio(t);
  } else if (S_ISSOCK(file.status().mode)) {
    return control_socket(t, descriptor, request, argument);
  } else {
    return control_terminal(t, file, request, argument);
  }
  return 0;
}

}  // namespace

void add_descriptor_calls(call_table& table) {
  table.add(SYS_close, sys_close);
  table.add(SYS_close_range, sys_close_range);
  table.add(
      SYS_dup,
      +[](thread& t, int from) -> word { return add_descriptor(*t.owner, t.file(from), 0); });
  table.add(
      SYS_dup2, +[](thread& t, int from, int to) -> word {
        return t.file(from) && from == to ? to : sys_dup3(t, from, to, 0);
      });
  table.add(SYS_dup3, sys_dup3);
  table.add(SYS_pipe, +[](thread& t, address descriptors) { return sys_pipe2(t, descriptors, 0); });
  table.add(SYS_pipe2, sys_pipe2);
  table.add(SYS_eventfd, +[](thread& t, unsigned count) { return sys_eventfd2(t, count, 0); });
  table.add(SYS_eventfd2, sys_eventfd2);
  table.add(SYS_fcntl, sys_fcntl);
  table.add(SYS_ioctl, sys_ioctl);
}

}  // namespace atomix::guest
