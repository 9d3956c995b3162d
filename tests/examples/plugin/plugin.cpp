// SPDX-License-Identifier: Apache-2.0
#include <atomix/client.hpp>
#include <atomix/counter.hpp>
#include <atomix/lock.hpp>

#include <cstdint>
#include <iostream>

// Counts a call while it holds a lock. Returns the count, or -1.
extern "C" std::int64_t count_call(const char* servers) {
  const auto failed = [](const absl::Status& why) {
    std::cerr << why << "\n";
    return -1;
  };
  const auto client = atomix::client::connect(servers);
  if (!client.ok()) return failed(client.status());
  const auto held = client->get<atomix::lock>("plugin").hold();
  if (!held.ok()) return failed(held.status());
  const auto count = client->get<atomix::counter>("calls").add_and_get(1).get();
  return count.ok() ? *count : failed(count.status());
}
