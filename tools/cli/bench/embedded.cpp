// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/bench/embedded.hpp"

#include "actors/config/quantities.hpp"
#include "actors/launch/local_cluster.hpp"
#include "actors/replica.hpp"

#include "resources/map/map.hpp"

namespace atomix::tools {

absl::StatusOr<load_result> measure_embedded_reads(
    const std::string& servers, bool own_reads, std::chrono::milliseconds time) {
  const auto addresses = launch::free_addresses(1);
  if (!addresses.ok()) return addresses.status();
  replica_options options;
  options.name = own_reads ? "reader" : "asker";
  options.listen = addresses->front();
  options.join = split_list(servers);
  options.kind = member_kind::passive;
  options.storage = storage_kind::memory;
  options.own_reads = own_reads;
  options.log = [](std::string_view, std::string_view) {
  };
  absl::StatusOr<replica> member = replica::start(options);
  if (!member.ok()) return member.status();
  const auto entries = member->get<map<std::string, std::string>>("bench");
  if (absl::Status stored = entries.set("key", std::string(256, 'v')).get(); !stored.ok())
    return stored;

  using clock = std::chrono::steady_clock;
  load_result result;
  // Do not measure the first seconds, in which the leader answers for the new member.
  const clock::time_point start = clock::now() + std::chrono::seconds{3};
  for (clock::time_point now = clock::now(); now < start + time;) {
    const auto read = entries.get("key", consistency::sequential).get();
    if (!read.ok()) return read.status();
    const clock::time_point asked = std::exchange(now, clock::now());
    if (asked >= start) result.latencies.add(static_cast<std::uint64_t>((now - asked).count()));
  }
  result.seconds = std::chrono::duration<double>{time}.count();
  if (absl::Status left = member->leave(); !left.ok()) return left;
  return result;
}

}  // namespace atomix::tools
