// SPDX-License-Identifier: Apache-2.0
#include "actors/applier/log_applier.hpp"

#include "actors/applier/slice_hashing.hpp"
#include "actors/base/parse.hpp"
#include "actors/rules/format_1.hpp"

#include "resources/handle/deletion_notice.hpp"
#include "resources/session.pb.h"

#include "instrumentation/constant.hpp"
#include "instrumentation/planted.hpp"
#include "instrumentation/probe.hpp"
#include "raft/base/check.hpp"
#include "raft/core/configuration.hpp"
#include "raft/core/log_view.hpp"

#include <algorithm>
#include <utility>

namespace atomix::actors {
namespace {

/// The replies or events of all resources, each with the number of its resource.
template <class Item>
std::vector<std::pair<resource_number, Item*>> in_log_order(
    std::vector<resource_results>& results, std::vector<Item> resources::batch_results::* items) {
  std::vector<std::pair<resource_number, Item*>> all;
  if (!results.empty()) all.reserve((results.front().results.*items).size());
  for (resource_results& one : results) {
    for (Item& item : one.results.*items)
      all.emplace_back(one.resource, &item);
  }
  if (results.size() < 2) return all;
  const auto key = [](const auto& one) {
    return std::pair{one.second->index, one.first};
  };
  // Stable: the events of one entry on one resource keep their order.
  std::stable_sort(
      all.begin(), all.end(), [&](const auto& a, const auto& b) { return key(a) < key(b); });
  return all;
}

resources::cached_reply cached(resources::task_reply& r) {
  return {r.sequence, r.index, r.code, std::move(r.error), std::move(r.result)};
}

}  // namespace

log_applier::log_applier(
    resources::machine_registry registry,
    const resources::session_limits& limits,
    raft::entry_id last_at_start)
    : planner_(std::move(registry)), last_at_start_(last_at_start) {
  tables_->sessions.use(limits);
  use_configuration({}, {});
}

void log_applier::plan_run() {
  ATOMIX_CHECK(has_backlog() && applied_ == reached_.id.index, "one run follows the other");
  // A long replay is cut into runs, so that each reuses the memory of the last.
  const std::size_t run_max = drawn(constant::applied_run_max, 16'384);
  const std::size_t count = std::min(run_max, backlog_.size());
  if (count > 1) sometimes(probe::entries_applied_together);
  const log_time last_time = backlog_[count - 1].time;
  const bool by_last_time = planted(bug::replay_judged_by_now) && applied_.is_none();
  for (std::size_t i = 0; i < count; ++i, backlog_.pop_front()) {
    const raft::entry& entry = backlog_.front();
    if ((checked_ && entry.id.index > *checked_) || needs_next_run(entry)) break;
    const bool is_command = entry.kind == raft::entry_kind::command;
    std::optional<command_view> flat = is_command ? command_view::in(entry.data) : std::nullopt;
    if (is_command && !clock_.empty() && reads_machine(entry, flat)) break;
    // Sessions go by log time, so they end at the same entry on every replica.
    const clock_mark at{entry.id.index, entry.time};
    clock_.push_back(at);
    reached_.id = entry.id;
    reached_.time = entry.time;
    bytes_of_run_ += raft::log_view::cost(entry);
    if (entry.kind == raft::entry_kind::term_start) tables_->sessions.grant_grace(at.time);
    for (const session_id expired : tables_->sessions.advance(by_last_time ? last_time : at.time))
      end_session({expired, false, true}, at.index);
    if (entry.kind == raft::entry_kind::term_start
        && at.index == reached_.members.restored_at.next()) {
      table_.announce_restore(at.index);
      revisions_.restore(reached_.members, at.index);
    }
    if (flat) {
      plan_command(*std::move(flat), at);
    } else if (is_command) {
      plan_entry(entry.data, at);
    }
    if (entry.kind == raft::entry_kind::configuration) plan_configuration(entry);
  }
  table_.wake(reached_.time);
}

// A temporary resource is removed at the end of a run. The log alone must decide whether the next
// command finds it.
bool log_applier::needs_next_run(const raft::entry& entry) const {
  if (to_hash_ || retires_revisions_) return true;
  if (budget_.is_used_up() && !planted(bug::commands_not_paced)) return true;
  if (!clock_.empty() && table_.may_remove_by(reached_.time)) return true;
  if (!table_.may_remove_any() || entry.kind != raft::entry_kind::command) return false;
  if (planted(bug::used_temporary_removed)) return false;
  const auto e = parse<log::Entry>(entry.data.view());
  // A revocation may concern any resource.
  if (e && e->command().resource() == resources::access::system_name) return rules_.is_active();
  const auto number = e ? directory().find(e->command().resource()) : std::nullopt;
  return number && table_.may_remove(*number);
}

void log_applier::plan_entry(const shared_bytes& data, clock_mark at) {
  const auto e = parse<log::Entry>(data.view());
  if (!e) return;
  switch (e->body_case()) {
    case log::Entry::kOpenSession: {
      const auto& o = e->open_session();
      const session_id id = tables_->sessions.open(at.index, o.token(), o.timeout_ms(), at.time);
      return output_.opened.push_back({o.token(), id, sessions().timeout_ms(id)});
    }
    case log::Entry::kCommand:
      return plan_command(command_view::of(e->command()), at);
    case log::Entry::kKeepAlive:
      return plan_keep_alive(e->keep_alive(), at.time);
    case log::Entry::kKeepAlives:
      for (const log::KeepAlive& k : e->keep_alives().sessions())
        plan_keep_alive(k, at.time);
      return;
    case log::Entry::kCloseSession:
      return plan_close(e->close_session(), at.index);
    case log::Entry::kCompare:
      // Skip it during a replay: the other members no longer have their hashes for this entry.
      if (const auto& c = e->compare(); !is_replaying())
        to_hash_ = {c.resource(), c.position(), c.bytes()};
      return;
    case log::Entry::kTimeOfDay:
      return table_.announce_time_of_day(at, e->time_of_day().ms());
    case log::Entry::BODY_NOT_SET:
      return;  // an entry of a newer version; all replicas of this version skip it
  }
}

void log_applier::plan_command(command_view c, clock_mark at) {
  auto& [sessions, directory] = *tables_;
  budget_.add(kind_of_call(c.type, c.operation.view()), reached_.time.value());
  if (!sessions.keep_alive(c.session, c.replies_seen, c.events_seen, at.time)) {
    sometimes(probe::command_after_session_end);
    return report_unusable(c.session);
  }
  const auto admitted = sessions.admit(c.session, c.sequence, at.index, at.time);
  if (admitted.verdict == resources::admission::duplicate)
    return output_.replies.push_back({c.session, *admitted.reply});
  // Nothing to do if it is pending (the reply follows), forgotten (the client has the reply), or
  // after a gap (the client sends it again).
  if (admitted.verdict != resources::admission::fresh) return;
  hold_back_listener(c);
  const access_level level = rules_.level(sessions, c);
  const auto tenant = level < access_level::write ? rules_.tenant(sessions, c, planner_) : nullptr;
  if (!tenant && deny_command(c, level, at.index)) return;
  const bool is_writer = level >= access_level::write || tenant || planted(bug::reader_claims_name);
  if (is_writer && directory.has_provisional()) claim_name(c, at.index);
  const bool is_refused = is_deletion_refused(c);
  const resources::call_target target{c.resource, c.type};
  resources::task work{
      resources::task_kind::command, at.index, c.session, c.sequence, std::move(c.operation)};
  resources::command_plan plan = is_refused
                                     ? resources::command_planner::refuse_deletion(target, work)
                                     : planner_.plan(directory, target, std::move(work), at.time);
  plan.work.tenant = tenant;
  if (revisions_.concerns(c.type)) revisions_.complete(c, sessions, plan.work);
  if (plan.created != nullptr && !is_writer) directory.set_provisional(plan.resource, true);
  if (plan.resource != 0 && c.type == resources::access::system_name && c.resource == c.type)
    follow_rules(plan.work.operation.view(), at.index);
  if (plan.created != nullptr) table_.add(plan.resource, std::move(plan.created));
  if (plan.work.kind == resources::task_kind::deleted) {
    retires_revisions_ = retires_revisions_ || revisions_.concerns(c.type);
    if (!tells_of_deletions_) plan.users.clear();
    deletions_[plan.resource] = {std::string{c.resource}, std::move(plan.users)};
  }
  if (plan.resource != 0) {
    if (const auto op = plan.work.operation.view(); audit_trail::concerns(c.type, op))
      audit(c, op, at.index);
    table_.add_task(plan.resource, std::move(plan.work));
    commands_.push_back({at.index, plan.resource, c.session});
  }
  if (!plan.reply) return;
  std::ranges::move(plan.failures, std::back_inserter(failures_));
  output_.replies.push_back({c.session, cached(*plan.reply)});
  sessions.complete(c.session, output_.replies.back().reply);
}

void log_applier::plan_keep_alive(const log::KeepAlive& k, log_time now) {
  const session_id session{k.session()};
  if (!tables_->sessions.keep_alive(session, k.replies_seen(), k.events_seen(), now)) {
    sometimes(probe::keep_alive_after_session_end);
    return report_unusable(session);
  }
  const auto* last = sessions().last_event(session);
  output_.kept.push_back({session, last == nullptr ? 0 : last->number, k.sent_ms()});
}

void log_applier::plan_close(const log::CloseSession& c, index_t index) {
  const session_id session{c.session()};
  // A leader closes overdue sessions. For their clients they have expired.
  const bool by_client = !sessions().is_overdue(session);
  if (!c.let_expire() && tables_->sessions.close(session))
    return end_session({session, by_client, !by_client}, index);
  rules_.note_expiry(sessions(), session, index);
  if (c.let_expire() && tables_->sessions.let_expire(session)) sometimes(probe::session_let_go);
  report_unusable(session);
}

void log_applier::report_unusable(session_id session) {
  output_.gone.push_back({.session = session, .is_expiring = sessions().contains(session)});
}

void log_applier::end_session(gone_session gone, index_t index) {
  gone.has_expired = gone.has_expired && last_at_start_ < reached_.id;
  output_.gone.push_back(gone);
  const auto used = tables_->directory.end_session(gone.session);
  if (used.size() > 1) sometimes(probe::session_end_concerns_many);
  for (const resource_number number : used) {
    table_.add_task(number, {resources::task_kind::session_closed, index, gone.session, 0, {}});
    const auto& entry = directory().at(number);
    if (entry.is_provisional() && entry.users.size() == 1) delete_provisional(number, index);
  }
}

void log_applier::dispatch(const resource_table::batch_sink& send) {
  if (!table_.busy().empty()) table_.dispatch(std::move(clock_), send);
  clock_.clear();
}

void log_applier::add_results(resource_results results) {
  ATOMIX_CHECK(!has_all_results(), "only busy resources have results");
  table_.update(results.resource, results.results.next_deadline, results.state_hash);
  std::ranges::move(results.results.failures, std::back_inserter(failures_));
  budget_.measured(results.costs);
  revisions_.retire(results.results.retired_revision);
  apply_rules_to_events(results);
  if (const auto gone = deletions_.find(results.resource); gone != deletions_.end()) {
    const index_t at = table_.busy().at(results.resource).deleted_at;
    for (const session_id user : gone->second.told)
      results.results.events.push_back({at, user, std::string{resources::deletion_mark}});
  }
  results_.push_back(std::move(results));
}

finished_run log_applier::finish_run(const replica_role& role) {
  ATOMIX_CHECK(has_all_results(), "a run ends when all its resources have answered");
  complete_replies(role);
  output_.audited = trail_.take(output_.replies);
  publish_events(role);
  if (!results_.empty()) changed_ = reached_.id.index;
  results_.clear();
  commands_.clear();
  rules_.end_run();
  finished_run done{std::exchange(output_, {}), table_.end_run(), std::exchange(failures_, {})};
  for (const resource_number number : done.deleted)
    if (!deletions_.contains(number)) tables_->directory.remove(number);
  deletions_.clear();
  retires_revisions_ = false;
  done.output.costs = budget_.end_run(reached_.time.value());
  bytes_applied_ += std::exchange(bytes_of_run_, 0);
  done.output.bytes_applied = bytes_applied_;
  ATOMIX_CHECK(directory().users() <= sessions().size(), "only live sessions use resources");
  ATOMIX_CHECK(directory().size() == table_.slots().size(), "each resource has one machine");
  applied_ = reached_.id.index;
  if (auto from = std::exchange(to_hash_, {})) {
    done.slice = hash_slice(table_, directory(), applied_, *std::move(from));
    done.slice->loaded = loaded_;
  }
  // The backlog may contain the acknowledgements.
  if (!has_backlog()) done.output.overflowed = sessions().overflowed();
  done.output.awaited = tables_->sessions.take_half_full();
  return done;
}

void log_applier::complete_replies(const replica_role& role) {
  // No client waits here. One that misses a reply sends its command again.
  if (!role.leads || is_replaying()) {
    for (resource_results& one : results_) {
      for (resources::task_reply& r : one.results.replies)
        tables_->sessions.complete(r.session, cached(r));
    }
    return;
  }
  auto all = in_log_order(results_, &resources::batch_results::replies);
  output_.replies.reserve(output_.replies.size() + all.size());
  for (auto& [number, r] : all) {
    output_.replies.push_back({r->session, cached(*r)});
    tables_->sessions.complete(r->session, output_.replies.back().reply);
  }
}

void log_applier::publish_events(const replica_role& role) {
  auto all = in_log_order(results_, &resources::batch_results::events);
  if (planted(bug::unordered_apply)) {
    // The planted bug: events in the order of a hash table, which differs between replicas.
    std::ranges::stable_sort(
        all, {}, [&](auto one) { return one.first * role.self.value() >> 7U; });
  }
  for (auto& [number, one] : all) {
    resources::task_event& e = *one;
    std::string name = name_of(number);
    // Machines publish in `shared`, so `event` holds a notice, unless a user has written the host.
    if (e.event == resources::deletion_mark) {
      name = resources::deletion_notices_of(name);
    } else if (rules_.is_active() && e.event.starts_with(resources::denial_mark)) {
      name = resources::denial_notices_of(name);
      e.shared = shared_bytes{e.event.substr(resources::denial_mark.size())};
    } else if (!e.event.empty()) {
      e.shared = shared_bytes{std::move(e.event)};
    }
    const bool is_kept = tables_->sessions.publish(
        e.to, e.index, std::move(name), std::move(e.shared), author_of(number, e.index));
    if (!is_kept || !role.leads) continue;
    if (const auto* event = sessions().last_event(e.to)) output_.events.push_back({e.to, *event});
  }
}

const std::string& log_applier::name_of(resource_number number) const {
  return directory().has(number) ? directory().at(number).name : deletions_.at(number).name;
}

// Timers of other resources may fire at the entry of a command.
session_id log_applier::author_of(resource_number resource, index_t event) const {
  const auto c = std::ranges::lower_bound(commands_, event, {}, &planned_command::index);
  const bool is_cause = c != commands_.end() && c->index == event && c->resource == resource;
  return is_cause ? c->session : session_id{};
}

applied_output log_applier::missed_by(const resume_session& r) const {
  applied_output out;
  out.resumed.push_back({r.session, sessions().timeout_ms(r.session)});
  for (auto& e : sessions().events_after(r.session, r.events_seen))
    out.events.push_back({r.session, std::move(e)});
  if (!out.events.empty()) sometimes(probe::events_sent_again);
  return out;
}

log_time log_applier::next_deadline() const {
  const auto of_sessions = sessions().next_deadline();
  const auto of_resources = table_.next_deadline();
  if (of_sessions && of_resources) return std::min(*of_sessions, *of_resources);
  return of_sessions.value_or(of_resources.value_or(log_time{}));
}

applied_state log_applier::summary() const {
  const std::uint64_t hash = (sessions().state_hash() ^ table_.hash()) * 0x100000001b3ULL;
  return {applied_, hash, table_.hash(), sessions().size()};
}

bool log_applier::has_caught_up(const replica_role& role) const {
  if (is_replaying()) return false;
  // A new member has caught up with the entry that admits it. Logs of format 1 name no members.
  if (format_1::is_in_use(reached_.members)) return role.leads || !last_at_start_.index.is_none();
  return reached_.members.members.contains(role.self);
}

}  // namespace atomix::actors
