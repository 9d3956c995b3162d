// SPDX-License-Identifier: Apache-2.0
// A sharded service in a program on Asio, with one thread. Start it several times, and stop or kill
// some: each of the 8 shards has one owner, and its count never goes back.
//
//   sharded_service 127.0.0.1:7001 worker-1
#include <asio.hpp>
#include <atomix/asio.hpp>
#include <atomix/client.hpp>
#include <atomix/counter.hpp>
#include <atomix/shards.hpp>

#include <csignal>
#include <iostream>
#include <string>

namespace {

// The owner keeps the count in memory. A plain `set` is safe, because the handle is fenced: a
// former owner cannot overwrite what the next one has written.
asio::awaitable<void> serve(std::size_t shard, atomix::counter fenced_count) {
  asio::steady_timer pause{co_await asio::this_coro::executor};
  auto count = co_await atomix::async_wait(fenced_count.get());
  while (count.ok()) {
    const absl::Status written = co_await atomix::async_wait(fenced_count.set(++*count));
    if (!written.ok()) break;
    std::cout << "shard " << shard << " counts " << *count << std::endl;
    pause.expires_after(std::chrono::milliseconds{200});
    co_await pause.async_wait(asio::use_awaitable);  // throws when the shard must move
  }
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 3) {
    std::cerr << "usage: sharded_service SERVERS NAME\n";
    return 2;
  }
  asio::io_context io;
  atomix::client_options options;
  options.servers = {argv[1]};
  options.executor = atomix::posting_to(io.get_executor());
  options.log = [](std::string_view level, std::string_view line) {
    std::cerr << level << ": " << line << "\n";
  };
  const auto client = atomix::client::start(options);  // does not wait for the cluster
  if (!client.ok()) {
    std::cerr << client.status().message() << "\n";
    return 1;
  }

  const auto own = [&](std::size_t shard, const std::stop_token& stop, const auto& grant) {
    const auto count = client->get<atomix::counter>("count-" + std::to_string(shard));
    return atomix::spawn_until(stop, io.get_executor(), serve(shard, count.under(grant)));
  };
  const atomix::shards part{
      client->get<atomix::group>("workers"), {.count = 8, .member = argv[2]}, own};

  asio::signal_set signals{io, SIGINT, SIGTERM};
  signals.async_wait([&](const std::error_code&, int) { part.stop(); });
  absl::Status ended;
  atomix::async_wait(part.ended(), asio::bind_executor(io, [&](const absl::Status& how) {
                       ended = how;
                       signals.cancel();
                     }));
  io.run();
  if (!ended.ok()) std::cerr << ended.message() << "\n";
  return ended.ok() ? 0 : 1;
}
