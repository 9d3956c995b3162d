// SPDX-License-Identifier: Apache-2.0
#include "resources/store/machine.hpp"

#include "resources/machine/revisions.hpp"

#include "instrumentation/planted.hpp"

namespace atomix::resources::store {
namespace {

constexpr timer_key sweep_timer = 0;  // all other timer keys are ids of leases
constexpr std::uint64_t swept_by_timer = 1'000;

bool fails(commit_context& c, const absl::Status& check) {
  if (!check.ok()) c.fail(check);
  return !check.ok();
}

std::int64_t index_of(const commit_context& c) {
  return static_cast<std::int64_t>(c.index().value());
}

}  // namespace

// In a restored cluster, the store may have existed after the backup was taken. A watcher of an
// earlier store may ask for the revision after its last one, so that is left out too.
void machine::choose_first_revision(const commit_context& c) {
  if (!began_.is_none()) return;
  began_ = c.index();
  if (const auto used = static_cast<std::int64_t>(c.used_revision()); used != 0) {
    keys_.begin_at(std::max(used + 2, keys_.revision()));
  } else if (index_of(c) > restored_index_min) {
    keys_.begin_at(index_of(c));
  }
}

// Until now the holders of imported leases have renewed them at etcd.
void machine::begin(commit_context& c) {
  choose_first_revision(c);
  if (!import_.is_copy()) return;
  import_ = {};
  for (const auto& [id, each] : leases_.all())
    extend(c, id);
}

// An idle leader writes no entry for the present moment, so the timer is set for the next one.
void machine::commit(commit_context& c) {
  keys_.commit(limits_.history_bytes);
  if (keys_.needs_sweep()) c.schedule(sweep_timer, later(c.now(), 1));
}

void machine::apply(commit_context& c, const proto::Put& op) {
  if (refuses(c) || fails(c, plan_for(c).check(op))) return;
  proto::PutResult result;
  begin(c);
  run(c, op, result);
  commit(c);
  c.reply(result);
}

void machine::apply(commit_context& c, const proto::Remove& op) {
  if (refuses(c) || fails(c, plan_for(c).check(op))) return;
  proto::RemoveResult result;
  choose_first_revision(c);
  run(c, op, result);
  if (result.deleted() != 0) begin(c);
  commit(c);
  c.reply(result);
}

void machine::apply(commit_context& c, const proto::Txn& op) {
  proto::TxnResult result;
  if (refuses(c) || fails(c, plan_for(c).check(op, result))) return;
  choose_first_revision(c);
  const std::int64_t before = keys_.revision();
  run(op, result, [&](const proto::Step& step, proto::StepResult& done) {
    if (step.has_request_put()) return run(c, step.request_put(), *done.mutable_response_put());
    run(c, step.request_delete_range(), *done.mutable_response_delete_range());
  });
  if (keys_.revision() != before) begin(c);
  commit(c);
  c.reply(result);
}

void machine::run(const proto::Txn& op, proto::TxnResult& result, step_writer write) const {
  int position = 0;
  for (const proto::Step& step : result.succeeded() ? op.success() : op.failure()) {
    proto::StepResult& done = *result.mutable_responses(position++);
    if (step.has_request_txn()) {
      run(step.request_txn(), *done.mutable_response_txn(), write);
    } else if (step.has_request_range()) {
      *done.mutable_response_range() = read(step.request_range());
    } else {
      write(step, done);
    }
  }
  result.mutable_header()->set_revision(keys_.revision());
}

void machine::run(commit_context& c, const proto::Put& op, proto::PutResult& result) {
  const record* const before = keys_.put(op);
  c.touched(op.key(), static_cast<std::uint64_t>(keys_.revision()));
  result.mutable_header()->set_revision(keys_.revision());
  if (before != nullptr && op.prev_kv()) copy_entry(*before, *result.mutable_prev_kv());
  if (op.ignore_lease()) return;
  if (before != nullptr && !planted(bug::lease_keeps_rewritten_key))
    leases_.detach(before->second.lease, op.key());
  leases_.attach(op.lease(), op.key());
}

void machine::run(commit_context& c, const proto::Remove& op, proto::RemoveResult& result) {
  std::vector<const record*> found;
  keys_.scan(range_of(op), 0, [&found](const std::string&, const record* entry) {
    if (entry != nullptr) found.push_back(entry);
    return true;
  });
  for (const record* entry : found) {
    if (op.prev_kv()) copy_entry(*entry, *result.add_prev_kvs());
    remove(c, *entry);
  }
  result.set_deleted(std::ssize(found));
  result.mutable_header()->set_revision(keys_.revision());
}

void machine::remove(commit_context& c, const record& entry) {
  leases_.detach(entry.second.lease, entry.second.key);
  keys_.remove(entry);
  c.touched(entry.second.key, static_cast<std::uint64_t>(keys_.revision()));
}

std::optional<std::string> machine::without_data(std::string_view operation) {
  const auto txn = decode_op_as<commands, proto::Txn>(operation);
  if (!txn) return std::nullopt;
  bool puts = false;
  for_each_step(*txn, [&puts](const proto::Step& step) { puts = puts || step.has_request_put(); });
  return puts ? std::nullopt : std::optional<std::string>{operation};
}

void machine::apply(commit_context& c, const proto::Grant& op) {
  if (refuses(c)) return;
  if (op.ttl_ms() > lease_ms_max) return c.fail(error_for(refusal::lease_too_long));
  if (leases_.all().contains(op.id())) return c.fail(error_for(refusal::lease_exists));
  if (data_bytes(keys_, leases_) + overhead_bytes > limits_.quota_bytes)
    return c.fail(error_for(refusal::over_quota));
  const std::int64_t id = op.id() != 0 ? op.id() : new_lease_id(c);
  begin(c);
  const std::string_view owner = c.version() == 0 ? c.tenant() : c.principal();
  leases_.add(id, {op.ttl_ms(), {}, c.session(), std::string{owner}});
  extend(c, id);
  c.reply(describe({id}));
}

// Clients outlive a cluster that is wiped, and must not find their ids in the next one. So the ids
// count from a random number. They stay below 2^53, where JSON numbers are exact. If a client has
// chosen an id already, the step leads far away from the ids of later entries.
std::int64_t machine::new_lease_id(const commit_context& c) {
  constexpr std::uint64_t ids = (1ULL << 53U) - 1;
  constexpr std::uint64_t salted_step = 5'566'755'282'872'655;
  constexpr std::uint64_t unsalted_step = (1ULL << 53U) + 1;
  const bool is_salted = c.version() >= 3;
  if (is_salted && lease_salt_ == 0) lease_salt_ = c.session_salt() % ids;
  for (std::uint64_t number = c.index().value();;
       number = is_salted ? (number + salted_step) % ids : number + unsalted_step) {
    const auto id = static_cast<std::int64_t>(is_salted ? (lease_salt_ + number) % ids : number);
    if (id != 0 && !leases_.all().contains(id)) return id;
  }
}

void machine::extend(commit_context& c, std::int64_t lease_id) {
  if (leases_.all().at(lease_id).ttl_ms != 0)
    c.schedule(static_cast<timer_key>(lease_id), leases_.renew(lease_id, c.now()));
}

void machine::apply(commit_context& c, const proto::Renew& op) {
  if (refuses(c)) return;
  std::vector<std::int64_t> known;
  for (const std::int64_t id : op.ids()) {
    if (!leases_.all().contains(id)) continue;
    if (fails(c, leases_.check_keeping(id, c.tenant(), c.version()))) return;
    known.push_back(id);
  }
  if (!known.empty()) begin(c);
  for (const std::int64_t id : known)
    if (!planted(bug::lease_ends_despite_renewal)) extend(c, id);
  c.reply(describe(known));
}

void machine::apply(commit_context& c, const proto::Revoke& op) {
  if (refuses(c) || fails(c, leases_.check_use(op.id(), c.tenant()))) return;
  begin(c);
  end_lease(c, op.id());
  c.reply(describe({}));
}

void machine::apply(commit_context& c, const proto::TimeToLive& op) const {
  if (refuses(c)) return;
  if (!leases_.all().contains(op.id())) return c.reply(describe({}));
  if (fails(c, leases_.check_use(op.id(), c.tenant()))) return;
  proto::Leases reply = describe({op.id()});
  proto::Leases::Lease& found = *reply.mutable_leases(0);
  if (import_.is_copy()) {
    found.set_remaining_ms(found.ttl_ms());
  } else if (found.ttl_ms() != 0) {
    found.set_remaining_ms(leases_.all().at(op.id()).deadline.value() - c.now().value());
  }
  const lease_table::key_set& keys = leases_.keys_of(op.id());
  if (op.keys()) found.mutable_keys()->Add(keys.begin(), keys.end());
  c.reply(reply);
}

void machine::end_lease(commit_context& c, std::int64_t id) {
  c.cancel(static_cast<timer_key>(id));
  for (const std::string& key : leases_.remove(id))
    if (const record* const entry = keys_.find(key)) remove(c, *entry);
  commit(c);
}

void machine::on_timer(commit_context& c, timer_key key) {
  if (key != sweep_timer) return end_lease(c, static_cast<std::int64_t>(key));
  keys_.sweep(std::min(swept_by_timer, limits_.slice_keys_max));
  commit(c);
}

void machine::on_session_closed(commit_context& c, session_id session) {
  while (const std::int64_t id = leases_.first_of(session))
    end_lease(c, id);
}

void machine::apply(commit_context& c, const proto::Compact& op) {
  if (refuses(c)) return;
  if (op.revision() <= keys_.compacted()) return c.fail(compacted_at(keys_.compacted()));
  if (fails(c, keys_.check_readable(op.revision()))) return;
  if (import_.is_copy()) begin(c);
  keys_.compact(op.revision());
  commit(c);
  c.reply(usage());
}

void machine::apply(commit_context& c, const proto::Skip& op) {
  if (refuses(c)) return;
  if (op.revision() > std::max(restored_index_min, keys_.revision() + 1))
    return c.fail(absl::OutOfRangeError("A store skips to revision 10^15 at most."));
  begin(c);
  if (op.revision() > keys_.revision()) skip_to(c, op.revision());
  c.reply(usage());
}

// No revision of the old cluster is as high as the new one.
void machine::on_cluster_restored(commit_context& c) {
  const std::uint64_t shorter =
      revision_after_restore(static_cast<std::uint64_t>(keys_.revision()), c.index());
  skip_to(c, c.version() == 0 ? index_of(c) : static_cast<std::int64_t>(shorter));
}

void machine::on_deleted(commit_context& c) const {
  if (c.version() > 0 && keys_.revision() > 1)
    c.retire_revisions(static_cast<std::uint64_t>(keys_.revision()));
}

void machine::skip_to(commit_context& c, std::int64_t revision) {
  keys_.skip_to(revision);
  keys_.compact(keys_.revision());
  keys_.forget_removals();
  commit(c);
}

void machine::apply(commit_context& c, const proto::Configure& op) {
  constexpr limits usual;
  if (op.history_bytes() != 0) limits_.history_bytes = op.history_bytes();
  if (op.quota_bytes() != 0) limits_.quota_bytes = op.quota_bytes();
  if (op.keys_max() != 0) limits_.keys_max = std::min(op.keys_max(), usual.keys_max);
  if (op.slice_keys_max() != 0)
    limits_.slice_keys_max = std::min(op.slice_keys_max(), usual.slice_keys_max);
  commit(c);
  c.reply(usage());
}

void machine::on_loaded() {
  if (leases_.all().empty()) return;
  keys_.scan(key_range::all(), 0, [this](const std::string& key, const record* entry) {
    if (entry != nullptr) leases_.attach(entry->second.lease, key);
    return true;
  });
}

}  // namespace atomix::resources::store
