// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/bench/many_clients.hpp"

#include <future>

namespace atomix::tools {
namespace {

// Calls `act` for each number below `count`, on several threads. One that gets false ends.
void side_by_side(std::size_t count, const std::function<bool(std::size_t)>& act) {
  constexpr std::size_t width = 32;
  std::vector<std::future<void>> workers;
  workers.reserve(width);
  for (std::size_t first = 0; first < std::min(width, count); ++first) {
    workers.push_back(std::async(std::launch::async, [&act, count, first] {
      std::size_t next = first;
      while (next < count && act(next))
        next += width;
    }));
  }
  for (std::future<void>& each : workers)
    each.get();
}

}  // namespace

absl::Status open_more(std::vector<client>& clients, std::size_t count) {
  std::vector<absl::StatusOr<client>> opened(count - std::min(count, clients.size()));
  side_by_side(opened.size(), [&](std::size_t i) {
    opened[i] = clients[i % clients.size()].another();
    return opened[i].ok();
  });
  // An error comes before the places that its thread has left out.
  for (absl::StatusOr<client>& each : opened) {
    if (!each.ok()) return each.status();
    clients.push_back(*std::move(each));
  }
  return absl::OkStatus();
}

void close_all(std::vector<client>& clients) {
  side_by_side(clients.size(), [&clients](std::size_t i) {
    clients[i].close();
    return true;
  });
}

}  // namespace atomix::tools
