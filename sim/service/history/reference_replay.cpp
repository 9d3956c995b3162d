// SPDX-License-Identifier: Apache-2.0
#include "sim/service/history/reference_replay.hpp"

#include "actors/rules/session_token.hpp"
#include "sim/service/resources/store/specified_keys.hpp"

#include "resources/access/machine.hpp"
#include "resources/handle/deletion_notice.hpp"
#include "resources/machine/listener_command.hpp"
#include "resources/machine/state_hash.hpp"

#include "raft/core/configuration.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <map>
#include <string>
#include <utility>

namespace atomix::sim {
namespace {

constexpr std::uint64_t timeout_ms_min = 500;
constexpr std::uint64_t timeout_ms_max = 3'600'000;

// Whether programs of format 1 knew this type: five built-in types, and those of their users.
bool exists_in_format_1(const std::string& type) {
  static const std::set<std::string> first{"value", "counter", "map", "lock", "election"};
  static const resources::machine_registry catalog = resources::builtin_machines();
  return first.contains(type) || (!catalog.knows(type) && type != resources::access::system_name);
}

}  // namespace

void reference_replay::apply(const raft::entry& e) {
  applied_ = e.id.index;
  now_ = e.time;
  if (e.kind == raft::entry_kind::term_start) grant_grace();
  expire();
  if (e.kind == raft::entry_kind::configuration) {
    const auto c = raft::decode_configuration(e.data.view());
    if (c.ok() && !c->cluster.empty()) turn_on(c->features);
  }
  log::Entry body;
  const auto bytes = e.data.view();
  if (e.kind == raft::entry_kind::command
      && body.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) {
    if (body.has_open_session()) open(body.open_session());
    if (body.has_command()) carry_out(body.command());
    if (body.has_keep_alive()) keep(body.keep_alive());
    for (const log::KeepAlive& k : body.keep_alives().sessions())
      keep(k);
    if (body.has_close_session()) close(body.close_session());
    if (body.has_time_of_day()) tell_time_of_day(body.time_of_day().ms());
  }
  run_machines();
}

void reference_replay::turn_on(const std::set<std::string>& features) {
  features_ = features;
  for (const auto& r : resources_) {
    const resources::type_version now = version_of(r->type);
    if (now != r->machine.version())
      r->tasks.push_back({resources::task_kind::upgraded, applied_, {}, 0, {}, now});
  }
}

// Version 1 of the map came with format 2.
resources::type_version reference_replay::version_of(const std::string& type) const {
  if (!features_) return 0;
  resources::type_version version = type == "map" && features_->contains("format 2") ? 1 : 0;
  while (features_->contains(absl::StrCat("version ", version + 1, " of ", type)))
    ++version;
  return version;
}

std::optional<log_time> reference_replay::next_deadline() const {
  std::optional<log_time> next;
  const auto consider = [&next](log_time due) {
    next = next ? std::min(*next, due) : due;
  };
  for (const auto& [id, s] : alive_)
    consider(s.due);
  for (const auto& r : resources_)
    if (const auto due = r->deleted ? std::nullopt : r->machine.next_deadline()) consider(*due);
  return next;
}

std::optional<std::uint64_t> reference_replay::awaited_time_of_day() const {
  std::optional<std::uint64_t> first;
  for (const auto& r : resources_) {
    if (const auto ms = r->machine.awaited_time_of_day())
      first = std::min(first.value_or(*ms), *ms);
  }
  return first;
}

void reference_replay::tell_time_of_day(std::uint64_t ms) {
  for (const auto& r : resources_) {
    if (!r->deleted && r->machine.hears_time_of_day())
      r->tasks.push_back({resources::task_kind::time_of_day, applied_, {}, 0, {}, 0, {}, ms});
  }
}

// Gives each session a full timeout, because time stood still for the cluster but not for its
// clients. A session that stays silent after its first grace period is closed by the leader,
// despite later ones.
void reference_replay::grant_grace() {
  for (auto& [id, s] : alive_) {
    s.deadline = std::max(s.deadline, later(now_, s.timeout_ms));
    if (!std::exchange(s.graced, true)) s.due = s.deadline;
  }
}

void reference_replay::expire() {
  std::vector<session_id> over;
  for (const auto& [id, s] : alive_) {
    if (s.deadline <= now_) over.push_back(id);
  }
  for (const session_id id : over) {
    end_session(id);
    sessions_[id].expired = true;
  }
}

void reference_replay::end_session(session_id session) {
  if (alive_.erase(session) == 0) return;
  sessions_[session].ended = applied_;
  for (const auto& r : resources_) {
    if (r->users.erase(session) == 0 || r->deleted) continue;
    r->tasks.push_back({resources::task_kind::session_closed, applied_, session, 0, {}});
    if (r->is_provisional && r->users.empty()) remove(*r);
  }
}

// A session whose client did not take its events stays until it expires, but does nothing.
void reference_replay::close(const log::CloseSession& c) {
  const session_id session{c.session()};
  const auto found = alive_.find(session);
  if (found == alive_.end()) return;
  if (!c.let_expire()) {
    sessions_[session].expired = found->second.due <= now_;
    return end_session(session);
  }
  found->second.expiring = true;
  reference_session& s = sessions_[session];
  s.let_go = true;
  s.given_up.push_back(applied_);
}

bool reference_replay::touch(session_id session) {
  const auto found = alive_.find(session);
  if (found == alive_.end() || found->second.expiring) return false;
  live_session& s = found->second;
  s.due = s.deadline = std::max(s.deadline, later(now_, s.timeout_ms));
  s.graced = false;
  return true;
}

void reference_replay::keep(const log::KeepAlive& k) {
  const session_id session{k.session()};
  if (!touch(session)) return;
  reference_session& s = sessions_[session];
  if (k.sent_ms() < s.kept_ms) return;  // a later keep-alive has overtaken it
  s.kept = applied_;
  s.kept_ms = k.sent_ms();
}

void reference_replay::open(const log::OpenSession& o) {
  for (const auto& [id, s] : alive_) {
    if (o.token().empty() || s.token != o.token() || s.expiring) continue;
    static_cast<void>(touch(id));
    return;
  }
  const session_id id{applied_.value()};
  const std::uint64_t timeout_ms = std::clamp(o.timeout_ms(), timeout_ms_min, timeout_ms_max);
  const log_time deadline = later(now_, timeout_ms);
  alive_[id] = {timeout_ms, o.token(), deadline, deadline};
  sessions_[id].timeout_ms = timeout_ms;
  sessions_[id].principal = actors::session_token::principal_in(o.token());
}

// Applies a command only if it has the session's next sequence number. Duplicates and early
// commands do nothing.
void reference_replay::carry_out(const log::Command& c) {
  const session_id session{c.session()};
  if (!touch(session)) return;
  auto& commands = sessions_[session].commands;
  if (c.sequence() != commands.size() + 1) return;
  commands.push_back({applied_, c.resource(), c.type(), c.operation(), absl::StatusCode::kOk, {}});
  const bool may_listen = features_ && features_->contains("typed events of " + c.type());
  if (may_listen || !resources::listener_command::decode(c.operation()))
    return perform(session, c, commands.back());
  log::Command unknown = c;
  unknown.set_operation(std::string{resources::listener_command::unknown});
  perform(session, unknown, commands.back());
}

void reference_replay::perform(
    session_id session, const log::Command& c, reference_command& answer) {
  const access_level level = is_tenant(session, c) ? access_level::write : level_of(session, c);
  if (!is_permitted(level, c)) {
    answer.code = absl::StatusCode::kPermissionDenied;
    return;
  }
  resource* r = find(c.resource());
  if (r != nullptr && r->is_provisional && level >= access_level::write) {
    r->is_provisional = r->type != c.type();
    if (r->is_provisional && make(c.type()) != nullptr) remove(*std::exchange(r, nullptr));
  }
  if (r == nullptr) {
    r = create(session, c, answer);
    if (r == nullptr) return;
    r->is_provisional = level < access_level::write;
  }
  if (r->type != c.type()) {
    answer.code = absl::StatusCode::kFailedPrecondition;
    return;
  }
  const bool is_protected = c.unless_held() && features_ && features_->contains("protects grants");
  if (c.operation().empty() && is_protected && r->machine.has_grants()) {
    answer.code = absl::StatusCode::kFailedPrecondition;
    return;
  }
  if (c.operation().empty()) return remove(*r);
  r->users.insert(session);
  r->tasks.push_back(task_of(session, c));
  if (r->type == resources::access::system_name) change_rules(*r, answer);
}

reference_replay::resource* reference_replay::create(
    session_id session, const log::Command& c, reference_command& answer) {
  auto machine = c.resource().empty() ? nullptr : make(c.type());
  if (machine == nullptr) answer.code = absl::StatusCode::kInvalidArgument;
  if (machine == nullptr || c.operation().empty()) return nullptr;
  specified_machine fresh{c.resource(), std::move(machine), version_of(c.type())};
  const bool is_undo = fresh.is_undo(c.operation());
  note(c.resource(), fresh);
  if (is_undo) {
    auto results = fresh.run({applied_, now_}, {task_of(session, c)});
    note(c.resource(), fresh);
    answer.code = results.replies.front().code;
    answer.result = std::move(results.replies.front().result);
    return nullptr;
  }
  auto made = std::make_unique<resource>(resource{
      .number = ++resources_made_,
      .name = c.resource(),
      .type = c.type(),
      .machine = std::move(fresh),
      .users = {},
      .tasks = {}});
  return resources_.emplace_back(std::move(made)).get();
}

void reference_replay::remove(resource& r) {
  r.deleted = true;
  r.tasks.push_back({resources::task_kind::deleted, applied_, {}, 0, {}});
}

std::unique_ptr<resources::machine_host> reference_replay::make(const std::string& type) const {
  const bool is_on = features_ ? features_->contains("type " + type) : exists_in_format_1(type);
  return is_on ? registry_.make(type, version_of(type)) : nullptr;
}

resources::task reference_replay::task_of(session_id session, const log::Command& c) const {
  resources::task made{
      resources::task_kind::command,
      applied_,
      session,
      c.sequence(),
      shared_bytes{std::string(c.operation())}};
  made.principal = std::make_shared<std::string>(principal_of(session, c));
  if (is_tenant(session, c)) made.tenant = made.principal;
  made.used_revision = used_revision_;
  if (const auto alive = alive_.find(session); alive != alive_.end())
    made.session_salt = actors::session_token::salt_in(alive->second.token);
  return made;
}

reference_replay::resource* reference_replay::find(const std::string& name) {
  for (const auto& r : resources_) {
    if (!r->deleted && r->name == name) return r.get();
  }
  return nullptr;
}

const specified_keys& reference_replay::keys_of(const std::string& store) {
  static const specified_keys none;
  const resource* const r = find(store);
  return r == nullptr || r->machine.keys() == nullptr ? none : *r->machine.keys();
}

void reference_replay::run_machines() {
  for (const auto& r : resources_) {
    if (!r->tasks.empty() || r->machine.is_due(now_)) run(*r);
  }
  std::erase_if(resources_, [this](const auto& r) {
    if (r->deleted) hash_of_resources_ -= r->hash_share;
    return r->deleted;
  });
}

void reference_replay::run(resource& r) {
  auto results = r.machine.run({applied_, now_}, std::exchange(r.tasks, {}));
  if (r.machine.has_users_specification() && !r.deleted) {
    for (const auto& [operation, session] : refused_queries_[r.name])
      static_cast<void>(r.machine.query(session, now_, operation));
  }
  note(r.name, r.machine);
  used_revision_ = std::max(used_revision_, results.retired_revision);
  const auto share = resources::share_of_hash(r.number, r.machine.state_hash());
  hash_of_resources_ += share - std::exchange(r.hash_share, share);
  for (auto& reply : results.replies) {
    reference_command& c = sessions_[reply.session].commands[reply.sequence - 1];
    c.code = reply.code;
    c.result = std::move(reply.result);
  }
  for (auto& event : results.events)
    publish(event.to, {event.index, r.name, std::move(event.event)});
  if (r.deleted && features_ && features_->contains("notices of deletions")) {
    for (const session_id user : r.users)
      publish(user, {applied_, resources::deletion_notices_of(r.name), {}});
  }
  r.deleted = r.deleted || r.machine.is_obsolete();
}

void reference_replay::publish(session_id to, reference_event event) {
  if (const auto s = alive_.find(to); s != alive_.end() && !s->second.expiring)
    sessions_[to].events.push_back(std::move(event));
}

/// Lists the resources called `name`, or all of them, sorted by name.
resources::query_result reference_replay::list(const std::string& name) const {
  std::map<std::string, std::string> types;
  for (const auto& r : resources_) {
    if (!r->deleted && !r->is_provisional && r->type != resources::access::system_name
        && (name.empty() || name == r->name))
      types[r->name] = r->type;
  }
  log::Catalog there;
  for (const auto& [each, type] : types) {
    log::Catalog::Resource& listed = *there.add_resources();
    listed.set_name(each);
    listed.set_type(type);
  }
  return {absl::StatusCode::kOk, {}, there.SerializeAsString()};
}

resources::query_result reference_replay::query(
    session_id session,
    const std::string& name,
    const std::string& type,
    std::string_view operation) {
  if (type.empty()) return list(name);
  const auto ask = [&](specified_machine& machine) {
    auto result = machine.query(session, now_, operation);
    note(name, machine);
    return result;
  };
  if (resource* const r = find(name)) {
    if (r->type == type) return ask(r->machine);
    if (!r->is_provisional) return {absl::StatusCode::kFailedPrecondition, {}, {}};
  }
  auto made = make(type);
  if (made == nullptr) return {absl::StatusCode::kInvalidArgument, {}, {}};
  specified_machine fresh{name, std::move(made), version_of(type)};
  return ask(fresh);
}

void reference_replay::compare_always(
    const std::string& name, session_id session, const std::string& operation) {
  constexpr std::size_t queries_max = 32;
  if (refused_queries_[name].size() < queries_max)
    refused_queries_[name].emplace(operation, session);
}

std::string reference_replay::contrast(
    const resource_name& of,
    bool is_query,
    std::string_view operation,
    const specified_answer& told,
    const specified_answer& due) const {
  for (const auto& r : resources_) {
    if (r->name == of.name && r->type == of.type)
      return ": " + r->machine.contrast(is_query, operation, told, due);
  }
  auto fresh = registry_.make(of.type);
  if (fresh == nullptr) return {};
  return ": "
         + specified_machine{of.name, std::move(fresh)}.contrast(is_query, operation, told, due);
}

void reference_replay::note(const std::string& name, const specified_machine& machine) {
  if (disagrees_ || machine.disagreement().empty()) return;
  disagrees_ = disagreement{applied_, name, machine.violated_check(), machine.disagreement()};
}

}  // namespace atomix::sim
