// SPDX-License-Identifier: Apache-2.0
// client SERVERS: increments a counter, in a program of `atomix::run`.
#include <atomix/counter.hpp>
#include <atomix/run.hpp>

#include <cstdio>
#include <iostream>
#include <string>

#ifdef WITH_OWN_ACTORS
#include <caf/all.hpp>
#endif

namespace {

atomix::task<absl::Status> count(atomix::context& c) {
  const auto sum = co_await c.get<atomix::counter>("fetched").add_and_get(1);
  if (sum.ok()) std::printf("the counter is %s\n", std::to_string(*sum).c_str());
  co_return sum.status();
}

}  // namespace

int main(int /*argc*/, char** argv) {
#ifdef WITH_OWN_ACTORS
  caf::actor_system_config config;
  caf::actor_system system{config};
  const caf::actor doubler =
      system.spawn([] { return caf::behavior{[](int number) { return 2 * number; }}; });
  const caf::scoped_actor self{system};
  self->request(doubler, caf::infinite, 21)
      .receive(
          [](int answer) { std::printf("the actor says %d\n", answer); }, [](const caf::error&) {});
#endif
  atomix::run_options options;
  options.client.servers = {argv[1]};
  const absl::Status result = atomix::run(options, count);
  if (!result.ok()) std::cerr << result << "\n";
  return result.ok() ? 0 : 1;
}
