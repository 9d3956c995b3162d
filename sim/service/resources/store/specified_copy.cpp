// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/store/specified_copy.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace atomix::sim {
namespace {

using entry_map = std::map<std::string, store_proto::Entry>;

absl::StatusCode check_leases(
    const store_proto::Import& part,
    const entry_map& entries,
    const specified_copy& copy,
    std::uint64_t keys_max) {
  std::map<std::int64_t, std::uint64_t> attached;
  for (const auto& [key, each] : entries)
    ++attached[each.lease()];
  for (const store_proto::Entry& each : part.entries()) {
    const auto old = entries.find(each.key());
    if (each.version() == 0 || each.lease() == 0) continue;
    if (old != entries.end() && old->second.lease() == each.lease()) continue;
    if (!copy.leases.contains(each.lease())) return absl::StatusCode::kNotFound;
    if (++attached[each.lease()] > keys_max) return absl::StatusCode::kResourceExhausted;
  }
  return absl::StatusCode::kOk;
}

// Returns whether the part has changed a key.
bool write_keys(const store_proto::Import& part, entry_map& entries) {
  bool has_changed = false;
  for (const store_proto::Entry& each : part.entries()) {
    if (each.version() == 0) {
      has_changed = entries.erase(each.key()) != 0 || has_changed;
      continue;
    }
    has_changed =
        has_changed || entries[each.key()].SerializeAsString() != each.SerializeAsString();
    entries[each.key()] = each;
  }
  for (const store_proto::Grant& gone : part.leases()) {
    const auto is_of_it = [&gone](const auto& each) {
      return each.second.lease() == gone.id();
    };
    if (gone.ttl_ms() == 0 && std::erase_if(entries, is_of_it) != 0) has_changed = true;
  }
  return has_changed;
}

}  // namespace

bool is_well_formed(const store_proto::Import& part) {
  constexpr std::int64_t highest = 1'000'000'000'000'000;
  std::string last;
  for (const store_proto::Entry& e : part.entries()) {
    if (e.key() <= std::exchange(last, e.key())) return false;
    const std::array order{std::int64_t{1}, e.create_revision(), e.mod_revision(), part.revision()};
    if (e.version() < 0 || e.version() > highest) return false;
    if (e.version() != 0 && !std::ranges::is_sorted(order)) return false;
  }
  for (const store_proto::Grant& each : part.leases()) {
    if (each.id() == 0 || each.ttl_ms() > 9'000'000'000'000) return false;
    if (std::ranges::count(part.leases(), each.id(), &store_proto::Grant::id) != 1) return false;
  }
  return part.revision() >= 1 && part.revision() <= highest;
}

bool specified_copy::take_source_of(const store_proto::Import& part) {
  if (!part.begins() || part.source() == 0) return true;
  const std::uint64_t before = std::exchange(cluster_id, part.source());
  return before == 0 || before == cluster_id || part.replaces_source();
}

absl::StatusCode specified_copy::add(
    const store_proto::Import& part,
    session_id from,
    specified_keys& keys,
    std::uint64_t keys_max) {
  const bool goes_on = is_unfinished && importer == from && source == part.revision();
  if (part.begins() ? part.revision() < source : !goes_on)
    return absl::StatusCode::kFailedPrecondition;
  if (source != 0 && !is_unfinished) shown = keys.revision();
  source = part.revision();
  importer = from;
  is_unfinished = !part.ends();
  for (const store_proto::Grant& each : part.leases())
    if (each.ttl_ms() != 0) leases[each.id()] = each.ttl_ms();
  entry_map entries = keys.at().entries;
  const absl::StatusCode error = check_leases(part, entries, *this, keys_max);
  const bool has_changed = write_keys(part, entries);
  keys.imported = keys.compacted = std::max({keys.revision(), source, has_changed ? shown + 1 : 0});
  keys.revisions[keys.imported] = {entries, {}};
  for (const store_proto::Grant& each : part.leases())
    if (each.ttl_ms() == 0) leases.erase(each.id());
  return error;
}

}  // namespace atomix::sim
