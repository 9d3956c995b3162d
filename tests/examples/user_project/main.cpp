// SPDX-License-Identifier: Apache-2.0
// Headers of atomix, beside headers of the user's that have the names of our internal ones.
#include "net/address.hpp"
#include "resources/handle/handle.hpp"

#include <atomix/client.hpp>
#include <atomix/lock.hpp>
#include <atomix/map.hpp>
#include <atomix/value.hpp>

#include <cstdio>

#include "tools/cli/call.hpp"

static_assert(app::net::of_the_user + app::resources::of_the_user + app::tools::of_the_user == 3);

int main() {
  // Refused before anybody is called.
  const auto client = atomix::client::connect("nowhere");
  std::printf("lock: %s\n", client.status().ToString().c_str());
  return client.ok() ? 1 : 0;
}
