// SPDX-License-Identifier: Apache-2.0
#include "actors/replica_options.hpp"

#include "actors/base/name_check.hpp"

#include "resources/access/machine.hpp"

#include <absl/strings/str_cat.h>

#include <utility>

namespace atomix::actors {
namespace {

absl::StatusOr<member> parse_member(const std::string& text) {
  const auto equals = text.find('=');
  auto address = net::parse_address(equals == std::string::npos ? text : text.substr(equals + 1));
  if (!address.ok()) {
    return absl::InvalidArgumentError(
        absl::StrCat("member '", text, "': ", std::string(address.status().message())));
  }
  return member{equals == std::string::npos ? text : text.substr(0, equals), *address};
}

absl::Status check_timing(const replica_options& options) {
  const auto election = options.election_timeout.count();
  const auto heartbeat = options.heartbeat.count();
  if (election < 50 || election > 60'000) {
    return absl::InvalidArgumentError(
        absl::StrCat("an election timeout of ", election, " ms is outside of 50 ms to 60 s"));
  }
  if (heartbeat < 10 || heartbeat * 2 >= election) {
    return absl::InvalidArgumentError(absl::StrCat(
        "a heartbeat of ",
        heartbeat,
        " ms must be at least 10 ms and less than half of the "
        "election timeout (",
        election,
        " ms)"));
  }
  return absl::OkStatus();
}

absl::StatusOr<net::address> read_address(const char* what, const std::string& text) {
  auto address = net::parse_address(text);
  if (address.ok()) return address;
  return absl::InvalidArgumentError(
      absl::StrCat(what, " '", text, "': ", std::string(address.status().message())));
}

absl::Status read_addresses(const replica_options& options, replica_setup& setup) {
  for (const std::string& text : {options.address, options.listen}) {
    if (text.empty()) continue;
    const char* const what = text == options.listen ? "listen address" : "address";
    auto address = read_address(what, text);
    if (!address.ok()) return address.status();
    setup.listen = *address;  // the last one counts
  }
  for (const std::string& text : options.join) {
    auto address = read_address("member to join", text);
    if (!address.ok()) return address.status();
    setup.join.push_back(*address);
  }
  setup.address = options.address;
  setup.replaces = options.replace;
  setup.no_new_cluster = options.no_new_cluster;
  if (!options.replace.empty() && options.join.empty()) {
    return absl::InvalidArgumentError(
        "a member can replace another only in a cluster that it joins");
  }
  if (setup.listen.host.empty() && setup.members.empty())
    return absl::InvalidArgumentError("a member needs an address, or to be in the list of members");
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<replica_setup> setup_from(const replica_options& options) {
  replica_setup setup;
  if (auto ok = check_timing(options); !ok.ok()) return ok;
  if (options.directory.empty())
    return absl::InvalidArgumentError("a replica needs a data directory");
  if (auto ok = check_name("cluster", options.cluster); !ok.ok()) return ok;
  setup.cluster = options.cluster;
  setup.name = options.name;
  setup.directory = options.directory;
  setup.segment_bytes = setup.snapshot_bytes = options.segment_bytes;
  setup.durability = options.sync ? raft::durability::disk : raft::durability::memory;
  for (const auto& text : options.members) {
    auto m = parse_member(text);
    if (!m.ok()) return m.status();
    if (auto ok = check_name("member", m->name); !ok.ok()) return ok;
    if (m->name == options.name) setup.listen = m->address;
    setup.members.push_back(std::move(*m));
  }
  if (auto ok = read_addresses(options, setup); !ok.ok()) return ok;
  if (options.machines != nullptr) setup.registry = *options.machines;
  setup.registry = resources::access::with_rules(std::move(setup.registry));
  if (options.tls.is_on()) setup.tls = options.tls.mode.value_or(tls_mode::require);
  setup.shared_name = options.tls.shared_name;
  if (!setup.tls && !setup.shared_name.empty())
    return absl::InvalidArgumentError("--tls-shared-name needs --tls-cert, --tls-key and --tls-ca");
  if (!options.compare_states) setup.withheld.insert(feature_compares);
  setup.machine_thread = options.machine_thread;
  setup.slow_request = options.slow_request;
  const auto tick = static_cast<std::int64_t>(setup.timing.tick_ms);
  setup.timing.election_ticks = static_cast<unsigned>(options.election_timeout.count() / tick);
  setup.timing.heartbeat_ticks = static_cast<unsigned>(options.heartbeat.count() / tick);
  return setup;
}

}  // namespace atomix::actors
