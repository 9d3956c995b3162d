// SPDX-License-Identifier: Apache-2.0
#include "server/etcd/waiting_line.hpp"

#include "resources/store/requests.hpp"

#include <absl/strings/str_cat.h>

namespace atomix::server::etcd {
namespace {

using resources::key_range;
using resources::store::request_for;

std::string key_for(const std::string& name, std::int64_t lease) {
  const auto bits = static_cast<std::uint64_t>(lease);
  return absl::StrCat(name, lease < 0 ? "/-" : "/", absl::Hex(lease < 0 ? 0 - bits : bits));
}

// Removes the key unless another call has written it since: that call has taken the place over.
kv::Txn removal_of(const std::string& key, std::int64_t written) {
  kv::Txn txn;
  kv::Compare& unchanged = *txn.add_compare();
  unchanged.set_key(key);
  unchanged.set_target(kv::Compare::MOD);
  unchanged.set_mod_revision(written);
  txn.add_success()->mutable_request_delete_range()->set_key(key);
  return txn;
}

// Leaves the queue with the member's rights, because the caller may have lost its own.
void leave(const remote& as_member, const kv::Txn& removal) {
  as_member.command<kv::TxnResult>(removal, [as_member, removal](const auto& done) {
    if (resources::is_outage(done.status())) leave(as_member, removal);
  });
}

absl::Status place_is_lost() {
  return absl::UnknownError("mutex: session is expired");
}

bool has_made_key(const kv::TxnResult& entered) {
  return entered.responses(0).response_put().prev_kv().create_revision() == 0;
}

}  // namespace

kv::Range first_in_line(const std::string& name) {
  auto range = request_for<kv::Range>(key_range::prefix(name + "/"));
  range.set_sort_target(kv::Range::CREATE);
  range.set_sort_order(kv::Range::ASCEND);
  range.set_limit(1);
  return range;
}

kv::Compare is_created_at(const std::string& key, std::int64_t revision) {
  kv::Compare condition;
  condition.set_key(key);
  condition.set_target(kv::Compare::CREATE);
  condition.set_create_revision(revision);
  return condition;
}

void await_change(
    backend& cluster,
    call& c,
    const key_range& keys,
    std::int64_t revision,
    const std::function<void(std::int64_t)>& then) {
  auto query = request_for<kv::Changes>(keys);
  query.set_from(revision + 1);
  query.set_waits(true);
  query.set_follows(true);
  const auto use = [&cluster, &c, keys, revision, then, weak = c.weak_from_this()](
                       const absl::StatusOr<kv::Changed>& seen) {
    if (weak.expired() || c.has_ended()) return;
    if (resources::is_outage(seen.status())) return await_change(cluster, c, keys, revision, then);
    if (!seen.ok()) return c.finish(translate(seen.status()));
    if (!seen->events().empty()) return then(seen->events(0).kv().mod_revision());
    // The revisions of a deleted store start again. A slice may also end within a large revision.
    if (seen->compacted() != 0 || seen->revision() < revision || seen->position() != 0)
      return then(0);
    await_change(cluster, c, keys, seen->from() - 1, then);
  };
  cluster.store(traffic::watches, c.principal())
      .query<kv::Changed>(query, consistency::sequential, use);
}

place_in_line::~place_in_line() {  // NOLINT(bugprone-exception-escape): an exception ends the
                                   // process
  if (leaving_) leave(backend_.store(traffic::renewals), *leaving_);
}

void place_in_line::enter(const api::CampaignRequest& request) {
  if (request.ByteSizeLong() > backend_.limits().request_bytes)
    return call_.finish(request_too_large());
  own_.set_name(request.name());
  own_.set_lease(request.lease());
  value_ = request.value();
  if (own_.lease() != 0) return put_key();
  kv::Grant grant;
  grant.set_ttl_ms(60'000);
  backend_.write<kv::Leases>(call_, grant, while_open(call_, [this](const kv::Leases& granted) {
                               own_.set_lease(granted.leases(0).id());
                               put_key();
                             }));
}

// Writes the key even if it exists, so that an earlier call that leaves does not remove it.
void place_in_line::put_key() {
  own_.set_key(key_for(own_.name(), own_.lease()));
  kv::Txn txn;
  kv::Put& put = *txn.add_success()->mutable_request_put();
  put.set_key(own_.key());
  put.set_value(value_);
  put.set_lease(own_.lease());
  put.set_prev_kv(true);
  *txn.add_success()->mutable_request_range() = first_in_line(own_.name());
  const auto receive = [weak = weak_from_this(),
                        store = backend_.store(traffic::renewals),
                        key = own_.key()](const absl::StatusOr<kv::TxnResult>& result) {
    const auto self = weak.lock();
    if (self != nullptr && !self->call_.has_ended()) return self->on_entered(result);
    // The caller has gone. The reply of a withdrawn write has no steps.
    if (!result.ok() || result->responses_size() != 2 || !has_made_key(*result)) return;
    leave(store, removal_of(key, result->header().revision()));
  };
  backend_.write_provisionally<kv::TxnResult>(call_, txn, receive);
}

void place_in_line::on_entered(const absl::StatusOr<kv::TxnResult>& reply) {
  if (!reply.ok()) return call_.finish(translate(reply.status()));
  const kv::TxnResult& result = *reply;
  const std::int64_t revision = result.header().revision();
  const bool is_new = has_made_key(result);
  own_.set_rev(is_new ? revision : result.responses(0).response_put().prev_kv().create_revision());
  const kv::Entry& first = result.responses(1).response_range().kvs(0);
  if (first.key() == own_.key()) return win(revision);
  leaving_ = removal_of(own_.key(), revision);
  // Another call with the same lease may wait too, and must keep what it wins.
  if (!is_new) *leaving_->add_compare() = is_created_at(first.key(), first.create_revision());
  call_.await_cluster(false);
  look_ahead();
  // Most calls get their turn sooner, and so need no second query that waits.
  call_.if_late(1'000, [this, revision] { watch_own_key(revision); });
}

void place_in_line::read_if_in_line(kv::Txn query, const reader& use) {
  query.clear_compare();
  *query.add_compare() = is_created_at(own_.key(), own_.rev());
  const auto receive =
      [this, query, use, weak = weak_from_this()](const absl::StatusOr<kv::TxnResult>& result) {
        if (weak.expired() || call_.has_ended()) return;
        if (resources::is_outage(result.status())) return read_if_in_line(query, use);
        if (!result.ok()) return call_.finish(translate(result.status()));
        if (result->succeeded()) return use(*result);
        leaving_.reset();
        call_.finish(place_is_lost());
      };
  backend_.store(traffic::watches, principal_)
      .query<kv::TxnResult>(query, consistency::atomic, receive);
}

void place_in_line::look_ahead() {
  kv::Txn query;
  kv::Range& range = *query.add_success()->mutable_request_range() = first_in_line(own_.name());
  range.set_sort_order(kv::Range::DESCEND);
  range.set_max_create_revision(own_.rev() - 1);
  range.set_keys_only(true);
  read_if_in_line(query, [this](const kv::TxnResult& result) {
    const auto& ahead = result.responses(0).response_range().kvs();
    const std::int64_t revision = result.header().revision();
    if (ahead.empty()) return win(revision);
    await_change(backend_, call_, ahead[0].key(), revision, [this](std::int64_t) { look_ahead(); });
  });
}

void place_in_line::watch_own_key(std::int64_t revision) {
  await_change(backend_, call_, own_.key(), revision, [this](std::int64_t) {
    read_if_in_line(
        {}, [this](const kv::TxnResult& now) { watch_own_key(now.header().revision()); });
  });
}

void place_in_line::win(std::int64_t revision) {
  leaving_.reset();
  then_(own_, revision);
}

}  // namespace atomix::server::etcd
