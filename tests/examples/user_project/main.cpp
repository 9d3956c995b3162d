// SPDX-License-Identifier: Apache-2.0
// Each way to include a header of atomix, mixed, beside headers of the user's with the same names.
#include "net/address.hpp"
#include "resources/handle/handle.hpp"
#include "resources/lock/lock.hpp"
#include "resources/value/value.hpp"

#include <atomix/client.hpp>
#include <atomix/lock.hpp>
#include <atomix/resources/lock/lock.hpp>
#include <atomix/resources/map/map.hpp>
#include <atomix/value.hpp>

#include <cstdio>

#include "tools/cli/output.hpp"

static_assert(app::net::of_the_user + app::resources::of_the_user + app::tools::of_the_user == 3);

int main() {
  // Refused before anybody is called.
  const auto client = atomix::client::connect("nowhere");
  std::printf("lock: %s\n", client.status().ToString().c_str());
  return client.ok() ? 1 : 0;
}
