// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/store/store_draws.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <array>
#include <set>

namespace atomix::sim {

// "a0" is the first key after the prefix "a/", and "a" the last one before it.
std::string store_draws::key() {
  constexpr std::array keys{"a", "a/1", "a/2", "a/3", "a0", "b", "b/1", "b/2", "b0", "\xff"};
  if (stays_at_home()) return absl::StrCat(near_.home, rng_.between(1, 3));
  return rng_.chance(1, 100) ? "" : keys.at(rng_.below(keys.size()));
}

// The machine never chooses these ids itself.
std::int64_t store_draws::shared_lease() {
  constexpr std::array<std::int64_t, 3> ids{-7, 1LL << 40U, (1LL << 40U) + 1};
  return ids.at(rng_.below(ids.size()));
}

std::int64_t store_draws::revision() {
  return std::max<std::int64_t>(1, near_.revision + 2 - static_cast<std::int64_t>(rng_.below(9)));
}

std::int64_t store_draws::revision_or_none(std::uint64_t one_in) {
  if (!rng_.chance(1, one_in)) return 0;
  return rng_.chance(1, 16) ? -1 : revision();
}

std::string store_draws::value() {
  constexpr std::array common{"", "a", "b"};
  return rng_.chance(1, 2) ? near_.value : common.at(rng_.below(common.size()));
}

std::int64_t store_draws::lease() {
  if (rng_.chance(2, 3)) return 0;
  return rng_.chance(1, 2) ? near_.lease : shared_lease();
}

// Ranges that leave their home mostly begin there.
std::pair<std::string, std::string> store_draws::bounds(bool may_have_all) {
  const std::string no_end(1, '\0');
  const bool is_inside = stays_at_home();
  std::string begin = key();
  if (is_inside) {
    if (rng_.chance(1, 3)) return {begin, ""};
    std::string end = rng_.chance(2, 3) ? near_.home.substr(0, 1) + "0" : near_.home + "3";
    return {rng_.chance(1, 2) ? near_.home : begin, std::move(end)};
  }
  switch (rng_.below(6)) {
    case 0:
      return {begin, near_.home.empty() ? "" : "b1"};
    case 1:
      return {near_.home.empty() ? begin : "a", ""};
    case 2:
      return {begin, rng_.chance(1, 2) ? no_end : "a1"};
    case 3:
      return {"a", rng_.chance(1, 2) ? "a0" : "b0"};
    case 4:
      return {may_have_all ? no_end : "b", no_end};
    default:
      return {begin, rng_.chance(1, 2) ? "b0" : key()};
  }
}

store_proto::Range store_draws::range() {
  auto read = ranged<store_proto::Range>();
  if (rng_.chance(1, 2)) read.set_limit(static_cast<std::int64_t>(rng_.below(5)) - 1);
  read.set_revision(revision_or_none(4));
  if (rng_.chance(1, 2)) {
    read.set_sort_order(static_cast<store_proto::Range::Order>(rng_.below(3)));
    read.set_sort_target(static_cast<store_proto::Range::Target>(rng_.below(5)));
  }
  read.set_serializable(rng_.chance(1, 3));
  read.set_keys_only(rng_.chance(1, 4));
  read.set_count_only(rng_.chance(1, 8));
  if (rng_.chance(2, 3)) return read;
  read.set_min_mod_revision(revision_or_none(3));
  read.set_max_mod_revision(revision_or_none(3));
  read.set_min_create_revision(revision_or_none(3));
  read.set_max_create_revision(revision_or_none(3));
  return read;
}

store_proto::Put store_draws::put() {
  store_proto::Put write;
  write.set_key(key());
  write.set_prev_kv(rng_.chance(1, 2));
  write.set_ignore_value(rng_.chance(1, 10));
  write.set_ignore_lease(rng_.chance(1, 10));
  if (!write.ignore_value() || rng_.chance(1, 8)) write.set_value(value());
  if (!write.ignore_lease() || rng_.chance(1, 4)) write.set_lease(lease());
  return write;
}

// Half of the removals are for one key, so that the store stays filled.
store_proto::Remove store_draws::removal() {
  auto [begin, end] = bounds(false);
  store_proto::Remove write;
  write.set_key(std::move(begin));
  if (rng_.chance(1, 2)) write.set_range_end(std::move(end));
  if (!near_.home.empty() && rng_.chance(1, 4)) write.set_range_end("b1");  // beyond "a/"
  write.set_prev_kv(rng_.chance(1, 2));
  return write;
}

store_proto::Compare store_draws::condition() {
  using store_proto::Compare;
  auto c = ranged<Compare>();
  c.set_result(static_cast<Compare::Relation>(rng_.below(4)));
  c.set_target(static_cast<Compare::Target>(rng_.below(5)));
  if (c.target() == Compare::VERSION) c.set_version(static_cast<std::int64_t>(rng_.below(3)));
  if (c.target() == Compare::CREATE) c.set_create_revision(revision());
  if (c.target() == Compare::MOD) c.set_mod_revision(revision());
  if (c.target() == Compare::VALUE) c.set_value(value());
  if (c.target() == Compare::LEASE) c.set_lease(lease());
  return c;
}

store_proto::Step store_draws::step(bool writes, int depth) {
  store_proto::Step made;
  if (depth < 2 && rng_.chance(1, 4)) {
    *made.mutable_request_txn() = txn(writes, depth + 1);
  } else if (!writes || rng_.chance(1, 3)) {
    *made.mutable_request_range() = range();
  } else if (rng_.chance(3, 4)) {
    *made.mutable_request_put() = put();
  } else {
    *made.mutable_request_delete_range() = removal();
  }
  return made;
}

store_proto::Txn store_draws::txn(bool writes, int depth) {
  store_proto::Txn made;
  for (std::uint64_t left = rng_.below(3); left > 0; --left)
    *made.add_compare() = condition();
  for (std::uint64_t left = rng_.below(depth == 0 ? 4 : 2); left > 0; --left)
    *made.add_success() = step(writes, depth);
  for (std::uint64_t left = rng_.below(depth == 0 ? 3 : 2); left > 0; --left)
    *made.add_failure() = step(writes, depth);
  if (rng_.chance(1, 8)) made.set_steps_max(static_cast<std::uint32_t>(rng_.between(2, 6)));
  return made;
}

store_proto::Scan store_draws::scan() {
  auto read = ranged<store_proto::Scan>();
  read.set_revision(revision_or_none(3));
  if (rng_.chance(1, 16)) read.set_store(1);
  if (rng_.chance(1, 2)) read.set_limit(rng_.below(3));
  read.set_keys_only(rng_.chance(1, 4));
  read.set_is_sequel(rng_.chance(1, 2));
  read.set_packs(rng_.chance(1, 2));
  read.set_stops_at_limit(rng_.chance(1, 2));
  read.set_sees_import(rng_.chance(1, 2));
  return read;
}

store_proto::Changes store_draws::changes() {
  auto read = ranged<store_proto::Changes>();
  if (rng_.chance(7, 8)) read.set_from(rng_.chance(1, 4) ? -1 : revision());
  if (rng_.chance(1, 8)) read.set_position(1);
  read.set_prev_kv(rng_.chance(1, 2));
  read.set_waits(rng_.chance(1, 2));
  read.set_follows(rng_.chance(1, 2));
  return read;
}

store_proto::Import store_draws::import() {
  store_proto::Import part;
  part.set_revision(rng_.chance(3, 4) ? near_.revision : revision());
  part.set_begins(rng_.chance(3, 4));
  part.set_ends(rng_.chance(2, 3));
  const auto up_to = [this](std::int64_t highest) {
    return static_cast<std::int64_t>(rng_.between(1, static_cast<std::uint64_t>(highest)));
  };
  for (const std::string& each : std::set{key(), key(), key()}) {
    store_proto::Entry& entry = *part.add_entries();
    entry.set_key(each);
    entry.set_version(static_cast<std::int64_t>(rng_.below(4)));
    entry.set_mod_revision(up_to(part.revision()));
    entry.set_create_revision(up_to(entry.mod_revision()));
    entry.set_value(value());
    if (rng_.chance(1, 3)) entry.set_lease(shared_lease());
  }
  for (const std::int64_t id : std::set{shared_lease(), shared_lease()}) {
    store_proto::Grant& grant = *part.add_leases();
    grant.set_id(id);
    if (rng_.chance(3, 4)) grant.set_ttl_ms(rng_.between(500, 6'000));
  }
  part.set_source(rng_.below(3));
  part.set_replaces_source(rng_.chance(1, 2));
  return part;
}

}  // namespace atomix::sim
