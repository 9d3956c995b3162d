// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/replica_start.hpp"

#include "actors/rules/cluster_note.hpp"
#include "actors/rules/format_1.hpp"
#include "actors/rules/space_rules.hpp"

#include "raft/base/permanent_error.hpp"
#include "raft/base/prng.hpp"
#include "raft/core/configuration.hpp"
#include "raft/storage/directory/identity.hpp"
#include "raft/storage/directory/origin.hpp"

#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <set>
#include <utility>

namespace atomix::actors {
namespace {

/// Empty if the log does not name this member.
std::string recorded_address(const log_of_members& known, node_id self) {
  if (!known.last) return {};
  const auto facts = known.last->members.find(self);
  return facts == known.last->members.end() ? std::string{} : facts->second.address;
}

/// Empty if the list does not name that member.
std::string listed_address(const replica_setup& setup, const std::string& name) {
  for (const auto& m : setup.members)
    if (m.name == name) return m.address.to_string();
  return {};
}

/// Returns where others reach this member: from its options, or else from the log.
std::string address_of(const replica_setup& setup, const log_of_members& known, node_id self) {
  for (const std::string& address :
       {setup.address, listed_address(setup, setup.name), recorded_address(known, self)})
    if (!address.empty()) return address;
  // A member with a new id keeps the address of its old one.
  const raft::configuration last = known.last.value_or(raft::configuration{});
  for (const auto& [id, facts] : last.members)
    if (facts.name == setup.name) return facts.address;
  return setup.listen.to_string();
}

absl::Status check_address(const membership_setup& m, bool is_recorded, const log_sink& log) {
  if (!is_wildcard(m.address)) return absl::OkStatus();
  const std::string text = absl::Substitute(
      "other machines cannot reach $0 at $1. Give the address where they can with --address "
      "HOST:PORT; --listen may stay as it is.",
      m.name,
      m.address);
  if (m.joins && !is_recorded) return permanent(absl::InvalidArgumentError(text));
  log(severity::warning, text);
  return absl::OkStatus();
}

/// A member that the list puts at another address than the log does has moved, or is a copy. The
/// original of a copy still runs at the recorded addresses that the list does not confirm.
absl::StatusOr<note_values> update_former_addresses(
    const replica_setup& setup,
    const log_of_members& known,
    const membership_setup& m,
    const member_notes& notes) {
  const auto noted = notes.read(note::former_addresses);
  if (!noted.ok()) return noted.status();
  note_values former = *noted;
  const std::string recorded = recorded_address(known, m.self);
  if (!setup.members.empty() && known.last && recorded != m.address) {
    for (const auto& [id, facts] : known.last->members)
      former.insert(facts.address);
  }
  for (const auto& listed : setup.members)
    former.erase(listed.address.to_string());
  former.erase(m.address);
  if (former == *noted) return former;
  if (auto s = notes.write(note::former_addresses, former); !s.ok()) return s;
  return former;
}

void warn_of_former_addresses(
    const replica_setup& setup,
    const log_of_members& known,
    const membership_setup& m,
    const log_sink& log) {
  if (!known.last) return;
  std::vector<std::string> omitted;
  for (const auto& [id, facts] : known.last->members) {
    const bool is_listed = facts.name == m.name || !listed_address(setup, facts.name).empty();
    if (!is_listed && m.former_addresses.contains(facts.address))
      omitted.push_back(absl::StrCat(facts.name, "=", facts.address));
  }
  if (omitted.empty()) return;
  log(severity::warning,
      absl::Substitute(
          "$0 was started at another address than its log records, so it may be a copy, and does "
          "not dial $1. If it has only moved, add these members to --cluster.",
          m.name,
          absl::StrJoin(omitted, ",")));
}

/// A member that has lost its log never founds a cluster. A copy of the directory that runs at
/// another address must not dial the original's cluster.
void return_to(const cluster_note& known, const replica_setup& setup, membership_setup& m) {
  m.may_found = false;
  m.own_cluster = known.cluster;
  const auto own = known.addresses.find(setup.name);
  if (own == known.addresses.end()) return;
  if (setup.address.empty() && listed_address(setup, setup.name).empty()) m.address = own->second;
  if (m.address != own->second && !setup.members.empty()) return;
  for (const auto& [name, address] : known.addresses)
    if (listed_address(setup, name).empty()) m.listed.push_back({{}, name, address});
}

absl::Status check_state_is_not_wrong(const replica_setup& setup, const member_notes& notes) {
  const auto found = notes.read(note::wrong_state);
  if (!found.ok() || found->empty()) return found.status();
  return permanent(
      absl::FailedPreconditionError(
          absl::Substitute(
              "$0 does not start, because its data is known to be wrong ($1): $2. $3.",
              setup.name,
              notes.path_of(note::wrong_state),
              *found->begin(),
              wrong_state_advice)));
}

absl::Status check_no_duplicate(
    const replica_setup& setup, const log_of_members& known, const member_notes& notes) {
  const auto original = notes.read(note::copy);
  if (!original.ok()) return original.status();
  if (known.last && original->contains(known.last->cluster))
    return permanent(absl::FailedPreconditionError(copy_text(setup.name, notes) + "."));
  const auto other = notes.read(note::duplicate);
  if (!other.ok()) return other.status();
  // After a recovery the directory is a cluster of its own, so the note no longer applies.
  if (other->empty() || !known.last || !known.last->restored_at.is_none()) return absl::OkStatus();
  return permanent(
      absl::FailedPreconditionError(second_cluster_text(setup.name, *other->begin(), notes) + "."));
}

}  // namespace

absl::Status check_members(const replica_setup& setup) {
  std::set<std::string> names;
  for (const auto& m : setup.members) {
    if (!names.insert(m.name).second) {
      return permanent(
          absl::InvalidArgumentError(absl::StrCat("member '", m.name, "' is listed twice")));
    }
  }
  if (names.empty() || names.contains(setup.name)) return absl::OkStatus();
  return permanent(
      absl::InvalidArgumentError(
          absl::StrCat(
              "'", setup.name, "' is not in the list of members: it must name itself there")));
}

absl::Status check_start(const world& world, const replica_setup& setup) {
  if (!setup.members.empty() || !setup.join.empty()) return absl::OkStatus();
  const auto known = raft::read_identity(*world.files, setup.directory);
  if (!known.ok()) return known.status();
  const bool names_cluster =
      !member_notes::owner_of(*world.files, setup.directory, note::cluster).empty();
  if (known->has_value() || names_cluster) return absl::OkStatus();
  if (auto s = raft::check_no_restore_began(*world.files, setup.directory); !s.ok()) return s;
  return permanent(
      absl::InvalidArgumentError(
          absl::Substitute(
              "the list of members is empty, and $0 is no data directory yet: a new member needs "
              "the list, or members to join",
              setup.directory)));
}

std::string fresh_uuid(std::uint64_t seed) {
  prng random{seed ^ 0x75756964ULL};
  const auto a = random.next();
  return uuid_of(a, random.next());
}

log_of_members configurations_in(const raft::recovered_state& recovered) {
  log_of_members found;
  if (!recovered.start.configured.is_none()) found.first = found.last = recovered.start.members;
  for (const raft::entry& e : recovered.entries) {
    if (e.kind != raft::entry_kind::configuration) continue;
    auto c = raft::decode_configuration(e.data.view());
    if (!c.ok()) continue;
    if (!found.first) found.first = *c;
    found.last = *std::move(c);
  }
  return found;
}

absl::StatusOr<member_identity> identity_of(
    const std::string& name, const std::string& uuid, unsigned made_in, const member_notes& notes) {
  const auto renewed = notes.read(note::renewed);
  if (!renewed.ok()) return renewed.status();
  if (!renewed->empty()) return member_identity{id_of(*renewed->begin()), *renewed->begin()};
  // In format 1 ids are derived from names, so an emptied directory looks like its predecessor.
  return member_identity{id_of(format_1::has_created(made_in) ? name : uuid), uuid};
}

bool is_wildcard(const std::string& address) {
  const auto parsed = net::parse_address(address);
  return parsed.ok() && parsed->host.find_first_not_of("0.:") == std::string::npos;
}

std::string copy_text(const std::string& name, const member_notes& notes) {
  return absl::Substitute(
      "this data directory is a copy: $0 runs elsewhere with the original, and this server has "
      "reached its cluster. To make the copy a cluster of its own, use: atomix recover --copy. To "
      "run it among other copies, let --cluster name only their addresses, and delete $1. If this "
      "is the original, and a copy has taken its place, stop that server and delete the same file",
      name,
      notes.path_of(note::copy));
}

std::string second_cluster_text(
    const std::string& name, const std::string& other_cluster, const member_notes& notes) {
  return absl::Substitute(
      "$0 has founded a new cluster with an empty data directory, but it is a member of the "
      "cluster $1. To return to that one, move its data directory away and start it with "
      "--no-new-cluster. If the new cluster is what you want, remove $0 from the other one, and "
      "delete $2",
      name,
      other_cluster,
      notes.path_of(note::duplicate));
}

raft::options core_options(
    const world& world,
    const replica_setup& setup,
    const raft::opened_log& found,
    const log_of_members& known,
    node_id self) {
  auto options = setup.timing;
  options.self = self;
  options.initial = {};
  if (format_1::has_created(found.made_in) && known.first)
    options.initial.voters = known.first->voters;
  if (format_1::has_created(found.made_in) && !known.first) {
    for (const auto& m : setup.members)
      options.initial.voters.insert(id_of(m.name));
  }
  options.seed = world.seed ^ options.self.value();
  return options;
}

absl::StatusOr<membership_setup> members_to_begin_with(
    const replica_setup& setup,
    const raft::opened_log& found,
    const log_of_members& known,
    const member_notes& notes,
    const log_sink& log) {
  if (auto s = check_state_is_not_wrong(setup, notes); !s.ok()) return s;
  if (auto s = check_no_duplicate(setup, known, notes); !s.ok()) return s;
  const auto identity = identity_of(setup.name, found.uuid, found.made_in, notes);
  if (!identity.ok()) return identity.status();
  membership_setup m;
  m.self = identity->number;
  m.name = setup.name;
  m.uuid = identity->uuid;
  m.address = address_of(setup, known, m.self);
  m.features = features_of(setup.registry);
  for (const std::string& feature : setup.withheld)
    m.features.erase(feature);
  m.messages = message_record{setup.registry};
  if (auto s = m.messages.check(known.last.value_or(raft::configuration{})); !s.ok()) return s;
  m.limits = setup.sessions.by_name();
  if (setup.quota_bytes != 0) m.limits[quota_limit] = setup.quota_bytes;
  // Each attempt uses the same UUID, because a power cut may undo the first one.
  m.new_cluster = fresh_uuid(id_of(found.uuid).value());
  for (const auto& listed : setup.members) {
    const node_id number = format_1::has_created(found.made_in) ? id_of(listed.name) : node_id{};
    m.listed.push_back({number, listed.name, listed.address.to_string()});
  }
  m.joins = !setup.join.empty();
  m.may_found = !setup.no_new_cluster;
  const auto noted = cluster_note::parse(notes.read(note::cluster).value_or(note_values{}));
  if (noted && !known.last && !format_1::has_created(found.made_in)) return_to(*noted, setup, m);
  m.replaces = setup.replaces;
  m.kind = setup.kind;
  m.balance = setup.balance;
  m.replace_after_ms = static_cast<std::uint64_t>(setup.replace_after.count());
  m.is_in_memory = setup.is_in_memory;
  const auto reserve = notes.read(note::reserve);
  if (!reserve.ok()) return reserve.status();
  if (std::uint64_t at = 0; !reserve->empty() && absl::SimpleAtoi(*reserve->begin(), &at))
    m.reserve_at = index_t{at};
  m.election_timeout_ms = setup.timing.election_ticks * setup.timing.tick_ms;
  if (auto s = check_address(m, recorded_address(known, m.self) == m.address, log); !s.ok())
    return s;
  auto former = update_former_addresses(setup, known, m, notes);
  if (!former.ok()) return former.status();
  m.former_addresses = *std::move(former);
  warn_of_former_addresses(setup, known, m, log);
  return m;
}

std::string compare_lists(const replica_setup& setup, const log_of_members& known) {
  if (!known.last || setup.members.empty() || !setup.join.empty()) return {};
  std::set<std::string> listed;
  for (const auto& m : setup.members)
    listed.insert(m.name);
  std::set<std::string> members;
  for (const auto& [id, facts] : known.last->members)
    members.insert(facts.name);
  if (listed == members) return {};
  return absl::Substitute(
      "the cluster has the members $0; the list names $1, which changes nothing. To add a member, "
      "start it with --join; to remove one, use: atomix member remove NAME",
      absl::StrJoin(members, ", "),
      absl::StrJoin(listed, ", "));
}

}  // namespace atomix::actors
