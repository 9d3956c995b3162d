// SPDX-License-Identifier: Apache-2.0
#include "actors/run.hpp"
#include "actors/runtime/runtime.hpp"

#include "raft/base/threads.hpp"

#include <absl/cleanup/cleanup.h>

#include <thread>
#include <utility>

namespace atomix {
namespace {

// With TLS, only the addresses that the others use are in the certificates.
std::vector<std::string> servers_of(const replica_options& member, const replica& running) {
  std::vector<std::string> servers = member.join;
  if (!member.address.empty()) servers.push_back(member.address);
  for (const std::string& each : member.members)
    servers.push_back(each.substr(each.find('=') + 1));
  if (!member.tls.is_on() || servers.empty()) servers.insert(servers.begin(), running.address());
  return servers;
}

absl::Status check_needs_cluster(const run_options& options) {
  if (!options.without_cluster) return absl::OkStatus();
  return absl::InvalidArgumentError(
      "run_options::without_cluster does not go with a replica: leave one of them out");
}

}  // namespace

absl::Status run(
    const replica_options& member, run_options options, const program_function& program) {
  if (auto ok = check_needs_cluster(options); !ok.ok()) return ok;
  absl::StatusOr<replica> running = replica::start(member);
  if (!running.ok()) return running.status();
  return run(*running, std::move(options), program);
}

absl::Status run(replica& running, run_options options, const program_function& program) {
  if (auto ok = check_needs_cluster(options); !ok.ok()) return ok;
  const replica_options& member = running.options();
  if (options.name.empty()) options.name = member.name;
  if (options.client.servers.empty()) {
    options.client.servers = servers_of(member, running);
    options.client.cluster = member.cluster;
    options.client.tls = member.tls;
  }
  const promise<void> stop;
  if (options.stop) options.stop->then([stop](const absl::Status& why) { stop.set(why); });
  options.stop = stop.get_future();
  const absl::Status result = actors::with_runtime([&] {
    std::thread watch = start_thread_or_throw([&] { stop.set(running.wait()); });
    const absl::Cleanup stop_member = [&] {
      running.stop();
      watch.join();
    };
    return run(options, program);
  });
  running.stop();
  absl::Status first_error = running.wait();
  first_error.Update(result);
  return first_error;
}

}  // namespace atomix
