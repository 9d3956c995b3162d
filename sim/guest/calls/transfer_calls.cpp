// SPDX-License-Identifier: Apache-2.0
// The system calls that read and write.
#include "sim/guest/calls/transfers.hpp"

#include "raft/base/crc32c.hpp"

#include <sys/uio.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace atomix::guest {

namespace {

/// In place of an offset: use the position of the file.
constexpr word at_position = -1;

word offset_of(word given) {
  require(given >= 0 && given < never, EINVAL);
  return given;
}

word read_into(thread& t, int descriptor, const buffers& all, word offset) {
  const std::shared_ptr<open_file> file = t.file(descriptor);
  require(file->may_read(), EBADF);
  const auto attempt = [&t, file, all, size = size_of(all), offset]() -> std::optional<word> {
    const std::optional<std::string> bytes =
        offset == at_position ? file->read(size) : file->read_at(offset, size);
    if (!bytes) return std::nullopt;
    scatter(t, all, *bytes);
    return std::ssize(*bytes);
  };
  return wait_for(t, call_on(t, *file, true, 0, attempt));
}

word write_bytes(thread& t, int descriptor, std::string bytes, word offset) {
  const std::shared_ptr<open_file> file = t.file(descriptor);
  require(file->may_write(), EBADF);
  if (descriptor == STDERR_FILENO && dynamic_cast<line_output*>(file.get()) == nullptr)
    static_cast<void>(t.node.redirected_errors->write(bytes));
  if (offset == at_position)
    return write_all(t, *file, std::move(bytes), 0, std::bind_front(&open_file::write, file));
  t.node.mix(crc32c(bytes));
  return file->write_at(offset, bytes);
}

word write_from(thread& t, int descriptor, const buffers& all, word offset) {
  return write_bytes(t, descriptor, gather(t, all), offset);
}

// Copies the next piece of a regular file, and moves on by what `sink` has taken.
std::optional<word> copy_piece(
    thread& t, open_file& source, address offset, word size, const byte_sink& sink) {
  constexpr word piece = 64 * page_bytes;
  const word begin = offset == 0 ? source.seek(0, SEEK_CUR) : offset_of(t.real->get<word>(offset));
  const std::string bytes = source.read_at(begin, std::min(size, piece));
  const std::optional<word> count = bytes.empty() ? 0 : sink(bytes);
  if (!count) return std::nullopt;
  t.node.mix(crc32c(bytes));
  offset == 0 ? void(source.seek(*count, SEEK_CUR)) : t.real->put(offset, begin + *count);
  return count;
}

// Programs copy by themselves if the kernel refuses, so this takes only regular files.
std::shared_ptr<open_file> source_at(const thread& t, int from, int to) {
  std::shared_ptr<open_file> source = t.file(from);
  require(source->may_read() && t.file(to)->may_write(), EBADF);
  require(S_ISREG(source->status().mode), EINVAL);
  return source;
}

word sys_copy_file_range(thread& t, int from, address from_offset, int to, address to_offset) {
  require(S_ISREG(t.file(to)->status().mode), EINVAL);
  const word target = to_offset == 0 ? at_position : offset_of(t.real->get<word>(to_offset));
  const word count = *copy_piece(
      t, *source_at(t, from, to), from_offset, t.argument(4), [&](std::string_view bytes) {
        return write_bytes(t, to, std::string{bytes}, target);
      });
  t.real->put(to_offset, target + count);
  return count;
}

word sys_sendfile(thread& t, int to, int from, address offset, word size) {
  const auto attempt = [=, &t, source = source_at(t, from, to), target = t.file(to)] {
    if ((target->events() & (POLLOUT | POLLERR | POLLHUP)) == 0) return std::optional<word>{};
    return copy_piece(t, *source, offset, size, std::bind_front(&open_file::write, target));
  };
  return wait_for(t, call_on(t, *t.file(to), false, 0, attempt));
}

// The offset -1 means the position.
word sys_preadv2(thread& t, int descriptor, address list, int count, word offset) {
  const int flags = static_cast<int>(t.argument(5));
  if ((flags & ~(RWF_HIPRI | RWF_DSYNC | RWF_SYNC)) != 0)
    refuse_variant(t, "flags of preadv2 and pwritev2", EOPNOTSUPP);
  const bool reads = t.real->registers().orig_rax == SYS_preadv2;
  const word result = (reads ? read_into : write_from)(
      t,
      descriptor,
      buffers_at(t, list, count),
      offset == at_position ? offset : offset_of(offset));
  if (!reads && (flags & ~RWF_HIPRI) != 0) t.file(descriptor)->sync_last_write();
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
  table.add(SYS_preadv2, sys_preadv2);
  table.add(SYS_pwritev2, sys_preadv2);
  table.add(SYS_copy_file_range, sys_copy_file_range);
  table.add(SYS_sendfile, sys_sendfile);
  table.add_constant({SYS_splice}, -EINVAL);  // as for files that cannot do it
  table.add(
      SYS_lseek, +[](thread& t, int file, word offset, int whence) {
        return t.file(file)->seek(offset, whence);
      });
}

}  // namespace atomix::guest
