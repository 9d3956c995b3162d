// SPDX-License-Identifier: Apache-2.0
// The system calls of asynchronous I/O. A request moves its bytes when it is submitted. If it also
// syncs, its event comes when that sync has ended, and until then a power cut may lose the bytes.
#include "sim/guest/calls/transfers.hpp"
#include "sim/guest/files/counter_file.hpp"
#include "sim/guest/kernel/aio_context.hpp"
#include "sim/guest/kernel/memory_layout.hpp"

#include "raft/base/check.hpp"
#include "raft/base/crc32c.hpp"

#include <absl/strings/str_cat.h>
#include <sys/mman.h>
#include <sys/uio.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace atomix::guest {

namespace {

/// The default of `fs.aio-max-nr`: what all contexts of a node may ask for.
constexpr word events_of_node_max = 65'536;

struct aio_request {
  iocb order{};
  address place = 0;  ///< of `order` in the guest
  std::shared_ptr<open_file> file;
  std::shared_ptr<open_file> counter = {};  ///< the eventfd, if there is one
  buffers bytes = {};

  [[nodiscard]] bool is(int one, int other) const {
    return order.aio_lio_opcode == one || order.aio_lio_opcode == other;
  }
  [[nodiscard]] bool reads() const { return is(IOCB_CMD_PREAD, IOCB_CMD_PREADV); }
  [[nodiscard]] bool writes() const { return is(IOCB_CMD_PWRITE, IOCB_CMD_PWRITEV); }
  [[nodiscard]] bool syncs() const { return is(IOCB_CMD_FSYNC, IOCB_CMD_FDSYNC); }
  [[nodiscard]] bool is_direct() const { return (file->flags() & O_DIRECT) != 0; }
};

std::shared_ptr<aio_context> context_at(const thread& t, address id) {
  const auto& all = t.owner->memory->aio_contexts;
  require(all.contains(id), EINVAL);
  return all.at(id);
}

word events_in_use(const node_state& node) {
  word sum = 0;
  for (const auto& [id, each] : node.processes) {
    if (each->memory == nullptr) continue;
    for (const auto& [ring, context] : each->memory->aio_contexts)
      sum += context->requested_events();
  }
  return sum;
}

// The id of a context is the address of its ring.
word sys_io_setup(thread& t, unsigned events, address id) {
  constexpr unsigned events_max = 1U << 22U;
  require(t.real->get<address>(id) == 0 && events != 0 && events <= events_max, EINVAL);
  require(events_in_use(t.node) + events <= events_of_node_max, EAGAIN);
  const auto context = std::make_shared<aio_context>(events);
  const address ring = map_at_stable_place(
      *t.real,
      context->descriptor(),
      true,
      {0, context->ring_bytes(), PROT_READ | PROT_WRITE, MAP_SHARED});
  t.owner->memory->aio_contexts[ring] = context;
  t.real->put(id, ring);
  return 0;
}

// It waits for the requests in flight, and no signal ends that.
word sys_io_destroy(thread& t, address id) {
  const std::shared_ptr<aio_context> context = context_at(t, id);
  t.owner->memory->aio_contexts.erase(id);
  t.real->call(SYS_munmap, {id, context->ring_bytes()});
  t.mask_after_call = std::exchange(t.mask, blockable);
  const auto attempt = [context] {
    return context->is_idle() ? std::optional<word>{0} : std::nullopt;
  };
  return wait_for(t, {.attempt = attempt});
}

std::shared_ptr<open_file> eventfd_at(const thread& t, int descriptor) {
  std::shared_ptr<open_file> file = t.file(descriptor);
  require(
      dynamic_cast<counter_file*>(file.get()) != nullptr
          && dynamic_cast<timer_file*>(file.get()) == nullptr,
      EINVAL);
  return file;
}

void check_transfer(thread& t, const aio_request& request) {
  const iocb& order = request.order;
  require(request.reads() ? request.file->may_read() : request.file->may_write(), EBADF);
  if ((order.aio_rw_flags & ~(RWF_HIPRI | RWF_DSYNC | RWF_SYNC | RWF_NOWAIT)) != 0)
    refuse_variant(t, "flags of io_submit", EOPNOTSUPP);
  const mode_t mode = request.file->status().mode;
  require(order.aio_offset >= 0 && order.aio_offset < never && !S_ISDIR(mode), EINVAL);
  if (!S_ISREG(mode) && (!S_ISCHR(mode) || request.file->is_terminal()))
    refuse_variant(t, "io_submit for a pipe, a socket or a terminal", EINVAL);
}

// Throws the errors that `io_submit` itself returns. All later ones go into the event.
aio_request request_at(thread& t, address place) {
  const auto order = t.real->get<iocb>(place);
  require(order.aio_reserved2 == 0 && static_cast<word>(order.aio_nbytes) >= 0, EINVAL);
  aio_request request{order, place, t.file(static_cast<int>(order.aio_fildes))};
  if ((order.aio_flags & IOCB_FLAG_RESFD) != 0)
    request.counter = eventfd_at(t, static_cast<int>(order.aio_resfd));
  t.real->put(place + word{offsetof(iocb, aio_key)}, std::uint32_t{0});
  const auto begin = static_cast<address>(order.aio_buf);
  const auto size = static_cast<word>(order.aio_nbytes);
  if (request.syncs()) {
    require(begin == 0 && size == 0 && order.aio_offset == 0 && order.aio_rw_flags == 0, EINVAL);
    const mode_t mode = request.file->status().mode;
    require(S_ISREG(mode) || S_ISDIR(mode), EINVAL);
    return request;
  }
  if (!request.reads() && !request.writes())
    refuse_variant(t, absl::StrCat("io_submit with command ", order.aio_lio_opcode), EINVAL);
  check_transfer(t, request);
  request.bytes = request.is(IOCB_CMD_PREADV, IOCB_CMD_PWRITEV) ? buffers_at(t, begin, size)
                                                                : buffers{{begin, size}};
  return request;
}

word write_request(thread& t, const aio_request& request) {
  open_file& file = *request.file;
  const iocb& order = request.order;
  // As on ext4, only a direct write within the file's size can promise not to wait.
  if ((order.aio_rw_flags & RWF_NOWAIT) != 0) {
    require(request.is_direct(), EOPNOTSUPP);
    require(order.aio_offset + size_of(request.bytes) <= file.status().size, EAGAIN);
  }
  const std::string bytes = gather(t, request.bytes);
  t.node.mix(crc32c(bytes));
  const word count = file.write_at(order.aio_offset, bytes);
  const bool has_synced = (file.flags() & O_DSYNC) != 0;
  if (!has_synced && (order.aio_rw_flags & (RWF_DSYNC | RWF_SYNC)) != 0) file.sync_last_write();
  return count;
}

// Returns the result of the event, provided that a sync which it has begun succeeds.
word perform(thread& t, const aio_request& request) {
  try {
    if (request.writes()) return write_request(t, request);
    if (request.syncs()) {
      request.file->sync();
      return 0;
    }
    const std::string bytes =
        request.file->read_at(request.order.aio_offset, size_of(request.bytes));
    scatter(t, request.bytes, bytes);
    return std::ssize(bytes);
  } catch (const call_error& failed) {
    return -failed.number;
  }
}

void complete(node_state& node, aio_context& context, const aio_request& request, word result) {
  node.mix(static_cast<std::uint64_t>(result));
  context.end_request({request.order.aio_data, to_size(request.place), result, 0});
  // A counter that is full stays so.
  if (request.counter) static_cast<void>(request.counter->write(bytes_of(std::uint64_t{1})));
}

word result_after(const std::function<void()>& end_sync, word result) {
  try {
    end_sync();
    return result;
  } catch (const call_error& failed) {
    return -failed.number;
  }
}

void submit(thread& t, const std::shared_ptr<aio_context>& context, const aio_request& request) {
  node_state& node = t.node;
  begun_syncs& syncs = node.syncs_of_call;
  const std::size_t earlier_syncs = syncs.size();
  context->begin_request();
  const word result = perform(t, request);
  if (syncs.size() == earlier_syncs) return complete(node, *context, request, result);
  ATOMIX_CHECK(syncs.size() == earlier_syncs + 1, "a request begins at most one sync");
  // The context owns its timers, so they must not own it.
  const auto finish =
      [&node, owner = std::weak_ptr{context}, request, result, end_sync = syncs.back()] {
        const word last = result_after(end_sync, result);
        if (const auto alive = owner.lock()) complete(node, *alive, request, last);
      };
  // Without O_DIRECT, Linux ends a write before `io_submit` returns.
  if (request.writes() && !request.is_direct()) {
    syncs.back() = finish;
    return;
  }
  syncs.pop_back();
  const moment takes = node.setup.draw_sync_time();
  context->run_at(node.clock, node.clock.after(takes), [&node, takes, finish] {
    node.setup.before_sync(takes);
    finish();
  });
}

// An error ends the call, and is its result only if no request was accepted before.
word sys_io_submit(thread& t, address id, word count, address list) {
  require(count >= 0, EINVAL);
  const std::shared_ptr<aio_context> context = context_at(t, id);
  word accepted = 0;
  try {
    for (; accepted < count; ++accepted) {
      const auto place = t.real->get<address>(list + accepted * word{sizeof(address)});
      require(context->has_room(), EAGAIN);
      submit(t, context, request_at(t, place));
    }
  } catch (const call_error&) {
    if (accepted == 0) throw;
  }
  return accepted;
}

// Linux cannot cancel a request for a file.
word sys_io_cancel(thread& t, address /*id*/, address request) {
  static_cast<void>(t.real->get<iocb>(request));
  return -EINVAL;
}

word take_events(thread& t, aio_context& context, word most, address to) {
  const word count = std::min(most, context.ready_events());
  for (word i = 0; i < count; ++i) {
    t.real->write(to + i * word{sizeof(io_event)}, bytes_of(context.first_event()));
    context.drop_first_event();
  }
  return count;
}

// At its deadline, and at a signal, it returns fewer events than `least`.
word sys_io_getevents(thread& t, address id, word least, word most, address to) {
  const moment deadline = deadline_after(t, t.argument(4));
  require(least >= 0 && least <= most, EINVAL);
  const auto attempt = [=, &t]() -> std::optional<word> {
    const std::shared_ptr<aio_context> context = context_at(t, id);
    if (context->ready_events() < least && t.node.clock.now() < deadline) return std::nullopt;
    return take_events(t, *context, most, to);
  };
  const auto interrupt = [=, &t] {
    const word count = take_events(t, *context_at(t, id), most, to);
    return count == 0 ? -EINTR : count;
  };
  return wait_for(t, {.attempt = attempt, .deadline = deadline, .interrupt = interrupt});
}

word sys_io_pgetevents(thread& t, address id, word least, word most, address to) {
  if (t.argument(5) != 0) mask_during_call(t, t.real->get<address>(t.argument(5)));
  return sys_io_getevents(t, id, least, most, to);
}

}  // namespace

void add_aio_calls(call_table& table) {
  table.add(SYS_io_setup, sys_io_setup);
  table.add(SYS_io_destroy, sys_io_destroy);
  table.add(SYS_io_submit, sys_io_submit);
  table.add(SYS_io_cancel, sys_io_cancel);
  table.add(SYS_io_getevents, sys_io_getevents);
  table.add(SYS_io_pgetevents, sys_io_pgetevents);
}

}  // namespace atomix::guest
