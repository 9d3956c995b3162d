// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/machine_operations.hpp"
#include "sim/service/resources/resource_type.hpp"
#include "sim/service/resources/store/specified_copy.hpp"
#include "sim/service/resources/store/specified_lease_ids.hpp"

#include "resources/store/machine.hpp"

namespace atomix::sim {
namespace {

class store_specification final
    : public specification_of<store_specification, resources::store::machine, checker_model::none> {
 public:
  store_specification() {
    limits_.set_history_bytes(64U << 20U);
    limits_.set_quota_bytes(2ULL << 30U);
    limits_.set_keys_max(100'000);
    limits_.set_slice_keys_max(4'096);
  }

  specified_answer command(session_id from, std::string_view operation) override {
    using commands = resources::store::machine::commands;
    const bool is_import =
        resources::decode_op_as<commands, store_proto::Import>(operation).has_value();
    if (is_import && version() < 2) return refused(code::kInvalidArgument);
    if (copy_.is_unfinished && !is_import
        && !resources::decode_op_as<commands, store_proto::Configure>(operation))
      return refused(code::kFailedPrecondition);
    return specification_of::command(from, operation);
  }
  void remove() override {}
  void begin_above(std::uint64_t used_revision) override { used_revision_ = used_revision; }
  void offer_salt(std::uint64_t salt) override { lease_ids_.offer(salt); }
  void act_for(const std::string& principal, bool is_tenant) override {
    principal_ = principal;
    is_tenant_ = is_tenant;
  }
  [[nodiscard]] const specified_keys* keys() const override { return &keys_; }
  [[nodiscard]] std::uint64_t retired_revision() const override {
    return version() == 0 || keys_.revision() == 1 ? 0
                                                   : static_cast<std::uint64_t>(keys_.revision());
  }
  void end_sessions(const std::set<session_id>& sessions) override {
    for (const session_id session : sessions) {
      for (const auto& [id, each] : std::map{leases_})
        if (each.ttl_ms == 0 && each.session == session) end_lease(id);
    }
  }
  [[nodiscard]] std::optional<log_time> next_deadline() const override {
    return earliest(leases_, [](const auto& each) { return each.second.ends; });
  }
  [[nodiscard]] std::vector<std::string> state_queries() const override {
    const auto all = resources::key_range::all();
    auto scan = resources::store::request_for<store_proto::Scan>(all);
    scan.set_is_sequel(true);
    scan.set_sees_import(true);
    auto oldest = resources::store::request_for<store_proto::Changes>(all);
    oldest.set_from(-1);
    oldest.set_prev_kv(true);
    return encoded(store_proto::GetUsage{}, store_proto::ListLeases{}, scan, oldest);
  }

  // A slice may end anywhere after its start. A query for changes may skip compacted revisions that
  // had no events in its range.
  [[nodiscard]] bool also_allows(std::string_view query, const std::string& result) const override {
    using queries = resources::store::machine::queries;
    if (const auto m = resources::decode_op_as<queries, store_proto::Scan>(query)) {
      store_proto::Scanned seen;
      return seen.ParseFromString(result) && seen.next() > m->key()
             && ask(*m, seen.next()).result == result;
    }
    const auto m = resources::decode_op_as<queries, store_proto::Changes>(query);
    store_proto::Changed seen;
    if (m && !m->waits() && keys_.imported != 0 && start_of(*m).first <= keys_.imported)
      return false;
    if (!m || is_other(m->store()) || is_of_earlier_store(*m) || !seen.ParseFromString(result))
      return false;
    const place end{seen.from(), seen.position()};
    return end > start_of(*m) && end <= future() && changes(*m, end).result == result;
  }

 private:
  friend specification_of;
  using undo = resources::op_list<store_proto::Renew, store_proto::Revoke, store_proto::TimeToLive>;
  using code = absl::StatusCode;
  using place = std::pair<std::int64_t, std::uint64_t>;
  static constexpr std::int64_t restored_above = 1'000'000'000'000'000;
  struct lease {
    std::uint64_t ttl_ms = 0;
    std::optional<log_time> ends;
    session_id session;
    std::string owner;
  };

  [[nodiscard]] bool may_use(const lease& l) const { return !is_tenant_ || l.owner == principal_; }
  // Whether the caller may renew the lease, or attach keys to it.
  [[nodiscard]] bool may_keep(const lease& l) const {
    return may_use(l) || (version() != 0 && (l.owner.empty() || l.owner.front() == '\0'));
  }

  specified_answer apply(session_id, const store_proto::Txn& m) {
    return transact(m, [](const auto& result) { return result; });
  }
  specified_answer apply(session_id, const store_proto::Put& m) {
    store_proto::Txn txn;
    *txn.add_success()->mutable_request_put() = m;
    return transact(txn, [](const auto& result) { return result.responses(0).response_put(); });
  }
  specified_answer apply(session_id, const store_proto::Remove& m) {
    store_proto::Txn txn;
    *txn.add_success()->mutable_request_delete_range() = m;
    return transact(
        txn, [](const auto& result) { return result.responses(0).response_delete_range(); });
  }

  template <class Part>
  specified_answer transact(const store_proto::Txn& m, Part part_of) {
    if (const code error = error_of(m); error != code::kOk) return refused(error);
    if (began_ == 0) begin();
    specified_txn txn = new_txn();
    const store_proto::TxnResult result = txn.run(m);
    if (!txn.after().events.empty()) begin();
    commit(txn.after());
    return with(part_of(result));
  }
  [[nodiscard]] code error_of(const store_proto::Txn& m) const {
    const std::int64_t room = version() == 0 || m.steps_max() == 0 ? 128 : m.steps_max();
    if (!specified_txn::is_well_formed(m) || !specified_txn::fits_in(m, room))
      return code::kInvalidArgument;
    specified_txn trial = new_txn();
    trial.run(m);
    if (trial.error() != code::kOk) return trial.error();
    std::uint64_t bytes = data_bytes();
    for (const store_proto::Event& e : trial.after().events) {
      if (e.type() == store_proto::Event::DELETE) continue;
      bytes += specified_keys::bytes_of(e.kv());
      if (e.has_prev_kv()) bytes -= specified_keys::bytes_of(e.prev_kv());
    }
    return bytes > data_bytes() && bytes > limits_.quota_bytes() ? code::kResourceExhausted
                                                                 : code::kOk;
  }
  [[nodiscard]] specified_txn new_txn() const {
    std::map<std::int64_t, std::int64_t> room;
    for (const auto& [id, each] : leases_)
      room[id] = static_cast<std::int64_t>(limits_.keys_max()) - std::ssize(entries_with(id));
    specified_txn txn{keys_, room, limits_.keys_max()};
    for (const auto& [id, each] : leases_)
      if (!may_keep(each)) txn.forbid(id);
    return txn;
  }
  void begin() {
    for (const auto& [id, ttl_ms] : std::exchange(copy_, {}).leases)
      leases_[id].ends = later(now(), ttl_ms);
    if (began_ != 0) return;
    began_ = index().value();
    if (used_revision_ == 0 && began_ <= restored_above) return;
    keys_.first = static_cast<std::int64_t>(used_revision_ == 0 ? began_ : used_revision_ + 2);
    keys_.revisions[keys_.first];
  }
  void commit(const specified_revision& next) {
    if (!next.events.empty()) keys_.revisions.emplace(keys_.revision() + 1, next);
    while (keys_.history_bytes() > limits_.history_bytes() && keys_.compacted < keys_.revision())
      keys_.compacted = keys_.revisions.upper_bound(keys_.compacted)->first;
  }

  specified_answer apply(session_id from, const store_proto::Grant& m) {
    if (m.ttl_ms() > 9'000'000'000'000) return refused(code::kOutOfRange);
    if (leases_.contains(m.id())) return refused(code::kAlreadyExists);
    if (data_bytes() + specified_keys::overhead_bytes > limits_.quota_bytes())
      return refused(code::kResourceExhausted);
    begin();
    std::int64_t id = m.id();
    for (std::uint64_t attempt = 0; id == 0 || leases_.contains(id); ++attempt)
      id = lease_ids_.candidate(index(), version(), attempt);
    leases_[id] = {m.ttl_ms(), std::nullopt, from, version() != 0 || is_tenant_ ? principal_ : ""};
    store_proto::Renew first;
    first.add_ids(id);
    return apply(from, first);
  }
  specified_answer apply(session_id, const store_proto::Renew& m) {
    for (const std::int64_t id : m.ids())
      if (leases_.contains(id) && !may_keep(leases_[id])) return refused(code::kPermissionDenied);
    store_proto::Leases reply = no_leases();
    for (const std::int64_t id : m.ids()) {
      if (!leases_.contains(id)) continue;
      begin();
      if (add_lease(reply, id).ttl_ms() != 0) leases_[id].ends = later(now(), leases_[id].ttl_ms);
    }
    return with(reply);
  }
  specified_answer apply(session_id, const store_proto::Revoke& m) {
    if (!leases_.contains(m.id())) return refused(code::kNotFound);
    if (!may_use(leases_[m.id()])) return refused(code::kPermissionDenied);
    begin();
    end_lease(m.id());
    return with(no_leases());
  }
  specified_answer apply(session_id, const store_proto::TimeToLive& m) {
    store_proto::Leases reply = no_leases();
    if (!leases_.contains(m.id())) return with(reply);
    if (!may_use(leases_[m.id()])) return refused(code::kPermissionDenied);
    auto& found = add_lease(reply, m.id());
    const log_time ends = leases_[m.id()].ends.value_or(later(now(), found.ttl_ms()));
    found.set_remaining_ms(ends.value() - now().value());
    for (const store_proto::Entry& each : entries_with(m.id()))
      if (m.keys()) found.add_keys(each.key());
    return with(reply);
  }
  void expire() override {
    std::set<std::pair<log_time, std::uint64_t>> over;
    for (const auto& [id, each] : leases_)
      if (each.ends && *each.ends <= now()) over.emplace(*each.ends, id);
    for (const auto& [time, id] : over)
      end_lease(static_cast<std::int64_t>(id));
  }
  void end_lease(std::int64_t id) {
    specified_txn txn = new_txn();
    for (const store_proto::Entry& each : entries_with(id))
      txn.remove(each);
    leases_.erase(id);
    commit(txn.after());
  }

  specified_answer apply(session_id, const store_proto::Compact& m) {
    if (m.revision() <= keys_.compacted || !keys_.can_read(m.revision()))
      return refused(code::kOutOfRange);
    if (copy_.source != 0) begin();
    keys_.compacted = m.revision();
    return with(usage());
  }
  specified_answer apply(session_id, const store_proto::Skip& m) {
    if (m.revision() > std::max(restored_above, keys_.revision() + 1))
      return refused(code::kOutOfRange);
    begin();
    if (m.revision() > keys_.revision()) {
      keys_.revisions.emplace(m.revision(), specified_revision{keys_.at().entries, {}});
      keys_.compacted = m.revision();
    }
    return with(usage());
  }
  specified_answer apply(session_id, const store_proto::Configure& m) {
    limits_.MergeFrom(m);
    limits_.DiscardUnknownFields();
    limits_.set_keys_max(std::min<std::uint64_t>(limits_.keys_max(), 100'000));
    limits_.set_slice_keys_max(std::min<std::uint64_t>(limits_.slice_keys_max(), 4'096));
    commit({});
    return with(usage());
  }

  specified_answer apply(session_id from, const store_proto::Import& m) {
    if (!is_well_formed(m)) return refused(code::kInvalidArgument);
    if (began_ != 0 && copy_.source == 0) return refused(code::kFailedPrecondition);
    const auto before = std::tuple{began_, keys_, copy_, leases_};
    const std::uint64_t bytes_max = std::max(data_bytes(), limits_.quota_bytes());
    if (began_ == 0) begin();
    const bool is_its_source = version() < 3 || copy_.take_source_of(m);
    code error =
        is_its_source ? copy_.add(m, from, keys_, limits_.keys_max()) : code::kFailedPrecondition;
    leases_.clear();
    for (const auto& [id, ttl_ms] : copy_.leases)
      leases_[id].ttl_ms = ttl_ms;
    if (error == code::kOk && data_bytes() > bytes_max) error = code::kResourceExhausted;
    if (error == code::kOk) return with(usage());
    std::tie(began_, keys_, copy_, leases_) = before;
    return refused(error);
  }

  [[nodiscard]] specified_answer ask(const store_proto::Txn& m) const {
    if (copy_.is_unfinished) return refused(code::kFailedPrecondition);
    const code error = specified_txn::has_writes(m) ? code::kInvalidArgument : error_of(m);
    return error == code::kOk ? with(new_txn().run(m)) : refused(error);
  }
  [[nodiscard]] specified_answer ask(
      const store_proto::Scan& m, const std::string& end = {}) const {
    if (copy_.is_unfinished && !m.sees_import()) return refused(code::kFailedPrecondition);
    if (is_other(m.store())) return refused(code::kNotFound);
    if (!keys_.can_read(m.revision())) return refused(code::kOutOfRange);
    auto reply = slice<store_proto::Scanned>();
    reply.set_next(end);
    for (store_proto::Entry& each : entries_in(keys_.at(m.revision()), m)) {
      if (!end.empty() && each.key() >= end) break;
      if (m.keys_only()) each.clear_value();
      if (!m.has_limit() || std::cmp_less(reply.count(), m.limit())) *reply.add_kvs() = each;
      reply.set_count(reply.count() + 1);
    }
    if (m.packs()) {
      store_proto::RangeResult packed;
      packed.mutable_kvs()->Swap(reply.mutable_kvs());
      reply.set_packed(packed.SerializeAsString());
    }
    return with(reply);
  }
  [[nodiscard]] specified_answer ask(const store_proto::Changes& m) const {
    if (copy_.is_unfinished) return refused(code::kFailedPrecondition);
    if (is_other(m.store())) return refused(code::kNotFound);
    if (start_of(m).first >= keys_.oldest_change() && !is_of_earlier_store(m))
      return changes(m, std::max(start_of(m), future()));
    auto reply = slice<store_proto::Changed>();
    reply.set_compacted(std::max(keys_.oldest_change(), keys_.first));
    return with(reply);
  }
  [[nodiscard]] specified_answer changes(const store_proto::Changes& m, place end) const {
    auto reply = slice<store_proto::Changed>();
    reply.set_from(end.first);
    reply.set_position(end.second);
    for (auto r = keys_.revisions.lower_bound(start_of(m).first); r != keys_.revisions.end(); ++r) {
      for (place at{r->first, 0}; at.second < r->second.events.size() && at < end; ++at.second) {
        const store_proto::Event& event = r->second.events[at.second];
        if (at < start_of(m) || !is_in_range_of(m, event.kv().key())) continue;
        store_proto::Event& added = *reply.add_events() = event;
        if (!m.prev_kv()) added.clear_prev_kv();
      }
    }
    return with(reply);
  }
  [[nodiscard]] specified_answer ask(const store_proto::ListLeases&) const {
    store_proto::Leases reply = no_leases();
    for (const auto& [id, each] : leases_)
      add_lease(reply, id);
    return with(reply);
  }
  [[nodiscard]] specified_answer ask(const store_proto::GetUsage&) const {
    store_proto::Usage reply = usage();
    reply.set_has_unfinished_import(copy_.is_unfinished);
    return with(reply);
  }
  [[nodiscard]] store_proto::Usage usage() const {
    store_proto::Usage reply;
    reply.set_revision(keys_.revision());
    reply.set_compacted(keys_.compacted);
    reply.set_keys(keys_.at().entries.size());
    reply.set_leases(leases_.size());
    reply.set_data_bytes(data_bytes());
    reply.set_history_bytes(keys_.history_bytes());
    *reply.mutable_limits() = limits_;
    return reply;
  }

  [[nodiscard]] bool is_other(std::uint64_t store) const { return store != 0 && store != began_; }
  [[nodiscard]] bool is_of_earlier_store(const store_proto::Changes& m) const {
    constexpr std::int64_t far = 1'000'000'000;
    return (m.from() > 2 && m.from() < keys_.first)
           || (keys_.revision() >= far && m.from() > keys_.revision() + far);
  }
  [[nodiscard]] place future() const { return {keys_.revision() + 1, 0}; }
  [[nodiscard]] place start_of(const store_proto::Changes& m) const {
    if (m.from() < 0) return {keys_.oldest_change(), 0};
    return m.from() == 0 ? future() : place{m.from(), m.position()};
  }
  template <class Reply>
  [[nodiscard]] Reply slice() const {
    Reply reply;
    reply.set_revision(keys_.revision());
    reply.set_store(began_);
    return reply;
  }
  [[nodiscard]] store_proto::Leases no_leases() const {
    store_proto::Leases reply;
    reply.set_revision(keys_.revision());
    return reply;
  }
  store_proto::Leases::Lease& add_lease(store_proto::Leases& to, std::int64_t id) const {
    auto& added = *to.add_leases();
    added.set_id(id);
    added.set_ttl_ms(leases_.at(id).ttl_ms);
    return added;
  }
  [[nodiscard]] std::vector<store_proto::Entry> entries_with(std::int64_t lease_id) const {
    std::vector<store_proto::Entry> found;
    for (const auto& [key, entry] : keys_.at().entries)
      if (entry.lease() == lease_id) found.push_back(entry);
    return found;
  }
  [[nodiscard]] std::uint64_t data_bytes() const {
    std::uint64_t bytes = leases_.size() * specified_keys::overhead_bytes;
    for (const auto& [key, entry] : keys_.at().entries)
      bytes += specified_keys::bytes_of(entry);
    return bytes;
  }

  std::string principal_;  // the principal of the current command
  bool is_tenant_ = false;
  std::uint64_t began_ = 0;
  std::uint64_t used_revision_ = 0;
  store_proto::Configure limits_;
  specified_keys keys_;
  specified_copy copy_;
  specified_lease_ids lease_ids_;
  std::map<std::int64_t, lease> leases_;
};

}  // namespace

std::unique_ptr<specification> specify_store() {
  return std::make_unique<store_specification>();
}

}  // namespace atomix::sim
