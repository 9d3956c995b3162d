// SPDX-License-Identifier: Apache-2.0
// The system calls that wait for several descriptors.
#include "sim/guest/calls/call_table.hpp"
#include "sim/guest/files/epoll_file.hpp"
#include "sim/guest/kernel/lifecycle.hpp"

#include <sys/time.h>

#include <algorithm>
#include <array>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace atomix::guest {

namespace {

moment deadline_in_milliseconds(const thread& t, int limit) {
  return limit < 0 ? never : t.node.clock.after(limit * millisecond);
}

short events_of(const thread& t, const pollfd& wanted) {
  if (wanted.fd < 0) return 0;
  if (!t.owner->files.all().contains(wanted.fd)) return POLLNVAL;
  const int events = t.file(wanted.fd)->events();
  const int aliases =
      ((events & POLLIN) != 0 ? POLLRDNORM : 0) | ((events & POLLOUT) != 0 ? POLLWRNORM : 0);
  return static_cast<short>((events | aliases) & (wanted.events | POLLERR | POLLHUP));
}

// `tell` gets the events when some are there, and at the deadline.
word poll_until(
    thread& t,
    std::vector<pollfd> all,
    moment deadline,
    std::function<word(const std::vector<pollfd>&)> tell) {
  auto attempt = [&t,
                  all = std::move(all),
                  deadline,
                  tell = std::move(tell)]() mutable -> std::optional<word> {
    for (pollfd& each : all)
      each.revents = events_of(t, each);
    if (t.node.clock.now() < deadline && std::ranges::none_of(all, &pollfd::revents))
      return std::nullopt;
    return tell(all);
  };
  return wait_for(t, {std::move(attempt), deadline});
}

word poll_list(thread& t, address list, word count, moment deadline) {
  require(to_size(count) <= t.owner->limits[RLIMIT_NOFILE].rlim_cur, EINVAL);
  std::vector<pollfd> all(to_size(count));
  std::ranges::copy(
      t.real->read(list, count * word{sizeof(pollfd)}), reinterpret_cast<char*>(all.data()));
  return poll_until(t, std::move(all), deadline, [&t, list](const std::vector<pollfd>& found) {
    t.real->write(
        list, {reinterpret_cast<const char*>(found.data()), found.size() * sizeof(pollfd)});
    return std::ranges::count_if(found, &pollfd::revents);
  });
}

word sys_ppoll(thread& t, address list, word count, address limit, address mask) {
  mask_during_call(t, mask);
  return poll_list(t, list, count, deadline_after(t, limit));
}

// The arguments 1 to 3 of `select` are the sets for these events.
constexpr std::array<short, 3> events_of_sets{POLLIN, POLLOUT, POLLPRI};

word bytes_of_set(int count) {
  return (static_cast<word>(to_size(count)) + 63) / 64 * 8;
}

std::vector<pollfd> read_sets(const thread& t, int count) {
  std::vector<pollfd> all;
  for (std::size_t set = 0; set < events_of_sets.size(); ++set) {
    const std::string bits =
        t.argument(set + 1) == 0 ? "" : t.real->read(t.argument(set + 1), bytes_of_set(count));
    for (int number = 0; !bits.empty() && number < count; ++number) {
      if ((bits[to_size(number / 8)] >> number % 8 & 1) != 0 && t.file(number))
        all.push_back({number, events_of_sets.at(set), 0});
    }
  }
  return all;
}

void write_sets(const thread& t, int count, const std::vector<pollfd>& found) {
  for (std::size_t set = 0; set < events_of_sets.size(); ++set) {
    std::string bits(to_size(bytes_of_set(count)), '\0');
    for (const pollfd& each : found) {
      if (each.events == events_of_sets.at(set) && each.revents != 0)
        bits[to_size(each.fd / 8)] |= static_cast<char>(1 << each.fd % 8);
    }
    if (t.argument(set + 1) != 0) t.real->write(t.argument(set + 1), bits);
  }
}

word select_until(
    thread& t, int count, moment deadline, const std::function<void(moment)>& tell_rest) {
  // NOLINTBEGIN(clang-analyzer-cplusplus.NewDeleteLeaks): std::function frees its copy
  return poll_until(t, read_sets(t, count), deadline, [=, &t](const std::vector<pollfd>& found) {
    write_sets(t, count, found);
    if (deadline != never) tell_rest(std::max<moment>(0, deadline - t.node.clock.now()));
    return std::ranges::count_if(found, &pollfd::revents);
  });
  // NOLINTEND(clang-analyzer-cplusplus.NewDeleteLeaks)
}

word sys_select(thread& t, int count) {
  const address limit = t.argument(4);
  const timeval given = limit == 0 ? timeval{} : t.real->get<timeval>(limit);
  const moment wait = limit == 0 ? never
                                 : moment_of(
                                       {given.tv_sec + given.tv_usec / 1'000'000,
                                        given.tv_usec % 1'000'000 * microsecond});
  return select_until(t, count, t.node.clock.after(wait), [&t, limit](moment rest) {
    t.real->put(limit, timeval{rest / second, rest % second / microsecond});
  });
}

word sys_pselect6(thread& t, int count) {
  if (t.argument(5) != 0) mask_during_call(t, t.real->get<address>(t.argument(5)));
  return select_until(t, count, deadline_after(t, t.argument(4)), [&t](moment rest) {
    t.real->put(t.argument(4), timespec_of(rest));
  });
}

std::shared_ptr<epoll_file> epoll_at(const thread& t, int descriptor) {
  auto found = std::dynamic_pointer_cast<epoll_file>(t.file(descriptor));
  require(found != nullptr, EINVAL);
  return found;
}

word sys_epoll_ctl(thread& t, int epoll, int operation, int descriptor, address event) {
  const epoll_event wanted =
      operation == EPOLL_CTL_DEL ? epoll_event{} : t.real->get<epoll_event>(event);
  epoll_at(t, epoll)->control(operation, descriptor, t.file(descriptor), wanted);
  return 0;
}

word sys_epoll_wait(thread& t, int descriptor, address to, int most, word limit) {
  const auto number = t.real->registers().orig_rax;
  require(most > 0, EINVAL);
  if (number != SYS_epoll_wait) mask_during_call(t, t.argument(4));
  const auto attempt = [&t, epoll = epoll_at(t, descriptor), to, most]() -> std::optional<word> {
    const std::vector<epoll_event> events = epoll->take_events(to_size(most));
    t.real->write(
        to, {reinterpret_cast<const char*>(events.data()), events.size() * sizeof(epoll_event)});
    return events.empty() ? std::nullopt : std::optional{std::ssize(events)};
  };
  return wait_for(
      t,
      {attempt,
       number == SYS_epoll_pwait2 ? deadline_after(t, limit)
                                  : deadline_in_milliseconds(t, static_cast<int>(limit))});
}

word sys_epoll_create1(thread& t, int flags) {
  return add_descriptor(*t.owner, std::make_shared<epoll_file>(), flags);
}

}  // namespace

void add_poll_calls(call_table& table) {
  table.add(
      SYS_poll, +[](thread& t, address list, word count, int limit) {
        return poll_list(t, list, count, deadline_in_milliseconds(t, limit));
      });
  table.add(SYS_ppoll, sys_ppoll);
  table.add(SYS_select, sys_select);
  table.add(SYS_pselect6, sys_pselect6);
  table.add(SYS_epoll_create, +[](thread& t) { return sys_epoll_create1(t, 0); });
  table.add(SYS_epoll_create1, sys_epoll_create1);
  table.add(SYS_epoll_ctl, sys_epoll_ctl);
  table.add(SYS_epoll_wait, sys_epoll_wait);
  table.add(SYS_epoll_pwait, sys_epoll_wait);
  table.add(SYS_epoll_pwait2, sys_epoll_wait);
}

}  // namespace atomix::guest
