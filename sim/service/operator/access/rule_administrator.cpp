// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/access/rule_administrator.hpp"

#include "sim/service/operator/access/access_check.hpp"
#include "sim/service/resources/store/raw_store_calls.hpp"
#include "sim/world/engine/random_delay.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <array>
#include <utility>

namespace atomix::sim {
namespace {

constexpr sim_duration time_to_settle = 30 * second;

// Returns the prefixes that a tenant's rules for the store may have. The first covers its own keys.
std::array<std::string, 6> key_prefixes_of(const tenant& one) {
  const std::string start = absl::StrCat(shared_store, ":");
  const std::string& home = one.keys().home();
  const char* const other = home == "a/" ? "b/" : "a/";
  return {start + home, start + home + "1", start + other, start + "a", start, shared_store};
}

// The result is read, because a grant that nobody reads goes back.
void take_if_free(const lock& wanted) {
  wanted.try_acquire().then([](const auto&) {});
}

}  // namespace

rule_administrator::rule_administrator(operator_context& context)
    : context_(context),
      rng_(context.world.rng_for("rule administrator")),
      client_(context, client_options_for(context.cluster)),
      key_rng_(context.world.rng_for("rules by key")),
      kind_rng_(context.world.rng_for("kinds of rules")) {
  for (const char* principal : {"alice", "bob"}) {
    tenant& added =
        tenants_.emplace_back(context, principal, rng_.below(context.cluster.clients()));
    repeat(200 * millisecond, [&added] { added.act(); });
    repeat(120 * millisecond, [&added] { added.keys().act(); });
  }
  repeat(500 * millisecond, [this] { change_rule(); });
  repeat(600 * millisecond, [this] { change_key_rule(); });
  repeat(500 * millisecond, [this] { use_store(); });
  repeat(400 * millisecond, [this] { produce(); });
  repeat(8 * second, [this] { start_impostor(); });
  repeat(4 * second, [this] { start_intruder(); });
}

void rule_administrator::repeat(sim_duration mean, std::function<void()> act) {
  const sim_duration wait = mean / 4 + draw_exponential(rng_, mean * 3 / 4);
  context_.world.after(
      wait, process_id{}, [this, life = std::weak_ptr{accepted_}, mean, act = std::move(act)] {
        if (life.expired() || context_.faults.is_healed()) return;
        act();
        repeat(mean, act);
      });
}

// --- During the faults

void rule_administrator::change_rule() {
  if (change_ && !change_->is_ready()) return;
  if (rng_.chance(1, 25)) {
    change_ = rules_.clear();
    return;
  }
  // Either there are no rules, or the last change was lost with a session.
  if (!change_ || !change_->get().ok()) {
    change_ = rules_.allow({administrator_name, access_level::own, ""});
    return;
  }
  tenant& one = rng_.chance(1, 2) ? tenants_.front() : tenants_.back();
  const bool writes = rng_.chance(1, 2);
  const auto level = static_cast<access_level>(rng_.below(2) + (writes ? 2 : 0));
  const char* const prefix = rng_.chance(1, 8) ? guarded::value : guarded::prefix;
  change_ = rules_.allow({one.principal(), level, prefix, kind_rng_.chance(1, 2)});
  static_cast<void>(value_.set(absl::StrCat("after change ", ++produced_)));
  if (!one.trail().empty()) one.write_and_read();
}

// Most of the time a tenant may write its own keys, and do nothing with others.
void rule_administrator::change_key_rule() {
  if (!change_ || !change_->is_ready()) return;
  const tenant& one = key_rng_.chance(1, 2) ? tenants_.front() : tenants_.back();
  const auto prefixes = key_prefixes_of(one);
  const std::size_t which = key_rng_.chance(1, 2) ? 0 : key_rng_.below(prefixes.size());
  auto level = static_cast<access_level>(key_rng_.below(3));
  if (key_rng_.chance(1, 2)) level = which == 0 ? access_level::write : access_level::none;
  static_cast<void>(
      rules_.allow({one.principal(), level, prefixes.at(which), kind_rng_.chance(1, 2)}));
}

void rule_administrator::use_store() {
  if (!change_ || !change_->is_ready()) return;
  const resources::store::remote keys{client_.shared_session(), shared_store};
  if (key_rng_.chance(3, 4))
    return send_drawn_operation(keys, key_rng_, {1, "of nobody"}, [](const auto&) {});
  store_proto::Configure limits;
  limits.set_history_bytes(2'000);
  keys.command<store_proto::Usage>(limits, [](const auto&) {});
}

// Starts a client with a tenant's certificate, which sends a command in the administrator's name.
void rule_administrator::start_impostor() {
  actors::session_options options = client_options_for(context_.cluster);
  options.calls_for_others = true;
  const std::string& name = tenants_.front().principal();
  impostor_ = std::make_unique<standalone_client>(context_, options, name);
  const auto disguised = impostor_->session().on_behalf_of(administrator_name);
  resources::store::remote{disguised, shared_store}.command<store_proto::Leases>(
      store_proto::Renew{}, [&context = context_, name](const auto& reply) {
        if (reply.ok()) context.report("access rules", "writes in the name of another", name);
      });
  context_.world.after(100 * millisecond, process_id{}, [this, life = std::weak_ptr{accepted_}] {
    if (!life.expired()) impostor_.reset();
  });
}

void rule_administrator::produce() {
  switch (rng_.below(6)) {
    case 0:
      return offer_element();
    case 1:
      return submit_task();
    case 2:
      return take_if_free(lock_);
    case 3:
      return static_cast<void>(lock_.release());
    case 4:
      return static_cast<void>(disputed_.increment_and_get());
    default:
      // Destroy the resource, whichever of the two types it has.
      static_cast<void>(disputed_.destroy());
      static_cast<void>(value<std::string>{client_.shared_session(), guarded::disputed}.destroy());
  }
}

void rule_administrator::offer_element() {
  const std::string element = absl::StrCat("element ", ++produced_);
  queue_.offer(element).then([work = accepted_, element](const absl::Status& how) {
    if (how.ok()) work->elements.insert(element);
  });
}

void rule_administrator::submit_task() {
  const std::string task = absl::StrCat("task ", ++produced_);
  tasks_.submit(task).then([work = accepted_, task](const absl::StatusOr<index_t>& number) {
    if (number.ok()) work->tasks.insert(task);
  });
}

void rule_administrator::start_intruder() {
  if (intruder_ != nullptr) return check_intruder();
  const cluster& c = context_.cluster;
  const std::string& name = c.members()[rng_.below(c.replicas())].name;
  actors::replica_setup setup = c.setup_for({name, context_.new_address()});
  setup.address = setup.listen.to_string();
  setup.join = c.addresses();
  intruder_ = std::make_unique<extra_server>(context_, setup, context_.new_disk());
  intruder_->show({certificate_for(setup).name});
  intruder_->start_or_report();
  context_.world.after(100 * millisecond, process_id{}, [this, life = std::weak_ptr{accepted_}] {
    if (!life.expired()) check_intruder();
  });
}

void rule_administrator::check_intruder() {
  if (intruder_ == nullptr) return;
  cluster& c = context_.cluster;
  const node_id id = actors::id_of(intruder_->setup().uuid);
  for (std::size_t i = 0; i < c.replicas(); ++i) {
    if (c.actors_of(i) == nullptr || !c.actors_of(i)->view().names.contains(id)) continue;
    context_.report(
        "certificates of members",
        "accepts a server that has a client's certificate",
        c.host_of(i).name());
  }
  intruder_.reset();
}

// --- After the faults

template <class Call>
auto rule_administrator::persist(const Call& call) -> decltype(call().get()) {
  const sim_time until = context_.world.now() + time_to_settle;
  while (context_.world.now() < until) {
    const auto made = call();
    if (!context_.wait_until([&made] { return made.is_ready(); }, time_to_settle)) break;
    if (made.get().ok()) return made.get();
    context_.wait(200 * millisecond);
  }
  return absl::DeadlineExceededError("the administrator got no answer");
}

void rule_administrator::finish() {
  check_intruder();
  if (revoke_under_waiting_calls()) {
    check_nothing_waits();
    check_nothing_is_lost();
  } else {
    context_.report("liveness", "the rules cannot be changed after the faults");
  }
  check_trails();
}

bool rule_administrator::allow_all(access_level level) {
  return std::ranges::all_of(tenants_, [&](const tenant& each) {
    return persist([&] { return rules_.revoke(each.principal(), guarded::value); }).ok()
           && persist([&] {
                return rules_.allow({each.principal(), level, guarded::prefix});
              }).ok();
  });
}

// Uses the store while the rules do not change, so that each refusal can be judged too.
bool rule_administrator::use_store_under_fixed_rules() {
  const auto allow = [this](const access_rule& rule) {
    return persist([&] { return rules_.allow(rule); }).ok();
  };
  for (const tenant& each : tenants_) {
    const auto prefixes = key_prefixes_of(each);
    const auto own = static_cast<access_level>(key_rng_.between(1, 2));
    const std::array levels{own, access_level::write, static_cast<access_level>(key_rng_.below(2))};
    for (std::size_t i = 0; i < prefixes.size(); ++i) {
      const access_rule rule{
          each.principal(),
          i < levels.size() ? levels.at(i) : access_level::none,
          prefixes.at(i),
          true};
      if (!allow(rule)) return false;
    }
    // An exact rule must not open the keys that begin with it. An unfinished upgrade refuses it.
    if (!kind_rng_.chance(1, 2)) continue;
    const auto exact = rules_.allow({each.principal(), access_level::write, prefixes.at(3)});
    if (!context_.wait_until([&exact] { return exact.is_ready(); }, time_to_settle)) return false;
  }
  for (int round = 0; round < 20; ++round) {
    for (tenant& each : tenants_)
      each.keys().act();
    context_.wait(15 * millisecond);
  }
  return true;
}

void rule_administrator::check_list(const access_rule& rule) {
  const auto all = persist([this] { return rules_.list(); });
  if (!all.ok()) return;
  const auto found = std::ranges::find_if(*all, [&rule](const access_rule& each) {
    return each.principal == rule.principal && each.prefix == rule.prefix;
  });
  if ((found == all->end() ? access_level::none : found->level) != rule.level)
    context_.report("access rules", "the list does not show a rule as it was set");
}

bool rule_administrator::revoke_under_waiting_calls() {
  if (!persist([this] { return rules_.allow({administrator_name, access_level::own, ""}); }).ok())
    return false;
  if (!allow_all(access_level::write) || !use_store_under_fixed_rules()) return false;
  take_if_free(lock_);
  for (tenant& each : tenants_)
    each.wait_for_all();
  submit_task();
  context_.wait(700 * millisecond);
  last_level_ = rng_.chance(1, 2) ? access_level::read : access_level::none;
  if (!allow_all(last_level_)) return false;
  check_list({tenants_.front().principal(), last_level_, guarded::prefix});
  // Each tenant keeps the rule for one key, so that it can open sessions.
  for (const tenant& each : tenants_) {
    if (!persist([&] { return rules_.revoke(each.principal(), key_prefixes_of(each)[0]); }).ok())
      return false;
  }
  static_cast<void>(lock_.release());
  submit_task();
  return true;
}

void rule_administrator::check_nothing_waits() {
  const auto what_waits = [this]() -> std::string {
    for (const tenant& each : tenants_) {
      const std::string at = each.waits_at(last_level_);
      if (!at.empty()) return each.principal() + " waits at " + at;
    }
    const auto counts = persist([this] { return tasks_.counts(); }).value_or(task_counts{});
    return counts.workers + counts.assigned == 0 ? "" : "a tenant is a worker, or has a task";
  };
  const sim_time until = context_.world.now() + time_to_settle;
  std::string left = what_waits();
  for (; !left.empty() && context_.world.now() < until && !context_.world.halted();
       left = what_waits())
    context_.wait(200 * millisecond);
  if (!left.empty()) context_.report("revocations lose nothing", left + " without a rule");
  for (const tenant& each : tenants_) {
    if (last_level_ == access_level::read && each.was_denied_events())
      context_.report("access rules", "loses a listener, although it may read", each.principal());
  }
}

void rule_administrator::check_nothing_is_lost() {
  accepted_work missing = *accepted_;
  const auto elements = persist([this] { return queue_.elements(); });
  const auto listed = persist([this] { return tasks_.list(); });
  if (!elements.ok() || !listed.ok()) return;
  for (const auto& each : *elements)
    missing.elements.erase(each.element);
  for (const auto& each : *listed)
    missing.tasks.erase(each.content);
  std::size_t unknown_takes = 0;
  for (const tenant& each : tenants_) {
    unknown_takes += each.unknown_takes();
    for (const std::string& received : each.received()) {
      missing.elements.erase(received);
      missing.tasks.erase(received);
    }
  }
  if (missing.elements.size() > unknown_takes)
    context_.report("revocations lose nothing", *missing.elements.begin() + " is lost");
  if (!missing.tasks.empty())
    context_.report("revocations lose nothing", *missing.tasks.begin() + " is lost");
}

void rule_administrator::check_trails() {
  cluster& c = context_.cluster;
  reference_replay log{c.machines()};
  std::vector<principal_trail> trails;
  for (const tenant& each : tenants_) {
    trails.push_back({each.principal(), &each.trail()});
    trails.push_back({each.principal(), &each.keys().trail_at_member()});
  }
  if (const auto wrong = find_access_violation(trails, c.properties().log(), log, c.machines()))
    context_.report("access rules", wrong->sentence, wrong->principal);
  // With the default limit of events, only a revocation could make the cluster drop a session.
  if (c.options().sessions.events_max < resources::session_limits{}.events_max) return;
  for (const auto& [id, session] : log.sessions()) {
    if (session.let_go && session.principal != administrator_name) {
      context_.report(
          "revocations lose nothing", "a revocation ends the whole session", session.principal);
    }
  }
}

}  // namespace atomix::sim
