// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/mistakes/changed_state.hpp"

#include "sim/service/counts/conditional_checks.hpp"

#include "resources/access/rules.hpp"
#include "resources/host/machine_registry.hpp"

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

namespace atomix::sim {
namespace {

using applied_resources = std::vector<actors::applied_resource>;

/// Makes the resource forget all that it holds. Returns false if that changes nothing.
bool empty_resource(const resources::machine_host& host, const resources::machine_registry& types) {
  if (host.is_dormant() || host.type_name() == resources::access::system_name) return false;
  for (resources::type_version version = host.own_version() + 1; version-- > 0;) {
    const auto fresh = types.make(host.type_name(), version);
    if (fresh == nullptr || fresh->state_shape() != host.state_shape()) continue;
    const std::optional<std::string> empty = fresh->save();
    if (!empty || fresh->state_hash() == host.state_hash()) return false;
    // NOLINTNEXTLINE(*-const-cast): this is the fault
    return const_cast<resources::machine_host&>(host).load(*empty);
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
  sim_duration pass = 0;
  bool is_due = false;
  std::string resource;
  std::uint64_t empty_hash = 0;
  bool is_empty_everywhere = false;
};

/// The end of a session or a timer can empty the resource on the other members too. Then no
/// difference is left to find.
void watch_other_members(
    cluster& c, std::size_t victim, const std::shared_ptr<state_change>& change) {
  for (std::size_t i = 0; i < c.replicas(); ++i) {
    if (i == victim) continue;
    c.observer_of(i).change_state([change](const applied_resources& all) {
      const auto found = std::ranges::find(all, change->resource, &actors::applied_resource::name);
      change->is_empty_everywhere =
          found == all.end() || found->host->state_hash() == change->empty_hash;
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
  const auto change = std::make_shared<state_change>();
  victim.change_state([change, &c, first = f.group * 64 + f.detail](const applied_resources& all) {
    if (change->pass == 0) change->pass = time_of_pass(all, c.options());
    for (std::size_t i = 0; change->is_due && i < all.size() && change->resource.empty(); ++i) {
      const actors::applied_resource& each = all[(first + i) % all.size()];
      if (!empty_resource(*each.host, c.machines())) continue;
      change->resource = each.name;
      change->empty_hash = each.host->state_hash();
    }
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
      f, {{replica}, "forgets what '" + change->resource + "' holds"}, [] { return true; });
  watch_other_members(c, replica, change);
  const bool is_found = context.wait_until(
      [&victim] { return victim.differences() != 0; }, 3 * change->pass + 3 * second);
  const bool is_exempt = !is_found && change->is_empty_everywhere;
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
