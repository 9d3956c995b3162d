// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/resource_type.hpp"
#include "sim/service/resources/store/raw_store_calls.hpp"
#include "sim/service/resources/store/store_calls.hpp"

namespace atomix {

inline std::string fields_of(const txn_result<>& done) {
  return sim::text_of_all(done.succeeded, done.revision, done.removed, done.reads);
}
inline std::string fields_of(const store_usage& u) {
  const std::pair limits{u.limits.history_bytes, u.limits.quota_bytes};
  return sim::text_of_all(
      u.revision, u.compacted, u.keys, u.leases, u.data_bytes, u.history_bytes, limits);
}

}  // namespace atomix

namespace atomix::sim {
namespace {

std::string text_of_txn_result(const store_proto::TxnResult& reply) {
  std::int64_t removed = 0;
  std::vector<google::protobuf::RepeatedPtrField<store_proto::Entry>> reads;
  for (const store_proto::StepResult& each : reply.responses()) {
    removed += each.response_delete_range().deleted();
    if (each.has_response_range()) reads.push_back(each.response_range().kvs());
  }
  return text_of_all(reply.succeeded(), reply.header().revision(), removed, reads);
}

std::string text_of_usage(const store_proto::Usage& u) {
  const std::pair limits{u.limits().history_bytes(), u.limits().quota_bytes()};
  return text_of_all(
      u.revision(), u.compacted(), u.keys(), u.leases(), u.data_bytes(), u.history_bytes(), limits);
}

template <class Part, class Operand>
store_condition condition_on(
    const Part& part, store_proto::Compare::Relation how, const Operand& operand) {
  if (how == store_proto::Compare::EQUAL) return part == operand;
  if (how == store_proto::Compare::NOT_EQUAL) return part != operand;
  return how == store_proto::Compare::LESS ? part < operand : part > operand;
}

// Whether one change has turned `before` into `after`, and has kept the lease.
bool has_update(
    const specified_keys& keys,
    const std::string& key,
    const std::optional<std::string>& before,
    const std::optional<std::string>& after) {
  const auto is_it = [&](const store_proto::Event& e) {
    const bool is_put = e.type() == store_proto::Event::PUT;
    return e.kv().key() == key && (is_put ? after == e.kv().value() : !after)
           && (e.has_prev_kv() ? before == e.prev_kv().value() : !before)
           && (!is_put || e.kv().lease() == e.prev_kv().lease());
  };
  return before == after || std::ranges::any_of(keys.revisions, [&](const auto& each) {
           return std::ranges::any_of(each.second.events, is_it);
         });
}

}  // namespace

void store_calls::call(prng& rng) {
  if (!std::exchange(is_configured_, true) || rng.chance(1, 32)) return set_tiny_limits(rng);
  switch (rng.below(17)) {
    case 0:
    case 1:
      return put(rng);
    case 2:
    case 3:
      return transact(rng);
    case 4:
      return rng.chance(1, 3) ? remove_keys(rng) : update(rng);
    case 5:
    case 6:
    case 7:
      return read(rng);
    case 8:
      return rng.chance(1, 2) ? read_history(rng) : maintain(rng);
    case 9:
    case 13:
      return watch(rng);
    case 10:
      return use_mirror(rng);
    case 11:
      return send_raw(rng);
    case 12:
      return rng.chance(1, 2) ? send_raw(rng) : use_copy(rng);
    default:
      return use_lease(rng);
  }
}

void store_calls::unbind() {
  stop_all();
  calls_of::unbind();
}

void store_calls::stop_all() {
  for (checked_watch& each : watches_)
    each.running = {};
  mirror_.reset();
  belief_.reset();
  kept_ = {};
}

std::string store_calls::draw_key(prng& rng) {
  constexpr const char* keys[] = {"a", "a/1", "a/2", "a/3", "a0", "b", "\xff"};
  return keys[rng.below(std::size(keys))];
}

store_calls::drawn_keys store_calls::draw_keys(prng& rng) {
  const std::string key = draw_key(rng);
  const std::string other = draw_key(rng);
  const std::string lowest(1, '\0');
  const bool is_empty = other <= key;
  const drawn_keys all[] = {
      {key, key, ""},
      {key, key, ""},
      {key_range::prefix("a"), "a", "b"},
      {key_range::prefix("a/"), "a/", "a0"},
      {key_range::prefix("\xff"), "\xff", lowest},
      {key_range::all(), lowest, lowest},
      {key_range::between(key, std::nullopt), key, lowest},
      {key_range::between(key, other), is_empty ? key + "-" : key, is_empty ? key + "-" : other}};
  return all[rng.below(std::size(all))];
}

store_revision store_calls::draw_revision(prng& rng) const {
  return std::max<store_revision>(1, seen_ + 1 - static_cast<store_revision>(rng.below(8)));
}

void store_calls::expect(bool holds, const std::string& otherwise) const {
  if (!holds) by().report("handles", parts().resource + ": " + otherwise);
}

// Skipped where the store may be deleted, because a revision number may then be used twice.
void store_calls::claim(const std::string& subject, fault_finder find_fault) const {
  if (has_everything() || !parts().claim) return;
  const auto with_subject = [subject, find = std::move(find_fault)](const specified_keys& keys) {
    const std::string fault = find(keys);
    return fault.empty() ? fault : absl::StrCat(subject, " ", fault);
  };
  parts().claim({parts().resource, "handles", parts().client, with_subject});
}

void store_calls::set_tiny_limits(prng& rng) {
  store_proto::Configure op;
  op.set_history_bytes(rng.chance(1, 4) ? 600 : 6'000);
  op.set_quota_bytes(rng.chance(1, 8) ? 1'000 : 8'000);
  op.set_keys_max(rng.chance(1, 8) ? 2 : 100);
  op.set_slice_keys_max(rng.chance(1, 4) ? 100 : rng.between(1, 3));
  by().call_began();
  raw().patient().command<store_proto::Usage>(
      op, [this](const auto& reply) { by().call_ended(reply.status()); });
}

void store_calls::send_raw(prng& rng) {
  by().call_began();
  const store_draws::terms near{seen_, draw_text(rng), lease_};
  send_drawn_operation(raw().patient(), rng, near, [this](const auto& revision) {
    seen_ = revision.value_or(seen_);
    by().call_ended(revision.status());
  });
}

// Imports need a store that nothing else has written to. A client goes on to the next one when it
// finds that a command has.
void store_calls::use_copy(prng& rng) {
  constexpr unsigned copies = 4;
  by().call_began();
  const resources::store::remote copy{monitor(), absl::StrCat(parts().resource, " copy ", copy_)};
  const store_draws::terms near{seen_, draw_text(rng)};
  send_drawn_operation_to_copy(copy.patient(), rng, near, [this](const auto& revision) {
    if (is_error_for(resources::store::refusal::used_store, revision.status()))
      copy_ = (copy_ + 1) % copies;
    by().call_ended(revision.status());
  });
}

void store_calls::put(prng& rng) {
  const std::string key = draw_key(rng);
  const std::string value = draw_text(rng);
  const lease_id lease = rng.chance(1, 3) ? lease_ : 0;
  command<store_proto::Put>(key, value, lease, false, false, false)
      .gives<store_proto::PutResult>([](const auto& r) { return as_text(r.header().revision()); })
      .from<store_revision>(
          it().put(key, value, lease), [this](const auto& at) { seen_ = at.value_or(seen_); });
}

void store_calls::remove_keys(prng& rng) {
  const drawn_keys keys = draw_keys(rng);
  command<store_proto::Remove>(keys.key, keys.range_end, false)
      .gives<store_proto::RemoveResult>([](const auto& r) { return as_text(r.deleted()); })
      .from(it().remove(keys.range));
}

void store_calls::add_condition(prng& rng, store_txn<>& to, store_proto::Compare& wanted) {
  using store_proto::Compare;
  const drawn_keys keys = draw_keys(rng);
  const stored_key is{keys.range};
  const auto how = static_cast<Compare::Relation>(rng.below(4));
  const store_revision revision = draw_revision(rng);
  wanted = keys.as<Compare>();
  wanted.set_result(how);
  wanted.set_target(static_cast<Compare::Target>(rng.below(5)));
  if (wanted.target() == Compare::VERSION) {
    wanted.set_version(static_cast<std::int64_t>(rng.below(2)));
    const bool is_named = wanted.version() == 0 && how <= Compare::GREATER;
    const store_condition named = how == Compare::EQUAL ? is.is_absent() : is.exists();
    to.when(is_named ? named : condition_on(is.version(), how, wanted.version()));
  } else if (wanted.target() == Compare::CREATE) {
    wanted.set_create_revision(revision);
    to.when(condition_on(is.created(), how, revision));
  } else if (wanted.target() == Compare::MOD) {
    wanted.set_mod_revision(revision);
    to.when(condition_on(is.modified(), how, revision));
  } else if (wanted.target() == Compare::VALUE) {
    wanted.set_value(draw_text(rng));
    to.when(condition_on(is.value(), how, std::string{wanted.value()}));
  } else {
    wanted.set_lease(lease_);
    to.when(condition_on(is.lease(), how, lease_));
  }
}

void store_calls::add_step(prng& rng, store_txn<>& to, store_proto::Step& wanted) {
  const drawn_keys keys = draw_keys(rng);
  if (rng.chance(2, 5)) {
    *wanted.mutable_request_range() = keys.as<store_proto::Range>();
    to.get(keys.range);
  } else if (rng.chance(1, 5)) {
    *wanted.mutable_request_delete_range() = keys.as<store_proto::Remove>();
    to.remove(keys.range);
  } else {
    store_proto::Put& write = *wanted.mutable_request_put();
    write.set_key(draw_key(rng));
    write.set_value(draw_text(rng));
    write.set_lease(rng.chance(1, 6) ? lease_ : 0);
    to.put(write.key(), write.value(), write.lease());
  }
}

// Steps of both branches are added in any order. A transaction that cannot write is a query.
void store_calls::transact(prng& rng) {
  store_txn<> txn = it().txn();
  store_proto::Txn wanted;
  for (std::uint64_t left = rng.below(3); left > 0; --left)
    add_condition(rng, txn, *wanted.add_compare());
  if (rng.chance(1, 2)) add_step(rng, txn, *wanted.add_success());
  for (std::uint64_t left = rng.below(5); left > 0; --left) {
    rng.chance(1, 2) ? add_step(rng, txn.then(), *wanted.add_success())
                     : add_step(rng, txn.otherwise(), *wanted.add_failure());
  }
  expected_operation sent{store_proto::Txn::descriptor(), as_text(wanted)};
  if (!specified_txn::has_writes(wanted)) sent.level = level_for({});
  expected_call{by(), monitor(), std::move(sent)}
      .gives<store_proto::TxnResult>(text_of_txn_result)
      .from<txn_result<>>(txn.commit(), [this](const auto& done) {
        if (done.ok()) seen_ = done->revision;
      });
}

// The second update waits for the first, and so may run in the next session. If it is cancelled
// meanwhile, it never runs.
void store_calls::update(prng& rng) {
  const std::string key = rng.chance(2, 3) ? "a/1" : draw_key(rng);
  const auto first = update_after(key, rng.chance(1, 6), std::make_shared<bool>(true));
  wait_for(first);
  if (first.is_ready() || rng.chance(1, 2)) return;
  const bool cancels = rng.chance(1, 4);
  const auto may_run = std::make_shared<bool>(false);
  first.then([may_run, cancels](const auto&) { *may_run = !cancels; });
  const auto next = update_after(key, false, may_run);
  if (cancels) next.cancel();
}

future<std::optional<std::string>> store_calls::update_after(
    const std::string& key, bool removes, const std::shared_ptr<bool>& may_run) {
  using maybe = std::optional<std::string>;
  const maybe after = removes ? maybe{} : absl::StrCat(parts().client, " update ", ++values_);
  const auto before = std::make_shared<maybe>();
  const future<maybe> updated = it().update(key, [=, this](const maybe& present) {
    expect(*may_run, "an update ran out of turn, or after it was cancelled");
    *before = present;
    return maybe{after};
  });
  updated.then([=, this](const absl::StatusOr<maybe>& written) {
    if (!written.ok()) return;
    expect(*written == after, "an update returned " + as_text(written));
    claim("an update", [=](const specified_keys& keys) {
      const bool is_there = has_update(keys, key, *before, after);
      return is_there ? "" : text_of_all(key, *before, after) + " is in no revision";
    });
  });
  return updated;
}

void store_calls::maintain(prng& rng) {
  const store_revision revision = draw_revision(rng);
  const freshness level = draw_level(rng);
  const store_limits limits{rng.below(2) * 5'000, rng.below(2) * 7'000};
  switch (rng.below(8)) {
    case 0:
      return command<store_proto::Skip>(revision + 9)
          .gives<store_proto::Usage>(text_of_usage)
          .from(it().skip_to(revision + 9));
    case 1:
      return command<store_proto::Configure>(limits.history_bytes, limits.quota_bytes, 0, 0)
          .gives<store_proto::Usage>(text_of_usage)
          .from(it().configure(limits));
    case 2:
      return query<store_proto::GetUsage>(level)
          .gives<store_proto::Usage>(text_of_usage)
          .from(it().usage(level));
    default:
      return command<store_proto::Compact>(revision)
          .gives<store_proto::Usage>(text_of_usage)
          .from(it().compact(revision));
  }
}

std::unique_ptr<call_generator> generate_store_calls(const generator_parts& parts) {
  return std::make_unique<store_calls>(parts);
}

}  // namespace atomix::sim
