// SPDX-License-Identifier: Apache-2.0
// The users of the register. They record each call for the model.
#include "programs.hpp"
#include "wire.pb.h"

namespace libraft_example {
namespace {

using namespace std::chrono_literals;

// One read or write at one server. Returns whether it succeeded.
atomix::task<bool> call(atomix::context& c, std::string address, bool is_write) {
  const auto server = co_await c.within(200ms, c.connect(address));
  if (!server.ok()) co_return false;

  const auto value = static_cast<std::int64_t>(c.random().below(1'000'000));
  wire::Message message;
  message.mutable_call()->set_is_write(is_write);
  if (is_write) message.mutable_call()->set_value(value);
  atomix::observed recorded =
      is_write ? c.call("register", "write", value) : c.call("register", "read");
  (*server)->send(message.SerializeAsString()).IgnoreError();

  // Without a clear reply the outcome stays unknown.
  const auto bytes = co_await c.within(500ms, (*server)->receive());
  if (!bytes.ok() || !message.ParseFromString(*bytes)) co_return false;
  const wire::Reply& reply = message.reply();
  if (reply.outcome() == wire::Reply::REFUSED) recorded.failed();
  if (reply.outcome() == wire::Reply::DONE) recorded.returned(reply.value());
  co_return reply.outcome() == wire::Reply::DONE;
}

}  // namespace

atomix::task<absl::Status> use(atomix::context& c) {
  const std::vector<atomix::node_address> servers = c.hosts("server");
  for (size_t at = c.random().below(servers.size()); !c.stopping();) {
    const bool is_done = co_await call(c, servers[at].address, c.random().chance(1, 2));
    if (!is_done) at = (at + 1) % servers.size();
    co_await c.sleep(1ms * c.random().below(is_done ? 200 : 50));
  }
  co_return absl::OkStatus();
}

atomix::task<absl::Status> check_recovery(atomix::context& c) {
  for (const atomix::node_address& server : c.hosts("server")) {
    const bool has_read = co_await call(c, server.address, false);
    const bool has_written = co_await call(c, server.address, true);
    if (has_read && has_written) co_return absl::OkStatus();
  }
  co_return absl::UnavailableError("no server takes calls");
}

}  // namespace libraft_example
