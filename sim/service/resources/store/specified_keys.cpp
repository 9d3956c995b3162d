// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/store/specified_keys.hpp"

#include <algorithm>

namespace atomix::sim {
namespace {

using txn_steps = std::vector<const store_proto::Step*>;

// Returns the step itself, or all steps of a nested transaction.
txn_steps steps_within(const store_proto::Step& step) {
  if (!step.has_request_txn()) return {&step};
  txn_steps all;
  for (const auto* branch : {&step.request_txn().success(), &step.request_txn().failure()}) {
    for (const store_proto::Step& each : *branch)
      std::ranges::copy(steps_within(each), std::back_inserter(all));
  }
  return all;
}

bool puts_a_key_of(const store_proto::Step& one, const store_proto::Step& other) {
  for (const auto* put : steps_within(one)) {
    for (const auto* write : put->has_request_put() ? steps_within(other) : txn_steps{}) {
      const std::string& key = put->request_put().key();
      if (write->request_put().key() == key || is_in_range_of(write->request_delete_range(), key))
        return true;
    }
  }
  return false;
}

bool is_sound(const store_proto::Step& step) {
  if (step.has_request_txn()) return specified_txn::is_well_formed(step.request_txn());
  const store_proto::Put& put = step.request_put();
  if ((put.ignore_value() && !put.value().empty()) || (put.ignore_lease() && put.lease() != 0))
    return false;
  return !(put.key() + step.request_range().key() + step.request_delete_range().key()).empty();
}

// Returns the field of `e` that a comparison or sort target names.
std::pair<std::int64_t, std::string> field_named(
    const std::string& name, const store_proto::Entry& e) {
  if (name == "KEY") return {0, e.key()};
  if (name == "VALUE") return {0, e.value()};
  if (name == "CREATE") return {e.create_revision(), ""};
  if (name == "MOD") return {e.mod_revision(), ""};
  return {name == "LEASE" ? e.lease() : e.version(), ""};
}

}  // namespace

std::uint64_t specified_keys::history_bytes() const {
  std::uint64_t bytes = 0;
  for (auto r = revisions.lower_bound(compacted); r != revisions.end(); ++r) {
    for (const store_proto::Event& e : r->second.events) {
      if (e.has_prev_kv()) bytes += bytes_of(e.prev_kv());
      if (e.type() == store_proto::Event::DELETE) bytes += bytes_of(e.kv());
    }
  }
  return bytes;
}

bool specified_txn::is_well_formed(const store_proto::Txn& txn) {
  bool is_so = std::ranges::none_of(txn.compare(), [](const auto& c) { return c.key().empty(); });
  for (const auto* branch : {&txn.success(), &txn.failure()}) {
    for (const store_proto::Step& one : *branch) {
      for (const store_proto::Step& other : *branch)
        is_so = is_so && (&one == &other ? is_sound(one) : !puts_a_key_of(one, other));
    }
  }
  return is_so;
}

bool specified_txn::fits_in(const store_proto::Txn& txn, std::int64_t room) {
  room -= std::max({txn.compare_size(), txn.success_size(), txn.failure_size()});
  const auto fits = [room](const store_proto::Step& step) {
    return fits_in(step.request_txn(), room);
  };
  return room >= 0 && std::ranges::all_of(txn.success(), fits)
         && std::ranges::all_of(txn.failure(), fits);
}

bool specified_txn::has_writes(const store_proto::Txn& txn) {
  store_proto::Step whole;
  *whole.mutable_request_txn() = txn;
  return !std::ranges::all_of(steps_within(whole), &store_proto::Step::has_request_range);
}

void specified_txn::require(bool holds, absl::StatusCode otherwise) {
  if (!holds && error_ == absl::StatusCode::kOk) error_ = otherwise;
}

void specified_txn::count(const std::vector<store_proto::Entry>& visited) {
  keys_left_ -= std::ssize(visited);
  require(keys_left_ >= 0, absl::StatusCode::kResourceExhausted);
}

bool specified_txn::holds(const store_proto::Compare& c) {
  using store_proto::Compare;
  auto found = entries_in(keys_.at(), c);
  count(found);
  if (found.empty() && c.target() == Compare::VALUE) return false;
  if (found.empty()) found.emplace_back();
  store_proto::Entry operand;
  operand.set_version(c.version());
  operand.set_create_revision(c.create_revision());
  operand.set_mod_revision(c.mod_revision());
  operand.set_lease(c.lease());
  operand.set_value(c.value());
  const std::string& name = Compare::Target_Name(c.target());
  return std::ranges::all_of(found, [&, wanted = field_named(name, operand)](const auto& each) {
    const auto actual = field_named(name, each);
    if (c.result() == Compare::EQUAL) return actual == wanted;
    if (c.result() == Compare::GREATER) return actual > wanted;
    return c.result() == Compare::LESS ? actual < wanted : actual != wanted;
  });
}

store_proto::TxnResult specified_txn::run(const store_proto::Txn& txn) {
  store_proto::TxnResult result;
  result.set_succeeded(
      std::ranges::all_of(txn.compare(), [this](const auto& c) { return holds(c); }));
  for (const store_proto::Step& step : result.succeeded() ? txn.success() : txn.failure()) {
    store_proto::StepResult& done = *result.add_responses();
    if (step.has_request_range()) *done.mutable_response_range() = run(step.request_range());
    if (step.has_request_put()) *done.mutable_response_put() = run(step.request_put());
    if (step.has_request_delete_range())
      *done.mutable_response_delete_range() = run(step.request_delete_range());
    if (step.has_request_txn()) *done.mutable_response_txn() = run(step.request_txn());
  }
  result.mutable_header()->set_revision(revision());
  return result;
}

store_proto::RangeResult specified_txn::run(const store_proto::Range& read) {
  require(keys_.can_read(read.revision()), absl::StatusCode::kOutOfRange);
  count(entries_in(keys_.at(read.revision()), read));
  auto result = read_in(read.revision() <= 0 ? after_ : keys_.at(read.revision()), read);
  result.mutable_header()->set_revision(revision());
  return result;
}

store_proto::RangeResult read_in(const specified_revision& state, const store_proto::Range& read) {
  auto found = entries_in(state, read);
  store_proto::RangeResult result;
  result.set_count(std::ssize(found));
  std::erase_if(found, [&read](const auto& e) {
    return read.count_only() || e.mod_revision() < read.min_mod_revision()
           || e.create_revision() < read.min_create_revision()
           || (read.max_mod_revision() != 0 && e.mod_revision() > read.max_mod_revision())
           || (read.max_create_revision() != 0 && e.create_revision() > read.max_create_revision());
  });
  const std::string& name = store_proto::Range::Target_Name(read.sort_target());
  std::ranges::stable_sort(found, [&](const auto& a, const auto& b) {
    return read.sort_order() == store_proto::Range::DESCEND
               ? field_named(name, a) > field_named(name, b)
               : field_named(name, a) < field_named(name, b);
  });
  result.set_more(read.limit() > 0 && std::ssize(found) > read.limit());
  if (result.more()) found.resize(static_cast<std::size_t>(read.limit()));
  for (store_proto::Entry& each : found) {
    if (read.keys_only()) each.clear_value();
    *result.add_kvs() = each;
  }
  return result;
}

store_proto::PutResult specified_txn::run(const store_proto::Put& put) {
  store_proto::Entry& entry = after_.entries[put.key()];
  const bool exists = entry.version() != 0;
  require(
      exists || (!put.ignore_value() && !put.ignore_lease()), absl::StatusCode::kInvalidArgument);
  require(put.lease() == 0 || room_.contains(put.lease()), absl::StatusCode::kNotFound);
  require(!foreign_leases_.contains(put.lease()), absl::StatusCode::kPermissionDenied);
  if (put.lease() != 0 && put.lease() != entry.lease())
    require(room_[put.lease()]-- > 0, absl::StatusCode::kResourceExhausted);
  store_proto::PutResult result;
  store_proto::Event& event = after_.events.emplace_back();
  if (exists) *event.mutable_prev_kv() = entry;
  if (exists && put.prev_kv()) *result.mutable_prev_kv() = entry;
  entry.set_key(put.key());
  if (!exists) entry.set_create_revision(revision());
  entry.set_mod_revision(revision());
  entry.set_version(entry.version() + 1);
  if (!put.ignore_value()) entry.set_value(put.value());
  if (!put.ignore_lease()) entry.set_lease(put.lease());
  *event.mutable_kv() = entry;
  result.mutable_header()->set_revision(revision());
  return result;
}

store_proto::RemoveResult specified_txn::run(const store_proto::Remove& removal) {
  count(entries_in(keys_.at(), removal));
  store_proto::RemoveResult result;
  for (const store_proto::Entry& each : entries_in(after_, removal)) {
    remove(each);
    result.set_deleted(result.deleted() + 1);
    if (removal.prev_kv()) *result.add_prev_kvs() = each;
  }
  result.mutable_header()->set_revision(revision());
  return result;
}

void specified_txn::remove(const store_proto::Entry& entry) {
  store_proto::Event& event = after_.events.emplace_back();
  event.set_type(store_proto::Event::DELETE);
  event.mutable_kv()->set_key(entry.key());
  event.mutable_kv()->set_mod_revision(revision());
  *event.mutable_prev_kv() = entry;
  after_.entries.erase(entry.key());
}

}  // namespace atomix::sim
