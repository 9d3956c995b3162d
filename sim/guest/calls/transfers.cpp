// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/calls/transfers.hpp"

#include "sim/guest/kernel/signals.hpp"

#include "raft/base/crc32c.hpp"

#include <sys/socket.h>

#include <algorithm>
#include <climits>
#include <memory>
#include <utility>

namespace atomix::guest {

namespace {

constexpr word transfer_bytes_max = word{1} << 30U;

}  // namespace

buffers buffers_at(const thread& t, address list, word count) {
  require(count >= 0 && count <= IOV_MAX, EINVAL);
  buffers all(to_size(count));
  const std::string bytes = t.real->read(list, count * word{sizeof(buffer)});
  std::ranges::copy(bytes, reinterpret_cast<char*>(all.data()));
  return all;
}

word size_of(const buffers& all) {
  word size = 0;
  for (const buffer& each : all)
    size += static_cast<word>(std::min(to_size(each.size), to_size(transfer_bytes_max - size)));
  return size;
}

std::string gather(const thread& t, const buffers& all) {
  std::string bytes;
  for (const buffer& each : all)
    bytes += t.real->read(each.begin, std::min(each.size, transfer_bytes_max - std::ssize(bytes)));
  return bytes;
}

void scatter(const thread& t, const buffers& all, std::string_view bytes) {
  for (const buffer& each : all) {
    t.real->write(each.begin, bytes.substr(0, to_size(each.size)));
    bytes.remove_prefix(std::min(bytes.size(), to_size(each.size)));
  }
}

// As in Linux, a call with a time limit does not start again after a signal.
waiting_call call_on(
    const thread& t,
    const open_file& file,
    bool reads,
    int flags,
    std::function<std::optional<word>()> attempt) {
  const bool may_wait = (file.flags() & O_NONBLOCK) == 0 && (flags & MSG_DONTWAIT) == 0;
  const moment limit = may_wait ? file.time_limit(reads) : 0;
  return {
      .attempt = std::move(attempt),
      .deadline = t.node.clock.after(limit),
      .at_deadline = -EAGAIN,
      .restarts = limit == never};
}

word write_all(thread& t, const open_file& file, std::string bytes, int flags, byte_sink sink) {
  t.node.mix(crc32c(bytes));
  const auto done = std::make_shared<word>(0);
  waiting_call call = call_on(t, file, false, flags, nullptr);
  call.attempt =
      [=, &t, &file, deadline = call.deadline, bytes = std::move(bytes), sink = std::move(sink)] {
        // The next call gets the error of a socket.
        if (*done != 0 && S_ISSOCK(file.status().mode) && (file.events() & POLLHUP) != 0)
          return std::optional{*done};
        std::optional<word> more;
        try {
          more = sink(std::string_view{bytes}.substr(to_size(*done)));
        } catch (const call_error& refused) {
          if (refused.number == EPIPE && (flags & MSG_NOSIGNAL) == 0)
            send_signal(t.node, *t.owner, signal_from(t.owner->id, SIGPIPE), &t);
          if (*done == 0) throw;
          return std::optional{*done};
        }
        *done += more.value_or(0);
        const bool is_last = more && (*done == std::ssize(bytes) || S_ISREG(file.status().mode));
        return is_last || (*done != 0 && t.node.clock.now() >= deadline) ? std::optional{*done}
                                                                         : std::nullopt;
      };
  call.interrupt = [done] {
    return *done == 0 ? -EINTR : *done;
  };
  return wait_for(t, std::move(call));
}

}  // namespace atomix::guest
