// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/mistakes/changed_state.hpp"

#include "sim/service/counts/conditional_checks.hpp"

#include "resources/access/rules.hpp"
#include "resources/host/machine_registry.hpp"

#include <algorithm>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace atomix::sim {
namespace {

using applied_resources = std::vector<actors::applied_resource>;

/// Empties the resource, or flips a bit of it. Returns false if that changes nothing, or is
/// malformed. A timer of a flipped state may break an invariant, so none may be due soon.
bool change_resource(const resources::machine_host& host, cluster& c, prng* flips) {
  if (host.is_dormant() || host.type_name() == resources::access::system_name) return false;
  const log_time soon{c.properties().log().back().entry.time.value() + 60'000};
  for (resources::type_version version = host.own_version() + 1; version-- > 0;) {
    const auto fresh = c.machines().make(host.type_name(), version);
    if (fresh == nullptr || fresh->state_shape() != host.state_shape()) continue;
    std::string state = (flips == nullptr ? *fresh : host).save().value_or("");
    if (flips != nullptr && !state.empty()) state[flips->below(state.size())] ^= 1;
    if (!fresh->load(state) || fresh->state_hash() == host.state_hash()) return false;
    if (fresh->next_deadline().value_or(soon) < soon) return false;
    // NOLINTNEXTLINE(*-const-cast): this is the fault
    return const_cast<resources::machine_host&>(host).load(state);
  }
  return false;
}

/// Returns more than the time that the members need to compare these resources once.
sim_duration time_of_pass(const applied_resources& all, const cluster_options& options) {
  constexpr std::uint64_t bytes_per_resource = 512;
  std::uint64_t bytes = 0;
  for (const actors::applied_resource& each : all)
    bytes += bytes_per_resource + 4 * each.host->save().value_or("").size();
  return (bytes / options.compared_bytes + 3) * options.compare_ms * millisecond;
}

struct state_change {
  prng flips;
  sim_duration pass = 0;
  bool is_due = false;
  std::string resource = {};
  std::vector<std::uint64_t> hashes = {};  // of that resource, by replica; 0: it is gone
};

/// Three of four faults flip one bit, half of them in the largest resource.
void change_one(state_change& change, applied_resources all, cluster& c, const fault& f) {
  prng* const flips = f.detail % 4 == 1 ? nullptr : &change.flips;
  const bool is_by_size = flips != nullptr && f.detail >= 32;
  const auto size_of = [](const auto& each) {
    return each.host->save().value_or("").size();
  };
  if (is_by_size) std::ranges::stable_sort(all, std::greater{}, size_of);
  const std::size_t first = is_by_size ? 0 : f.group * 64 + f.detail;
  const std::size_t tries = flips == nullptr ? 1 : 8;
  for (std::size_t i = 0; i < tries * all.size() && change.resource.empty(); ++i) {
    const actors::applied_resource& each = all[(first + i / tries) % all.size()];
    if (!change_resource(*each.host, c, flips)) continue;
    change.resource = each.name;
    change.hashes.resize(c.replicas());
    change.hashes[f.target % c.replicas()] = each.host->state_hash();
  }
}

/// The end of a session or a timer can make the resource equal on all members again. Then no
/// difference is left to find.
void watch_members(cluster& c, const std::shared_ptr<state_change>& change) {
  for (std::size_t i = 0; i < c.replicas(); ++i) {
    c.observer_of(i).change_state([change, i](const applied_resources& all) {
      const auto found = std::ranges::find(all, change->resource, &actors::applied_resource::name);
      change->hashes[i] = found == all.end() ? 0 : found->host->state_hash();
      return false;
    });
  }
}

}  // namespace

void change_state_in_memory(operator_context& context, const fault& f) {
  cluster& c = context.cluster;
  if (c.replicas() < 2 || !context.wait_until_steady(3 * second)) return;
  const std::size_t replica = f.target % c.replicas();
  replica_observer& victim = c.observer_of(replica);
  const auto change = std::make_shared<state_change>(prng{f.start ^ f.detail});
  victim.change_state([change, &c, f](const applied_resources& all) {
    if (change->pass == 0) change->pass = time_of_pass(all, c.options());
    if (change->is_due && change->resource.empty()) change_one(*change, all, c, f);
    return !change->resource.empty();
  });
  // Each new session is an entry that changes no resource. The wait lets a pass through the log
  // end.
  context.open_session(500);
  context.wait(change->pass / 2);
  for (std::size_t i = 0; i < c.replicas(); ++i)
    c.observer_of(i).expect_differences();
  change->is_due = true;
  context.open_session(500);
  const bool has_changed =
      context.wait_until([&victim] { return victim.has_changed_state(); }, second);
  change->is_due = false;
  if (!has_changed) return;
  context.announce(
      f, {{replica}, "has a changed state of '" + change->resource + "'"}, [] { return true; });
  watch_members(c, change);
  const bool is_found = context.wait_until(
      [&victim] { return victim.differences() != 0; }, 3 * change->pass + 3 * second);
  const bool is_exempt =
      !is_found
      && std::ranges::count(change->hashes, change->hashes[replica]) == std::ssize(change->hashes);
  count_case(conditional::changed_state, is_exempt);
  if (!is_found && !is_exempt) {
    context.report(
        "differences are found",
        "goes on with a changed state of '" + change->resource + "'",
        c.host_of(replica).name());
  }
  context.wait(500 * millisecond);  // no other member may stop
}

}  // namespace atomix::sim
