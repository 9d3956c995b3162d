// SPDX-License-Identifier: Apache-2.0
#include "actors/replica_options.hpp"

#include "actors/base/name_check.hpp"
#include "actors/rules/features.hpp"

#include "net/tcp/tcp_errors.hpp"
#include "net/tcp/tcp_lookup.hpp"
#include "resources/access/machine.hpp"

#include "raft/base/permanent_error.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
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
    return absl::InvalidArgumentError(
        absl::Substitute(
            "a heartbeat of $0 ms must be at least 10 ms and less than half of the election "
            "timeout ($1 ms)",
            heartbeat,
            election));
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
    setup.listen = *address;  // the last match counts
  }
  for (const std::string& text : options.join) {
    auto address = read_address("member to join", text);
    if (!address.ok()) return address.status();
    setup.join.push_back(*address);
  }
  setup.address = options.address;
  setup.replaces = options.replace;
  if (!options.replace.empty() && options.join.empty()) {
    return absl::InvalidArgumentError(
        "a member can replace another only in a cluster that it joins");
  }
  if (setup.listen.host.empty() && setup.members.empty())
    return absl::InvalidArgumentError("a member needs an address, or to be in the list of members");
  return absl::OkStatus();
}

absl::Status read_storage(const replica_options& options, replica_setup& setup) {
  setup.is_in_memory = options.storage == storage_kind::memory;
  if (setup.is_in_memory != options.directory.empty()) {
    return absl::InvalidArgumentError(
        setup.is_in_memory ? "a member in memory has no data directory: leave out --data"
                           : "a replica needs a data directory");
  }
  if (options.new_cluster && (options.no_new_cluster || !options.join.empty()))
    return absl::InvalidArgumentError("--new-cluster excludes --no-new-cluster and --join");
  setup.directory = options.directory;
  setup.segment_bytes = setup.snapshot_bytes = options.segment_bytes;
  setup.durability = options.sync ? raft::durability::disk : raft::durability::memory;
  if (!setup.is_in_memory) return absl::OkStatus();
  if (options.members.size() == 1 && options.join.empty() && !options.new_cluster
      && !options.no_new_cluster) {
    return absl::InvalidArgumentError(
        "a member in memory that lists only itself needs --new-cluster to found an empty cluster, "
        "or --join");
  }
  setup.directory = "memory";
  setup.segment_bytes =
      std::min<std::uint64_t>(setup.segment_bytes, 1U << 20U);  // each segment is preallocated
  return absl::OkStatus();
}

// Clients of other hosts would take an empty cluster for the one whose volumes are missing.
bool founds_by_itself(const replica_options& options, const replica_setup& setup) {
  if (options.new_cluster) return true;
  if (options.no_new_cluster || setup.is_in_memory || !options.join.empty()) return false;
  return net::is_loopback(setup.listen.host)
         && std::ranges::all_of(
             setup.members, [](const member& m) { return net::is_loopback(m.address.host); });
}

absl::Status read_kind(const replica_options& options, replica_setup& setup) {
  if (std::max(options.quorum_hint, options.backup_count) > actors::balance_goal::count_max)
    return absl::InvalidArgumentError("--quorum-hint and --backup-count are at most 1000");
  if (options.quorum_hint == 0 && options.backup_count != 0)
    return absl::InvalidArgumentError("--backup-count needs --quorum-hint");
  if (options.quorum_hint != 0 && options.kind != member_kind::active) {
    return absl::InvalidArgumentError(
        "with --quorum-hint the leader sets the kinds: leave out --kind");
  }
  if (options.replace_after < 2 * options.election_timeout)
    return absl::InvalidArgumentError("--replace-after must be at least two election timeouts");
  setup.kind = options.kind;
  setup.balance = {options.quorum_hint, options.backup_count};
  setup.replace_after = options.replace_after;
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<replica_setup> setup_from(const replica_options& options) {
  replica_setup setup;
  if (auto ok = check_timing(options); !ok.ok()) return ok;
  if (auto ok = read_storage(options, setup); !ok.ok()) return ok;
  if (auto ok = read_kind(options, setup); !ok.ok()) return ok;
  if (auto ok = check_name("cluster", options.cluster); !ok.ok()) return ok;
  if (auto ok = check_name("cluster", options.cluster_alias); !ok.ok()) return ok;
  setup.cluster = options.cluster;
  setup.cluster_alias = options.cluster_alias;
  setup.name = options.name;
  for (const auto& text : options.members) {
    auto m = parse_member(text);
    if (!m.ok()) return m.status();
    if (auto ok = check_name("member", m->name); !ok.ok()) return ok;
    if (m->name == options.name) setup.listen = m->address;
    setup.members.push_back(std::move(*m));
  }
  if (auto ok = read_addresses(options, setup); !ok.ok()) return ok;
  setup.no_new_cluster = !founds_by_itself(options, setup);
  if (options.machines != nullptr) setup.registry = *options.machines;
  setup.registry = resources::access::with_rules(std::move(setup.registry));
  if (options.tls.is_on()) setup.tls = options.tls.mode.value_or(tls_mode::require);
  setup.shared_name = options.tls.shared_name;
  if (!setup.tls && !setup.shared_name.empty())
    return absl::InvalidArgumentError("--tls-shared-name needs --tls-cert, --tls-key and --tls-ca");
  if (!options.compare_states) setup.withheld.insert(feature_compares);
  setup.machine_thread = options.machine_thread;
  if (options.scrub_interval.count() < 0 || options.scrub_interval > std::chrono::days{365})
    return absl::InvalidArgumentError("--scrub-interval must be between 0 and 365 days");
  setup.scrub.every = options.scrub_interval;
  setup.slow_request = options.slow_request;
  const auto tick = static_cast<std::int64_t>(setup.timing.tick_ms);
  setup.timing.election_ticks = static_cast<unsigned>(options.election_timeout.count() / tick);
  setup.timing.heartbeat_ticks = static_cast<unsigned>(options.heartbeat.count() / tick);
  return setup;
}

absl::Status check_exposure(const replica_options& options, const net::address& local) {
  const bool requires_tls = options.tls.is_on() && options.tls.mode != tls_mode::allow;
  if (requires_tls || options.insecure || net::is_loopback(local.host)) return absl::OkStatus();
  // A name server may be down for a moment, so that error is not permanent.
  if (const std::error_code error = net::look_up(local.host).error)
    return net::listen_error(error, local);
  return permanent(
      absl::InvalidArgumentError(
          absl::Substitute(
              "$0 does not listen at $1 $2, because whoever reaches that address could read, "
              "change and delete all data. $3. To accept the risk, set --insecure "
              "(ATOMIX_INSECURE=true; in C++, replica_options::insecure).",
              options.name,
              local.to_string(),
              options.tls.is_on() ? "with --tls allow" : "without TLS",
              options.tls.is_on()
                  ? "Give all members and clients certificates from atomix cert, and set --tls "
                    "require"
                  : "Make certificates with atomix cert, and set --tls-cert, --tls-key and "
                    "--tls-ca")));
}

}  // namespace atomix::actors
