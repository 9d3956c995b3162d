// SPDX-License-Identifier: Apache-2.0
// The system calls that read and write.
#include "sim/guest/calls/call_table.hpp"
#include "sim/guest/kernel/signals.hpp"

#include "raft/base/crc32c.hpp"

#include <sys/socket.h>
#include <sys/uio.h>

#include <algorithm>
#include <climits>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::guest {

namespace {

constexpr word transfer_bytes_max = word{1} << 30U;
/// In place of an offset: use the position of the file.
constexpr word at_position = -1;

struct buffer {
  address begin;
  word size;
};
using buffers = std::vector<buffer>;

buffers buffers_at(const thread& t, address list, int count) {
  require(count >= 0 && count <= IOV_MAX, EINVAL);
  buffers all(to_size(count));
  const std::string bytes = t.real->read(list, count * word{sizeof(buffer)});
  std::ranges::copy(bytes, reinterpret_cast<char*>(all.data()));
  return all;
}

word offset_of(word given) {
  require(given >= 0 && given < never, EINVAL);
  return given;
}

std::optional<word> unless_blocking(const open_file& file) {
  return (file.flags() & O_NONBLOCK) != 0 ? std::optional<word>{-EAGAIN} : std::nullopt;
}

word read_into(thread& t, int descriptor, const buffers& all, word offset) {
  const std::shared_ptr<open_file> file = t.file(descriptor);
  require(file->may_read(), EBADF);
  word size = 0;
  for (const buffer& each : all)
    size += static_cast<word>(std::min(to_size(each.size), to_size(transfer_bytes_max - size)));
  const auto attempt = [&t, file, all, size, offset]() -> std::optional<word> {
    const std::optional<std::string> bytes =
        offset == at_position ? file->read(size) : file->read_at(offset, size);
    if (!bytes) return unless_blocking(*file);
    for (std::string_view rest = *bytes; const buffer& each : all) {
      t.real->write(each.begin, rest.substr(0, to_size(each.size)));
      rest.remove_prefix(std::min(rest.size(), to_size(each.size)));
    }
    return std::ssize(*bytes);
  };
  return wait_for(t, {.attempt = attempt, .restarts = true});
}

std::optional<word> write_some(thread& t, open_file& file, std::string_view bytes) {
  try {
    return file.write(bytes);
  } catch (const call_error& refused) {
    const bool is_quiet =
        t.real->registers().orig_rax == SYS_sendto && (t.argument(3) & MSG_NOSIGNAL) != 0;
    if (refused.number == EPIPE && !is_quiet)
      send_signal(t.node, *t.owner, signal_from(t.owner->id, SIGPIPE), &t);
    throw;
  }
}

word write_bytes(thread& t, int descriptor, std::string bytes, word offset) {
  const std::shared_ptr<open_file> file = t.file(descriptor);
  require(file->may_write(), EBADF);
  t.node.mix(crc32c(bytes));
  if (offset != at_position) {
    file->write_at(offset, bytes);
    return std::ssize(bytes);
  }
  const auto done = std::make_shared<word>(0);
  waiting_call call{.attempt = nullptr, .restarts = true};
  call.attempt = [&t, file, done, bytes = std::move(bytes)]() -> std::optional<word> {
    const std::optional<word> more =
        write_some(t, *file, std::string_view{bytes}.substr(to_size(*done)));
    *done += more.value_or(0);
    return *done == std::ssize(bytes) || (more && unless_blocking(*file)) ? *done
                                                                          : unless_blocking(*file);
  };
  call.interrupt = [done] {
    return *done == 0 ? -EINTR : *done;
  };
  return wait_for(t, std::move(call));
}

word write_from(thread& t, int descriptor, const buffers& all, word offset) {
  std::string bytes;
  for (const buffer& each : all)
    bytes += t.real->read(each.begin, std::min(each.size, transfer_bytes_max - std::ssize(bytes)));
  return write_bytes(t, descriptor, std::move(bytes), offset);
}

// Programs copy by themselves if the kernel refuses, so this takes only regular files.
word copy_between(thread& t, int from, address from_offset, int to, address to_offset) {
  constexpr word piece = 256 * page_bytes;
  const bool is_sendfile = t.real->registers().orig_rax == SYS_sendfile;
  const std::shared_ptr<open_file> source = t.file(from);
  require(source->may_read(), EBADF);
  require(S_ISREG(source->status().mode) && S_ISREG(t.file(to)->status().mode), EINVAL);
  const word begin =
      from_offset == 0 ? source->seek(0, SEEK_CUR) : offset_of(t.real->get<word>(from_offset));
  const word target = to_offset == 0 ? at_position : offset_of(t.real->get<word>(to_offset));
  const word count = write_bytes(
      t, to, source->read_at(begin, std::min(t.argument(is_sendfile ? 3 : 4), piece)), target);
  from_offset == 0 ? void(source->seek(count, SEEK_CUR)) : t.real->put(from_offset, begin + count);
  t.real->put(to_offset, target + count);
  return count;
}

// The offset -1 means the position.
word transfer_with_flags(thread& t, int descriptor, address list, int count, word offset) {
  const int flags = static_cast<int>(t.argument(5));
  if ((flags & ~(RWF_HIPRI | RWF_DSYNC | RWF_SYNC)) != 0)
    refuse_variant(t, "flags of preadv2 and pwritev2", EOPNOTSUPP);
  const bool reads = t.real->registers().orig_rax == SYS_preadv2;
  const word result = (reads ? read_into : write_from)(
      t,
      descriptor,
      buffers_at(t, list, count),
      offset == at_position ? offset : offset_of(offset));
  if (!reads && (flags & ~RWF_HIPRI) != 0 && S_ISREG(t.file(descriptor)->status().mode))
    t.file(descriptor)->sync();
  return result;
}

}  // namespace

void add_transfer_calls(call_table& table) {
  table.add(
      SYS_read, +[](thread& t, int file, address to, word size) {
        return read_into(t, file, {{to, size}}, at_position);
      });
  table.add(
      SYS_pread64, +[](thread& t, int file, address to, word size, word offset) {
        return read_into(t, file, {{to, size}}, offset_of(offset));
      });
  table.add(
      SYS_readv, +[](thread& t, int file, address list, int count) {
        return read_into(t, file, buffers_at(t, list, count), at_position);
      });
  table.add(
      SYS_preadv, +[](thread& t, int file, address list, int count, word offset) {
        return read_into(t, file, buffers_at(t, list, count), offset_of(offset));
      });
  table.add(
      SYS_write, +[](thread& t, int file, address from, word size) {
        return write_from(t, file, {{from, size}}, at_position);
      });
  table.add(
      SYS_pwrite64, +[](thread& t, int file, address from, word size, word offset) {
        return write_from(t, file, {{from, size}}, offset_of(offset));
      });
  table.add(
      SYS_writev, +[](thread& t, int file, address list, int count) {
        return write_from(t, file, buffers_at(t, list, count), at_position);
      });
  table.add(
      SYS_pwritev, +[](thread& t, int file, address list, int count, word offset) {
        return write_from(t, file, buffers_at(t, list, count), offset_of(offset));
      });
  table.add(SYS_preadv2, transfer_with_flags);
  table.add(SYS_pwritev2, transfer_with_flags);
  table.add(SYS_copy_file_range, copy_between);
  table.add(
      SYS_sendfile, +[](thread& t, int to, int from, address offset) {
        return copy_between(t, from, offset, to, 0);
      });
  table.add(
      SYS_lseek, +[](thread& t, int file, word offset, int whence) {
        return t.file(file)->seek(offset, whence);
      });
}

}  // namespace atomix::guest
