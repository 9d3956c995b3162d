// SPDX-License-Identifier: Apache-2.0
// Pipes, polls and timers.
#include <poll.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/select.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/timerfd.h>

#include <csignal>
#include <cstdint>
#include <ctime>

#include "tests/sim/guest/programs/show.hpp"

namespace guest_program {
namespace {

int events_of(int descriptor) {
  pollfd wanted{descriptor, POLLIN | POLLOUT, 0};
  poll(&wanted, 1, 0);
  return wanted.revents;
}

int wakes_reader = -1;

void on_alarm(int flags) {
  struct sigaction action{};
  action.sa_handler = [](int) {
    write(wakes_reader, "x", 1);
  };
  action.sa_flags = flags;
  sigaction(SIGALRM, &action, nullptr);
}

}  // namespace

void use_pipes() {
  int ends[2] = {};
  std::string bytes(200'000, 'x');
  SHOW(pipe2(ends, O_NONBLOCK) + fcntl(ends[0], F_GETPIPE_SZ));
  SHOW(read(ends[0], bytes.data(), 1));
  SHOW(write(ends[1], bytes.data(), bytes.size()));
  SHOW(write(ends[1], "x", 1));
  SHOW(events_of(ends[0]) * 100 + events_of(ends[1]));
  int ready = 0;
  SHOW(ioctl(ends[0], FIONREAD, &ready) == 0 ? ready : 0);
  SHOW(lseek(ends[0], 0, SEEK_SET));
  SHOW(close(ends[1]) == 0 ? events_of(ends[0]) : 0);
  SHOW(close(ends[0]) + pipe(ends));
  const pid_t writer =
      start_child([&] { _exit(write(ends[1], bytes.data(), bytes.size()) == 200'000 ? 0 : 1); });
  close(ends[1]);
  long sum = 0;
  for (long count = 1; count > 0; sum += count)
    count = read(ends[0], bytes.data(), 5'000);
  SHOW(sum + status_of(writer));
  SHOW(pipe(ends) + close(ends[0]));
  SHOW(status_of(start_child([&] { write(ends[1], "x", 1); })));
  int pair[2] = {};
  SHOW(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, pair));
  SHOW(recv(pair[0], bytes.data(), 9, 0));
  SHOW(send(pair[1], "abc", 3, 0) + shutdown(pair[1], SHUT_WR));
  SHOW(events_of(pair[0]) * 100 + events_of(pair[1]));
  SHOW(recv(pair[0], bytes.data(), 9, 0) + read(pair[0], bytes.data(), 9));
  SHOW(close(pair[1]) == 0 ? events_of(pair[0]) : 0);
  SHOW(send(pair[0], "x", 1, MSG_NOSIGNAL));
  SHOW(signal(SIGPIPE, SIG_IGN) == SIG_ERR ? 0 : write(ends[1], "x", 1));
}

void use_polls() {
  const int counter = eventfd(0, EFD_NONBLOCK);
  const int epoll = epoll_create1(0);
  epoll_event event{};
  const auto watch = [&](int operation, int file, std::uint32_t events) {
    epoll_event wanted{events, {.u64 = 7}};
    return epoll_ctl(epoll, operation, file, &wanted);
  };
  const auto count_twice = [&] {
    const int first = epoll_wait(epoll, &event, 1, 0);
    return first * 10 + epoll_wait(epoll, &event, 1, 1);
  };
  SHOW(watch(EPOLL_CTL_ADD, open("f", O_CREAT | O_RDWR, 0600), EPOLLIN));
  SHOW(watch(EPOLL_CTL_MOD, counter, EPOLLIN));
  SHOW(watch(EPOLL_CTL_ADD, counter, EPOLLIN));
  SHOW(watch(EPOLL_CTL_ADD, counter, EPOLLIN));
  SHOW(count_twice());
  for (const std::uint32_t kind : {0U, unsigned{EPOLLET}, unsigned{EPOLLONESHOT}}) {
    SHOW(watch(EPOLL_CTL_MOD, counter, EPOLLIN | kind));
    SHOW(eventfd_write(counter, 2) == 0 ? count_twice() : -2);
    SHOW(eventfd_write(counter, 2) == 0 ? count_twice() : -2);
  }
  SHOW(event.data.u64 * 100 + event.events);
  fd_set readable{};
  FD_SET(counter, &readable);
  SHOW(select(counter + 1, &readable, nullptr, nullptr, nullptr));
  eventfd_t count = 0;
  SHOW(eventfd_read(counter, &count) == 0 ? count : 0);
  timeval limit{0, 2'000};
  SHOW(select(counter + 1, &readable, nullptr, nullptr, &limit));
  SHOW(FD_ISSET(counter, &readable) + limit.tv_usec);
  SHOW(events_of(counter) * 100 + events_of(99));
}

void use_timers() {
  int ends[2] = {};
  char byte = 0;
  SHOW(pipe(ends));
  wakes_reader = ends[1];
  const itimerval soon{{}, {0, 20'000}};
  on_alarm(SA_RESTART);
  SHOW(setitimer(ITIMER_REAL, &soon, nullptr) == 0 ? read(ends[0], &byte, 1) : 0);
  wakes_reader = -1;
  on_alarm(0);
  // These alarms repeat, in case one comes before its wait.
  const itimerval often{soon.it_value, soon.it_value};
  SHOW(setitimer(ITIMER_REAL, &often, nullptr) == 0 ? read(ends[0], &byte, 1) : 0);
  timespec rest{100, 0};
  SHOW(
      clock_nanosleep(CLOCK_MONOTONIC, 0, &rest, &rest) == EINTR && rest.tv_sec > 50
      && rest.tv_sec < 101);
  alarm(500);
  SHOW(alarm(0) > 400);
  timer_t timer{};
  const itimerspec repeated{{0, 5'000'000}, {0, 5'000'000}};
  SHOW(
      timer_create(CLOCK_REALTIME, nullptr, &timer) == 0
              && timer_settime(timer, 0, &repeated, nullptr) == 0
          ? pause()
          : 0);
  SHOW(timer_delete(timer));
  const int file = timerfd_create(CLOCK_MONOTONIC, 0);
  std::uint64_t expiries = 0;
  SHOW(
      timerfd_settime(file, 0, &repeated, nullptr) == 0 && read(file, &expiries, 8) == 8
      && expiries > 0);
  itimerspec setting{};
  SHOW(timerfd_gettime(file, &setting) == 0 ? setting.it_interval.tv_nsec : 0);
  SHOW(poll(nullptr, 0, 3));
}

}  // namespace guest_program
