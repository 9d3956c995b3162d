// SPDX-License-Identifier: Apache-2.0
// How a store is read. Ranges and changes come in slices, so that no query delays the others.
#include "resources/store/machine.hpp"
#include "resources/store/packed_entries.hpp"
#include "resources/store/selection.hpp"

namespace atomix::resources::store {
namespace {

constexpr std::uint64_t slice_bytes = 1U << 20U;
constexpr std::uint64_t first_slice_divisor = 16;

}  // namespace

void machine::query(query_context& c, const proto::Scan& op) const {
  if (!op.sees_import() && refuses(c)) return;
  if (is_other_than(op.store())) return c.fail(error_for(refusal::deleted));
  if (const absl::Status readable = keys_.check_readable(op.revision()); !readable.ok())
    return c.fail(readable);
  proto::Scanned reply;
  reply.set_revision(keys_.revision());
  reply.set_store(began_.value());
  const std::uint64_t weight = op.is_sequel() ? 1 : first_slice_divisor;
  std::uint64_t visited = 0;
  std::uint64_t bytes = 0;
  const auto is_beyond_limit = [&] {
    return op.has_limit() && std::cmp_greater(reply.count(), op.limit());
  };
  proto::Entry unpacked;
  if (op.packs() && op.is_sequel() && !op.has_limit()) reply.mutable_packed()->reserve(slice_bytes);
  keys_.scan(range_of(op), op.revision(), [&](const std::string& key, const record* entry) {
    if (weight * visited++ >= limits_.slice_keys_max || weight * bytes >= slice_bytes
        || (op.stops_at_limit() && is_beyond_limit())) {
      reply.set_next(key);
      return false;
    }
    if (entry == nullptr) return true;
    reply.set_count(reply.count() + 1);
    if (is_beyond_limit()) return true;
    copy_entry(*entry, op.packs() ? unpacked : *reply.add_kvs(), !op.keys_only());
    if (op.packs()) pack_entry(unpacked, *reply.mutable_packed());
    bytes += op.keys_only() ? key.size() : entry->second.bytes();
    return true;
  });
  c.reply(reply);
}

void machine::query(query_context& c, const proto::Changes& op) const {
  if (refuses(c)) return;
  if (is_other_than(op.store())) return c.fail(error_for(refusal::deleted));
  const change_id future{keys_.revision() + 1, 0};
  change_id from{op.from(), op.position()};
  if (op.from() == 0) from = future;
  if (op.from() < 0) from = {keys_.oldest_change(), 0};
  // Skip the changes to other ranges during the wait: they need no scan, and may be compacted.
  if (const auto touch = c.first_touch()) {
    const bool is_touched = *touch != query_context::untouched;
    from = std::max(from, is_touched ? change_id{static_cast<std::int64_t>(*touch), 0} : future);
  }
  if (op.follows() && c.version() > 0 && from.first < keys_.compacted()
      && keys_.has_compacted_nothing_of(range_of(op), from))
    from = {keys_.compacted(), 0};
  proto::Changed reply;
  reply.set_revision(keys_.revision());
  reply.set_store(began_.value());
  // A cursor that starts at revision 2 has seen only the empty store.
  if (from.first < keys_.oldest_change() || (op.from() > 2 && keys_.is_of_earlier_store(op.from()))
      || is_of_other_restore(op.from(), keys_.revision())) {
    reply.set_compacted(std::max({std::int64_t{1}, keys_.oldest(), keys_.oldest_change()}));
    return c.reply(reply);
  }
  if (from < future) from = collect(op, from, reply);
  reply.set_from(from.first);
  reply.set_position(from.second);
  c.reply(reply);
  if (op.waits() && op.from() > 0 && op.position() == 0 && reply.events().empty() && from >= future)
    c.wait(range_of(op));
}

change_id machine::collect(const proto::Changes& op, change_id from, proto::Changed& reply) const {
  const key_range range = range_of(op);
  const change_log& all = keys_.changes();
  auto next = keys_.is_unchanged_since(range, from.first) ? all.end() : all.lower_bound(from);
  for (std::uint64_t visited = 0, bytes = 0; next != all.end(); ++next) {
    const auto& [id, made] = *next;
    if (visited++ == limits_.slice_keys_max || bytes >= slice_bytes) return id;
    if (!range.contains(made.key)) continue;
    proto::Event& event = *reply.add_events();
    if (made.version == 0) event.set_type(proto::Event::DELETE);
    copy_entry(*next, *event.mutable_kv());
    const record* const before = op.prev_kv() ? keys_.find(made.key, id.first - 1) : nullptr;
    if (before != nullptr) copy_entry(*before, *event.mutable_prev_kv());
    bytes += made.bytes() + (before == nullptr ? 0 : before->second.bytes());
  }
  return {keys_.revision() + 1, 0};
}

void machine::query(query_context& c, const proto::Txn& op) const {
  if (refuses(c)) return;
  if (may_write(op)) return c.fail(absl::InvalidArgumentError("A query must not write."));
  proto::TxnResult result;
  const absl::Status valid = plan{keys_, leases_, limits_, {}, c.version()}.check(op, result);
  if (!valid.ok()) return c.fail(valid);
  run(op, result, [](const proto::Step&, proto::StepResult&) {});
  c.reply(result);
}

proto::RangeResult machine::read(const proto::Range& op) const {
  selection chosen{op};
  std::int64_t count = 0;
  keys_.scan(range_of(op), op.revision(), [&](const std::string&, const record* found) {
    if (found != nullptr) ++count;
    if (found == nullptr || chosen.wanted() == 0U) return true;
    proto::Entry entry;
    copy_entry(*found, entry, chosen.needs_values());
    chosen.add(std::move(entry));
    return true;
  });
  return chosen.finish(count, keys_.revision());
}

void machine::query(query_context& c, const proto::ListLeases& /*op*/) const {
  constexpr std::size_t listed_max = 1'000'000;
  if (leases_.all().size() > listed_max)
    return c.fail(absl::ResourceExhaustedError("More than a million leases are not listed."));
  std::vector<std::int64_t> ids;
  ids.reserve(leases_.all().size());
  for (const auto& [id, each] : leases_.all())
    ids.push_back(id);
  c.reply(describe(ids));
}

proto::Leases machine::describe(const std::vector<std::int64_t>& lease_ids) const {
  proto::Leases reply;
  reply.set_revision(keys_.revision());
  for (const std::int64_t id : lease_ids) {
    proto::Leases::Lease& each = *reply.add_leases();
    each.set_id(id);
    each.set_ttl_ms(leases_.all().at(id).ttl_ms);
  }
  return reply;
}

void machine::query(query_context& c, const proto::GetUsage& /*op*/) const {
  proto::Usage now = usage();
  now.set_has_unfinished_import(import_.is_unfinished());
  c.reply(now);
}

proto::Usage machine::usage() const {
  proto::Usage reply;
  reply.set_revision(keys_.revision());
  reply.set_compacted(keys_.compacted());
  reply.set_keys(keys_.keys());
  reply.set_leases(leases_.all().size());
  reply.set_data_bytes(data_bytes(keys_, leases_));
  reply.set_history_bytes(keys_.past_bytes());
  proto::Configure& bounds = *reply.mutable_limits();
  bounds.set_history_bytes(limits_.history_bytes);
  bounds.set_quota_bytes(limits_.quota_bytes);
  bounds.set_keys_max(limits_.keys_max);
  bounds.set_slice_keys_max(limits_.slice_keys_max);
  return reply;
}

}  // namespace atomix::resources::store
