// SPDX-License-Identifier: Apache-2.0
// The asynchronous I/O of the kernel.
#include <linux/aio_abi.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include <array>
#include <cstdint>
#include <ctime>

#include "tests/sim/guest/programs/show.hpp"

namespace guest_program {
namespace {

struct alignas(4096) block {
  std::array<long, 512> numbers{};
};

iocb request_for(int command, int file, const void* bytes = nullptr, std::size_t size = 0) {
  iocb request{};
  request.aio_data = 7;
  request.aio_lio_opcode = static_cast<std::uint16_t>(command);
  request.aio_fildes = static_cast<std::uint32_t>(file);
  request.aio_buf = reinterpret_cast<std::uintptr_t>(bytes);
  request.aio_nbytes = size;
  return request;
}

long submit(aio_context_t context, const iocb& request) {
  iocb copy = request;
  const iocb* const list = &copy;
  return syscall(SYS_io_submit, context, 1L, &list);
}

long next_result(aio_context_t context) {
  io_event event{};
  if (syscall(SYS_io_getevents, context, 1L, 1L, &event, nullptr) != 1 || event.data != 7)
    return -9999;
  return event.res;
}

long run(aio_context_t context, const iocb& request) {
  return submit(context, request) == 1 ? next_result(context) : -1;
}

void transfer(aio_context_t context, int file) {
  std::array<char, 8> bytes{};
  const std::array<iovec, 2> parts{{{bytes.data(), 2}, {&bytes[4], 3}}};
  SHOW(run(context, request_for(IOCB_CMD_PWRITE, file, "abcdef", 6)));
  SHOW(run(context, request_for(IOCB_CMD_PREADV, file, parts.data(), 2)));
  iocb synced = request_for(IOCB_CMD_PWRITEV, file, parts.data(), 2);
  synced.aio_offset = 8;
  synced.aio_rw_flags = RWF_DSYNC;
  SHOW(run(context, synced));
  SHOW(run(context, request_for(IOCB_CMD_PREAD, file, bytes.data(), 8)));
  SHOW(run(context, request_for(IOCB_CMD_FSYNC, file)));
  SHOW(run(context, request_for(IOCB_CMD_FDSYNC, open(".", O_RDONLY))));
  SHOW(run(context, request_for(IOCB_CMD_PWRITE, file, nullptr, 1)) == -EFAULT);
  // NOLINTNEXTLINE(clang-analyzer-unix.StdCLibraryFunctions): each error is shown, also EBADF
  SHOW(lseek(file, 0, SEEK_CUR));
  show_content(file);
}

// As the log of dqlite does.
void write_directly(aio_context_t context) {
  static const block page{{42}};
  const int file = open("direct", O_CREAT | O_RDWR, 0600);
  SHOW(fallocate(file, 0, 0, sizeof page));
  fcntl(file, F_SETFL, O_DIRECT);  // an old tmpfs refuses it
  pollfd counter{eventfd(0, EFD_NONBLOCK), POLLIN, 0};
  iocb request = request_for(IOCB_CMD_PWRITE, file, &page, sizeof page);
  request.aio_rw_flags = RWF_DSYNC;
  request.aio_flags = IOCB_FLAG_RESFD;
  request.aio_resfd = static_cast<std::uint32_t>(counter.fd);
  SHOW(submit(context, request));
  SHOW(poll(&counter, 1, -1));
  eventfd_t count = 0;
  SHOW(eventfd_read(counter.fd, &count) + static_cast<long>(count));
  // The id is the address of a ring, whose header has the head, the tail and a magic number.
  // NOLINTNEXTLINE(performance-no-int-to-ptr)
  auto* const ring = reinterpret_cast<volatile std::uint32_t*>(context);
  std::printf("ring %u %u %x\n", ring[2], ring[3], ring[4]);
  SHOW(ring[8 + 8 * ring[2] + 4]);
  ring[2] = ring[3];
  show_content(open("direct", O_RDONLY));
  request.aio_resfd = request.aio_fildes;
  SHOW(submit(context, request));
}

void make_mistakes(aio_context_t context, int file) {
  const iocb good = request_for(IOCB_CMD_PWRITE, file, "x", 1);
  iocb bad = good;
  bad.aio_offset = -1;
  SHOW(submit(context, bad));
  SHOW(submit(context + 1, good));
  SHOW(submit(context, request_for(IOCB_CMD_PWRITE, 999, "x", 1)));
  SHOW(submit(context, request_for(IOCB_CMD_PWRITE, open("f", O_RDONLY), "x", 1)));
  SHOW(submit(context, request_for(IOCB_CMD_FSYNC, file, "x", 1)));
  SHOW(submit(context, request_for(99, file)));
  iocb first = good;
  const std::array<const iocb*, 2> list{&first, &bad};
  io_event event{};
  SHOW(syscall(SYS_io_submit, context, 2L, list.data()));
  SHOW(syscall(SYS_io_cancel, context, &first, &event));
  const timespec soon{0, 2'000'000};
  std::array<io_event, 2> events{};
  SHOW(syscall(SYS_io_getevents, context, 2L, 1L, events.data(), &soon));
  SHOW(syscall(SYS_io_getevents, context, 2L, 2L, events.data(), &soon));
  SHOW(events[0].obj == reinterpret_cast<std::uintptr_t>(&first));
  SHOW(syscall(SYS_io_pgetevents, context, 1L, 2L, events.data(), &soon, nullptr));
  SHOW(status_of(start_child([&] { SHOW(submit(context, good)); })));
  while (submit(context, good) == 1) {
  }
  SHOW(errno == EAGAIN);
  SHOW(next_result(context));
}

}  // namespace

void use_asynchronous_io() {
  aio_context_t context = 0;
  SHOW(syscall(SYS_io_setup, 0, &context));
  SHOW(syscall(SYS_io_setup, 4, &context));
  SHOW(syscall(SYS_io_setup, 4, &context));
  const int file = open("f", O_CREAT | O_RDWR, 0600);
  transfer(context, file);
  write_directly(context);
  make_mistakes(context, file);
  SHOW(syscall(SYS_io_destroy, context));
  SHOW(syscall(SYS_io_destroy, context));
  context = 0;
  SHOW(syscall(SYS_io_setup, 1, &context));
  SHOW(submit(context, request_for(IOCB_CMD_FSYNC, file)));
  SHOW(syscall(SYS_io_destroy, context));
}

void count_asynchronously(int file_flags, int write_flags) {
  static block page;
  aio_context_t context = 0;
  syscall(SYS_io_setup, 1, &context);
  const int file = open("/data/count", O_RDWR | file_flags);
  pread(file, &page, sizeof page, 0);
  long& count = page.numbers[0];
  std::printf("found %ld\n", count);
  iocb request = request_for(IOCB_CMD_PWRITE, file, &page, sizeof page);
  request.aio_rw_flags = write_flags;
  while (true) {
    ++count;
    submit(context, request);
    std::printf("submitted %ld\n", count);
    const long result = next_result(context);
    if (result < 0) {
      std::printf("event has %s\n", strerrorname_np(static_cast<int>(-result)));
    } else {
      std::printf("done %ld\n", count);
    }
    // At first a write is nearly always in flight. The rest of a run needs only a few.
    if (count > 300) poll(nullptr, 0, 100);
    if (count % 4 == 0) poll(nullptr, 0, 1);
  }
}

}  // namespace guest_program
