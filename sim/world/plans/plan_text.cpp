// SPDX-License-Identifier: Apache-2.0
#include "sim/world/plans/plan_text.hpp"

#include "sim/world/plans/fault_details.hpp"
#include "sim/world/plans/fault_words.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/str_join.h>

namespace atomix::sim {
namespace {

std::string text_of_group(const fault& f, std::uint64_t group, const host_counts& hosts) {
  return absl::StrJoin(
      hosts_in(group & bits_of(0, hosts.all())), ", ", [&](std::string* out, host_id host) {
        const bool is_role = f.aim == fault_aim::role && host < hosts.replicas;
        *out += !is_role    ? hosts.name_of(host)
                : host == 0 ? "leader"
                            : absl::StrCat("follower", host);
      });
}

std::string text_of_side(
    const fault& f, std::uint64_t group, const std::string& tag, const host_counts& hosts) {
  if (tag.empty()) return text_of_group(f, group, hosts);
  if (tag != fault_tags::any) return "the '" + visible(tag) + "'";
  return "the one of " + text_of_group(f, group, hosts) + " with the rarest tag";
}

std::string text_of_replicas(const fault& f, const host_counts& hosts) {
  using enum fault_kind;
  if (f.kind == blackout || f.kind == slow_disks) return "all replicas";
  if (f.kind == hunted_leader) return "each new leader";
  if (f.kind == hunted_candidate) return "each candidate";
  if (f.kind == hunted_newcomer) return "each new client";
  if (f.kind == isolated_leader || f.kind == leader_sees_few || f.aim == fault_aim::leader
      || lasts_at_leader(f))
    return "the leader";
  if (f.aim == fault_aim::source) return "the host that reaches the probe";
  if (f.aim == fault_aim::successor) return "the leader's successor";
  if (f.aim == fault_aim::learner) return "the learner";
  if (aims_at_client(f.kind)) return hosts.name_of(hosts.replicas + f.target % hosts.clients);
  const std::uint64_t group = hits_group(f.kind) ? f.group : bit_of(f.target % hosts.replicas);
  const std::size_t count = f.kind == fault_kind::firewall ? hosts.first_node() : hosts.replicas;
  const std::string names = text_of_group(f, group & bits_of(0, count), hosts);
  return names.empty() ? "nobody" : names;
}

std::string text_of_targets(const fault& f, const host_counts& hosts) {
  if (f.kind == fault_kind::lossy || f.kind == fault_kind::corrupting) return "all links";
  const bool has_fixed_hosts =
      f.aim == fault_aim::target || (f.aim == fault_aim::hosts && f.tags.of_group.empty());
  if (has_fixed_hosts && f.tags.of_others.empty() && !f.lasting) {
    if (const host_pairs cut = blocked_by(f, hosts, std::nullopt); !cut.empty()) {
      const told_fault told = words_of_cut(f, cut, hosts);
      return absl::StrCat(names_of(told.who, hosts), told.who.empty() ? "" : " ", told.words);
    }
  }
  if (f.aim != fault_aim::hosts && f.kind != fault_kind::cut) return text_of_replicas(f, hosts);
  std::string one_side = text_of_side(f, f.group, f.tags.of_group, hosts);
  if (f.kind == fault_kind::hunted_leader) return "each of " + one_side + " that gets a tag";
  if (f.kind != fault_kind::cut && f.kind != fault_kind::leader_sees_few) return one_side;
  const char* const verb = cuts_both_ways(f) ? " cut from " : " cannot send to ";
  return one_side + verb + text_of_side(f, f.others, f.tags.of_others, hosts);
}

std::string text_of_strength(const fault& f) {
  if (!f.action.empty()) return " runs " + visible(f.action);
  if (f.stall != 0) return ", one kind of work stalls";
  if (f.in_first_start) return ", in a file call of its first start";
  if (f.file_work != 0) return ", in a file call";
  if (f.kind == fault_kind::dns_outage && f.aim == fault_aim::hosts)
    return silences_name_server(f) ? ", with no answers" : ", with SERVFAIL";
  if (f.kind == fault_kind::clock_rate)
    return absl::StrCat(", at ", clock_rate_of(f) / 10'000, " % of normal speed");
  if (f.kind != fault_kind::clock_jump) return {};
  const clock_step step = clock_step_of(f);
  const char* const ahead = step.is_time_of_day ? ", the time of day ahead by " : ", ahead by ";
  return absl::StrCat(step.is_back ? ", back by " : ahead, step.by / millisecond, " ms");
}

std::string text_of_trigger(const fault& f) {
  if (!f.trigger) return f.lasting ? ", for good" : "";
  return absl::StrFormat(
      ", for %s, %s after %s (number %d)",
      show_time(f.trigger->length),
      show_time(f.trigger->delay),
      f.tags.awaited.empty() ? "the probe " + f.trigger->name()
                             : "a node gets the tag '" + visible(f.tags.awaited) + "'",
      f.trigger->skip + 1);
}

}  // namespace

std::string plan_text(const fault_plan& plan, const host_counts& hosts) {
  std::string text;
  for (const fault& f : plan.faults) {
    absl::StrAppendFormat(
        &text,
        "%s for %s  %-15s %s%s%s\n",
        show_time(f.start),
        show_time(f.duration),
        std::string{to_string(f.kind)},
        text_of_targets(f, hosts),
        text_of_strength(f),
        text_of_trigger(f));
  }
  return text.empty() ? "no faults\n" : text;
}

}  // namespace atomix::sim
